package io.headgate.bench;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks in ten minutes that Headgate's CPU cost is still within its budget relative to its peers, and that a new
 * process still meets its targets, in the most important scenarios ({@code bench/quick}). A scenario that fails is
 * measured once more. Each is a separate benchmark run, because they divide the machine differently.
 */
public final class QuickBenchmark {
    private static final List<String> PROXIES = List.of("haproxy", "nginx");

    private static final List<CpuBudget> BARS = List.of(
            new CpuBudget("l7", "http1-128", PROXIES, 15, 1.0),
            new CpuBudget("l7", "tls-128", PROXIES, 15, 0.95),
            new CpuBudget("dns", "a-1k", List.of("gdnsd"), 8, 1.1),
            new CpuBudget("store", "put-64", List.of("etcd"), 20, 0.6),
            new CpuBudget("store", "put-1-cold", List.of("etcd"), /* warmUpSeconds= */ 0, 1.0));

    private static final List<String> COLD_ROWS = List.of("start-http1", "handover-http1");

    private QuickBenchmark() {}

    /** Takes no options but {@code --markdown}; exit code 1 if a row is behind twice. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(Set.of(), QuickBenchmark::run, commandLine));
    }

    private static boolean run(BenchArguments arguments) throws IOException, InterruptedException {
        var lines = new ArrayList<List<String>>();
        boolean isHeld = true;
        for (var bar : BARS) {
            var finding = measure(bar);
            lines.add(finding.line());
            if (finding.isBehind()) {
                BenchProgress.say(bar.row() + " is behind its bar, once more");
                finding = measure(bar);
                lines.add(finding.line());
            }
            isHeld &= !finding.isBehind();
        }
        for (String row : COLD_ROWS) {
            boolean isMet = meetsTarget(row);
            if (!isMet) {
                BenchProgress.say(row + " misses its target, once more");
                isMet = meetsTarget(row);
            }
            lines.add(List.of(row, "-", "-", "-", isMet ? "held" : "behind"));
            isHeld &= isMet;
        }
        var table = new ResultTable(/* labels= */ 2, List.of("row", "best peer", "CPU to it", "bar", ""), lines);
        BenchOutput.print("quick", arguments, List.of(), List.of(table), List.of());
        return isHeld;
    }

    /** The benchmark prints its own table. */
    private static boolean meetsTarget(String row) throws IOException, InterruptedException {
        String cold = BenchOutput.root().resolve("bench/cold").toString();
        var command = new ProcessBuilder(cold, "--check", "--rows", row, "--subjects", "headgate", "--rounds", "1");
        return command.inheritIO().start().waitFor() == 0;
    }

    private static CpuBudget.Finding measure(CpuBudget bar) throws IOException, InterruptedException {
        try (var folder = ScratchDirectory.in(Path.of(System.getProperty("java.io.tmpdir")))) {
            var command = new ArrayList<>(List.of(
                    BenchOutput.root().resolve("bench").resolve(bar.command()).toString(),
                    "--rows",
                    bar.row(),
                    "--subjects",
                    "headgate," + String.join(",", bar.peers()),
                    "--out",
                    folder.path().toString()));
            command.addAll(
                    bar.warmUpSeconds() == 0
                            ? List.of("--rounds", "1")
                            : List.of(
                                    "--rounds",
                                    "5",
                                    "--seconds",
                                    "3",
                                    "--warmup",
                                    Integer.toString(bar.warmUpSeconds())));
            int exitCode = new ProcessBuilder(command)
                    .redirectOutput(folder.path().resolve("table").toFile())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start()
                    .waitFor();
            return bar.judge(costs(folder.path()))
                    .orElseThrow(() -> new BenchFailure(bar.row() + ": no figure, exit code " + exitCode
                            + " (expected: a round of Headgate and of a peer)"));
        }
    }

    /** What the benchmark has written beside its table; rounds that are no figures are left out. */
    private static List<CpuBudget.Cost> costs(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            Optional<Path> figures = files.filter(file -> file.toString().endsWith(".csv"))
                    .filter(QuickBenchmark::hasMeasurements)
                    .findFirst();
            return figures.isEmpty() ? List.of() : read(Files.readAllLines(figures.get()));
        }
    }

    private static boolean hasMeasurements(Path file) {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.findFirst().filter(RoundMeasurement.CSV_HEADER::equals).isPresent();
        } catch (IOException e) {
            throw new BenchFailure(file + ": " + e.getMessage());
        }
    }

    /** Reads what {@link RoundMeasurement#csv} writes. */
    static List<CpuBudget.Cost> read(List<String> lines) {
        List<String> names = List.of(lines.getFirst().split(",", -1));
        var costs = new ArrayList<CpuBudget.Cost>();
        for (String line : lines.subList(1, lines.size())) {
            String[] cells = line.split(",", names.size());
            if (cells[names.indexOf("problems")].equals("\"\"")) {
                costs.add(new CpuBudget.Cost(
                        cells[names.indexOf("subject")],
                        Integer.parseInt(cells[names.indexOf("round")]),
                        Double.parseDouble(cells[names.indexOf("cpu_us_per_request")])));
            }
        }
        return costs;
    }
}
