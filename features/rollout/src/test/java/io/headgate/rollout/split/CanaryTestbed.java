package io.headgate.rollout.split;

import io.headgate.configuration.rollout.CanaryConfig;
import io.headgate.configuration.rollout.CanaryDeclaration;
import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.split.CanaryReport.Observation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs a {@link CanaryMachine} in virtual time: nodes count each second, and the leader polls every other second. */
final class CanaryTestbed {
    static final long SECOND = 1_000_000_000L;
    static final int FAST = 3;

    final CanaryDeclaration declaration;
    BackendCanary canary;
    CanaryMachine machine = new CanaryMachine();
    int seconds;
    private final SortedMap<String, Observation> reports = new TreeMap<>();

    CanaryTestbed(List<Integer> steps, RolloutSignal... ignored) {
        declaration = new CanaryDeclaration(
                new CanaryConfig("next", "api", steps, Duration.ofMinutes(1), List.of(ignored)), "a");
        canary = BackendCanary.start(declaration, 1, Instant.EPOCH);
    }

    static PoolCounts responses(long total, long serverErrors) {
        return new PoolCounts(serverErrors, 0, 0, 0, 0, 0, inBucket(FAST, total), PoolCounts.ZERO.open());
    }

    static List<Long> inBucket(int bucket, long responses) {
        List<Long> buckets = new ArrayList<>(Collections.nCopies(PoolCounts.BUCKETS, 0L));
        buckets.set(bucket, responses);
        return buckets;
    }

    void count(String node, SplitCounts counts, CanaryHealth health) {
        Observation before = reports.get(node);
        SortedMap<String, SplitCounts> routes = new TreeMap<>(before == null ? Map.of() : before.routes());
        routes.merge("shop", counts, SplitCounts::plus);
        reports.put(node, new Observation(canary.started(), "1", health, routes, List.of()));
    }

    void tick() {
        if (++seconds % 2 == 0 && canary.active()) {
            canary = machine.step(canary, declaration.config(), new TreeMap<>(reports), seconds * SECOND);
        }
    }

    /** Lets one node count the same in each of these seconds. */
    BackendCanary run(int duration, PoolCounts oldPool, PoolCounts ofCanary, CanaryHealth health) {
        for (int i = 0; i < duration; i++) {
            count("a", new SplitCounts(oldPool, ofCanary), health);
            tick();
        }
        return canary;
    }

    BackendCanary run(int duration, PoolCounts oldPool, PoolCounts ofCanary) {
        return run(duration, oldPool, ofCanary, CanaryHealth.AVAILABLE);
    }
}
