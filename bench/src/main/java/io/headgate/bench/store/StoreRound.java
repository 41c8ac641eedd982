package io.headgate.bench.store;

import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.KernelCounters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Measures one round of load on one store cluster. Connecting and reading back are not part of the cost. The round is
 * valid only if every acknowledged write is present.
 */
record StoreRound(CpuClock clock) {

    RoundMeasurement measure(StoreCluster cluster, StoreScenario row, ExpectedKeys keys, int number, int seconds)
            throws IOException, InterruptedException {
        int leader = cluster.leaderPort();
        long revision = cluster.count().revision();
        long written = keys.written();
        var problems = new ArrayList<String>();
        var load = new LoadResult(0, 0, 0, Double.NaN, Double.NaN);
        var before = clock.sample(cluster.pids());
        try (var session = row.load().open(cluster, keys)) {
            before = clock.sample(cluster.pids());
            load = session.run(TimeUnit.SECONDS.toNanos(seconds));
        } catch (IOException failure) {
            problems.add(String.valueOf(failure.getMessage()));
        }
        var cpu = before.until(clock.sample(cluster.pids()));
        long resident = KernelCounters.residentBytes(cluster.pids());
        if (load.completed() == 0) {
            problems.add("nothing completed");
        }
        if (load.errors() > 0) {
            problems.add(load.errors() + " errors");
        }
        problems.addAll(StoreClusterCheck.afterRound(cluster, keys, leader, revision, keys.written() - written));
        return new RoundMeasurement(row.title(), cluster.subject().name(), number, load, cpu, resident, problems);
    }
}
