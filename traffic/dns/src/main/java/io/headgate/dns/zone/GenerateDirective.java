package io.headgate.dns.zone;

import io.headgate.dns.wire.EntryFields;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The range of numbers of a zone file's {@code $GENERATE} directive, and their substitution into the fields of each
 * record: {@code $} is the number, {@code ${OFFSET,WIDTH,BASE}} is the number plus the offset, padded with zeros, and
 * {@code $$} or {@code \$} is a literal dollar sign.
 *
 * @param to not below {@code from}
 * @param step at least 1
 */
record GenerateDirective(long from, long to, long step) {
    /** Sixteen networks of 65,536 addresses. */
    private static final int MAX_RECORDS = 1 << 20;

    private static final Pattern RANGE = Pattern.compile("(\\d{1,10})-(\\d{1,10})(?:/(\\d{1,10}))?");

    private static final Pattern MODIFIERS =
            Pattern.compile("(?<offset>[+-]?\\d{1,10})(?:,(?<width>\\d{1,3})(?:,(?<base>[doxXnN]))?)?");

    /** @throws IllegalArgumentException if a field is no range */
    static GenerateDirective parse(EntryFields fields, int field) {
        Matcher matcher = RANGE.matcher(fields.string(field));
        if (matcher.matches()) {
            String step = matcher.group(3);
            var range = new GenerateDirective(
                    Long.parseLong(matcher.group(1)),
                    Long.parseLong(matcher.group(2)),
                    step == null ? 1 : Long.parseLong(step));
            if (range.from <= range.to && range.step > 0 && (range.to - range.from) / range.step < MAX_RECORDS) {
                return range;
            }
        }
        throw new IllegalArgumentException("range: " + fields.string(field)
                + " (expected: a range such as 1-100 or 0-254/2, of at most " + MAX_RECORDS + " records)");
    }

    /**
     * Appends a field of a template as it is for one of the numbers.
     *
     * @throws IllegalArgumentException if what stands behind a {@code $} has no meaning
     */
    static void append(EntryFields template, int field, long number, EntryFields out) {
        byte[] text = template.text();
        int end = template.end(field);
        for (int i = template.start(field); i < end; i++) {
            if (text[i] == '\\' && i + 1 < end) {
                out.append(text[i++]);
                out.append(text[i]);
            } else if (text[i] != '$') {
                out.append(text[i]);
            } else if (i + 1 < end && text[i + 1] == '$') {
                out.append(text[i++]);
            } else if (i + 1 < end && text[i + 1] == '{') {
                int close = i + 2;
                while (close < end && text[close] != '}') {
                    close++;
                }
                append(modified(EntryFields.string(text, i + 2, close), number), out);
                i = close;
            } else {
                append(Long.toString(number), out);
            }
        }
    }

    private static void append(String text, EntryFields out) {
        text.chars().forEach(out::append);
    }

    private static String modified(String modifiers, long number) {
        Matcher matcher = MODIFIERS.matcher(modifiers);
        long sum = matcher.matches() ? number + Long.parseLong(matcher.group("offset")) : -1;
        if (sum < 0) {
            throw new IllegalArgumentException("${" + modifiers
                    + "} (expected: ${OFFSET,WIDTH,BASE} with BASE one of d, o, x, X, n or N, and no negative"
                    + " result)");
        }
        int width = matcher.group("width") == null ? 0 : Integer.parseInt(matcher.group("width"));
        String base = matcher.group("base") == null ? "d" : matcher.group("base");
        return switch (base) {
            case "o" -> padded(Long.toOctalString(sum), width);
            case "x" -> padded(Long.toHexString(sum), width);
            case "X" -> padded(Long.toHexString(sum).toUpperCase(Locale.ROOT), width);
            case "n" -> nibbles(Long.toHexString(sum), width);
            case "N" -> nibbles(Long.toHexString(sum).toUpperCase(Locale.ROOT), width);
            default -> padded(Long.toString(sum), width);
        };
    }

    private static String padded(String digits, int width) {
        return "0".repeat(Math.max(width - digits.length(), 0)) + digits;
    }

    /**
     * The last digit first and dots between them, as names below {@code ip6.arpa} have them. The width counts dots,
     * too: the last one if it is even.
     */
    private static String nibbles(String digits, int width) {
        String padded = padded(digits, (width + 1) / 2);
        String labels =
                String.join(".", new StringBuilder(padded).reverse().toString().split(""));
        return width == labels.length() + 1 ? labels + "." : labels;
    }
}
