package io.headgate.bench.console;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Compares the cost of the console's pages on a small and a large node ({@code bench/console}), and measures the large
 * one with ten viewers. It fails if a page or the viewers exceed their budget.
 */
public final class ConsoleBenchmark {
    private static final Set<String> OPTIONS = Set.of("rounds", "seconds", "headgate-args");
    private static final List<String> PAGES = List.of(
            "overview",
            "traffic",
            "traffic?q=127.1.0.1:7",
            "host?name=h0.test",
            "pool?name=p0",
            "endpoint?pool=p0&id=127.1.0.1:1");

    private static final int REQUESTS_PER_ROUND = 1_000;
    private static final int WARM_UP_ROUNDS = 5;
    private static final int VIEWERS = 10;
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final int POLLS_PER_SCRAPE = 5;

    private static final int MAX_PAGE_BYTES = 300 << 10;
    private static final double MAX_COST_RATIO = 3;
    private static final double MAX_CORE_PERCENT = 10;

    private final BenchArguments arguments;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final CpuClock clock;
    private boolean isWithinBudget = true;

    private record Node(ServerProcess process, int port) implements AutoCloseable {
        @Override
        public void close() {
            process.close();
        }
    }

    private ConsoleBenchmark(BenchArguments arguments, CpuClock clock) {
        this.arguments = arguments;
        this.clock = clock;
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(
                OPTIONS, arguments -> new ConsoleBenchmark(arguments, CpuClock.ofThisMachine()).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        var headgate = new HeadgateBuild("headgate", BenchOutput.root(), arguments.text("headgate-args", ""));
        List<String> versions = List.of("headgate: " + headgate.version());
        try (http;
                var scratch = ScratchDirectory.in(BenchOutput.root().resolve("bench/target"));
                Node small = start(
                        headgate,
                        scratch.path().resolve("small"),
                        /* groups= */ 1,
                        /* routes= */ 10,
                        /* endpoints= */ 10);
                Node large = start(
                        headgate,
                        scratch.path().resolve("large"),
                        /* groups= */ 100,
                        /* routes= */ 50,
                        /* endpoints= */ 100)) {
            BenchOutput.print("console", arguments, versions, List.of(pages(small, large), viewers(large)), List.of());
        }
        return isWithinBudget;
    }

    /** Starts a node with {@code groups} hosts and as many pools, each with so many routes and endpoints. */
    private static Node start(HeadgateBuild headgate, Path directory, int groups, int routes, int endpoints)
            throws IOException, InterruptedException {
        List<Integer> ports = BenchPorts.free(2);
        var hosts = new StringBuilder("hosts:\n");
        var pools = new StringBuilder("pools:\n");
        for (int group = 0; group < groups; group++) {
            hosts.append("  h%d.test:\n    routes:\n".formatted(group));
            for (int route = 0; route < routes; route++) {
                hosts.append("      - { match: { path: /r%d }, pool: p%d }\n".formatted(route, group));
            }
            pools.append("  p%d:\n    endpoints:\n".formatted(group));
            for (int port = 1; port <= endpoints; port++) {
                pools.append("      - \"127.1.%d.1:%d\"\n".formatted(group, port));
            }
        }
        Path file = Files.writeString(
                Files.createDirectories(directory).resolve("front.yaml"),
                """
            admin: { bind: "127.0.0.1:%d" }
            listeners: { web: { bind: "127.0.0.1:%d" } }
            announce: 0s
            """.formatted(ports.getFirst(), ports.getLast()) + hosts + pools);
        var node = new Node(
                ServerProcess.start("headgate", headgate.launch(file), directory.resolve("log")), ports.getFirst());
        node.process.awaitAnswer(node.port, "/ready");
        return node;
    }

    private ResultTable pages(Node small, Node large) throws IOException, InterruptedException {
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            BenchProgress.say("warm-up " + (round + 1) + " of " + WARM_UP_ROUNDS);
            for (String page : PAGES) {
                microsPerPage(small, page);
                microsPerPage(large, page);
            }
        }
        int rounds = arguments.number("rounds", /* minimum= */ 1, 5);
        List<List<String>> rows = new ArrayList<>();
        for (String page : PAGES) {
            BenchProgress.say(page);
            double[] few = new double[rounds];
            double[] many = new double[rounds];
            for (int round = 0; round < rounds; round++) {
                few[round] = microsPerPage(small, page);
                many[round] = microsPerPage(large, page);
            }
            double ratio = MinMedianMax.of(many).median() / MinMedianMax.of(few).median();
            int bytes = get(large, "/console/view/" + page, "identity");
            isWithinBudget &= ratio <= MAX_COST_RATIO && bytes <= MAX_PAGE_BYTES;
            rows.add(List.of(
                    page,
                    MinMedianMax.of(few).text(0),
                    MinMedianMax.of(many).text(0),
                    decimal(ratio),
                    decimal(bytes / 1024.0)));
        }
        return new ResultTable(
                /* labels= */ 1,
                List.of("page", "CPU µs, 10 endpoints", "CPU µs, 10,000", "ratio", "KiB, 10,000"),
                rows);
    }

