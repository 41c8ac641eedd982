package io.headgate.store;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a member could not complete a request, or could not confirm that it did. The cause lies in the cluster
 * or the network, or in the access that the cluster grants, not in the request.
 */
public final class Unavailable extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    /** The causes. Their order is part of the wire format. */
    public enum Reason {
        /** There is no leader at present. Definite. */
        NO_LEADER,
        /** The leader changed or was lost while the request was under way. */
        LEADER_CHANGED,
        /** It took too long. */
        TIMEOUT,
        /** More is under way than the member takes. Definite. */
        OVERLOADED,
        /** The member stops. */
        STOPPED,
        /** The member does not vote, and only voters do this. Definite. */
        LEARNER,
        /** The disk failed. */
        DISK,
        /** Some members are of a release that does not know this, or an operator holds the format. Definite. */
        FORMAT,
        /** The store rejected the client's login, or its user lacks a permission. Definite. */
        DENIED
    }

    private final Reason reason;
    private final boolean definite;

    /** @param definite whether the request surely was not done and never will be */
    public Unavailable(Reason reason, boolean definite, String message) {
        this(reason, definite, message, /* cause= */ null);
    }

    /**
     * As above, for who was told so by something else.
     *
     * @param cause what the connection or the member said; null for nothing
     */
    public Unavailable(Reason reason, boolean definite, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
        this.definite = definite;
    }

    private Unavailable(Reason reason, boolean definite, String message, boolean hasPlace) {
        super(message, /* cause= */ null, /* enableSuppression= */ false, /* writableStackTrace= */ hasPlace);
        this.reason = reason;
        this.definite = definite;
    }

    /**
     * What a member answers to a request, without a place in a program: a member that has too much to do refuses many
     * thousands a second, and filling in a stack trace costs more than the refusal. Whoever waits for the answer throws
     * an exception of their own, with this one as the cause.
     */
    public static Unavailable answer(Reason reason, boolean definite, String message) {
        return new Unavailable(reason, definite, message, /* hasPlace= */ false);
    }

    public Reason reason() {
        return reason;
    }

    /** Whether the request surely was not done and never will be. */
    public boolean definite() {
        return definite;
    }
}
