package io.headgate.bench.store;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.DiskProbe;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Compares stores under a large fleet ({@code bench/fleet}): lightweight nodes run Headgate's own synchronization code
 * against three members of each subject in turn.
 */
public final class FleetBenchmark {
    private static final Set<String> OPTIONS = Set.of(
            "clients",
            "class-path",
            "rounds",
            "seconds",
            "warmup",
            "subjects",
            "headgate-args",
            "variant",
            "folder",
            "out");

    private final BenchArguments arguments;
    private final int clients;
    private final int rounds;
    private final int seconds;
    private final int warmUpSeconds;
    private final List<StoreSubject> subjects;
    private final List<Measured> values = new ArrayList<>();

    private record Measured(String row, String subject, double value) {}

    private FleetBenchmark(BenchArguments arguments) {
        this.arguments = arguments;
        clients = arguments.number("clients", /* minimum= */ 3, 500);
        rounds = arguments.number("rounds", /* minimum= */ 1, 3);
        seconds = arguments.number("seconds", /* minimum= */ 1, 20);
        warmUpSeconds = arguments.number("warmup", /* minimum= */ 1, 40);
        subjects = StoreSubject.select(arguments, BenchOutput.root());
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, arguments -> new FleetBenchmark(arguments).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        var programs = new LinkedHashSet<>(StoreSubject.programs(subjects));
        programs.add("ip"); // Its package also has ss.
        Prerequisites.require(programs);
        List<String> launcher = clientLauncher();
        // This builds the clients if necessary, which must not replace the jars of running members.
        ExternalCommand.output(
                Stream.concat(launcher.stream(), Stream.of("-version")).toList(), Map.of(), /* limitSeconds= */ 1_800);
        List<String> versions = BenchSubject.versions(subjects);
        List<String> failures = new ArrayList<>();
        var parent = Path.of(arguments.text(
                "folder", BenchOutput.root().resolve("bench/target").toString()));
        for (StoreSubject subject : subjects) {
            try (var directory = ScratchDirectory.in(parent)) {
                directory.deleteOnExit();
                DiskProbe.requireDisk(directory.path());
                measure(subject, launcher, directory.path());
            } catch (BenchFailure | IOException failure) {
                failures.add(subject.name() + ": " + failure.getMessage());
            }
        }
        var csv = new ArrayList<>(List.of("row,subject,value"));
        values.forEach(each -> csv.add('"' + each.row() + "\"," + each.subject() + "," + each.value()));
        BenchOutput.writeCsv("fleet", arguments, csv);
        BenchOutput.print("fleet", arguments, versions, List.of(table()), failures);
        return failures.isEmpty();
    }

    private List<String> clientLauncher() {
        String classPath = arguments.text("class-path", "");
        return classPath.isEmpty()
                ? List.of(BenchOutput.root().resolve("tests/test-program").toString())
                : List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        classPath);
    }

    private void measure(StoreSubject subject, List<String> launcher, Path directory)
            throws IOException, InterruptedException {
        try (var cluster = StoreCluster.create(subject, directory)) {
            cluster.start();
            cluster.awaitAll();
            try (var survivors = new FleetClientProcess(launcher, "east-", directory, cluster.clientPorts());
                    var victims = new FleetClientProcess(launcher, "west-", directory, cluster.clientPorts())) {
                var trial = new FleetTrial(cluster, survivors, victims, clients, (row, value) -> {
                    values.add(new Measured(row, subject.name(), value));
                    BenchProgress.say(subject.name() + " " + row + ": " + shown(value));
                });
                BenchProgress.say(subject.name() + ": starting " + clients + " clients");
                trial.start();
                TimeUnit.SECONDS.sleep(warmUpSeconds);
                trial.idle(seconds);
                for (int round = 0; round < rounds; round++) {
                    trial.rollOut();
                }
                trial.loseAThird();
                trial.enforceLimits(seconds);
                trial.requireNoLostLease();
            }
        }
    }

    private ResultTable table() {
        List<List<String>> rows = values.stream()
                .map(Measured::row)
                .distinct()
                .map(row -> line(row, subject -> median(row, subject)))
                .toList();
        return new ResultTable(1, line(clients + " clients", subject -> subject), rows);
    }

    private List<String> line(String label, UnaryOperator<String> cell) {
        return Stream.concat(
                        Stream.of(label),
                        subjects.stream().map(StoreSubject::name).map(cell))
                .toList();
    }

    private String median(String row, String subject) {
        double[] sorted = values.stream()
                .filter(each -> each.row().equals(row) && each.subject().equals(subject))
                .mapToDouble(Measured::value)
                .sorted()
                .toArray();
        return sorted.length == 0 ? "-" : shown(sorted[sorted.length / 2]);
    }

    private static String shown(double value) {
        return String.format(Locale.ROOT, value < 100 ? "%.2f" : "%.0f", value);
    }
}
