package io.headgate.bench.store;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.DiskProbe;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundSummary;
import io.headgate.bench.harness.VariantRatios;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares replicated stores ({@code bench/store}): three-member clusters that share both cores with each other and the
 * load generator. For each scenario every subject gets a new cluster with the same keys, so scenarios are independent;
 * all are warmed up, then rounds alternate A B A B.
 */
public final class StoreBenchmark {
    private static final Set<String> OPTIONS = Set.of(
            "rounds",
            "seconds",
            "warmup",
            "rows",
            "subjects",
            "headgate-args",
            "variant",
            "keys",
            "cache-mib",
            "value-bytes",
            "folder",
            "out");
    private static final int KEYS = 10_000;
    private static final int LARGE_RANGE_KEYS = 260_000;
    private static final int MANY_KEYS = 1_000_000;
    private static final int COLD_SECONDS = 30;

    /** Scenarios that manage their own clusters and have a table of their own. */
    private static final List<String> OWN_TABLES = List.of(
            ClusterRestartScenario.TITLE,
            MemberFaultScenario.TITLE,
            MillionKeysScenario.TITLE,
            BeyondCacheScenario.TITLE);

    private final BenchArguments arguments;
    private final int rounds;
    private final int seconds;
    private final int manyKeys;
    private final List<String> titles;
    private final List<StoreSubject> subjects;
    private final List<RoundMeasurement> measurements = new ArrayList<>();
    /** Why rows are incomplete, a sentence each. */
    private final List<String> failures = new ArrayList<>();

