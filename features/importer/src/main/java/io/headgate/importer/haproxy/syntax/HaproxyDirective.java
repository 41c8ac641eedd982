package io.headgate.importer.haproxy.syntax;

import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a configuration.
 *
 * @param words at least one, without quotes and with environment variables expanded
 */
public record HaproxyDirective(List<String> words, Ledger.Entry entry) {
    /** HAProxy ignores letters after the unit, as in {@code 15min}. */
    private static final Pattern TIME = Pattern.compile("([0-9]{1,10})(us|ms|s|m|h|d|$)[a-z]*");

    /** Returns whether the line starts with these words, which are separated by spaces. */
    public boolean is(String keyword) {
        List<String> start = List.of(keyword.split(" ", -1));
        return words.size() >= start.size() && words.subList(0, start.size()).equals(start);
    }

    /** Returns a word that the directive requires. */
    public String word(int index) {
        if (index >= words.size()) {
            throw error("an argument is missing");
        }
        return words.get(index);
    }

    public List<String> wordsFrom(int index) {
        return words.subList(Math.min(index, words.size()), words.size());
    }

    /** Returns whether this action, without its rule set and condition, sends every request the same response. */
    public boolean isFixedResponse() {
        return words.stream().noneMatch(word -> word.matches("(?s).*%[\\[{a-zA-Z].*|lf-file"))
                && (is("return")
                        || is("deny")
                        || String.join(" ", words).matches("redirect( code 30[12378]| location \\S+)+"));
    }

    public int number(String text) {
        if (!text.matches("[0-9]{1,9}")) {
            throw error(text + " (expected: a number)");
        }
        return Integer.parseInt(text);
    }

    public Duration time(String text) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            throw error(text + " (expected: a time such as 500, 500ms or 5s)");
        }
        long amount = Long.parseLong(time.group(1));
        return switch (time.group(2)) {
            case "us" -> Duration.ofMillis(Math.ceilDiv(amount, 1_000));
            case "s" -> Duration.ofSeconds(amount);
            case "m" -> Duration.ofMinutes(amount);
            case "h" -> Duration.ofHours(amount);
            case "d" -> Duration.ofDays(amount);
            default -> Duration.ofMillis(amount);
        };
    }

    public SourceException error(String message) {
        return new SourceException(entry.at(), words.getFirst() + ": " + message);
    }
}
