package io.headgate.autoscale.metrics;

/** Thrown when a {@link JsonApiClient} gets no usable response. The message names the server and the reason. */
public final class RemoteApiException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** What is known of the request. */
    public enum Outcome {
        /** It had no effect: the server was not reached, or has refused it. */
        REFUSED,
        /** It may have had one: the server failed, or its answer did not come in whole. */
        UNKNOWN,
        /** The same, because the answer is larger than {@link JsonApiClient#MAX_BYTES}. */
        TOO_LARGE
    }

    private final Outcome outcome;
    private final int status;

    RemoteApiException(Outcome outcome, int status, String message) {
        super(message);
        this.outcome = outcome;
        this.status = status;
    }

    public Outcome outcome() {
        return outcome;
    }

    /** Of the answer in HTTP; 0 if there was none. */
    public int status() {
        return status;
    }
}
