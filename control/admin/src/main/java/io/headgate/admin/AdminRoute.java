package io.headgate.admin;

import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.yaml.DurationBounds;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * One route of the admin API: its method, required role, parameters, response type and handler. {@link OpenApi}
 * generates its description from this.
 *
 * @param role the role required if tokens are configured; null if none is required, as for liveness probes
 * @param summary a sentence without its full stop
 * @param parameters the accepted query parameters
 * @param body a description of the request body; null if there is none
 * @param answer the type of the JSON response; null if the response is not JSON
 * @param accepted the meaning of the status 202, whose body is also an {@code answer}; null if it is not returned
 */
public record AdminRoute(
        String method,
        String path,
        @Nullable AdminRole role,
        String summary,
        List<Parameter> parameters,
        @Nullable String body,
        @Nullable Type answer,
        @Nullable String accepted,
        AdminServer.Page page) {

    /** What a parameter has to look like, in words and as a pattern for the whole of it. */
    public enum Form {
        NUMBER("a whole number", "[0-9]{1,18}"),
        FLAG("true or false", "true|false"),
        DURATION("a duration such as 10s", DurationBounds.PATTERN),
        TEXT("text of at most 1000 characters", "(?s).{0,1000}");

        private final String words;
        private final String pattern;

        Form(String words, String pattern) {
            this.words = words;
            this.pattern = pattern;
        }

        String words() {
            return words;
        }

        String pattern() {
            return pattern;
        }
    }

    /** A parameter of the query. */
    public record Parameter(String name, Form form, boolean isRequired, String meaning) {
        public static Parameter optional(String name, Form form, String meaning) {
            return new Parameter(name, form, /* isRequired= */ false, meaning);
        }

        public static Parameter required(String name, Form form, String meaning) {
            return new Parameter(name, form, /* isRequired= */ true, meaning);
        }
    }

    public AdminRoute {
        parameters = List.copyOf(parameters);
    }

    /** Something to look at. */
    public static AdminRoute get(
            String path,
            @Nullable AdminRole role,
            String summary,
            @Nullable Type answer,
            AdminServer.Page page,
            Parameter... parameters) {
        return new AdminRoute("GET", path, role, summary, List.of(parameters), null, answer, null, page);
    }

    /** Something to do. */
    public static AdminRoute post(
            String path, AdminRole role, String summary, Type answer, AdminServer.Page page, Parameter... parameters) {
        return new AdminRoute("POST", path, role, summary, List.of(parameters), null, answer, null, page);
    }

    /** As it is, but that something is sent along. */
    public AdminRoute taking(String what) {
        return new AdminRoute(method, path, role, summary, parameters, what, answer, accepted, page);
    }

    /** Returns the same route, which may also respond with 202. */
    public AdminRoute accepting(String meaning) {
        return new AdminRoute(method, path, role, summary, parameters, body, answer, meaning, page);
    }

    /** Returns the same route with another handler. */
    public AdminRoute withPage(AdminServer.Page handler) {
        return new AdminRoute(method, path, role, summary, parameters, body, answer, accepted, handler);
    }

    /**
     * Reads a query.
     *
     * @param given decoded, in its order
     * @throws AdminServer.Refused if there is something in it that has no place there, or something is missing
     */
    SequencedMap<String, String> parameters(List<Map.Entry<String, String>> given) {
        SequencedMap<String, String> read = new LinkedHashMap<>();
        for (Map.Entry<String, String> each : given) {
            Parameter parameter = parameters.stream()
                    .filter(known -> known.name().equals(each.getKey()))
                    .findFirst()
                    .orElseThrow(
                            () -> new AdminServer.Refused(400, "unknown query parameter: " + each.getKey(), usage()));
            if (!each.getValue().matches(parameter.form().pattern())) {
                throw new AdminServer.Refused(
                        400,
                        each.getKey() + ": " + each.getValue(),
                        List.of(parameter.form().words()));
            }
            if (read.put(each.getKey(), each.getValue()) != null) {
                throw new AdminServer.Refused(400, "query parameter " + each.getKey() + " is given twice", usage());
            }
        }
        for (Parameter parameter : parameters) {
            if (parameter.isRequired() && !read.containsKey(parameter.name())) {
                throw new AdminServer.Refused(400, "missing query parameter: " + parameter.name(), usage());
            }
        }
        return read;
    }

    private List<String> usage() {
        if (parameters.isEmpty()) {
            return List.of("no query parameters");
        }
        List<String> usage = new ArrayList<>();
        parameters.forEach(parameter -> usage.add(
                parameter.name() + ": " + parameter.form().words() + (parameter.isRequired() ? ", required" : "")));
        return Collections.unmodifiableList(usage);
    }
}
