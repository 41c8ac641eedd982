package io.headgate.bench.backtest;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ScratchDirectory;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures the CPU of {@code headgate scale backtest} on generated traces ({@code bench/backtest}). */
public final class BacktestBenchmark {
    private static final Set<String> OPTIONS = Set.of("rows", "rounds", "variant", "headgate-args");
    private static final long FIRST_SECOND = 1_767_225_600;
    private static final int LIMIT_SECONDS = 900;

    private record Row(String name, int services, int days, int everyMinutes, boolean writesReport) {}

    private static final List<Row> ROWS = List.of(
            new Row("month-200", 200, 30, 1, /* writesReport= */ false),
            new Row("weeks-10", 10, 14, 5, /* writesReport= */ false),
            new Row("weeks-1", 1, 14, 5, /* writesReport= */ false),
            new Row("weeks-1-report", 1, 14, 5, /* writesReport= */ true));

    private BacktestBenchmark() {}

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, BacktestBenchmark::run, commandLine));
    }

    private static boolean run(BenchArguments arguments) throws IOException, InterruptedException {
        List<Row> rows = arguments.rows(ROWS, Row::name);
        int rounds = arguments.number("rounds", /* minimum= */ 1, 3);
        List<HeadgateBuild> builds =
                BenchSubject.select(arguments, BenchOutput.root(), List.of(), "headgate", build -> build);
        var versions = new ArrayList<String>();
        for (HeadgateBuild build : builds) {
            versions.add(build.name() + ": " + build.version());
        }
        var lines = new ArrayList<List<String>>();
        try (var scratch = ScratchDirectory.in(BenchOutput.root().resolve("bench/target"))) {
            for (Row row : rows) {
                lines.addAll(measure(row, builds, rounds, scratch.path()));
            }
        }
        var table = new ResultTable(/* labels= */ 2, List.of("row", "subject", "CPU s", "to headgate"), lines);
        BenchOutput.print("backtest", arguments, versions, List.of(table), List.of());
        return true;
    }

    /** Runs the builds in turn, and returns a line of the table for each. */
    private static List<List<String>> measure(Row row, List<HeadgateBuild> builds, int rounds, Path directory)
            throws IOException, InterruptedException {
        var options = new ArrayList<>(List.of(writeTrace(row, directory).toString()));
        if (row.writesReport) {
            options.addAll(List.of("--report", directory.resolve("report.html").toString()));
        }
        double[][] seconds = new double[builds.size()][rounds];
        for (int round = 0; round < rounds; round++) {
            BenchProgress.say(row.name + ": round " + (round + 1) + " of " + rounds);
            for (int i = 0; i < builds.size(); i++) {
                seconds[i][round] = cpuSeconds(builds.get(i), options);
            }
        }
        var lines = new ArrayList<List<String>>();
        for (int i = 0; i < builds.size(); i++) {
            double[] its = seconds[i];
            double[] ratios = new double[rounds];
            Arrays.setAll(ratios, round -> its[round] / seconds[0][round]);
            lines.add(List.of(
                    row.name,
                    builds.get(i).name(),
                    MinMedianMax.of(its).text(2),
                    i == 0 ? "" : MinMedianMax.of(ratios).text(2)));
        }
        return lines;
    }

    private static double cpuSeconds(HeadgateBuild build, List<String> options)
            throws IOException, InterruptedException {
        List<String> command = Stream.concat(
                        Stream.of(build.launcher().toString(), "scale", "backtest"), options.stream())
                .toList();
        CpuClock clock = CpuClock.ofThisMachine();
        long self = ProcessHandle.current().pid();
        long beforeNanos = clock.endedChildrenNanos(self);
        ExternalCommand.output(command, Map.of("HEADGATE_OPTS", build.arguments()), LIMIT_SECONDS);
        return (clock.endedChildrenNanos(self) - beforeNanos) / 1e9;
    }

    private static Path writeTrace(Row row, Path directory) throws IOException {
        Path trace = directory.resolve(row.name + ".csv");
        List<GeneratedLoad> loads =
                IntStream.range(0, row.services).mapToObj(GeneratedLoad::new).toList();
        try (BufferedWriter out = Files.newBufferedWriter(trace)) {
            out.write("time");
            for (int service = 0; service < row.services; service++) {
                out.write(",service" + service);
            }
            for (int minute = 0; minute < row.days * 24 * 60; minute += row.everyMinutes) {
                out.write("\n" + (FIRST_SECOND + 60L * minute));
                for (GeneratedLoad load : loads) {
                    out.append(',').write(load.cell(minute));
                }
            }
            out.newLine();
        }
        return trace;
    }
}
