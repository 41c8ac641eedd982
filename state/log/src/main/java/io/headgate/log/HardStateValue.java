package io.headgate.log;

import java.nio.ByteBuffer;

/**
 * A hard-state value as recovered from the log: intact or faulty. Values are stored under small numeric keys, and the
 * last write wins.
 */
public sealed interface HardStateValue {
    /**
     * It is as it was kept.
     *
     * @param value read-only; from position 0 on each time it is asked for
     */
    record Intact(ByteBuffer value) implements HardStateValue {
        public Intact {
            value = value.asReadOnlyBuffer();
        }

        @Override
        public ByteBuffer value() {
            return value.duplicate();
        }
    }

    /** A value was, or may have been, kept later than any that can still be read. */
    record Faulty() implements HardStateValue {}
}
