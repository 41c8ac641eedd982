package io.headgate.importer.nginx.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Divides a regular expression that is too long for Headgate, such as a list of crawlers. Stateless. */
public final class LongExpressions {
    /** Leaves room below Headgate's 4,096 characters for the conversion to Java's syntax. */
    private static final int MAX_LENGTH = 3_500;

    /** A list, alone or in one group with anchors or wildcards around it. */
    private static final Pattern GROUPED = Pattern.compile(
            "(?s)((?:\\(\\?i\\))?(?:\\^|\\\\b)?(?:\\.\\*)?\\((?:\\?:|(?!\\?)))(.*)(\\)(?:\\.\\*)?(?:\\$|\\\\b)?)");

    private static final Pattern DEPENDS_ON_OTHERS = Pattern.compile("\\\\[1-9kgQ]|\\(\\?(?!:)|\\[\\^?]|\\[:");

    private LongExpressions() {}

    /**
     * Returns expressions of which one matches if and only if the given one does. Their groups may capture other text.
     * An expression that is short, or is not a list of alternatives, is returned alone.
     */
    public static List<String> parts(String source) {
        if (source.length() <= MAX_LENGTH) {
            return List.of(source);
        }
        Matcher grouped = GROUPED.matcher(source);
        List<String> inner = grouped.matches() ? lists(grouped.group(2)) : List.of();
        if (!inner.isEmpty()) {
            return inner.stream()
                    .map(list -> grouped.group(1) + list + grouped.group(3))
                    .toList();
        }
        List<String> lists = lists(source);
        return lists.isEmpty() ? List.of(source) : lists;
    }

    /** Returns nothing unless the text is a list of independent alternatives. */
    private static List<String> lists(String text) {
        List<String> lists = new ArrayList<>();
        int start = 0;
        int depth = 0;
        boolean isInClass = false;
        for (int i = 0; i < text.length() && depth >= 0; i++) {
            char c = text.charAt(i);
            if (c == '\\') {
                i++;
            } else if (isInClass || c == '[') {
                isInClass = c != ']';
            } else if (c == '(' || c == ')') {
                depth += c == '(' ? 1 : -1;
            } else if (c == '|' && depth == 0 && i - start > MAX_LENGTH / 2) {
                lists.add(text.substring(start, i));
                start = i + 1;
            }
        }
        lists.add(text.substring(start));
        return depth == 0 && !DEPENDS_ON_OTHERS.matcher(text).find() ? lists : List.of();
    }
}
