package io.headgate.autoscale.metrics;

import io.headgate.autoscale.recommend.RecommenderInput.Kill;
import io.headgate.autoscale.recommend.RecommenderInput.Usage;
import io.headgate.autoscale.recommend.ScalingResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes the usage of local replicas from consecutive readings of their counters. Sans-I/O; confined to its owner.
 *
 * <p>Counters reset when a replica restarts, so they are compared only within one run. Every sample yields memory
 * usage; CPU usage is available only from the second sample of a run.
 */
final class LocalUsageMeter {
    /** Processor time is counted in hundredths of a second: over a shorter time they would look like whole cores. */
    private static final long SHORTEST_MILLIS = 10_000;

    /** After a longer time an average hides every peak. */
    private static final long LONGEST_MILLIS = 5 * 60_000;

    /** What was seen of each replica last; those that are gone stay for a while, for their last news. */
    private final Map<String, Seen> seen = new TreeMap<>();

    /**
     * One reading of a replica's counters.
     *
     * @param run changes when the replica restarts
     * @param cpuSeconds the CPU time of this run; decreases if one of its processes exits without being accounted for
     * @param bytes the memory in use
     * @param kills the OOM kills in this run
     * @param killsAround the OOM kills in the enclosing cgroup, which outlives the run
     */
    record CounterSample(String run, double cpuSeconds, double bytes, long kills, long killsAround) {}

    /** What is known since the last step. */
    record Found(List<Usage> samples, List<Kill> kills) {}

    /**
     * What the next look is compared with.
     *
     * @param cpuSeconds and when they were read
     * @param newest with the kills that are known
     */
    private record Seen(double cpuSeconds, long atMillis, CounterSample newest) {
        static Seen first(CounterSample look, long nowMillis) {
            return new Seen(look.cpuSeconds(), nowMillis, look);
        }
    }

    /** @param looks at replicas that run, by name */
    Found step(Map<String, CounterSample> looks, long nowMillis) {
        var found = new Found(new ArrayList<>(), new ArrayList<>());
        new TreeMap<>(looks).forEach((replica, look) -> {
            found.samples().add(new Usage(replica, ScalingResource.MEMORY, look.bytes(), nowMillis));
            Seen before = seen.get(replica);
            seen.put(replica, next(replica, before, look, nowMillis, found.samples()));
            if (before != null && isKilled(before.newest(), look)) {
                found.kills().add(new Kill(replica));
            }
        });
        seen.values().removeIf(each -> nowMillis - each.atMillis() > LONGEST_MILLIS);
        return found;
    }

    /** Adds what was used since, if that can be told. The average is that of each minute in between. */
    private static Seen next(
            String replica, @Nullable Seen before, CounterSample look, long nowMillis, List<Usage> samples) {
        if (before == null || !look.run().equals(before.newest().run()) || look.cpuSeconds() < before.cpuSeconds()) {
            return Seen.first(look, nowMillis);
        }
        long passedMillis = nowMillis - before.atMillis();
        if (passedMillis >= 0 && passedMillis < SHORTEST_MILLIS) {
            return new Seen(before.cpuSeconds(), before.atMillis(), look);
        }
        if (passedMillis > 0 && passedMillis <= LONGEST_MILLIS) {
            double cores = 1_000 * (look.cpuSeconds() - before.cpuSeconds()) / passedMillis;
            for (long at = nowMillis; at > before.atMillis(); at -= 60_000) {
                samples.add(new Usage(replica, ScalingResource.CPU, cores, at));
            }
        }
        return Seen.first(look, nowMillis);
    }

    /** Detects an OOM kill between two samples. The replica may have restarted since the kill, with new counters. */
    private static boolean isKilled(CounterSample before, CounterSample now) {
        return now.run().equals(before.run())
                ? now.kills() > before.kills()
                : now.kills() > 0 || now.killsAround() > before.killsAround();
    }
}
