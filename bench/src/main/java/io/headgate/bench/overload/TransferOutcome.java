package io.headgate.bench.overload;

import java.util.Locale;

/** The ways in which a request of the crowd ends. */
enum TransferOutcome {
    /** Status 200, with the right body. */
    COMPLETED,
    /** Status 503. */
    REJECTED,
    /** The connection or its handshake failed. */
    UNCONNECTED,
    /** The subject ended the transfer, stalled it, or responded with another status. */
    ABORTED,
    /** The client left, as it had planned or at the end of the run. */
    LEFT,
    WRONG;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
