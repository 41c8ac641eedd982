package io.headgate.testkit.pages;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Compares a program's output with the output that a documentation page shows, ignoring what varies between runs and
 * machines. Both sides are normalized in the same way: every time becomes {@code TIME}, for example.
 */
final class OutputComparison {
    /** Any text in a line; alone on a line, any lines. */
    private static final String ANYTHING = "...";

    private record Mask(Pattern pattern, String name) {
        static Mask of(String pattern, String name) {
            return new Mask(Pattern.compile(pattern), name);
        }

        String hide(String text) {
            return pattern.matcher(text).replaceAll(name);
        }
    }

    /** In this order: a time has numbers, too. */
    private static final List<Mask> MASKS = List.of(
            Mask.of("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d(:\\d\\d)?([.]\\d+)?Z?", "TIME"),
            Mask.of("\\b\\w+@[\\w.-]+", "SOMEBODY"),
            Mask.of("\\b\\d+[.]\\d+[.]\\d+(-SNAPSHOT|\\+\\S+)\\b", "VERSION"),
            Mask.of("\\b(?=[a-f]*\\d)[0-9a-f]{12,}\\b", "ID"),
            Mask.of("\\b\\d{7,}\\b", "NUMBER"),
            Mask.of("\\b\\d+([.]\\d+)?( ?)(%|(?:[KMG]i?B|bytes|[mµ]?s|min)\\b)", "SIZE$2$3"),
            // Columns are as wide as what stands in them.
            Mask.of(" {2,}|\\t+", " "));

    private static final Mask ANY_NUMBER = Mask.of("-?\\b\\d+([.,]\\d+)*\\b", "NUMBER");

    private final boolean about;

    /** @param about whether every number may differ */
    OutputComparison(boolean about) {
        this.about = about;
    }

    private String hide(String line) {
        String hidden = line;
        for (Mask mask : MASKS) {
            hidden = mask.hide(hidden);
        }
        return (about ? ANY_NUMBER.hide(hidden) : hidden).strip();
    }

    /** Lines that begin with a time are of a log: what happens at the same time is told in any order. */
    private boolean isLog(List<String> shown) {
        return !shown.isEmpty() && shown.stream().allMatch(line -> hide(line).startsWith("TIME "));
    }

    /**
     * The first place at which the program printed something else.
     *
     * @param shown by the page
     * @param said by the program
     * @return the index in {@code shown} of the line that nothing fits, its size if more was said than that, -1 if all
     *     is alike
     */
    int difference(List<String> shown, List<String> said) {
        if (!isLog(shown)) {
            return inOrder(shown, said);
        }
        List<String> sorted =
                shown.stream().sorted(Comparator.comparing(this::hide)).toList();
        int difference = inOrder(
                sorted, said.stream().sorted(Comparator.comparing(this::hide)).toList());
        return difference < 0 || difference == shown.size() ? difference : shown.indexOf(sorted.get(difference));
    }

    private int inOrder(List<String> shown, List<String> said) {
        List<String> lines = said.stream().map(this::hide).toList();
        int from = 0; // in lines: all before has been found
        int begin = 0; // in shown: the lines between two of "..." have to follow one another
        boolean anywhere = false;
        while (begin <= shown.size()) {
            int end = begin;
            while (end < shown.size() && !shown.get(end).strip().equals(ANYTHING)) {
                end++;
            }
            boolean last = end == shown.size();
            List<Pattern> run = patterns(shown.subList(begin, end));
            int latest = anywhere ? lines.size() - run.size() : from;
            int earliest = anywhere && last ? Math.max(from, latest) : from;
            int best = 0;
            int at = -1;
            for (int start = earliest; start <= Math.max(latest, earliest) && at < 0; start++) {
                int alike = alike(run, lines, start);
                best = Math.max(best, alike);
                at = alike == run.size() ? start : -1;
            }
            if (at < 0) {
                return begin + best;
            }
            from = at + run.size();
            if (last) {
                return from == lines.size() ? -1 : shown.size();
            }
            begin = end + 1;
            anywhere = true;
        }
        return -1;
    }

    private static int alike(List<Pattern> run, List<String> lines, int start) {
        int alike = 0;
        while (alike < run.size()
                && start + alike < lines.size()
                && run.get(alike).matcher(lines.get(start + alike)).matches()) {
            alike++;
        }
        return alike;
    }

    private List<Pattern> patterns(List<String> shown) {
        List<Pattern> patterns = new ArrayList<>();
        for (String line : shown) {
            var pattern = new StringBuilder();
            for (String part : hide(line).split(Pattern.quote(ANYTHING), -1)) {
                pattern.append(pattern.isEmpty() ? "" : ".*").append(Pattern.quote(part));
            }
            patterns.add(Pattern.compile(pattern.toString()));
        }
        return patterns;
    }
}
