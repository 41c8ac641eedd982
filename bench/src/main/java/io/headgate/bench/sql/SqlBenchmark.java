package io.headgate.bench.sql;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.DiskProbe;
import io.headgate.bench.harness.PeerReport;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundSummary;
import io.headgate.bench.harness.VariantRatios;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Compares SQL databases ({@code bench/sql}): one instance of each, sharing all cores with each other and the load
 * generator. All have the same tables, and every commit waits for the disk. For each scenario all are warmed up, then
 * rounds alternate A B C A B C.
 */
public final class SqlBenchmark {
    private static final Set<String> OPTIONS = Set.of(
            "rounds", "seconds", "warmup", "rows", "subjects", "headgate-args", "variant", "size", "folder", "out");
    private static final int SIZE = 1_000_000;
    private static final int WARM_UP_PARTS = 3;

    private final BenchArguments arguments;
    private final int rounds;
    private final int seconds;
    private final int size;
    private final List<SqlWorkload> rows;
    private final List<SqlSubject> subjects;
    private final List<RoundMeasurement> measurements = new ArrayList<>();
    private final SqlHeapUsage heap = new SqlHeapUsage();

    /** A database that runs, with what its tables hold. */
    private record Contestant(SqlSubject subject, RunningDatabase server, SqlDataset content) {}

    private SqlBenchmark(BenchArguments arguments) {
        this.arguments = arguments;
        this.rounds = arguments.number("rounds", /* minimum= */ 1, 3);
        this.seconds = arguments.number("seconds", /* minimum= */ 1, 4);
        this.size = arguments.number("size", /* minimum= */ 1_000, SIZE);
        this.rows = arguments.rows(SqlWorkload.all(), SqlWorkload::title);
        this.subjects = SqlSubject.select(arguments, BenchOutput.root());
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, arguments -> new SqlBenchmark(arguments).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        Prerequisites.require(SqlSubject.programs(subjects));
        if (rows.stream().anyMatch(PgbenchScenario.class::isInstance)) {
            Prerequisites.require(Set.of(PostgresSubject.PG_CONFIG));
        }
        var versions = BenchSubject.versions(subjects);
        var parent = Path.of(arguments.text(
                "folder", BenchOutput.root().resolve("bench/target").toString()));
        var contestants = new ArrayList<Contestant>();
        try (var folder = ScratchDirectory.in(parent)) {
            DiskProbe.requireDisk(folder.path());
            try {
                for (var subject : subjects) {
                    contestants.add(start(subject, folder.path()));
                }
                var round = new SqlRound(CpuClock.ofThisMachine());
                for (var row : rows) {
                    measure(round, row, prepare(row, contestants));
                }
            } finally {
                contestants.forEach(each -> each.server().close());
            }
        }
        report(versions);
        return measurements.stream().allMatch(RoundMeasurement::isFigure);
    }

    private Contestant start(SqlSubject subject, Path folder) throws IOException, InterruptedException {
        var server = subject.start(folder);
        var content = SqlDataset.of(size);
        try (var connection = server.connect()) {
            content.fill(connection);
        } catch (SQLException failure) {
            server.close();
            throw new IOException(subject.name() + ": " + failure.getMessage(), failure);
        }
        BenchProgress.say(subject.name() + " has its tables");
        return new Contestant(subject, server, content);
    }

    /** Returns the databases that can run a row, with the tables that it needs. */
    private static List<Contestant> prepare(SqlWorkload row, List<Contestant> contestants)
            throws IOException, InterruptedException {
        if (!(row instanceof PgbenchScenario pgbench)) {
            return contestants;
        }
        var servers = contestants.stream()
                .filter(each -> !(each.subject() instanceof SqliteSubject))
                .toList();
        for (var each : servers) {
            pgbench.initialize(each.server());
        }
        return servers;
    }

    private void measure(SqlRound round, SqlWorkload row, List<Contestant> contestants)
            throws IOException, InterruptedException {
        for (var each : contestants) {
            int warmUp =
                    arguments.number("warmup", /* minimum= */ 1, each.subject().warmUpSeconds());
            // In several parts, because Java discards compiled code when the first connections end.
            for (int part = 0; part < Math.min(warmUp, WARM_UP_PARTS); part++) {
                measure(round, row, each, /* number= */ 0, Math.ceilDiv(warmUp - part, WARM_UP_PARTS));
            }
        }
        for (int number = 1; number <= rounds; number++) {
            for (var each : contestants) {
                var measurement = measure(round, row, each, number, seconds);
                heap.ask(row, each.subject().name(), each.server());
                BenchProgress.say(measurement.progress(rounds));
                measurements.add(measurement);
            }
        }
    }

    private static RoundMeasurement measure(
            SqlRound round, SqlWorkload row, Contestant contestant, int number, int seconds)
            throws IOException, InterruptedException {
        String name = contestant.subject().name();
        return switch (row) {
            case SqlScenario jdbc ->
                round.measure(name, contestant.server(), jdbc, contestant.content(), number, seconds);
            case PgbenchScenario pgbench -> round.measure(name, contestant.server(), pgbench, number, seconds);
        };
    }

    private void report(List<String> versions) throws IOException {
        var report = new PeerReport(rows.stream().map(SqlWorkload::title).toList(), subjects, measurements);
        var tables = new ArrayList<>(List.of(report.table(), report.ratios()));
        VariantRatios.of(measurements).table(arguments).ifPresent(tables::add);
        if (!heap.isEmpty()) {
            tables.add(heap.table());
        }
        var csv = new ArrayList<>(List.of(RoundMeasurement.CSV_HEADER));
        measurements.stream().map(RoundMeasurement::csv).forEach(csv::add);
        BenchOutput.writeCsv("sql", arguments, csv);
        BenchOutput.print("sql", arguments, versions, tables, RoundSummary.problems(measurements));
    }
}
