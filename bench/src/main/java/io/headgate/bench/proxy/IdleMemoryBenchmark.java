package io.headgate.bench.proxy;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.BenchUsageException;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.VariantRatios;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BlockingHttpConnection;
import io.headgate.bench.process.KernelCounters;
import io.headgate.bench.process.LiveHeap;
import io.headgate.bench.process.LoopbackAddresses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Measures the memory cost of idle clients ({@code bench/idle-memory}): resident memory before and after opening many
 * keep-alive connections that have each made one request. A hundred connections are opened and closed first, so that
 * one-time initialization is not counted.
 */
public final class IdleMemoryBenchmark {
    private static final Set<String> OPTIONS =
            Set.of("connections", "layer", "rounds", "subjects", "headgate-args", "variant", "out");
    private static final int WARM_UP_CONNECTIONS = 100;
    /** What a server has open besides. */
    private static final int OTHER_DESCRIPTORS = 300;
    /** The connections of the subjects before hold ports that this one may need: Linux has 28,000. */
    private static final int MOST_ENDED = 5000;
    /** How long Linux keeps such a port. */
    private static final int TIME_WAIT_SECONDS = 60;
    /** Time for a server to see closed connections, and to trim what it trims. */
    private static final int SETTLE_SECONDS = 2;

    /**
     * Resident memory of one run, before and after opening that many connections.
     *
     * @param aliveBytes that the connections keep alive in a JVM; 0 without one
     */
    private record Figure(
            ProxySubject subject, int round, int connections, long beforeBytes, long afterBytes, long aliveBytes) {
        double kibibytesPerConnection() {
            return (afterBytes - beforeBytes) / 1024.0 / connections;
        }
    }

