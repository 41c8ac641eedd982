package io.headgate.bench;

import io.headgate.bench.harness.Arguments;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.Measurement;
import io.headgate.bench.harness.Output;
import io.headgate.bench.harness.Progress;
import io.headgate.bench.harness.Table;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Five minutes that tell whether Headgate still costs no more than its peers, on the four rows that matter most. A row
 * that is behind is measured once more. Each is a run of its own benchmark: they divide the machine in different ways.
 */
public final class Quick {
    private static final List<String> PROXIES = List.of("haproxy", "nginx");

    private static final List<Bar> BARS = List.of(
            new Bar("l7", "http1-128", PROXIES, 15, 1.0),
            new Bar("l7", "tls-128", PROXIES, 15, 0.95),
            new Bar("dns", "a-1k", List.of("gdnsd"), 8, 1.1),
            new Bar("store", "put-64", List.of("etcd"), 20, 0.6));

    private Quick() {}

    /** Takes no options but {@code --markdown}; exit code 1 if a row is behind twice. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(Set.of(), Quick::run, commandLine));
    }

    private static boolean run(Arguments arguments) throws IOException, InterruptedException {
        var lines = new ArrayList<List<String>>();
        boolean isHeld = true;
        for (var bar : BARS) {
            var finding = measure(bar);
            lines.add(finding.line());
            if (finding.isBehind()) {
                Progress.say(bar.row() + " is behind its bar, once more");
                finding = measure(bar);
                lines.add(finding.line());
            }
            isHeld &= !finding.isBehind();
        }
        var table = new Table(/* labels= */ 2, List.of("row", "best peer", "CPU to it", "bar", ""), lines);
        Output.print("quick", arguments, List.of(), List.of(table), List.of());
        return isHeld;
    }

    private static Bar.Finding measure(Bar bar) throws IOException, InterruptedException {
        try (var folder = TemporaryFolder.in(Path.of(System.getProperty("java.io.tmpdir")))) {
            var command = List.of(
                    Output.root().resolve("bench").resolve(bar.command()).toString(),
                    "--rows",
                    bar.row(),
                    "--subjects",
                    "headgate," + String.join(",", bar.peers()),
                    "--rounds",
                    "5",
                    "--seconds",
                    "3",
                    "--warmup",
                    Integer.toString(bar.warmUpSeconds()),
                    "--out",
                    folder.path().toString());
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
    private static List<Bar.Cost> costs(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            Optional<Path> figures = files.filter(file -> file.toString().endsWith(".csv"))
                    .filter(Quick::hasMeasurements)
                    .findFirst();
            return figures.isEmpty() ? List.of() : read(Files.readAllLines(figures.get()));
        }
    }

    private static boolean hasMeasurements(Path file) {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.findFirst().filter(Measurement.CSV_HEADER::equals).isPresent();
        } catch (IOException e) {
            throw new BenchFailure(file + ": " + e.getMessage());
        }
    }

    /** Reads what {@link Measurement#csv} writes. */
    static List<Bar.Cost> read(List<String> lines) {
        List<String> names = List.of(lines.getFirst().split(",", -1));
        var costs = new ArrayList<Bar.Cost>();
        for (String line : lines.subList(1, lines.size())) {
            String[] cells = line.split(",", names.size());
            if (cells[names.indexOf("problems")].equals("\"\"")) {
                costs.add(new Bar.Cost(
                        cells[names.indexOf("subject")],
                        Integer.parseInt(cells[names.indexOf("round")]),
                        Double.parseDouble(cells[names.indexOf("cpu_us_per_request")])));
            }
        }
        return costs;
    }
}