    private StoreBenchmark(BenchArguments arguments) {
        this.arguments = arguments;
        this.rounds = arguments.number("rounds", /* minimum= */ 1, 3);
        this.seconds = arguments.number("seconds", /* minimum= */ 1, 8);
        this.manyKeys = arguments.number("keys", /* minimum= */ 1_000, MANY_KEYS);
        this.titles = titles(arguments);
        this.subjects = StoreSubject.select(arguments, BenchOutput.root());
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, arguments -> new StoreBenchmark(arguments).run(), commandLine));
    }

    private static List<String> titles(BenchArguments arguments) {
        var all = Stream.concat(StoreScenario.ALL.stream().map(StoreScenario::title), OWN_TABLES.stream())
                .toList();
        return arguments.rows(all, title -> title);
    }

    private boolean run() throws IOException, InterruptedException {
        Prerequisites.require(StoreSubject.programs(subjects));
        var versions = BenchSubject.versions(subjects);
        var parent = Path.of(arguments.text(
                "folder", BenchOutput.root().resolve("bench/target").toString()));
        try (var folder = ScratchDirectory.in(parent)) {
            folder.deleteOnExit();
            DiskProbe.requireDisk(folder.path());
            var disk = new DiskProbe(folder.path());
            var many = new MillionKeysScenario(folder.path(), manyKeys);
            var restarts = new ClusterRestartScenario(folder.path(), KEYS);
            var faults = new MemberFaultScenario(folder.path());
            var beyondCache = new BeyondCacheScenario(folder.path(), arguments);
            for (var title : titles) {
                try {
                    if (title.equals(MillionKeysScenario.TITLE)) {
                        many.run(subjects, rounds);
                    } else if (title.equals(ClusterRestartScenario.TITLE)) {
                        restarts.run(subjects, rounds);
                    } else if (title.equals(MemberFaultScenario.TITLE)) {
                        faults.run(subjects, rounds);
                    } else if (title.equals(BeyondCacheScenario.TITLE)) {
                        disk.run(title);
                        beyondCache.run(subjects, rounds, seconds, this::add);
                    } else if (title.equals(StoreScenario.COLD.title())) {
                        measureCold(folder.path(), disk);
                    } else {
                        measure(StoreScenario.titled(title), folder.path(), disk);
                    }
                } catch (BenchFailure | IOException failure) {
                    // What the other rows cost is worth knowing all the same, and takes long to find out again.
                    BenchProgress.say(title + ": " + failure.getMessage());
                    failures.add(title + " ended early: "
                            + String.valueOf(failure.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""));
                }
            }
            report(versions, disk, restarts, faults, many, beyondCache);
        }
        return failures.isEmpty() && measurements.stream().allMatch(RoundMeasurement::isFigure);
    }

    private void measure(StoreScenario row, Path folder, DiskProbe disk) throws IOException, InterruptedException {
        var contestants = new ArrayList<Contestant>();
        try {
            for (var subject : subjects) {
                contestants.add(Contestant.start(
                        subject, folder, row.equals(StoreScenario.LARGE_RANGE) ? LARGE_RANGE_KEYS : KEYS));
                BenchProgress.say(row.title() + " " + subject.name() + " runs and answers right");
            }
            var round = new StoreRound(CpuClock.ofThisMachine());
            for (var each : contestants) {
                int warmUp = arguments.number(
                        "warmup", /* minimum= */ 1, each.cluster().subject().warmUpSeconds());
                warmUp(round, row.busy(), each, warmUp);
            }
            for (int number = 1; number <= rounds; number++) {
                disk.run(row.title());
                for (var each : contestants) {
                    add(round.measure(each.cluster(), row, each.keys(), number, seconds));
                }
            }
        } finally {
            for (var each : contestants) {
                each.cluster().close();
            }
        }
    }

    /** Starts a new cluster for every round. One runs at a time, because compilers work even in an idle one. */
    private void measureCold(Path folder, DiskProbe disk) throws IOException, InterruptedException {
        var round = new StoreRound(CpuClock.ofThisMachine());
        for (int number = 1; number <= rounds; number++) {
            disk.run(StoreScenario.COLD.title());
            for (var subject : subjects) {
                Contestant started = Contestant.start(subject, folder, KEYS);
                try (StoreCluster cluster = started.cluster()) {
                    add(round.measure(cluster, StoreScenario.COLD, started.keys(), number, COLD_SECONDS));
                }
            }
        }
    }

    /** In parts as long as a round: each connects anew, and connecting has to be warm too. */
    private void warmUp(StoreRound round, StoreScenario row, Contestant contestant, int warmUp)
            throws IOException, InterruptedException {
        for (int left = warmUp; left > 0; left -= seconds) {
            round.measure(
                    contestant.cluster(),
                    row,
                    contestant.keys(),
                    /* number= */ 0,
                    /* seconds= */ Math.min(left, seconds));
        }
    }

    private void add(RoundMeasurement measurement) {
        measurements.add(measurement);
        BenchProgress.say(String.format(
                Locale.ROOT,
                "%s %s round %d of %d: %.0f/s, p99 %.0f µs, CPU %.1f µs/op%s",
                measurement.row(),
                measurement.subject(),
                measurement.round(),
                rounds,
                measurement.load().requestsPerSecond(),
                measurement.load().p99Micros(),
                measurement.cpuMicros(),
                measurement.isFigure() ? "" : ", void: " + measurement.problems()));
    }

    private void report(
            List<String> versions,
            DiskProbe disk,
            ClusterRestartScenario restarts,
            MemberFaultScenario faults,
            MillionKeysScenario many,
            BeyondCacheScenario beyondCache)
            throws IOException {
        var rows = new ArrayList<>(titles);
        rows.removeAll(OWN_TABLES);
        if (titles.contains(BeyondCacheScenario.TITLE)) {
            rows.addAll(BeyondCacheScenario.ROWS);
        }
        var tables = new ArrayList<ResultTable>();
        if (!rows.isEmpty()) {
            tables.add(new StoreReport(rows, subjects, measurements).table());
            VariantRatios.of(measurements).table(arguments).ifPresent(tables::add);
            tables.add(disk.table());
            var csv = new ArrayList<>(List.of(RoundMeasurement.CSV_HEADER));
            measurements.stream().map(RoundMeasurement::csv).forEach(csv::add);
            BenchOutput.writeCsv("store", arguments, csv);
            BenchOutput.writeCsv("store-disk", arguments, prepend("row,p50_us,p99_us", disk.csv()));
        }
        if (titles.contains(ClusterRestartScenario.TITLE)) {
            tables.add(restarts.table());
            BenchOutput.writeCsv("store-restart", arguments, restarts.csv());
        }
        if (titles.contains(MemberFaultScenario.TITLE)) {
            tables.add(faults.table());
            BenchOutput.writeCsv("store-faults", arguments, faults.csv());
        }
        if (titles.contains(MillionKeysScenario.TITLE)) {
            tables.add(many.table());
            many.ratios().table(arguments).ifPresent(tables::add);
            BenchOutput.writeCsv("store-many", arguments, prepend("subject,round,start_ms,rss_bytes", many.csv()));
        }
        if (titles.contains(BeyondCacheScenario.TITLE)) {
            tables.add(beyondCache.table());
        }
        var problems = new ArrayList<>(failures);
        problems.addAll(RoundSummary.problems(measurements));
        BenchOutput.print("store", arguments, versions, tables, problems);
    }

    private static List<String> prepend(String header, List<String> lines) {
        return Stream.concat(Stream.of(header), lines.stream()).toList();
    }

    /** A cluster that runs, with what its keys must hold. */
    private record Contestant(StoreCluster cluster, ExpectedKeys keys) {
        static Contestant start(StoreSubject subject, Path folder, int keyCount)
                throws IOException, InterruptedException {
            var cluster = StoreCluster.create(subject, folder);
            try {
                cluster.start();
                cluster.awaitAll();
                var keys = new ExpectedKeys(keyCount);
                MillionKeysScenario.fill(cluster, keys);
                StoreClusterCheck.answers(cluster, keys);
                return new Contestant(cluster, keys);
            } catch (IOException | InterruptedException | RuntimeException failure) {
                cluster.close();
                throw failure;
            }
        }
    }
}
