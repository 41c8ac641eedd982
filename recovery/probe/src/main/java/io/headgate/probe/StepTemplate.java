package io.headgate.probe;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Substitutes values for the {@code ${name}} references in the text of an HTTP step. Stateless. */
final class StepTemplate {
    /** What names of values look like. */
    static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,63}");

    /** Two dollars are one, and no value follows. */
    private static final Pattern VALUE = Pattern.compile("\\$\\$\\{|\\$\\{([^}]*)}?");

    private StepTemplate() {}

    /** The names of values in it, well formed or not. */
    static Set<String> names(String text) {
        Set<String> names = new TreeSet<>();
        Matcher found = VALUE.matcher(text);
        while (found.find()) {
            if (found.group(1) != null) {
                names.add(found.group(1));
            }
        }
        return names;
    }

    /**
     * Puts the values in.
     *
     * @param values has all {@link #names}
     * @param written how a value is written at this place
     */
    static String fill(String text, Map<String, String> values, UnaryOperator<String> written) {
        return VALUE.matcher(text).replaceAll(found -> {
            String name = found.group(1);
            return Matcher.quoteReplacement(name == null ? "${" : written.apply(values.getOrDefault(name, "")));
        });
    }
}
