package io.headgate.sql;

import java.util.random.RandomGenerator;

/**
 * Time, chance and threads as an engine has them: what could make two runs of the same statements over the same store
 * differ. A simulator has its own. May be called from any thread.
 */
public interface SqlEnvironment {
    /** That of this program. */
    SqlEnvironment REAL = real(Precedence.NONE);

    /** That of a program with work that goes before statements. */
    static SqlEnvironment real(Precedence precedence) {
        return new RealEnvironment(precedence);
    }

    /** A monotonic clock, from an origin that means nothing. */
    long nanoTime();

    /** Milliseconds since 1970. */
    long wallMillis();

    /** For the thread that asks. */
    RandomGenerator random();

    /** Waits for about so long, or less if the thread is interrupted. */
    void pause(long nanos);

    /** What goes before statements. */
    default Precedence precedence() {
        return Precedence.NONE;
    }

    /** A thread, not started, for what is done beside the sessions. */
    Thread background(String name, Runnable task);
}
