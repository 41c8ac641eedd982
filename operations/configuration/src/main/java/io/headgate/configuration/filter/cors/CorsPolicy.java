package io.headgate.configuration.filter.cors;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The CORS settings of one route. A list that has {@link #ANY} has nothing else.
 *
 * @param origins in the form of {@link OriginPattern#normalize}
 * @param headers in lower case, like {@code exposedHeaders}
 * @param maxAge null for the browser's default
 */
public record CorsPolicy(
        List<String> origins,
        List<String> methods,
        List<String> headers,
        List<String> exposedHeaders,
        boolean allowsCredentials,
        @Nullable Duration maxAge) {
    static final String ANY = "*";

    /** The methods that browsers allow whatever a preflight's response lists. */
    static final List<String> SAFELISTED_METHODS = List.of("GET", "HEAD", "POST");

    public CorsPolicy {
        origins = List.copyOf(origins);
        methods = List.copyOf(methods);
        headers = List.copyOf(headers);
        exposedHeaders = List.copyOf(exposedHeaders);
    }
}
