package io.headgate.balance;

/**
 * Implements a {@link BalancingPolicy} for one {@link EndpointTier} of endpoints. Confined to one event loop; {@code
 * choose} allocates nothing.
 */
sealed interface EndpointChooser
        permits RoundRobinChooser, RandomChooser, LeastRequestChooser, PeakEwmaChooser, MaglevChooser {

    /** The tier's usable endpoints or their weights have changed. */
    void rebuild(EndpointTier tier);

    /**
     * A slot of {@code tier} that is not blocked, or -1 if there is none.
     *
     * @param tier not empty, and not changed since {@link #rebuild}
     */
    int choose(EndpointTier tier, long hash, long randomBits, TriedEndpoints tried, long nowNanos);
}
