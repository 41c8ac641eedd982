package io.headgate.proxy.upstream;

import io.headgate.http.HeadError;

/** The reason why an upstream attempt ended without a complete response. */
public enum AttemptFailure {
    CONNECT(503, "connect-failure"),
    RESET(502, "reset"),
    BAD_RESPONSE(502, "bad-response"),
    TIMEOUT(504, "response-timeout"),
    OVERLOADED(503, "overloaded"),
    /** The endpoint has signalled that it did not start to process the request. */
    REFUSED(503, "refused"),
    /** The request was sent to a site that is no longer the writer of the data store that it follows. */
    WRITER_CHANGED(502, "writer-changed"),
    /** The response's trailers exceed the proxy's limits. This does not count as a failure of the endpoint. */
    TRAILERS_TOO_LARGE(502, "trailers-too-large"),
    /** An HTTP/2 endpoint does not offer extended CONNECT (RFC 8441, section 3). */
    WEBSOCKET_NOT_SUPPORTED(502, "websocket-not-supported");

    private final int status;
    private final String reason;

    AttemptFailure(int status, String reason) {
        this.status = status;
        this.reason = reason;
    }

    /** Maps an error in parsing a response's trailers to a failure. */
    public static AttemptFailure ofTrailers(HeadError error) {
        return error == HeadError.TRAILERS_TOO_LARGE || error == HeadError.TOO_MANY_HEADERS
                ? TRAILERS_TOO_LARGE
                : BAD_RESPONSE;
    }

    /** Returns the status that the client gets by default if the request is not retried. */
    public int status() {
        return status;
    }

    /** Returns the reason code for logs and metrics. */
    public String reason() {
        return reason;
    }

    /** Returns whether the endpoint may have started to process the request. */
    public boolean mayHaveArrived() {
        return this != CONNECT && this != OVERLOADED && this != REFUSED;
    }
}