    private double microsPerPage(Node node, String page) throws IOException, InterruptedException {
        CpuClock.Sample before = clock.sample(node.process.pids());
        for (int i = 0; i < REQUESTS_PER_ROUND; i++) {
            get(node, "/console/view/" + page, "gzip");
        }
        return before.until(clock.sample(node.process.pids())).nanos() / 1e3 / REQUESTS_PER_ROUND;
    }

    private ResultTable viewers(Node node) throws IOException, InterruptedException {
        List<List<String>> rows = new ArrayList<>();
        double idlePercent = watch(node, 0, rows);
        isWithinBudget &= watch(node, VIEWERS, rows) - idlePercent <= MAX_CORE_PERCENT;
        return new ResultTable(
                /* labels= */ 1, List.of("viewers", "% of a core", "slowest /ready ms", "slowest /metrics ms"), rows);
    }

    /** Polls as browsers and Prometheus do, adds a row, and returns the node's use of a core in percent. */
    private double watch(Node node, int viewers, List<List<String>> rows) throws IOException, InterruptedException {
        BenchProgress.say(viewers + " viewers");
        node.process.awaitRest(clock);
        long polls = arguments.number("seconds", /* minimum= */ 10, 60) / POLL_INTERVAL.toSeconds();
        double readyMillis = 0;
        double metricsMillis = 0;
        long startNanos = System.nanoTime();
        CpuClock.Sample before = clock.sample(node.process.pids());
        for (int poll = 0; poll < polls; poll++) {
            for (int viewer = 0; viewer < viewers; viewer++) {
                get(node, "/console/view/" + PAGES.get(viewer % PAGES.size()), "gzip");
            }
            readyMillis = Math.max(readyMillis, millis(node, "/ready"));
            if (poll % POLLS_PER_SCRAPE == 0) {
                metricsMillis = Math.max(metricsMillis, millis(node, "/metrics"));
            }
            TimeUnit.NANOSECONDS.sleep(startNanos + (poll + 1) * POLL_INTERVAL.toNanos() - System.nanoTime());
        }
        double percent =
                100.0 * before.until(clock.sample(node.process.pids())).nanos() / (System.nanoTime() - startNanos);
        rows.add(List.of(Integer.toString(viewers), decimal(percent), decimal(readyMillis), decimal(metricsMillis)));
        return percent;
    }

    private double millis(Node node, String path) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        get(node, path, "gzip");
        return (System.nanoTime() - startNanos) / 1e6;
    }

    /** Returns the size of the response's body. */
    private int get(Node node, String path, String encoding) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port + path))
                .header("Headgate-Console-Key", "none")
                .header("Accept-Encoding", encoding);
        HttpResponse<byte[]> response = http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        if (response.statusCode() != 200) {
            throw new BenchFailure(path + ": status " + response.statusCode() + " (expected: 200)");
        }
        return response.body().length;
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }
}
