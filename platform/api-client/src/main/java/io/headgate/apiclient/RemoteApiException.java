package io.headgate.apiclient;

import java.time.Duration;

/** Thrown when a {@link JsonApiClient} gets no usable response. The message names the server and the reason. */
public final class RemoteApiException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Whether the request has taken effect. */
    public enum Outcome {
        /** It had no effect: the server was not reached, or has rejected it. */
        REFUSED,
        /** It may have had an effect: the server failed, or its response was incomplete. */
        UNKNOWN,
        /** It may have had an effect, and the response is larger than {@link JsonApiClient#MAX_BYTES}. */
        TOO_LARGE
    }

    private final Outcome outcome;
    private final int status;
    private final Duration retryAfter;

    RemoteApiException(Outcome outcome, int status, String message, Duration retryAfter) {
        super(message);
        this.outcome = outcome;
        this.status = status;
        this.retryAfter = retryAfter;
    }

    public Outcome outcome() {
        return outcome;
    }

    /** Returns the HTTP status of the response, or 0 if there was none. */
    public int status() {
        return status;
    }

    /** Returns the delay that the response's {@code Retry-After} header asks for, or zero. */
    public Duration retryAfter() {
        return retryAfter;
    }
}
