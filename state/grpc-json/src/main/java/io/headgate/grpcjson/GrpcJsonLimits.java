package io.headgate.grpcjson;

import java.time.Duration;

/** The limits on HTTP clients of a gRPC port. The handler that reads a body sets its maximum size. */
final class GrpcJsonLimits {
    /** Bytes of the first line of a request of HTTP/1: paths are short. */
    static final int LINE_BYTES = 1_024;

    /** Bytes of the headers of a request of HTTP/1. */
    static final int HEAD_BYTES = 8_192;

    /** Bytes of a stream's answers that wait for the client before its method is told to pause. gRPC's. */
    static final int WAITING_BYTES = 32 * 1_024;

    /** How long a client may be silent that has begun a request, or has just connected. */
    static final Duration SILENCE = Duration.ofSeconds(10);

    /**
     * How long a connection of HTTP/1 waits for its next request: longer than clients pause that ask again and again.
     */
    static final Duration IDLE = Duration.ofMinutes(5);

    /** How long a client that is sent away in the middle of its request may read why. */
    static final Duration PARTING = Duration.ofSeconds(2);

    private GrpcJsonLimits() {}
}
