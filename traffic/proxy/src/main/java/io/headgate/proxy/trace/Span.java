package io.headgate.proxy.trace;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A sampled span of the kind CLIENT that belongs to no client's request, such as an attempt to deliver an event.
 *
 * @param parentSpanId 0 if it starts its trace
 * @param traceState the vendors' state of the trace, or null
 * @param attributes values are {@code String}s or {@code Long}s
 * @param error the description of its failure; null if it has succeeded
 */
public record Span(
        long traceIdHigh,
        long traceIdLow,
        long spanId,
        long parentSpanId,
        @Nullable String traceState,
        String name,
        long startEpochNanos,
        long durationNanos,
        Map<String, Object> attributes,
        @Nullable String error) {
    public Span {
        attributes = Map.copyOf(attributes);
    }
}
