package io.headgate.bench.cold;

import io.headgate.bench.load.LoadResult;

/**
 * One round of a {@link ColdScenario} on one subject.
 *
 * @param cold the first five seconds; under a fixed rate, the second with the worst p99 and the errors of all seconds
 * @param warm the same load on the warm process
 * @param replacementSeconds the duration of the handover or reload; 0 for a start
 */
record ColdResult(LoadResult cold, LoadResult warm, double replacementSeconds) {
    double share() {
        return cold.requestsPerSecond() / warm.requestsPerSecond();
    }
}
