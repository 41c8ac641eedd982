package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.AllOf;
import io.headgate.importer.haproxy.AclCondition.AnyOf;
import io.headgate.importer.haproxy.AclCondition.Negation;
import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.AclCondition.Undecidable;
import io.headgate.importer.haproxy.AclCondition.ValueTest;
import io.headgate.importer.haproxy.AclPattern.Mode;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.WholeRegex;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Writes conditions as the {@code match} of a route. Stateless. */
final class AclMatchWriter {
    /** The configuration's limit of 512, less what this class adds around a pattern. */
    static final int MAX_PATTERN_LENGTH = 440;

    /** A path in the form in which Headgate compares them. */
    private static final Pattern PLAIN_PATH = Pattern.compile("(?!.*(//|/\\.\\.?(/|$)))/[\\w.~!$&'()*+,=:@/-]*");

    private AclMatchWriter() {}

    /** Returns the match for all of the conditions. The first test of the path supplies the route's captures. */
    static OutputMap match(List<AclCondition> conditions) {
        var match = new OutputMap();
        for (AclCondition condition : conditions) {
            if (condition instanceof Negation(var negated)) {
                matches(negated).forEach(each -> match.add("not", each));
                continue;
            }
            List<OutputMap> alternatives = matches(condition);
            OutputMap part = alternatives.size() == 1
                    ? alternatives.getFirst()
                    : OutputMap.of("not", List.of(OutputMap.of("not", alternatives)));
            if (part.has("not") || part.entries().keySet().stream().anyMatch(match::has)) {
                match.add("all", part);
            } else {
                match.putAll(part);
            }
        }
        return match;
    }

    /** Returns matches of which any has to hold. */
    private static List<OutputMap> matches(AclCondition condition) {
        return switch (condition) {
            case ValueTest test -> matches(test);
            case AnyOf(var parts) ->
                parts.stream().flatMap(part -> matches(part).stream()).toList();
            case AllOf _, Negation _ -> List.of(match(condition.conjuncts()));
            case Undecidable _, AclCondition.RateExceeded _ ->
                throw new IllegalArgumentException("condition: " + condition + " (expected: a decidable one)");
        };
    }

    private static List<OutputMap> matches(ValueTest test) {
        List<String> texts = test.patterns().stream().map(AclPattern::text).toList();
        return switch (test.subject()) {
            case METHOD -> List.of(OutputMap.of("method", texts));
            case CLIENT -> List.of(OutputMap.of("client", texts));
            case ADDRESS -> throw new IllegalArgumentException("test: " + test + " (expected: a lookup in a map)");
            case CERTIFICATE -> List.of(OutputMap.of("client-certificate", true));
            case PATH -> {
                List<OutputMap> paths =
                        test.patterns().stream().map(AclMatchWriter::path).toList();
                yield List.of(OutputMap.of("path", paths.size() == 1 ? paths.getFirst() : paths));
            }
            case AUTHORITY -> field("headers", "host", test, "", "");
            case HOST -> field("headers", "host", test, "", "(?::[0-9]+)?");
            case HEADER -> field("headers", test.name(), test, "", "");
            case HEADER_ITEM -> field("headers", test.name(), test, "(?:.*, *)?", "(?: *,.*)?");
            case COOKIE ->
                field("headers", "cookie", test, "(?:.*; *)?" + WholeRegex.quote(test.name()) + "=", "(?:;.*)?");
            case PARAMETER -> field("query", test.name(), test, "", "");
            case VARIABLE ->
                alternations(test).stream()
                        .map(regex -> OutputMap.of("template", "${" + test.name() + "}")
                                .put("regex", regex.isEmpty() ? "(?:)" : regex))
                        .map(text -> OutputMap.of("text", text))
                        .toList();
        };
    }

    private static OutputMap path(AclPattern pattern) {
        if (!pattern.ignoreCase() && PLAIN_PATH.matcher(pattern.text()).matches()) {
            if (pattern.mode() == Mode.EXACT || pattern.mode() == Mode.PREFIX) {
                return OutputMap.of(pattern.mode() == Mode.EXACT ? "exact" : "starts-with", pattern.text());
            }
        }
        // The flag lets a dot match an encoded line break.
        return OutputMap.of("regex", (pattern.mode() == Mode.REGEX ? "" : "(?s)") + pattern.regex(".*"));
    }

    /** Returns conditions on a header or parameter whose value is {@code before}, a pattern, and {@code after}. */
    private static List<OutputMap> field(String key, String name, ValueTest test, String before, String after) {
        AclPattern first = test.patterns().getFirst();
        boolean isWhole = before.isEmpty() && after.isEmpty();
        List<Object> values = new ArrayList<>();
        if (test.patterns().contains(AclPattern.ANYTHING) && test.subject() != Subject.COOKIE) {
            values.add(OutputMap.of("present", true));
        } else if (isWhole
                && !first.isDeferred()
                && test.patterns()
                        .equals(List.of(AclPattern.exactly(first.text().strip())))) {
            values.add(first.text());
        } else {
            for (String regex : alternations(test)) {
                values.add(OutputMap.of("regex", isWhole ? regex : before + "(?:" + regex + ")" + after));
            }
        }
        return values.stream()
                .map(value -> test.subject() == Subject.PARAMETER ? ofAnyParameter(value) : value)
                .map(value -> OutputMap.of(key, OutputMap.of(name, value)))
                .toList();
    }

    /** HAProxy tests every occurrence of a parameter. It does not decode the value, and neither does this match. */
    private static OutputMap ofAnyParameter(Object value) {
        OutputMap condition = value instanceof OutputMap map ? map : OutputMap.of("exact", value);
        return condition.has("present")
                ? condition
                : condition.put("occurrence", "any").put("raw", true);
    }

    /** Joins neighbouring patterns that have the same flags, as far as the limit on the length allows. */
    private static List<String> alternations(ValueTest test) {
        List<String> joined = new ArrayList<>();
        AclPattern previous = null;
        for (AclPattern pattern : test.patterns()) {
            String regex = pattern.regex(test.subject() == Subject.COOKIE ? "[^;]*" : ".*");
            if (previous != null
                    && previous.ignoreCase() == pattern.ignoreCase()
                    && previous.mode() != Mode.REGEX
                    && pattern.mode() != Mode.REGEX
                    && joined.getLast().length() + regex.length() < MAX_PATTERN_LENGTH) {
                joined.add(joined.removeLast() + "|" + regex.substring(pattern.ignoreCase() ? "(?i)".length() : 0));
            } else {
                joined.add(regex);
            }
            previous = pattern;
        }
        return joined;
    }
}
