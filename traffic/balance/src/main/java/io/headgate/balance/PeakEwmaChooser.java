package io.headgate.balance;

/**
 * Implements {@link BalancingPolicy.PeakEwma}: picks the sampled endpoint with the lowest latency cost. The cost is its
 * {@link PeakLatency} times (1 + its requests in flight divided by its weight relative to the mean weight). Dividing
 * the whole product by the weight would count weights twice, since they already bias the sampling: in an idle pool the
 * heavier of two endpoints would get every request.
 *
 * <p>An endpoint without a known latency costs nothing while idle and more than any other while it is busy: it gets one
 * request at a time until the first answer.
 */
final class PeakEwmaChooser implements EndpointChooser {
    /** Beyond a century of nanoseconds times any load. */
    private static final double UNKNOWN_AND_BUSY = 1e30;

    private final WeightedSampler draw;
    private final double halfLivesPerNano;
    private final double meanWeight;

    PeakEwmaChooser(EndpointTier tier, double halfLivesPerNano) {
        this.draw = new WeightedSampler(tier);
        this.halfLivesPerNano = halfLivesPerNano;

        long total = 0;
        for (int slot = 0; slot < tier.size(); slot++) {
            total += tier.weight(slot);
        }
        meanWeight = (double) total / Math.max(1, tier.size());
    }

    @Override
    public int choose(EndpointTier tier, long hash, long randomBits, TriedEndpoints tried, long nowNanos) {
        int first = draw.at(randomBits);
        int second = draw.otherThan(first, randomBits >>> 32);
        boolean firstBlocked = tier.blocked(first, tried);
        boolean secondBlocked = tier.blocked(second, tried);
        if (firstBlocked && secondBlocked) {
            return tier.scan(second, tried);
        }
        if (firstBlocked || secondBlocked) {
            return firstBlocked ? second : first;
        }
        return cost(tier, second, nowNanos) < cost(tier, first, nowNanos) ? second : first;
    }

    private double cost(EndpointTier tier, int slot, long nowNanos) {
        var state = tier.state(slot);
        double latencyNanos = state.latencyNanos(nowNanos, halfLivesPerNano);
        double load = state.inFlight() * meanWeight / tier.weight(slot);
        if (latencyNanos == 0 && load > 0) {
            return UNKNOWN_AND_BUSY * load;
        }
        return latencyNanos * (1 + load);
    }
}
