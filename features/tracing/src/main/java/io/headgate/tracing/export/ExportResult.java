package io.headgate.tracing.export;

import io.headgate.tracing.otlp.OtlpResponses;
import java.time.Duration;

/** The outcome of one export request. Texts may quote the collector. */
sealed interface ExportResult {
    /** The collector has taken the batch, except for the spans that it counts as rejected. */
    record Accepted(OtlpResponses.PartialSuccess partial) implements ExportResult {}

    /** The same request may succeed later. {@code delay} is zero unless the collector has requested one. */
    record Retryable(String problem, Duration delay) implements ExportResult {
        Retryable(String problem) {
            this(problem, Duration.ZERO);
        }
    }

    /** The same request must not be sent again. */
    record Rejected(String problem) implements ExportResult {}
}
