package io.headgate.member.enrolment;

import java.io.Serial;

/** Signals that a member has rejected a request. The message says what to do. */
public final class EnrolmentRejected extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final boolean isFinal;

    private EnrolmentRejected(String message, boolean isFinal) {
        super(message, null, false, false);
        this.isFinal = isFinal;
    }

    public EnrolmentRejected(String message) {
        this(message, /* isFinal= */ true);
    }

    /** Returns the rejection of a request that another member, or a later attempt, may accept. */
    static EnrolmentRejected here(String message) {
        return new EnrolmentRejected(message, /* isFinal= */ false);
    }

    boolean isFinal() {
        return isFinal;
    }
}
