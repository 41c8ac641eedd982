package io.headgate.bench.proxy;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.BenchUsageException;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.ComparisonReport;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundRunner;
import io.headgate.bench.harness.TimeSlices;
import io.headgate.bench.harness.VariantRatios;
import io.headgate.bench.load.SpanCollector;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.RealtimePriority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Runs a benchmark of proxies. All subjects run throughout, each with one worker pinned to one core; the backend and
 * the load generator use the other core. For each scenario every subject is warmed up, then they are measured in
 * alternating {@link TimeSlices}.
 */
final class ProxyComparison {
    private static final Set<String> OPTIONS = Set.of(
            "rounds",
            "seconds",
            "warmup",
            "cores",
            "workers",
            "traces",
            "rows",
            "subjects",
            "headgate-args",
            "variant",
            "out");
    private static final int CLIENT_CONNECTIONS = 8192;

    private final String command;
    private final BenchArguments arguments;
    private final RoundRunner rounds;
    private final int cores;
    private final List<ProxyScenario> rows;
    private final List<ProxySubject> subjects;
    private final ContentionReport contention = new ContentionReport();
    /** The completed requests of each subject, including those of the warm-up. */
    private final Map<String, Long> requests = new HashMap<>();

    private ProxyComparison(
            String command, BenchArguments arguments, List<ProxyScenario> rows, List<ProxySubject> subjects) {
        this.command = command;
        this.arguments = arguments;
        this.rounds = RoundRunner.of(arguments);
        this.cores = arguments.number("cores", /* minimum= */ 1, 1);
        this.rows = arguments.rows(rows, ProxyScenario::title);
        this.subjects = arguments.flag("workers")
                ? withCopies(subjects, arguments.number("workers", /* minimum= */ 2, 2))
                : subjects;
    }

    private static List<ProxySubject> withCopies(List<ProxySubject> subjects, int workers) {
        var all = new ArrayList<>(subjects);
        subjects.forEach(subject -> subject.withWorkers(workers).ifPresent(all::add));
        if (all.size() == subjects.size()) {
            throw new BenchUsageException("--workers applies only to Headgate and HAProxy in bench/l7.");
        }
        return all;
    }

    /** Runs a command that compares proxies to its exit code. */
    static int exitCode(
            String command,
            List<ProxyScenario> rows,
            BiFunction<BenchArguments, Path, List<ProxySubject>> selection,
            String... commandLine) {
        return Benchmark.exitCode(
                OPTIONS,
                arguments -> {
                    List<ProxySubject> selected = selection.apply(arguments, BenchOutput.root());
                    if (!arguments.flag("traces")) {
                        return new ProxyComparison(command, arguments, rows, selected).run();
                    }
                    try (var collector = new SpanCollector()) {
                        return new ProxyComparison(
                                        command,
                                        arguments,
                                        rows,
                                        TracingSubject.withCopies(selected, arguments.text("traces", ""), collector))
                                .run();
                    }
                },
                commandLine);
    }

    private boolean run() throws IOException, InterruptedException {
        Prerequisites.require(ProxySubject.programs(subjects));
        var versions = BenchSubject.versions(subjects);
        var measurements = measureAll();
        var report = new ComparisonReport(
                "request", rows.stream().map(ProxyScenario::title).toList(), subjects, measurements);
        var tables = new ArrayList<>(List.of(report.table()));
        if (arguments.flag("workers")) {
            tables.add(contention.table());
        }
        if (arguments.flag("traces")) {
            tables.add(TracingSubject.table(subjects, measurements, requests));
        }
        VariantRatios.of(measurements).table(arguments).ifPresent(tables::add);
        BenchOutput.print(command, arguments, versions, tables, report.problems());
        var csv = new ArrayList<>(List.of(RoundMeasurement.CSV_HEADER));
        measurements.stream().map(RoundMeasurement::csv).forEach(csv::add);
        BenchOutput.writeCsv(command, arguments, csv);
        return report.problems().isEmpty();
    }

