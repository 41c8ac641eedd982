package io.headgate.balance;

/** Implements {@link BalancingPolicy.Random}: picks an endpoint at random, by weight. */
final class RandomChooser implements EndpointChooser {
    /** Draws before looking at one after the other; with half the endpoints blocked, 1 in 16 picks gets that far. */
    private static final int DRAWS = 4;

    private final WeightedSampler draw;

    RandomChooser(EndpointTier tier) {
        draw = new WeightedSampler(tier);
    }

    @Override
    public int choose(EndpointTier tier, long hash, long randomBits, TriedEndpoints tried, long nowNanos) {
        long bits = randomBits;
        int slot = draw.at(bits);
        for (int i = 1; tier.blocked(slot, tried); i++) {
            if (i == DRAWS) {
                return tier.scan(slot, tried);
            }
            bits = KeyHash.mix(bits);
            slot = draw.at(bits);
        }
        return slot;
    }
}
