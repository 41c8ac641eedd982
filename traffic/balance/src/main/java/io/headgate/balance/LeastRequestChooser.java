package io.headgate.balance;

/**
 * Implements {@link BalancingPolicy.LeastRequest}: samples endpoints at random and picks the least loaded. Sampling is
 * weighted, so an idle pool is used exactly by weight. Under load, comparing requests in flight per weight has the same
 * effect; the first sample wins a tie.
 */
final class LeastRequestChooser implements EndpointChooser {
    private final WeightedSampler draw;
    private final int choices;

    LeastRequestChooser(EndpointTier tier, int choices) {
        this.draw = new WeightedSampler(tier);
        this.choices = choices;
    }

    @Override
    public int choose(EndpointTier tier, long hash, long randomBits, TriedEndpoints tried, long nowNanos) {
        int drawn = draw.at(randomBits);
        int best = tier.blocked(drawn, tried) ? -1 : drawn;
        long bits = randomBits >>> 32;
        for (int i = 1; i < choices; i++) {
            drawn = draw.otherThan(drawn, bits);
            if (!tier.blocked(drawn, tried) && (best < 0 || lessLoaded(tier, drawn, best))) {
                best = drawn;
            }
            bits = KeyHash.mix(bits);
        }
        return best < 0 ? tier.scan(drawn, tried) : best;
    }

    private static boolean lessLoaded(EndpointTier tier, int slot, int than) {
        return (long) tier.state(slot).inFlight() * tier.weight(than)
                < (long) tier.state(than).inFlight() * tier.weight(slot);
    }
}
