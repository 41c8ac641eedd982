package io.headgate.simulation;

import java.io.Serial;

/**
 * Thrown when two runs of one plan differ. Some simulated code depends on something outside the simulation, such as the
 * real clock, a static field, threads, or the iteration order of a hash table with identity hash codes.
 */
public final class NondeterminismFailure extends AssertionError {
    @Serial
    private static final long serialVersionUID = 1;

    NondeterminismFailure(String message) {
        super(message);
    }
}
