package io.headgate.ratelimit.usage;

import java.io.IOException;
import java.util.Random;

/** A process of this release or the previous one, as simulations drive it. */
interface CountingProcess {
    /** Starts the process with a number, from 1. */
    @FunctionalInterface
    interface Factory {
        CountingProcess start(UsageStorage storage, int number);
    }

    boolean tryCount(int key, long units, long limit);

    long used(int key);

    /** Returns the position up to which the process has applied the log. */
    long position();

    void roundAt(long nanos) throws IOException;

    long pauseNanos(long nanos, Random random);

    void reset(int key) throws IOException;
}
