package io.headgate.bench.store;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.VariantRatios;
import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.KernelCounters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;

/**
 * Measures a store with many keys: the insert rate, the memory that they take, and the time from starting a cluster
 * with them until a member serves a linearizable read. One cluster runs at a time, on the whole machine.
 */
final class MillionKeysScenario {
    static final String TITLE = "load-1m";

    private static final int CLIENTS = 8;
    private static final long FILL_LIMIT_NANOS = TimeUnit.MINUTES.toNanos(15);
    /** Time for a collector or an allocator to give back what it gives back. */
    private static final int SETTLE_SECONDS = 5;

    private static final double MEBIBYTE = 1024 * 1024;

    private final Path folder;
    private final int size;
    private final List<Filled> fills = new ArrayList<>();
    private final List<Started> starts = new ArrayList<>();

    /** A cluster that was filled, with its resident memory before and after. */
    private record Filled(String subject, double keysPerSecond, double pauseMillis, long emptyBytes, long fullBytes) {}

    /** One start with all keys; the memory is that of all members, when all answer. */
    private record Started(String subject, int round, double millis, long residentBytes) {}

    MillionKeysScenario(Path folder, int size) {
        this.folder = folder;
        this.size = size;
    }

    void run(List<StoreSubject> subjects, int rounds) throws IOException, InterruptedException {
        var clusters = new ArrayList<StoreCluster>();
        try {
            for (var subject : subjects) {
                var cluster = StoreCluster.create(subject, folder);
                clusters.add(cluster);
                fill(cluster);
            }
            for (int round = 1; round <= rounds; round++) {
                for (var cluster : clusters) {
                    start(cluster, round);
                }
            }
        } finally {
            for (var cluster : clusters) {
                cluster.close();
            }
        }
    }

    private void fill(StoreCluster cluster) throws IOException, InterruptedException {
        var name = cluster.subject().name();
        cluster.start();
        cluster.awaitAll();
        long empty = settledBytes(cluster);
        BenchProgress.say(TITLE + " " + name + " gets " + size + " keys");
        long begin = System.nanoTime();
        var calls = fill(cluster, new ExpectedKeys(size));
        double seconds = (System.nanoTime() - begin) / 1e9;
        fills.add(new Filled(name, size / seconds, calls.longestPauseMillis(), empty, settledBytes(cluster)));
        cluster.stop();
    }

    /**
     * Puts every key once, and returns the calls that did.
     *
     * @throws BenchFailure when a transaction fails or not all keys are there afterwards
     */
    static StoreWorkload.Fill fill(StoreCluster cluster, ExpectedKeys keys) throws IOException {
        var calls = new StoreWorkload.Fill(keys, CLIENTS);
        try (var session =
                UnaryCallSession.open(List.of(cluster.leaderPort()), CLIENTS, calls, new LoadPacing.Closed())) {
            var result = session.run(FILL_LIMIT_NANOS);
            if (result.errors() > 0) {
                throw new BenchFailure(
                        cluster.subject().name() + ": " + result.errors() + " transactions failed (expected: none)");
            }
        }
        requireAll(cluster, keys.size());
        return calls;
    }

    private void start(StoreCluster cluster, int round) throws IOException, InterruptedException {
        var name = cluster.subject().name();
        long begin = System.nanoTime();
        cluster.start();
        cluster.awaitOne();
        double millis = (System.nanoTime() - begin) / 1e6;
        cluster.awaitAll();
        requireAll(cluster, size);
        starts.add(new Started(name, round, millis, settledBytes(cluster)));
        cluster.stop();
        BenchProgress.say(String.format(Locale.ROOT, "%s %s start %d: %.0f ms", TITLE, name, round, millis));
    }

    /** @throws BenchFailure unless so many keys are there */
    static void requireAll(StoreCluster cluster, int size) throws IOException {
        long count = cluster.count().count();
        if (count != size) {
            throw new BenchFailure(
                    cluster.subject().name() + ": " + count + " keys (expected: the " + size + " that were put)");
        }
    }

    private static long settledBytes(StoreCluster cluster) throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        return KernelCounters.residentBytes(cluster.pids());
    }

    /** A line for each subject that has been started. */
    ResultTable table() {
        var header = List.of(
                size + " keys",
                "put/s",
                "longest pause ms",
                "start ms",
                "to etcd",
                "empty MiB",
                "filled MiB",
                "to etcd",
                "started MiB",
                "to etcd",
                "bytes/key filled",
                "bytes/key started");
        var lines = new ArrayList<List<String>>();
        for (var fill : fills) {
            var own = startsOf(fill.subject());
            if (own.isEmpty()) {
                continue;
            }
            var millis =
                    MinMedianMax.of(own.stream().mapToDouble(Started::millis).toArray());
            var resident = MinMedianMax.of(
                    own.stream().mapToDouble(Started::residentBytes).toArray());
            lines.add(List.of(
                    fill.subject(),
                    format("%.0f", fill.keysPerSecond()),
                    format("%.0f", fill.pauseMillis()),
                    millis.text(/* decimals= */ 0),
                    ratioToEtcd(millis.median(), startsOf("etcd").stream().mapToDouble(Started::millis)),
                    format("%.1f", fill.emptyBytes() / MEBIBYTE),
                    format("%.1f", fill.fullBytes() / MEBIBYTE),
                    ratioToEtcd(
                            (double) fill.fullBytes(),
                            fills.stream()
                                    .filter(each -> each.subject().equals("etcd"))
                                    .mapToDouble(Filled::fullBytes)),
                    format("%.1f", resident.median() / MEBIBYTE),
                    ratioToEtcd(resident.median(), startsOf("etcd").stream().mapToDouble(Started::residentBytes)),
                    format("%.0f", (fill.fullBytes() - fill.emptyBytes()) / (double) size),
                    format("%.0f", (resident.median() - fill.emptyBytes()) / size)));
        }
        return new ResultTable(/* labels= */ 1, header, lines);
    }

    /** Other Headgates beside this checkout's. */
    VariantRatios ratios() {
        return new VariantRatios(
                List.of("start", "RSS"),
                starts.stream()
                        .map(each -> new VariantRatios.Run(
                                TITLE, each.subject(), each.round(), List.of(each.millis(), (double)
                                        each.residentBytes())))
                        .toList());
    }

    private static String ratioToEtcd(double value, DoubleStream ofEtcd) {
        var etcd = ofEtcd.toArray();
        return etcd.length == 0
                ? "-"
                : format("%.2f", value / MinMedianMax.of(etcd).median());
    }

    private List<Started> startsOf(String subject) {
        return starts.stream().filter(each -> each.subject().equals(subject)).toList();
    }

    /** A line for each start. */
    List<String> csv() {
        return starts.stream()
                .map(each -> String.format(
                        Locale.ROOT,
                        "%s,%d,%.1f,%d",
                        each.subject(),
                        each.round(),
                        each.millis(),
                        each.residentBytes()))
                .toList();
    }

    private static String format(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
