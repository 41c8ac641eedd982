package io.headgate.importer.nginx;

import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.match.RequestCondition.PathMatches;
import io.headgate.importer.match.RequestCondition.PathStartsWith;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Placeholders for the parts of the path that conditions capture. A script may test several conditions, but a route
 * provides the captures of only one. A placeholder therefore becomes {@code ${1}} or {@code ${rest}} only when a route
 * uses it. Confined to one import.
 */
final class PathCaptures {
    private static final String UNKNOWN = "!";
    private static final String REST = "rest";
    private static final int MAX_GROUP = 9;

    record Group(SearchRegex regex, int number) {}

    private record Capture(RequestCondition condition, String variable) {}

    private final Map<Capture, String> placeholders = new HashMap<>();
    private final Map<String, Capture> captures = new HashMap<>();

    /** Returns a placeholder for a value that Headgate does not have. Using it in a route fails. */
    static ValueTemplate unknown(String description) {
        return ValueTemplate.variable(UNKNOWN + description);
    }

    /** Fails if a template contains a value that Headgate does not have. */
    static void requireKnown(NginxDirective directive, ValueTemplate template) {
        template.variables().filter(PathCaptures::isUnknown).findFirst().ifPresent(name -> {
            throw new UntranslatableException(directive, "Headgate has no equivalent of " + name.substring(1) + ".");
        });
    }

    static boolean isUnknown(String variable) {
        return variable.startsWith(UNKNOWN);
    }

    /** Returns the expression and the group that a placeholder stands for. */
    Optional<Group> group(String placeholder) {
        Capture capture = captures.get(placeholder);
        if (capture != null && capture.condition() instanceof PathStartsWith(var prefix)) {
            return SearchRegex.of("^" + WholeRegex.quote(prefix) + "(.*)", /* ignoreCase= */ false)
                    .map(regex -> new Group(regex, 1));
        }
        return capture != null && capture.condition() instanceof PathMatches(var regex)
                ? Optional.of(new Group(regex, Integer.parseInt(capture.variable())))
                : Optional.empty();
    }

    ValueTemplate group(PathMatches condition, int group) {
        return group > MAX_GROUP
                ? unknown("group " + group)
                : placeholder(new Capture(condition, String.valueOf(group)));
    }

    ValueTemplate rest(PathStartsWith condition) {
        return placeholder(new Capture(condition, REST));
    }

    private ValueTemplate placeholder(Capture capture) {
        String name = placeholders.computeIfAbsent(capture, _ -> "#" + placeholders.size());
        captures.put(name, capture);
        return ValueTemplate.variable(name);
    }

    /** Replaces a prefix that is followed by its own rest with the path. */
    ValueTemplate simplified(ValueTemplate template) {
        ValueTemplate result = ValueTemplate.EMPTY;
        for (ValueTemplate.Part part : template.parts()) {
            Capture capture = part instanceof ValueTemplate.Variable(var name) ? captures.get(name) : null;
            if (capture != null
                    && capture.condition() instanceof PathStartsWith(var prefix)
                    && !result.parts().isEmpty()
                    && result.parts().getLast() instanceof ValueTemplate.Literal(var before)
                    && before.endsWith(prefix)) {
                result = new ValueTemplate(
                                result.parts().subList(0, result.parts().size() - 1))
                        .plus(before.substring(0, before.length() - prefix.length()))
                        .plus(SymbolicRequest.PATH);
            } else {
                result = result.plus(new ValueTemplate(List.of(part)));
            }
        }
        return result;
    }

    /**
     * Replaces the placeholders with Headgate's variables.
     *
     * @param provides whether the route can provide the captures of a condition; if not, the placeholder stays
     */
    ValueTemplate bind(NginxDirective directive, ValueTemplate template, Predicate<RequestCondition> provides) {
        requireKnown(directive, template);
        return simplified(template).replace(name -> {
            Capture capture = captures.get(name);
            return ValueTemplate.variable(
                    capture != null && provides.test(capture.condition()) ? capture.variable() : name);
        });
    }
}
