package io.headgate.tracing.otlp;

import java.time.Duration;
import java.util.Optional;

/** Decodes the messages of a collector. Whatever is malformed counts as absent. Stateless. */
public final class OtlpResponses {
    private static final long MAX_DELAY_SECONDS = 86_400;

    private OtlpResponses() {}

    /**
     * The {@code partial_success} of a response.
     *
     * @param message empty if there is none
     */
    public record PartialSuccess(long rejectedSpans, String message) {}

    /** Reads an {@code ExportTraceServiceResponse}. */
    public static PartialSuccess partialSuccess(byte[] response) {
        ProtobufFields fields = new ProtobufFields(response).message(1);
        return new PartialSuccess(fields.number(1), fields.text(2));
    }

    /** Returns the message of a {@code google.rpc.Status}; empty if it has none. */
    public static String message(byte[] status) {
        return new ProtobufFields(status).text(2);
    }

    /** Returns the delay in the {@code RetryInfo} of a {@code google.rpc.Status}. */
    public static Optional<Duration> retryDelay(byte[] status) {
        return new ProtobufFields(status)
                .messages(3).stream()
                        .filter(detail -> detail.text(1).endsWith("/google.rpc.RetryInfo"))
                        .map(detail -> detail.message(2).message(1))
                        .map(delay -> Duration.ofSeconds(
                                Math.clamp(delay.number(1), 0, MAX_DELAY_SECONDS),
                                Math.clamp(delay.number(2), 0, 999_999_999)))
                        .findFirst();
    }
}
