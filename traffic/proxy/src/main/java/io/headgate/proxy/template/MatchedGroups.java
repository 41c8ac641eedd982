package io.headgate.proxy.template;

import io.headgate.proxy.template.TemplatePart.Literal;
import io.headgate.proxy.template.TemplatePart.Reference;
import io.headgate.proxy.template.TemplatePart.Value;
import io.headgate.proxy.template.Variable.Content;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;

/**
 * The groups of a regular expression that has matched an expanded template. A group is cut out of the template's parts,
 * so that each of its bytes is later escaped like the variable that it came from.
 *
 * @param subject the literals and values whose concatenation was matched
 */
record MatchedGroups(MatchResult match, List<TemplatePart> subject) {
    /** Returns at least one part, so that an empty group has the same place in a URL as any other. */
    List<TemplatePart> group(Reference group) {
        int number = group.variable() == Variable.GROUP
                ? Integer.parseInt(group.argument())
                : match.namedGroups().getOrDefault(group.argument(), Integer.MAX_VALUE);
        List<TemplatePart> parts = new ArrayList<>(1);
        int offset = 0;
        for (int i = 0; number <= match.groupCount() && i < subject.size(); i++) {
            String text = Expansion.text(subject.get(i));
            int from = Math.max(0, match.start(number) - offset);
            int to = Math.min(text.length(), match.end(number) - offset);
            if (from < to) {
                parts.add(
                        subject.get(i) instanceof Value value
                                ? slice(value, from, to)
                                : new Literal(text.substring(from, to)));
            }
            offset += text.length();
        }
        return parts.isEmpty() ? List.of(new Value("", Content.TEXT, /* source= */ null)) : parts;
    }

    private static Value slice(Value value, int from, int to) {
        String text = value.text();
        Content content = switch (value.content()) {
            case QUERY -> Content.QUERY_PART;
            case MARKED_QUERY -> from == 0 ? Content.MARKED_QUERY : Content.QUERY_PART;
            case TARGET -> text.lastIndexOf('?', from - 1) < 0 ? Content.TARGET : Content.QUERY_PART;
            case TOKEN, TEXT, PATH, DECODED_PATH, FORM_VALUE, QUERY_PART -> value.content();
        };
        // The last labels of the host are a domain under which the client has reached this proxy. Its first are not.
        boolean isHost = value.source() == Variable.HOST || value.source() == Variable.AUTHORITY;
        boolean keepsSource = to == text.length() && (from == 0 || (isHost && text.charAt(from - 1) == '.'));
        return new Value(text.substring(from, to), content, keepsSource ? value.source() : null);
    }
}
