package io.headgate.configuration.model;

import io.headgate.configuration.yaml.DurationBounds;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A route's timeouts for the whole request and for each upstream attempt.
 *
 * @param request the whole request, response body included, {@code 1ms..24h}; null: not bounded as a whole
 * @param perTry one try, until the head of its response, {@code 1ms..24h}, at most {@code request}; null: the pool's,
 *     and then a try that took that long is not repeated, because the endpoint may still be working on it
 */
public record RouteTimeouts(
        @Nullable Duration request, @Nullable Duration perTry) {

    public static final DurationBounds RANGE = new DurationBounds(Duration.ofMillis(1), Duration.ofHours(24));

    public RouteTimeouts {
        if (perTry != null) {
            RANGE.check("perTry", perTry);
        }
        if (request != null) {
            RANGE.check("request", request);
            if (perTry != null && perTry.compareTo(request) > 0) {
                throw new IllegalArgumentException(
                        "perTry: " + perTry + " (expected: at most the request's, " + request + ")");
            }
        }
    }
}
