package io.headgate.bench.sql;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.load.H2LoadOutput;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.proxy.NginxBackend;
import io.headgate.bench.proxy.ProxyTestbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Measures how SQL queries affect proxied requests on the same node ({@code bench/sql-beside}): request latency at half
 * the node's capacity, in alternating rounds without queries and with clients that count, filter and group a large
 * table.
 */
public final class SqlInterferenceBenchmark {
    private static final Set<String> OPTIONS =
            Set.of("rounds", "seconds", "warmup", "clients", "size", "headgate-args", "folder", "out");
    private static final int CONNECTIONS = 32;

    /** How much the median of the 99th percentile may grow. */
    private static final double GOAL = 0.2;

    private static final List<SqlScenario> QUERIES =
            SqlScenario.ALL.stream().filter(SqlScenario::isOfHeap).toList();

    private final BenchArguments arguments;
    private final int rounds;
    private final int seconds;
    private final int warmUp;
    private final int clients;
    private final HeadgateSql subject;
    private final SqlDataset content;
    private final List<Pair> pairs = new ArrayList<>();

    /**
     * Two rounds, one after the other.
     *
     * @param answers that clients had to their queries in the second one
     */
    private record Pair(LoadResult alone, LoadResult beside, long answers) {}

    private SqlInterferenceBenchmark(BenchArguments arguments) {
        this.arguments = arguments;
        rounds = arguments.number("rounds", /* minimum= */ 1, 9);
        seconds = arguments.number("seconds", /* minimum= */ 1, 6);
        warmUp = arguments.number("warmup", /* minimum= */ 1, 15);
        clients = arguments.number("clients", /* minimum= */ 1, 2);
        content = SqlDataset.of(arguments.number("size", /* minimum= */ 1_000, 100_000));
        subject =
                new HeadgateSql(new HeadgateBuild("headgate", BenchOutput.root(), arguments.text("headgate-args", "")));
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(
                Benchmark.exitCode(OPTIONS, arguments -> new SqlInterferenceBenchmark(arguments).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        Prerequisites.require(Set.of("nginx", "h2load", "taskset"));
        var versions = BenchSubject.versions(List.of(subject));
        var parent = Path.of(arguments.text(
                "folder", BenchOutput.root().resolve("bench/target").toString()));
        int perSecond;
        try (var folder = ScratchDirectory.in(parent);
                var backend = NginxBackend.start(folder.path(), ProxyTestbed.LOAD_CORE, 2 * CONNECTIONS);
                var door = subject.start(folder.path(), backend.port())) {
            try (var connection = door.sql().connect()) {
                content.fill(connection);
            }
            BenchProgress.say("the tables are there");
            var url = "http://127.0.0.1:" + door.port() + NginxBackend.Body.SMALL.path();
            var log = folder.path().resolve("requests.log");
            ask(door.sql(), () -> load(url, log, warmUp, /* perSecond= */ 0));
            perSecond = (int) load(url, log, seconds, /* perSecond= */ 0).requestsPerSecond() / 2;
            BenchProgress.say("half of what it can take: " + perSecond + " requests a second");
            for (int number = 1; number <= rounds; number++) {
                var alone = load(url, log, seconds, perSecond);
                var beside = ask(door.sql(), () -> load(url, log, seconds, perSecond));
                var pair = new Pair(alone, beside.load(), beside.answers());
                pairs.add(pair);
                say(number, pair);
            }
        } catch (SQLException failure) {
            throw new IOException("a query: " + failure.getMessage(), failure);
        }
        report(versions, perSecond);
        return pairs.stream().allMatch(pair -> pair.alone.errors() + pair.beside.errors() == 0 && pair.answers > 0);
    }

    /** @param perSecond requests of all connections together; 0: as many as are answered */
    private static LoadResult load(String url, Path log, int seconds, int perSecond)
            throws IOException, InterruptedException {
        Files.deleteIfExists(log);
        var command = new ArrayList<>(List.of(
                "taskset",
                "-c",
                Integer.toString(ProxyTestbed.LOAD_CORE),
                "h2load",
                "--h1",
                "-t1",
                "-c" + CONNECTIONS,
                "-D" + seconds,
                "--log-file=" + log));
        if (perSecond > 0) {
            command.add("--rps=" + Math.max(1, perSecond / CONNECTIONS));
        }
        command.add(url);
        return H2LoadOutput.parse(ExternalCommand.output(command, Map.of(), seconds + 60), log);
    }

    // The queries.

    /** A round of requests. */
    @FunctionalInterface
    private interface Requests {
        LoadResult run() throws IOException, InterruptedException;
    }

    private record Asked(LoadResult load, long answers) {}

    /** Has clients ask for as long as the requests take. */
    private Asked ask(RunningDatabase server, Requests requests)
            throws IOException, InterruptedException, SQLException {
        var asking = new ArrayList<BackgroundSqlClient>();
        try {
            for (int number = 0; number < clients; number++) {
                asking.add(BackgroundSqlClient.begin(server, content, QUERIES));
            }
            var load = requests.run();
            long answers = 0;
            for (var each : asking) {
                answers += each.end();
            }
            return new Asked(load, answers);
        } finally {
            asking.forEach(BackgroundSqlClient::close);
        }
    }

    // The report.

    private void say(int number, Pair pair) {
        BenchProgress.say(String.format(
                Locale.ROOT,
                "round %d of %d: p99 %.0f µs, beside %.1f queries a second %.0f µs",
                number,
                rounds,
                pair.alone.p99Micros(),
                (double) pair.answers / seconds,
                pair.beside.p99Micros()));
    }

    private void report(List<String> versions, int perSecond) throws IOException {
        var table = new ResultTable(
                /* labels= */ 1,
                List.of("requests", "each second", "p50 µs", "p99 µs", "queries each second"),
                List.of(line("alone", Pair::alone, _ -> 0), line("beside queries", Pair::beside, Pair::answers)));
        double growth = median(pair -> pair.beside.p99Micros()) / median(pair -> pair.alone.p99Micros()) - 1;
        var verdict = String.format(
                Locale.ROOT,
                "The median p99 at %d requests a second grows by %.0f%% (goal: less than %.0f%%).",
                perSecond,
                100 * growth,
                100 * GOAL);
        var csv = new ArrayList<>(List.of("round,alone_p50,alone_p99,beside_p50,beside_p99,answers"));
        for (var pair : pairs) {
            csv.add(String.format(
                    Locale.ROOT,
                    "%d,%.0f,%.0f,%.0f,%.0f,%d",
                    csv.size(),
                    pair.alone.p50Micros(),
                    pair.alone.p99Micros(),
                    pair.beside.p50Micros(),
                    pair.beside.p99Micros(),
                    pair.answers));
        }
        BenchOutput.writeCsv("sql-beside", arguments, csv);
        BenchOutput.print("sql-beside", arguments, versions, List.of(table), List.of(verdict));
    }

    private List<String> line(String title, Function<Pair, LoadResult> load, ToDoubleFunction<Pair> answers) {
        return List.of(
                title,
                spread(pair -> load.apply(pair).requestsPerSecond()).text(/* decimals= */ 0),
                spread(pair -> load.apply(pair).p50Micros()).text(/* decimals= */ 0),
                spread(pair -> load.apply(pair).p99Micros()).text(/* decimals= */ 0),
                spread(pair -> answers.applyAsDouble(pair) / seconds).text(/* decimals= */ 1));
    }

    private double median(ToDoubleFunction<Pair> figure) {
        return spread(figure).median();
    }

    private MinMedianMax spread(ToDoubleFunction<Pair> figure) {
        return MinMedianMax.of(pairs.stream().mapToDouble(figure).toArray());
    }
}
