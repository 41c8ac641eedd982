package io.headgate.proxy.route;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A route's own settings for tracing. They have no effect unless the node traces.
 *
 * @param sample the share of requests to sample, {@code 0..1}; null for the node's
 * @param restarts whether a client's trace context is ignored; null for the node's setting
 * @param spanName the name of the server span; null for the method and the route's path
 * @param attributes further attributes of the server span
 */
public record RouteTracing(
        boolean isEnabled,
        @Nullable Double sample,
        @Nullable Boolean restarts,
        @Nullable String spanName,
        Map<String, String> attributes) {
    public static final RouteTracing ENABLED = new RouteTracing(/* isEnabled= */ true, null, null, null, Map.of());
    public static final RouteTracing DISABLED = new RouteTracing(/* isEnabled= */ false, null, null, null, Map.of());

    public RouteTracing {
        attributes = Map.copyOf(attributes);
    }
}
