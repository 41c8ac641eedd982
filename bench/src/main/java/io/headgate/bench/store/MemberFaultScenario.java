package io.headgate.bench.store;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.ResultTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Counts the writes that a new cluster acknowledges while its members are killed or paused, and then verifies that it
 * has them all. One cluster runs at a time, on the whole machine.
 */
final class MemberFaultScenario {
    static final String TITLE = "faults";

    private static final int CLIENTS = 9;
    private static final Duration PERIOD = Duration.ofSeconds(5);

    /** Longer than either store's election timeout. */
    private static final Duration OUTAGE = Duration.ofMillis(2_500);

    /** Twice each combination: a kill or a pause, of the leader, a follower or all members. */
    private static final int FAULTS = 12;

    private final Path folder;
    private final List<Round> results = new ArrayList<>();

    private record Round(String subject, int number, double writesPerSecond) {}

    MemberFaultScenario(Path folder) {
        this.folder = folder;
    }

    void run(List<StoreSubject> subjects, int rounds) throws IOException, InterruptedException {
        for (int round = 1; round <= rounds; round++) {
            for (StoreSubject subject : subjects) {
                try (var cluster = StoreCluster.create(subject, folder)) {
                    cluster.start();
                    cluster.awaitAll();
                    double rate = measure(cluster);
                    results.add(new Round(subject.name(), round, rate));
                    BenchProgress.say(
                            TITLE + " " + subject.name() + " round " + round + ": " + Math.round(rate) + "/s");
                }
            }
        }
    }

    /** Returns the acknowledged writes per second. */
    private static double measure(StoreCluster cluster) throws IOException, InterruptedException {
        List<FailoverWriter> writers = IntStream.range(0, CLIENTS)
                .mapToObj(number -> new FailoverWriter(number, cluster.clientPorts()))
                .toList();
        long startNanos = System.nanoTime();
        try (var threads =
                Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
            try {
                writers.forEach(threads::execute);
                injectFaults(cluster, writers, startNanos);
            } finally {
                writers.forEach(FailoverWriter::stop);
            }
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        cluster.awaitAll();
        for (FailoverWriter writer : writers) {
            writer.verify(cluster);
        }
        return acknowledged(writers) / seconds;
    }

    private static void injectFaults(StoreCluster cluster, List<FailoverWriter> writers, long startNanos)
            throws IOException, InterruptedException {
        List<Long> writes = new ArrayList<>();
        for (int fault = 0; fault < FAULTS; fault++) {
            long before = acknowledged(writers);
            int leader = cluster.leaderIndex().orElse(fault);
            List<Integer> members = switch (fault / 2 % 3) {
                case 0 -> List.of(leader % StoreCluster.MEMBERS);
                case 1 -> List.of((leader + 1) % StoreCluster.MEMBERS);
                default -> IntStream.range(0, StoreCluster.MEMBERS).boxed().toList();
            };
            if (fault % 2 == 0) {
                cluster.killFor(members, OUTAGE);
            } else {
                cluster.suspendFor(members, OUTAGE);
            }
            Thread.sleep(PERIOD.multipliedBy(fault + 1L).minusNanos(System.nanoTime() - startNanos));
            writes.add(acknowledged(writers) - before);
        }
        BenchProgress.say("writes after each fault: " + writes);
    }

    private static long acknowledged(List<FailoverWriter> writers) {
        return writers.stream().mapToLong(FailoverWriter::acknowledged).sum();
    }

    ResultTable table() {
        List<List<String>> lines = results.stream()
                .map(Round::subject)
                .distinct()
                .map(subject -> List.of(
                        subject,
                        MinMedianMax.of(results.stream()
                                        .filter(round -> round.subject().equals(subject))
                                        .mapToDouble(Round::writesPerSecond)
                                        .toArray())
                                .text(/* decimals= */ 0)))
                .toList();
        return new ResultTable(/* labels= */ 1, List.of(TITLE, "acknowledged writes per second"), lines);
    }

    List<String> csv() {
        return Stream.concat(
                        Stream.of("subject,round,writes_per_second"),
                        results.stream()
                                .map(round -> round.subject() + "," + round.number() + ","
                                        + Math.round(round.writesPerSecond())))
                .toList();
    }
}
