package io.headgate.events;

/** Reports that the event store has rejected a request, which has had no effect. The message is for operators. */
public final class EventStoreRejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The kinds of rejection. The order is part of the wire format. */
    public enum Reason {
        NOT_FOUND,
        ALREADY_EXISTS,
        /** The object has changed since the caller read it. */
        VERSION_CONFLICT,
        /** The removal would lose events, and was not forced. */
        HAS_BACKLOG,
        /** The sender's lease has ended. */
        SENDER_EXPIRED,
        /** The request is malformed, or exceeds a limit. */
        INVALID,
        /** The store is etcd, or its cluster has not been upgraded yet. */
        UNSUPPORTED,
        PERMISSION_DENIED
    }

    private final Reason reason;

    public EventStoreRejection(Reason reason, String message) {
        super(message, /* cause= */ null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
