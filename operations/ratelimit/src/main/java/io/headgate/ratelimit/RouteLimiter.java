package io.headgate.ratelimit;

import io.headgate.proxy.filter.FilterResult;
import io.headgate.ratelimit.WorkerLimitContext.Applied;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The rate limits and concurrency limits that apply to one route and one of its pools. Immutable.
 *
 * @param live null: any number of requests may be live
 */
@SuppressWarnings("ArrayRecordComponent") // never changed, never compared
record RouteLimiter(Applied[] byRate, @Nullable ConcurrencyGate live) {
    /** Null: every request passes. A limit that both name is the route's. */
    static @Nullable RouteLimiter of(
            Map<String, RunningRateLimit> byRate,
            Map<String, RunningConcurrencyLimit> live,
            List<String> routes,
            List<String> pools) {
        SequencedSet<String> names = new LinkedHashSet<>(routes);
        names.addAll(pools);
        List<Applied> rates = new ArrayList<>();
        List<RunningConcurrencyLimit> lives = new ArrayList<>();
        for (String name : names) {
            RunningConcurrencyLimit its = live.get(name);
            if (its == null) {
                rates.add(new Applied(
                        Objects.requireNonNull(byRate.get(name), name),
                        /* isPools= */ !routes.contains(name),
                        /* countsRetries= */ pools.contains(name)));
            } else {
                lives.add(its);
            }
        }
        return names.isEmpty()
                ? null
                : new RouteLimiter(
                        rates.toArray(Applied[]::new),
                        lives.isEmpty() ? null : new ConcurrencyGate(lives.toArray(RunningConcurrencyLimit[]::new)));
    }

    /** @param rank how important the desk's request is */
    FilterResult decide(WorkerLimitContext desk, int rank, long nowNanos) {
        return live == null
                ? desk.decide(byRate, rank, /* isHeld= */ false, nowNanos)
                : live.decide(desk, byRate, rank, nowNanos);
    }
}
