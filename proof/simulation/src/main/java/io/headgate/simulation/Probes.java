package io.headgate.simulation;

import java.util.function.Supplier;

/**
 * Assertions placed in simulated code: conditions that must always hold, and situations that must occur at least
 * sometimes. A probe has no effect on the surrounding code. Each name identifies one probe. A production implementation
 * counts them or does nothing.
 */
public interface Probes {
    /** The condition holds every time. If it does not, the run has failed; it goes on nevertheless. */
    default void always(boolean condition, String name) {
        always(condition, name, () -> "");
    }

    /**
     * Like {@link #always(boolean, String)}.
     *
     * @param detail what to say when it does not hold; only asked for then
     */
    void always(boolean condition, String name, Supplier<String> detail);

    /**
     * The condition holds at least once in a campaign of many runs: the rare situation that a test is meant to meet. A
     * campaign reports those that never held.
     */
    void sometimes(boolean condition, String name);

    /** This line is reached at least once in a campaign. */
    default void reachable(String name) {
        sometimes(true, name);
    }

    /** This line is never reached. */
    default void unreachable(String name) {
        always(false, name);
    }
}
