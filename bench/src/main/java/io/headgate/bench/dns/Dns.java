package io.headgate.bench.dns;

import io.headgate.bench.harness.Arguments;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.Contender;
import io.headgate.bench.harness.HeadgateRatios;
import io.headgate.bench.harness.Measurement;
import io.headgate.bench.harness.Output;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.Progress;
import io.headgate.bench.harness.Report;
import io.headgate.bench.harness.Rounds;
import io.headgate.bench.harness.Table;
import io.headgate.bench.harness.Turns;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.TemporaryFolder;
import io.headgate.bench.proxy.Workbench;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The comparison of name servers. For each row every subject that can do its job is started, with one thread for UDP on
 * one core; this program is the load, on the other core. Then they take turns, see {@link Turns}.
 */
public final class Dns {
    private static final Set<String> OPTIONS =
            Set.of("rounds", "seconds", "warmup", "rows", "subjects", "headgate-args", "variant", "out");

    private final Arguments arguments;
    private final Rounds rounds;
    private final List<String> titles;
    private final List<DnsSubject> subjects;

    private Dns(Arguments arguments) {
        this.arguments = arguments;
        this.rounds = Rounds.of(arguments);
        var all = new ArrayList<>(DnsRow.ALL.stream().map(DnsRow::title).toList());
        all.add(MillionNames.TITLE);
        this.titles = arguments.rows(all, title -> title);
        this.subjects = DnsSubject.select(arguments, Output.root());
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, arguments -> new Dns(arguments).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        Prerequisites.require(DnsSubject.programs(subjects));
        var versions = Contender.versions(subjects);
        Workbench.confineLoad();
        var measurements = new ArrayList<Measurement>();
        var starts = new MillionNames();
        try (var folder = TemporaryFolder.in(Path.of(System.getProperty("java.io.tmpdir")))) {
            for (var row : DnsRow.ALL) {
                if (titles.contains(row.title())) {
                    measurements.addAll(measure(row, folder.path()));
                }
            }
            if (titles.contains(MillionNames.TITLE)) {
                starts.run(subjects, rounds.count(), folder.path());
            }
        }
        var rows = titles.stream()
                .filter(title -> !title.equals(MillionNames.TITLE))
                .toList();
        var report = new Report("query", rows, subjects, measurements);
        var tables = new ArrayList<Table>();
        if (!rows.isEmpty()) {
            tables.add(report.table());
            HeadgateRatios.of(measurements).table(arguments).ifPresent(tables::add);
            var csv = new ArrayList<>(List.of(Measurement.CSV_HEADER));
            measurements.stream().map(Measurement::csv).forEach(csv::add);
            Output.writeCsv("dns", arguments, csv);
        }
        if (titles.contains(MillionNames.TITLE)) {
            tables.add(starts.table());
            starts.ratios().table(arguments).ifPresent(tables::add);
        }
        Output.print("dns", arguments, versions, tables, report.problems());
        return report.problems().isEmpty();
    }

    private List<Measurement> measure(DnsRow row, Path folder) throws IOException, InterruptedException {
        var running = new ArrayList<NameServer>();
        try {
            for (var subject : subjects) {
                if (subject.serves(row)) {
                    running.add(NameServer.start(subject, row, folder));
                    running.getLast().awaitAnswer();
                    Progress.say(row.title() + " " + subject.name() + " runs and answers right");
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

    private static List<Measurement> round(List<NameServer> servers, CpuClock clock, int round, int seconds)
            throws IOException, InterruptedException {
        return Turns.shortOnes(seconds).measure(servers, server -> new DnsRound(server, clock, round), round);
    }

    /** One name server under its row's load. */
    private record Loaded(NameServer server, CpuClock clock) implements Rounds.Measured {
        @Override
        public Contender contender() {
            return server.subject();
        }

        @Override
        public void warmUp(int seconds) throws IOException, InterruptedException {
            round(List.of(server), clock, /* round= */ 0, seconds);
            server.server().awaitRest(clock);
        }
    }
}
