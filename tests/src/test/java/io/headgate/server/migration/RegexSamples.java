package io.headgate.server.migration;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Generates strings that match a regular expression, using each alternative at least once: {@code /(a|b)\.php(/.*)?}
 * gives {@code /a.php}, {@code /b.php/x} and others. Look-around is ignored, so a sample may fail to match.
 */
final class RegexSamples {
    private static final int MAX_SAMPLES = 24;
    private static final Pattern QUANTIFIER = Pattern.compile("(?:[*+?]|\\{(\\d+)(?:,\\d*)?})[?+]?");
    private static final Pattern GROUP_START = Pattern.compile("\\?(?:(<?[=!])|P?<\\w+>|[a-z-]*:?|>)");
    private static final Pattern CLASS = Pattern.compile("\\[\\^?]?(?:\\\\.|\\[:\\w+:]|[^]])*+]");

    private final String regex;
    private int position;

    private RegexSamples(String regex) {
        this.regex = regex;
    }

    /** Returns the samples, or none if {@code regex} is not valid. */
    static List<String> of(String regex) {
        try {
            Pattern.compile(regex.replaceAll("\\(\\?P?<\\w+>", "("));
            return new RegexSamples(regex).alternatives();
        } catch (PatternSyntaxException _) {
            return List.of();
        }
    }

    private List<String> alternatives() {
        List<String> samples = new ArrayList<>(sequence());
        while (position < regex.length() && regex.charAt(position++) == '|') {
            samples.addAll(sequence());
        }
        return samples.stream().distinct().limit(MAX_SAMPLES).toList();
    }

    private List<String> sequence() {
        List<String> samples = List.of("");
        while (position < regex.length() && "|)".indexOf(regex.charAt(position)) < 0) {
            List<String> parts = quantified(atom());
            List<String> longer = new ArrayList<>();
            int count = Math.max(samples.size(), parts.size()) + Math.min(samples.size(), parts.size()) - 1;
            for (int i = 0; i < count; i++) {
                longer.add(samples.get(i % samples.size()) + parts.get((i + i / samples.size() / 2) % parts.size()));
            }
            for (String part : parts) {
                longer.add(samples.getFirst() + part);
            }
            samples = longer.stream().distinct().limit(MAX_SAMPLES).toList();
        }
        return samples;
    }

    private List<String> quantified(List<String> atom) {
        var quantifier = QUANTIFIER.matcher(regex).region(position, regex.length());
        if (!quantifier.lookingAt()) {
            return atom;
        }
        position = quantifier.end();
        if (quantifier.group(1) != null) {
            return List.of(atom.getFirst().repeat(Math.max(1, Integer.parseInt(quantifier.group(1)))));
        }
        List<String> samples = new ArrayList<>(atom.equals(List.of(".")) ? List.of("x", "dir/x") : atom);
        if (!quantifier.group().startsWith("+")) {
            samples.add("");
        }
        return Collections.unmodifiableList(samples);
    }

    private List<String> atom() {
        var characters = CLASS.matcher(regex).region(position, regex.length());
        if (characters.lookingAt()) {
            position = characters.end();
            return member(characters.group());
        }
        char first = regex.charAt(position++);
        return switch (first) {
            case '^', '$' -> List.of("");
            case '(' -> group();
            case '\\' -> {
                char escaped = regex.charAt(position++);
                yield Character.isLetterOrDigit(escaped) ? member("\\" + escaped) : List.of(String.valueOf(escaped));
            }
            default -> List.of(String.valueOf(first));
        };
    }

    private List<String> group() {
        var start = GROUP_START.matcher(regex).region(position, regex.length());
        boolean isLookAround = false;
        if (start.lookingAt()) {
            position = start.end();
            isLookAround = start.group(1) != null;
        }
        List<String> samples = alternatives();
        return isLookAround ? List.of("") : samples;
    }

    private static List<String> member(String characterClass) {
        Pattern pattern = Pattern.compile(characterClass.matches("\\\\[QEkpP]") ? "" : characterClass);
        return List.of("a1xA/.-_bcdefghijklmnopqrstuvwyz023456789"
                .chars()
                .mapToObj(Character::toString)
                .filter(pattern.asMatchPredicate())
                .findFirst()
                .orElse(""));
    }
}
