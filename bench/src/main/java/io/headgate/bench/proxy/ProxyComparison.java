package io.headgate.bench.proxy;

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
import io.headgate.bench.harness.Turns;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.Precedence;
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
 * A comparison of proxies. All subjects run throughout, pinned to one core with one worker; the backend and the load
 * have the other core. For each row every subject is warmed up, then they take {@link Turns}.
 */
final class ProxyComparison {
    private static final Set<String> OPTIONS =
            Set.of("rounds", "seconds", "warmup", "cores", "rows", "subjects", "headgate-args", "variant", "out");
    private static final int CLIENT_CONNECTIONS = 8192;

    private final String command;
    private final Arguments arguments;
    private final Rounds rounds;
    private final int cores;
    private final List<Row> rows;
    private final List<Subject> subjects;

    private ProxyComparison(String command, Arguments arguments, List<Row> rows, List<Subject> subjects) {
        this.command = command;
        this.arguments = arguments;
        this.rounds = Rounds.of(arguments);
        this.cores = arguments.number("cores", /* minimum= */ 1, 1);
        this.rows = arguments.rows(rows, Row::title);
        this.subjects = subjects;
    }

    /** Runs a command that compares proxies to its exit code. */
    static int exitCode(
            String command,
            List<Row> rows,
            BiFunction<Arguments, Path, List<Subject>> selection,
            String... commandLine) {
        return Benchmark.exitCode(
                OPTIONS,
                arguments ->
                        new ProxyComparison(command, arguments, rows, selection.apply(arguments, Output.root())).run(),
                commandLine);
    }

    private boolean run() throws IOException, InterruptedException {
        Prerequisites.require(Subject.programs(subjects));
        var versions = Contender.versions(subjects);
        var measurements = measureAll();
        var report = new Report("request", rows.stream().map(Row::title).toList(), subjects, measurements);
        var tables = new ArrayList<>(List.of(report.table()));
        HeadgateRatios.of(measurements).table(arguments).ifPresent(tables::add);
        Output.print(command, arguments, versions, tables, report.problems());
        var csv = new ArrayList<>(List.of(Measurement.CSV_HEADER));
        measurements.stream().map(Measurement::csv).forEach(csv::add);
        Output.writeCsv(command, arguments, csv);
        return report.problems().isEmpty();
    }

    private List<Measurement> measureAll() throws IOException, InterruptedException {
        var running = new ArrayList<Workbench.Running>();
        try (var bench = Workbench.open()) {
            Workbench.confineLoad();
            try {
                for (var subject : subjects) {
                    var started = bench.start(subject, CLIENT_CONNECTIONS, cores);
                    running.add(started);
                    AnswerCheck.run(started, rows.stream().anyMatch(row -> row.load() instanceof H2Streams));
                    Progress.say(subject.name() + " runs and answers right");
                }
                var measurements = new ArrayList<Measurement>();
                var clock = CpuClock.ofThisMachine();
                for (var row : rows) {
                    Precedence.set(row.load() instanceof PacedRequests);
                    measurements.addAll(measure(new Trial(bench, clock, row), running));
                }
                return measurements;
            } finally {
                running.forEach(Workbench.Running::close);
            }
        }
    }

    private List<Measurement> measure(Trial trial, List<Workbench.Running> running)
            throws IOException, InterruptedException {
        var serving = running.stream()
                .filter(each -> each.subject().serves(trial.row()))
                .toList();
        var most = new HashMap<String, Double>();
        return rounds.interleave(
                trial.row().title(),
                serving.stream().map(each -> new Loaded(trial, each, most)).toList(),
                (number, seconds) -> trial.at(most.values()).round(serving, number, seconds));
    }

    /** One row on a workbench. */
    private record Trial(Workbench bench, CpuClock clock, Row row) {
        /** @param most requests a second that each subject can take */
        Trial at(Collection<Double> most) {
            return most.isEmpty() ? this : new Trial(bench, clock, row.at(Collections.min(most)));
        }

        List<Measurement> round(List<Workbench.Running> serving, int number, int seconds)
                throws IOException, InterruptedException {
            return row.load()
                    .turns(seconds)
                    .measure(serving, each -> new Round(bench, clock, each, row, number), number);
        }
    }

    /**
     * One subject under one row's load.
     *
     * @param most requests a second that each subject took when it was last warmed up, by name
     */
    private record Loaded(Trial trial, Workbench.Running running, Map<String, Double> most) implements Rounds.Measured {
        @Override
        public Contender contender() {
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
