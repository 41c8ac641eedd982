package io.headgate.sql;

/** Work of the program that goes before statements, such as serving requests. May be called from any thread. */
public interface Precedence {
    /** Where there is none. */
    Precedence NONE = () -> 0;

    /** What that work has used of all processors since some moment, in nanoseconds. Asked ten times a second. */
    long usedNanos();

    /**
     * Has the caller's thread come after that work. Called whenever a statement goes on after a rest: a virtual thread
     * may be on another thread of the system by then.
     */
    default void comeLast() {}

    /** Lets whoever waits for the caller's processor have it; returns at once if nobody does. */
    default void giveWay() {}
}
