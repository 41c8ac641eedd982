package io.headgate.configuration.tracing;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The key {@code tracing} of a route, with what it inherits from its host.
 *
 * @param sample the share of new traces that are recorded, {@code 0..1}; null for that of the top level
 * @param incoming null for that of the top level
 * @param spanName the name of the server span; null for the method and the route's path
 * @param attributes further attributes of the server span
 */
public record RouteTracingConfig(
        boolean isEnabled,
        @Nullable Double sample,
        TracingConfig.@Nullable Incoming incoming,
        @Nullable String spanName,
        Map<String, String> attributes) {
    public static final RouteTracingConfig ON = new RouteTracingConfig(true, null, null, null, Map.of());
    public static final RouteTracingConfig OFF = new RouteTracingConfig(false, null, null, null, Map.of());

    public RouteTracingConfig {
        attributes = Collections.unmodifiableMap(new LinkedHashMap<>(attributes));
    }

    /** Returns these settings, with those of {@code host} for each key and attribute that they omit. */
    public RouteTracingConfig over(@Nullable RouteTracingConfig host) {
        if (host == null || !isEnabled) {
            return this;
        }
        Map<String, String> all = new LinkedHashMap<>(host.attributes);
        all.putAll(attributes);
        return new RouteTracingConfig(
                /* isEnabled= */ true,
                sample == null ? host.sample : sample,
                incoming == null ? host.incoming : incoming,
                spanName == null ? host.spanName : spanName,
                all);
    }
}
