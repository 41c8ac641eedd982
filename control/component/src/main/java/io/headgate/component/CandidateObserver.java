package io.headgate.component;

import org.jspecify.annotations.Nullable;

/**
 * Learns which configurations of a standalone node are on probation. Called on the thread that changes the
 * configuration. In a fleet, the {@code CandidateSlot} has that information.
 */
public interface CandidateObserver {
    /** Precedes the activation of a configuration: the candidate of this rollout, or with null an accepted one. */
    void loading(@Nullable String rollout);

    /** Reports that the active candidate has been accepted, which activates nothing. */
    void accepted();
}
