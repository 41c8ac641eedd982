package io.headgate.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * A comparison of proxies. All subjects run throughout, pinned to one core with one worker; the backend and the load
 * generator have the other core. For each row every subject is warmed up, then rounds go A B C A B C.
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
        Prerequisites.require(Prerequisites.forProxies(subjects));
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
            try {
                for (var subject : subjects) {
                    var started = bench.start(subject, CLIENT_CONNECTIONS, cores);
                    running.add(started);
                    AnswerCheck.run(started, rows.stream().anyMatch(row -> row.tool() instanceof H2Streams));
                    Progress.say(subject.name() + " runs and answers right");
                }
                var measurements = new ArrayList<Measurement>();
                var round = new Round(bench, CpuClock.ofThisMachine());
                for (var row : rows) {
                    var most = new HashMap<String, Double>();
                    measurements.addAll(rounds.interleave(
                            row.title(),
                            running.stream()
                                    .filter(each -> each.subject().serves(row))
                                    .map(each -> new Loaded(round, row, each, most))
                                    .toList()));
                }
                return measurements;
            } finally {
                running.forEach(Workbench.Running::close);
            }
        }
    }

    /**
     * One subject under one row's load.
     *
     * @param most requests a second that each subject took when it was last warmed up, by name
     */
    private record Loaded(Round round, Row row, Workbench.Running running, Map<String, Double> most)
            implements Rounds.Measured {
        @Override
        public Contender contender() {
            return running.subject();
        }

        @Override
        public Measurement measure(int number, int seconds) throws IOException, InterruptedException {
            if (number == 0) {
                var warmUp = round.measure(running, row, number, seconds);
                most.put(running.subject().name(), warmUp.load().requestsPerSecond());
                running.server().awaitRest(round.clock());
                return warmUp;
            }
            return round.measure(running, row.at(Collections.min(most.values())), number, seconds);
        }
    }
}