    private IdleMemoryBenchmark() {}

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, IdleMemoryBenchmark::run, commandLine));
    }

    private static boolean run(BenchArguments arguments) throws IOException, InterruptedException {
        int connections = arguments.number("connections", /* minimum= */ 1, 10_000);
        int rounds = arguments.number("rounds", /* minimum= */ 1, 3);
        var subjects = switch (arguments.text("layer", "7")) {
            case "7" -> ProxySubject.select(arguments, BenchOutput.root());
            case "4" -> ProxySubject.selectLayer4(arguments, BenchOutput.root(), "headgate,haproxy,nginx");
            default -> throw new BenchUsageException("--layer: " + arguments.text("layer", "") + " (expected: 4 or 7)");
        };
        Prerequisites.require(ProxySubject.programsToStart(subjects));
        requireDescriptors(subjects, connections);
        var versions = BenchSubject.versions(subjects);
        var figures = new ArrayList<Figure>();
        try (var bench = ProxyTestbed.open(connections + WARM_UP_CONNECTIONS)) {
            for (int round = 1; round <= rounds; round++) {
                for (var subject : subjects) {
                    var figure = measure(bench, subject, round, connections);
                    figures.add(figure);
                    BenchProgress.say(String.format(
                            Locale.ROOT,
                            "%s round %d of %d: %.2f KiB/connection",
                            subject.name(),
                            round,
                            rounds,
                            figure.kibibytesPerConnection()));
                }
            }
        }
        var tables = new ArrayList<>(List.of(table(subjects, figures)));
        ratios(figures).table(arguments).ifPresent(tables::add);
        BenchOutput.print("idle-memory", arguments, versions, tables, List.of());
        var csv = new ArrayList<>(List.of("subject,connections,before_bytes,after_bytes"));
        for (var figure : figures) {
            csv.add(figure.subject().name() + "," + figure.connections() + "," + figure.beforeBytes() + ","
                    + figure.afterBytes());
        }
        BenchOutput.writeCsv("idle-memory", arguments, csv);
        return true;
    }

    private static void requireDescriptors(List<ProxySubject> subjects, int connections) throws IOException {
        boolean anyForwards = subjects.stream().anyMatch(subject -> !subject.readsRequests());
        long needed = (anyForwards ? 2L : 1L) * (connections + WARM_UP_CONNECTIONS) + OTHER_DESCRIPTORS;
        long allowed = KernelCounters.mostOpenFiles();
        if (needed > allowed) {
            throw new BenchFailure("open files: at most " + allowed + " (expected: " + needed + " for " + connections
                    + " connections; see ulimit -n)");
        }
    }

    private static Figure measure(ProxyTestbed bench, ProxySubject subject, int round, int connections)
            throws IOException, InterruptedException {
        for (int waited = 0; waited < TIME_WAIT_SECONDS && KernelCounters.endedConnections() > MOST_ENDED; waited++) {
            TimeUnit.SECONDS.sleep(1);
        }
        try (var running = bench.start(subject, connections + WARM_UP_CONNECTIONS)) {
            close(open(running, WARM_UP_CONNECTIONS));
            TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
            long before = KernelCounters.residentBytes(running.server().pids());
            var open = open(running, connections);
            try {
                TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
                long after = KernelCounters.residentBytes(running.server().pids());
                // A server that has dropped connections meanwhile would look thrifty: ask on each once more.
                for (var connection : open) {
                    ask(subject, connection);
                }
                var alive = LiveHeap.bytes(running.server().pids());
                close(open);
                TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
                var without = LiveHeap.bytes(running.server().pids());
                return new Figure(
                        subject, round, connections, before, after, Math.max(0, alive.orElse(0) - without.orElse(0)));
            } finally {
                close(open);
            }
        }
    }

    private static List<BlockingHttpConnection> open(ProxyTestbed.Running running, int count) throws IOException {
        var open = new ArrayList<BlockingHttpConnection>();
        try {
            while (open.size() < count) {
                open.add(new BlockingHttpConnection(running.site().httpPort(), LoopbackAddresses.client(open.size())));
                ask(running.subject(), open.getLast());
            }
            return open;
        } catch (IOException | BenchFailure failure) {
            BenchProgress.say(running.subject().name() + " failed at connection " + open.size() + " of " + count);
            close(open);
            throw failure;
        }
    }

    private static void ask(ProxySubject subject, BlockingHttpConnection connection) throws IOException {
        var answer = connection.get(NginxBackend.Body.SMALL.path());
        if (answer.status() != 200 || !answer.body().equals(NginxBackend.Body.SMALL.content())) {
            throw new BenchFailure(subject.name() + ": status " + answer.status() + " with "
                    + answer.body().length() + " bytes (expected: 200 with the backend's body)");
        }
    }

    private static void close(List<BlockingHttpConnection> connections) throws IOException {
        for (var connection : connections) {
            connection.close();
        }
    }

    /** Other Headgates beside this checkout's. */
    private static VariantRatios ratios(List<Figure> figures) {
        return new VariantRatios(
                List.of("before", "after", "per connection"),
                figures.stream()
                        .map(each -> new VariantRatios.Run(
                                "idle-memory",
                                each.subject().name(),
                                each.round(),
                                List.of(
                                        (double) each.beforeBytes(),
                                        (double) each.afterBytes(),
                                        each.kibibytesPerConnection())))
                        .toList());
    }

    private static ResultTable table(List<ProxySubject> subjects, List<Figure> figures) {
        var lines = new ArrayList<List<String>>();
        for (var subject : subjects) {
            var own = figures.stream()
                    .filter(figure -> figure.subject().equals(subject))
                    .toList();
            lines.add(List.of(
                    subject.name(),
                    MinMedianMax.of(own.stream()
                                    .mapToDouble(each -> each.beforeBytes() / 1048576.0)
                                    .toArray())
                            .text(/* decimals= */ 1),
                    MinMedianMax.of(own.stream()
                                    .mapToDouble(each -> each.afterBytes() / 1048576.0)
                                    .toArray())
                            .text(/* decimals= */ 1),
                    MinMedianMax.of(own.stream()
                                    .mapToDouble(Figure::kibibytesPerConnection)
                                    .toArray())
                            .text(/* decimals= */ 2),
                    MinMedianMax.of(own.stream()
                                    .mapToDouble(each -> each.aliveBytes() / 1024.0 / each.connections())
                                    .toArray())
                            .text(/* decimals= */ 2)));
        }
        return new ResultTable(
                /* labels= */ 1, List.of("subject", "before MiB", "after MiB", "KiB/connection", "of it alive"), lines);
    }
}
