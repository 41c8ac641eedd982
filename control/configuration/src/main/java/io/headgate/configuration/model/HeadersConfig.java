package io.headgate.configuration.model;

import io.headgate.configuration.model.HeaderEditsConfig.Field;
import java.util.List;
import java.util.stream.Stream;

/**
 * The key {@code headers} of a host or a route.
 *
 * @param request applied before the request is forwarded
 * @param response applied before a response is sent, generated ones included
 * @param success applied after {@code response}, to 2xx and 3xx only
 * @param rules applied in order after the others
 */
public record HeadersConfig(
        HeaderEditsConfig request, HeaderEditsConfig response, HeaderEditsConfig success, List<Rule> rules) {
    public static final HeadersConfig NONE =
            new HeadersConfig(HeaderEditsConfig.NONE, HeaderEditsConfig.NONE, HeaderEditsConfig.NONE);

    /**
     * Edits that apply under a condition.
     *
     * @param match uses the response only if there are no edits of the request
     * @param edits have no rules
     */
    public record Rule(MatchConfig match, HeadersConfig edits) {}

    public HeadersConfig {
        rules = List.copyOf(rules);
    }

    public HeadersConfig(HeaderEditsConfig request, HeaderEditsConfig response, HeaderEditsConfig success) {
        this(request, response, success, List.of());
    }

    /** Returns a host's changes followed by those of one of its routes. */
    public HeadersConfig then(HeadersConfig route) {
        return new HeadersConfig(
                request.then(route.request),
                response.then(route.response),
                success.notOverriddenBy(route.response).then(route.success),
                route.rules.isEmpty()
                        ? rules
                        : Stream.concat(rules.stream(), route.rules.stream()).toList());
    }

    /** Returns all that may be written into request headers, also by rules and replacements. */
    public Stream<Field> requestFields() {
        return Stream.concat(request.fields(), rules.stream().flatMap(rule -> rule.edits.request.fields()));
    }
}
