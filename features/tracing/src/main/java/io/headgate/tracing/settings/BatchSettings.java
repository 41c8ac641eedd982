package io.headgate.tracing.settings;

import java.time.Duration;

/**
 * The settings of queueing and batching, which come from the {@code OTEL_BSP_*} variables.
 *
 * @param delay the longest time that a span waits for its batch to fill
 * @param exportTimeout for one batch, with its retries
 */
public record BatchSettings(int queueSpans, int batchSpans, Duration delay, Duration exportTimeout) {
    // The specification's 2,048 and 512 are for an application. At 50,000 requests per second, these hold the spans of
    // 160 ms and 20 ms.
    private static final int DEFAULT_QUEUE_SPANS = 16_384;
    private static final int DEFAULT_BATCH_SPANS = 2_048;
    private static final int MAX_SPANS = 1 << 20;
    private static final int DEFAULT_DELAY_MILLIS = 1_000;
    private static final int DEFAULT_TIMEOUT_MILLIS = 30_000;

    /** An idle exporter polls its queue at this interval, at most. */
    private static final int MIN_DELAY_MILLIS = 10;

    static BatchSettings of(OtelVariables variables) {
        int queue = variables.integer("OTEL_BSP_MAX_QUEUE_SIZE", DEFAULT_QUEUE_SPANS, 1, MAX_SPANS);
        int batch = variables.integer(
                "OTEL_BSP_MAX_EXPORT_BATCH_SIZE", Math.clamp(queue / 4, 1, DEFAULT_BATCH_SPANS), 1, queue);
        int delayMillis = variables.integer("OTEL_BSP_SCHEDULE_DELAY", DEFAULT_DELAY_MILLIS, 0, Integer.MAX_VALUE);
        return new BatchSettings(
                queue,
                batch,
                Duration.ofMillis(Math.max(delayMillis, MIN_DELAY_MILLIS)),
                variables.timeout("OTEL_BSP_EXPORT_TIMEOUT", DEFAULT_TIMEOUT_MILLIS));
    }
}