    private List<RoundMeasurement> measureAll() throws IOException, InterruptedException {
        var running = new ArrayList<ProxyTestbed.Running>();
        try (var bench = ProxyTestbed.open()) {
            ProxyTestbed.confineLoad();
            if (rows.stream().anyMatch(row -> row.transport() == ProxyScenario.Transport.MUTUAL_TLS)) {
                bench.certificate().issueClient();
            }
            if (rows.stream().anyMatch(ProxyScenario::isHttp3)) {
                bench.enableHttp3();
            }
            BenchTokens tokens =
                    rows.stream().anyMatch(row -> row.body() instanceof ProtectedBody) ? bench.tokens() : null;
            try {
                for (var subject : subjects) {
                    var started = bench.start(subject, CLIENT_CONNECTIONS, cores);
                    running.add(started);
                    ProxyResponseCheck.run(
                            started, rows.stream().anyMatch(row -> row.load() instanceof Http2StreamLoad));
                    for (var row : rows) {
                        if (row.body() instanceof ServedFile file && subject.serves(row)) {
                            ProxyResponseCheck.checkFile(started, file);
                        }
                        if (tokens != null && row.body() instanceof ProtectedBody && subject.serves(row)) {
                            ProxyResponseCheck.checkAuthentication(started, row, tokens);
                        }
                    }
                    BenchProgress.say(subject.name() + " runs and answers right");
                }
                var measurements = new ArrayList<RoundMeasurement>();
                var clock = CpuClock.ofThisMachine();
                for (var row : rows) {
                    RealtimePriority.set(row.load() instanceof FixedRateRequests);
                    measurements.addAll(measure(new Trial(bench, clock, row, contention, requests), running));
                }
                return measurements;
            } finally {
                running.forEach(ProxyTestbed.Running::close);
            }
        }
    }

    private List<RoundMeasurement> measure(Trial trial, List<ProxyTestbed.Running> running)
            throws IOException, InterruptedException {
        var serving = running.stream()
                .filter(each -> each.subject().serves(trial.row()))
                .toList();
        running.stream()
                .filter(each -> !serving.contains(each))
                .forEach(each -> BenchProgress.say(
                        trial.row().title() + " skips " + each.subject().name() + ", which does not support it here"));
        var most = new HashMap<String, Double>();
        return rounds.interleave(
                trial.row().title(),
                serving.stream().map(each -> new Loaded(trial, each, most)).toList(),
                (number, seconds) -> trial.at(most.values()).round(serving, number, seconds));
    }

    /** One row on a workbench. */
    private record Trial(
            ProxyTestbed bench,
            CpuClock clock,
            ProxyScenario row,
            ContentionReport contention,
            Map<String, Long> requests) {
        /** @param most requests a second that each subject can take */
        Trial at(Collection<Double> most) {
            return most.isEmpty() ? this : new Trial(bench, clock, row.at(Collections.min(most)), contention, requests);
        }

        List<RoundMeasurement> round(List<ProxyTestbed.Running> serving, int number, int seconds)
                throws IOException, InterruptedException {
            List<RoundMeasurement> measured = row.load()
                    .turns(seconds)
                    .measure(serving, each -> new ProxyRound(bench, clock, each, row, number, contention), number);
            measured.forEach(each -> requests.merge(each.subject(), each.load().completed(), Long::sum));
            return measured;
        }
    }

    /**
     * One subject under one row's load.
     *
     * @param most requests a second that each subject took when it was last warmed up, by name
     */
    private record Loaded(Trial trial, ProxyTestbed.Running running, Map<String, Double> most)
            implements RoundRunner.Measured {
        @Override
        public BenchSubject contender() {
            return running.subject();
        }

        @Override
        public void warmUp(int seconds) throws IOException, InterruptedException {
            var measured =
                    trial.round(List.of(running), /* number= */ 0, seconds).getFirst();
            most.put(running.subject().name(), measured.load().requestsPerSecond());
            running.server().awaitRest(trial.clock());
        }
    }
}
