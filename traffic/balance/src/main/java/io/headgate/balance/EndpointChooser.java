package io.headgate.balance;

/** Implements a {@link BalancingPolicy} for one {@link EndpointTier} of endpoints. Thread-safe without a lock. */
sealed interface EndpointChooser
        permits RoundRobinChooser, RandomChooser, LeastRequestChooser, PeakEwmaChooser, MaglevChooser {

    /**
     * A slot of {@code tier} that is not blocked, or -1 if there is none.
     *
     * @param tier the one that this chooser was created for; not empty
     */
    int choose(EndpointTier tier, long hash, long randomBits, TriedEndpoints tried, long nowNanos);
}
