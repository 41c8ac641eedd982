package io.headgate.configuration.yaml;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.ConfigProblem.Severity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Collects the errors and warnings found while one configuration file is read. Used for one read. */
public final class ProblemCollector {

    /**
     * The maximum number of errors kept, and likewise of warnings. More would go unread, and a file with a million
     * invalid keys must not exhaust memory.
     */
    public static final int MAX = 1_000;

    private static final int MAX_NAMES_SHOWN = 24;

    private final List<ConfigProblem> errors = new ArrayList<>();
    private final List<ConfigProblem> warnings = new ArrayList<>();

    void error(Kind kind, SourcePosition at, String key, String message, List<String> suggestions) {
        if (errors.size() < MAX) {
            errors.add(new ConfigProblem(Severity.ERROR, kind, at, key, message, suggestions));
        }
    }

    public void error(Kind kind, SourcePosition at, String key, String message) {
        error(kind, at, key, message, List.of());
    }

    public void warning(Kind kind, SourcePosition at, String key, String message) {
        if (warnings.size() < MAX) {
            warnings.add(new ConfigProblem(Severity.WARNING, kind, at, key, message, List.of()));
        }
    }

    /**
     * Returns the names closest to {@code word}; none once the error limit is reached, as they would not be reported.
     */
    List<String> nearest(String word, Collection<String> names) {
        return errors.size() < MAX ? SpellingSuggestions.to(word, names) : List.of();
    }

    /** How many are kept; a reading that finds nothing does not change it. */
    public int count() {
        return errors.size() + warnings.size();
    }

    public boolean refused() {
        return !errors.isEmpty();
    }

    /**
     * By place. When {@link #MAX} was reached, those found first. Of a refused file nothing is called unused: what
     * would use it may be what was refused.
     */
    public List<ConfigProblem> sorted() {
        return Stream.concat(errors.stream(), warnings.stream())
                .filter(problem -> !refused() || problem.kind() != Kind.UNUSED)
                .sorted(ProblemCollector::byPlace)
                .toList();
    }

    /** Written out: what {@link java.util.Comparator} combines is a new class for Java at every start. */
    private static int byPlace(ConfigProblem one, ConfigProblem other) {
        int byLine = one.at().compareTo(other.at());
        return byLine != 0 ? byLine : one.key().compareTo(other.key());
    }

    /** As {@link #sorted}, for people. */
    public List<String> texts() {
        return sorted().stream().map(ConfigProblem::toString).toList();
    }

    /** What was collected elsewhere is a problem of this file, too. */
    public void addAll(ProblemCollector others) {
        others.errors.stream().limit(MAX - errors.size()).forEach(errors::add);
        others.warnings.stream().limit(MAX - warnings.size()).forEach(warnings::add);
    }

    /** {@code , did you mean health?}, or nothing without a suggestion. */
    public static String didYouMean(List<String> suggestions) {
        return suggestions.isEmpty() ? "" : ", did you mean " + String.join(" or ", suggestions) + "?";
    }

    /** {@code a, b, c}; a long list is cut. */
    public static String listed(List<String> names) {
        if (names.size() <= MAX_NAMES_SHOWN) {
            return String.join(", ", names);
        }
        return String.join(", ", names.subList(0, MAX_NAMES_SHOWN)) + " and " + (names.size() - MAX_NAMES_SHOWN)
                + " more";
    }
}
