package io.headgate.bench.store;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.process.CpuClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Kills and restarts all members of a store cluster at once. Measures the time until one accepts a put, and each
 * member's CPU time when all respond. One cluster runs at a time, on the whole machine.
 */
final class ClusterRestartScenario {
    static final String TITLE = "restart";

    private static final double NANOS_PER_MILLI = 1e6;

    private final Path folder;
    private final int keys;
    private final List<Restart> restarts = new ArrayList<>();

    /** The figures of CPU are those of one member, on average. */
    private record Restart(
            String subject, int round, double putMillis, double cpuMillis, double mainMillis, double compilerMillis) {}

    ClusterRestartScenario(Path folder, int keys) {
        this.folder = folder;
        this.keys = keys;
    }

    void run(List<StoreSubject> subjects, int rounds) throws IOException, InterruptedException {
        var clock = CpuClock.ofThisMachine();
        var clusters = new ArrayList<StoreCluster>();
        try {
            for (var subject : subjects) {
                var cluster = StoreCluster.create(subject, folder);
                clusters.add(cluster);
                cluster.start();
                cluster.awaitAll();
                MillionKeysScenario.fill(cluster, new ExpectedKeys(keys));
                cluster.kill();
            }
            for (int round = 1; round <= rounds; round++) {
                for (var cluster : clusters) {
                    restart(cluster, round, clock);
                }
            }
        } finally {
            for (var cluster : clusters) {
                cluster.close();
            }
        }
    }

    private void restart(StoreCluster cluster, int round, CpuClock clock) throws IOException, InterruptedException {
        var name = cluster.subject().name();
        long begin = System.nanoTime();
        cluster.start();
        cluster.awaitPut();
        double millis = (System.nanoTime() - begin) / NANOS_PER_MILLI;
        cluster.awaitAll();
        var pids = cluster.pids();
        double each = NANOS_PER_MILLI * StoreCluster.MEMBERS;
        restarts.add(new Restart(
                name,
                round,
                millis,
                CpuClock.Sample.NOTHING.until(clock.sample(pids)).nanos() / each,
                clock.threadNanos(pids, "java"::equals) / each,
                clock.threadNanos(pids, thread -> thread.contains("Compiler")) / each));
        MillionKeysScenario.requireAll(cluster, keys);
        cluster.kill();
        BenchProgress.say(
                String.format(Locale.ROOT, "%s %s round %d: a put after %.0f ms", TITLE, name, round, millis));
    }

    /** A line for each subject that has been started again. */
    ResultTable table() {
        var lines = restarts.stream()
                .map(Restart::subject)
                .distinct()
                .map(subject -> List.of(
                        subject,
                        text(subject, Restart::putMillis),
                        text(subject, Restart::cpuMillis),
                        text(subject, Restart::mainMillis),
                        text(subject, Restart::compilerMillis)))
                .toList();
        return new ResultTable(
                /* labels= */ 1,
                List.of(TITLE, "first put ms", "CPU ms of a member", "of it main thread", "of it compilers"),
                lines);
    }

    private String text(String subject, ToDoubleFunction<Restart> figure) {
        return MinMedianMax.of(restarts.stream()
                        .filter(each -> each.subject().equals(subject))
                        .mapToDouble(figure)
                        .toArray())
                .text(/* decimals= */ 0);
    }

    /** A head, and a line for each restart. */
    List<String> csv() {
        return Stream.concat(
                        Stream.of("subject,round,put_ms,cpu_ms,main_ms,compiler_ms"),
                        restarts.stream()
                                .map(each -> String.format(
                                        Locale.ROOT,
                                        "%s,%d,%.1f,%.1f,%.1f,%.1f",
                                        each.subject(),
                                        each.round(),
                                        each.putMillis(),
                                        each.cpuMillis(),
                                        each.mainMillis(),
                                        each.compilerMillis())))
                .toList();
    }
}
