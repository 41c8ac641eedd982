package io.headgate.node.stall;

/**
 * Decides whether one event loop is stalled, from the probes that it has run. Sans-I/O; confined to one thread.
 *
 * <p>It counts ticks instead of reading a clock. A pause of the whole process (SIGSTOP, a suspended machine, a long
 * garbage collection) also stops the ticks, and so counts as one of them.
 */
final class StallDetector {
    /** The ticks for which a probe must be pending. */
    static final int STALL_TICKS = 10;

    /** The action after a tick. */
    enum Effect {
        /** Send the next probe. */
        PROBE,
        /** Keep waiting for the pending probe. */
        WAIT,
        /** Report a stall, and keep waiting. */
        STALLED,
        /** Report the end of the stall, and send the next probe. */
        RECOVERED
    }

    /** The consecutive ticks that have found the probe pending. */
    private long missedTicks;

    Effect tick(boolean isProbePending) {
        if (isProbePending) {
            return ++missedTicks == STALL_TICKS ? Effect.STALLED : Effect.WAIT;
        }
        Effect effect = isStalled() ? Effect.RECOVERED : Effect.PROBE;
        missedTicks = 0;
        return effect;
    }

    boolean isStalled() {
        return missedTicks >= STALL_TICKS;
    }

    long missedTicks() {
        return missedTicks;
    }
}
