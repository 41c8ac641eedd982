package io.headgate.sql.function.datetime;

import io.headgate.sql.value.ValueContext;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Splits a template of {@code to_char} or {@code to_timestamp} into items, one at a time. Confined to one thread. */
final class DateTimeTemplate {
    /** The spellings by their first character, the longest first. */
    private static final Map<Character, List<Map.Entry<String, TemplatePattern>>> SPELLINGS = Map.copyOf(Stream.of(
                    TemplatePattern.values())
            .flatMap(pattern -> pattern.spellings().map(spelling -> Map.entry(spelling, pattern)))
            .sorted(Comparator.comparingInt(entry -> -entry.getKey().length()))
            .collect(Collectors.groupingBy(entry -> entry.getKey().charAt(0), Collectors.toUnmodifiableList())));

    sealed interface Item {}

    /** A character that is no pattern. */
    record Verbatim(int codePoint, boolean isQuoted) implements Item {}

    /**
     * A pattern with its modifiers.
     *
     * @param prefix {@code FM}, {@code TM} or empty
     * @param ordinal {@code TH}, {@code th} or empty
     */
    record Placeholder(TemplatePattern pattern, String spelling, String prefix, String ordinal) implements Item {
        boolean isFillMode() {
            return prefix.equals("FM");
        }

        int width() {
            if (pattern == TemplatePattern.FRACTION) {
                return spelling.charAt(2) - '0';
            }
            return pattern.width == 0 ? spelling.length() : pattern.width;
        }
    }

    private final String text;
    private final ValueContext context;
    private int position;
    private boolean isInQuotes;

    DateTimeTemplate(String text, ValueContext context) {
        this.text = text;
        this.context = context;
    }

    /** Returns null at the end. */
    @Nullable
    Item next() {
        while (position < text.length()) {
            context.checkCancelled();
            Placeholder placeholder = isInQuotes ? null : placeholder();
            if (placeholder != null) {
                return placeholder;
            }
            if (text.startsWith("\"", position)) {
                isInQuotes = !isInQuotes;
                position++;
            } else if (position < text.length()) {
                return verbatim();
            }
        }
        return null;
    }

    /** Consumes a prefix even if no pattern follows it. */
    private @Nullable Placeholder placeholder() {
        String prefix = accept("FM", "fm", "TM", "tm").toUpperCase(Locale.ROOT);
        if (position == text.length()) {
            return null;
        }
        for (Map.Entry<String, TemplatePattern> entry : SPELLINGS.getOrDefault(text.charAt(position), List.of())) {
            if (text.startsWith(entry.getKey(), position)) {
                position += entry.getKey().length();
                // SP is accepted and has no effect, as in PostgreSQL.
                String suffix = accept("TH", "th", "SP");
                return new Placeholder(entry.getValue(), entry.getKey(), prefix, suffix.equals("SP") ? "" : suffix);
            }
        }
        return null;
    }

    private Verbatim verbatim() {
        boolean hasNext = position + 1 < text.length();
        if (text.charAt(position) == '\\' && hasNext && (isInQuotes || text.charAt(position + 1) == '"')) {
            position++;
        }
        int codePoint = text.codePointAt(position);
        position += Character.charCount(codePoint);
        return new Verbatim(codePoint, isInQuotes);
    }

    private String accept(String... modifiers) {
        for (String modifier : modifiers) {
            if (text.startsWith(modifier, position)) {
                position += modifier.length();
                return modifier;
            }
        }
        return "";
    }
}
