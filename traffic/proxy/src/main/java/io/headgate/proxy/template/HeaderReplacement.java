package io.headgate.proxy.template;

import io.headgate.http.TextRegex;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.template.TemplatePart.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import org.jspecify.annotations.Nullable;

/**
 * Replaces each match of a regular expression in each line of a header. A line that becomes empty is removed.
 *
 * @param name in lower case
 * @param with of the kind {@code TEXT}; its groups are those of {@code regex}
 */
public record HeaderReplacement(String name, TextRegex regex, Template with) {
    /** Returns the edits for a header with these lines, or null if a limit was reached or a result is unsafe. */
    @Nullable
    HeaderEdits apply(List<String> lines, Expansion values) {
        List<String> results = new ArrayList<>(lines.size());
        int length = 0;
        for (String line : lines) {
            String result = Template.headerValue(replaced(line, values));
            length += result == null ? 0 : result.length();
            if (result == null || length > Expansion.MAX_LENGTH) {
                return null;
            }
            if (!result.isEmpty() || line.isEmpty()) {
                results.add(result);
            }
        }
        return results.equals(lines) ? HeaderEdits.NONE : HeaderEdits.replacing(name, results);
    }

    private @Nullable String replaced(String line, Expansion values) {
        List<MatchResult> matches = regex.findAll(line);
        if (matches == null) {
            return null;
        }
        List<TemplatePart> subject = List.of(new Value(line, Variable.Content.TEXT, /* source= */ null));
        var out = new StringBuilder();
        int copied = 0;
        for (MatchResult match : matches) {
            // As in sed, an empty match directly after another is none: ".*" replaces a value once.
            if (match.end() == copied && copied > 0) {
                continue;
            }
            List<TemplatePart> replacement = values.resolve(with.parts(), new MatchedGroups(match, subject));
            if (replacement == null || out.length() > Expansion.MAX_LENGTH) {
                return null;
            }
            out.append(line, copied, match.start()).append(Expansion.join(replacement));
            copied = match.end();
        }
        return out.append(line, copied, line.length()).toString();
    }
}
