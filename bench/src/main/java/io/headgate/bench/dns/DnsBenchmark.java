package io.headgate.bench.dns;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.ComparisonReport;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundRunner;
import io.headgate.bench.harness.TimeSlices;
import io.headgate.bench.harness.VariantRatios;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.proxy.ProxyTestbed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Compares authoritative DNS servers ({@code bench/dns}). For each scenario it starts every server that supports it,
 * with one UDP thread on one core, and generates the load on the other core. The servers are measured in alternating
 * {@link TimeSlices}.
 */
public final class DnsBenchmark {
    private static final Set<String> OPTIONS =
            Set.of("rounds", "seconds", "warmup", "rows", "subjects", "headgate-args", "variant", "out");

    private final BenchArguments arguments;
    private final RoundRunner rounds;
    private final List<String> titles;
    private final List<DnsSubject> subjects;

    private DnsBenchmark(BenchArguments arguments) {
        this.arguments = arguments;
        this.rounds = RoundRunner.of(arguments);
        var all =
                new ArrayList<>(DnsScenario.ALL.stream().map(DnsScenario::title).toList());
        all.add(FloodScenario.TITLE);
        all.add(MillionNamesScenario.TITLE);
        this.titles = arguments.rows(all, title -> title);
        this.subjects = DnsSubject.select(arguments, BenchOutput.root());
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, arguments -> new DnsBenchmark(arguments).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        Prerequisites.require(DnsSubject.programs(subjects));
        var versions = BenchSubject.versions(subjects);
        ProxyTestbed.confineLoad();
        var measurements = new ArrayList<RoundMeasurement>();
        var starts = new MillionNamesScenario();
        var floods = new FloodScenario();
        try (var folder = ScratchDirectory.in(Path.of(System.getProperty("java.io.tmpdir")))) {
            for (var row : DnsScenario.ALL) {
                if (titles.contains(row.title())) {
                    measurements.addAll(measure(row, folder.path()));
                }
            }
            if (titles.contains(FloodScenario.TITLE)) {
                floods.run(subjects, rounds, folder.path());
            }
            if (titles.contains(MillionNamesScenario.TITLE)) {
                starts.run(subjects, rounds.count(), folder.path());
            }
        }
        var rows = titles.stream()
                .filter(title -> !title.equals(MillionNamesScenario.TITLE) && !title.equals(FloodScenario.TITLE))
                .toList();
        var report = new ComparisonReport("query", rows, subjects, measurements);
        var tables = new ArrayList<ResultTable>();
        if (!rows.isEmpty()) {
            tables.add(report.table());
            VariantRatios.of(measurements).table(arguments).ifPresent(tables::add);
            var csv = new ArrayList<>(List.of(RoundMeasurement.CSV_HEADER));
            measurements.stream().map(RoundMeasurement::csv).forEach(csv::add);
            BenchOutput.writeCsv("dns", arguments, csv);
        }
        if (titles.contains(FloodScenario.TITLE)) {
            tables.add(floods.table());
        }
        if (titles.contains(MillionNamesScenario.TITLE)) {
            tables.add(starts.table());
            starts.ratios().table(arguments).ifPresent(tables::add);
        }
        var problems = new ArrayList<>(report.problems());
        problems.addAll(floods.problems());
        BenchOutput.print("dns", arguments, versions, tables, problems);
        return problems.isEmpty();
    }

    private List<RoundMeasurement> measure(DnsScenario row, Path folder) throws IOException, InterruptedException {
        var running = new ArrayList<DnsServerProcess>();
        try {
            for (var subject : subjects) {
                if (subject.serves(row)) {
                    running.add(DnsServerProcess.start(subject, row, folder));
                    running.getLast().awaitAnswer();
                    BenchProgress.say(row.title() + " " + subject.name() + " runs and answers right");
                }
            }
            var clock = CpuClock.ofThisMachine();
            return rounds.interleave(
                    row.title(),
                    running.stream().map(server -> new Loaded(server, clock)).toList(),
                    (round, seconds) -> round(running, clock, round, seconds));
        } finally {
            for (var server : running) {
                server.close();
            }
        }
    }

    private static List<RoundMeasurement> round(List<DnsServerProcess> servers, CpuClock clock, int round, int seconds)
            throws IOException, InterruptedException {
        return TimeSlices.shortOnes(seconds).measure(servers, server -> new DnsRound(server, clock, round), round);
    }

    /** One name server under its row's load. */
    private record Loaded(DnsServerProcess server, CpuClock clock) implements RoundRunner.Measured {
        @Override
        public BenchSubject contender() {
            return server.subject();
        }

        @Override
        public void warmUp(int seconds) throws IOException, InterruptedException {
            round(List.of(server), clock, /* round= */ 0, seconds);
            server.server().awaitRest(clock);
        }
    }
}
