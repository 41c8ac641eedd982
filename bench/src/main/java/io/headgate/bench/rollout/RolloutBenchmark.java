package io.headgate.bench.rollout;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.ComparisonReport;
import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundRunner;
import io.headgate.bench.harness.TimeSlices;
import io.headgate.bench.harness.TimedLoad;
import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import io.headgate.bench.proxy.NginxBackend;
import io.headgate.bench.proxy.NginxHttp;
import io.headgate.bench.proxy.ProxyTestbed;
import io.headgate.bench.rollout.OneNodeFleet.Revert;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.ToDoubleFunction;

/**
 * Compares a node in a rollout with one on its stable revision and with nginx ({@code bench/rollout}), and then times
 * the rollback of a harmful change.
 */
public final class RolloutBenchmark {
    private static final Set<String> OPTIONS = Set.of("rounds", "seconds", "warmup", "hosts", "headgate-args", "out");
    private static final String ROW = "http1-128";
    private static final int CONNECTIONS = 64;

    private final BenchArguments arguments;
    private final RoundRunner rounds;
    private final int hosts;
    private final CpuClock clock;

    private RolloutBenchmark(BenchArguments arguments, CpuClock clock) {
        this.arguments = arguments;
        this.clock = clock;
        rounds = RoundRunner.of(arguments);
        hosts = arguments.number("hosts", /* minimum= */ 1, 100);
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(
                OPTIONS, arguments -> new RolloutBenchmark(arguments, CpuClock.ofThisMachine()).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        Prerequisites.require(Set.of("nginx", "taskset"));
        var peer = new NginxHttp();
        List<String> versions = BenchSubject.versions(List.of(build("headgate"), peer));
        try (var scratch = ScratchDirectory.in(BenchOutput.root().resolve("bench/target"));
                var backend = NginxBackend.start(scratch.path().resolve("backend"), ProxyTestbed.LOAD_CORE, 1024);
                var stable =
                        OneNodeFleet.start(build("headgate"), scratch.path().resolve("stable"));
                var canary = OneNodeFleet.start(
                        build("headgate-rollout"), scratch.path().resolve("canary"))) {
            var routes = new ManyRoutes(hosts, backend.port());
            stable.serve(routes);
            canary.serve(routes);
            int port = BenchPorts.free(1).getFirst();
            try (var nginx = startNginx(routes, port, scratch.path().resolve("nginx"))) {
                nginx.awaitAnswer(port, ManyRoutes.PATH);
                List<Loaded> subjects = List.of(
                        new Loaded(stable.build(), stable.server(), stable.port(), clock),
                        new Loaded(canary.build(), canary.server(), canary.port(), clock),
                        new Loaded(peer, nginx, port, clock));
                for (Loaded subject : subjects) {
                    routes.visit(subject.port);
                }
                return measure(subjects, canary, versions);
            }
        }
    }

    private HeadgateBuild build(String name) {
        return new HeadgateBuild(name, BenchOutput.root(), arguments.text("headgate-args", ""));
    }

    private static ServerProcess startNginx(ManyRoutes routes, int port, Path directory) throws IOException {
        ServerLaunch launch = NginxHttp.foreground(Files.createDirectories(directory), 1024, routes.nginx(port));
        return ServerProcess.start("nginx", launch.onCore(ProxyTestbed.SUBJECT_CORE), directory.resolve("log"));
    }

    private boolean measure(List<Loaded> subjects, OneNodeFleet canary, List<String> versions)
            throws IOException, InterruptedException {
        ProxyTestbed.confineLoad();
        BenchProgress.say("starting a rollout");
        canary.beginRollout();
        List<RoundMeasurement> measurements =
                rounds.interleave(ROW, subjects, (number, seconds) -> round(subjects, number, seconds));
        ResultTable idle = idle(subjects);
        canary.endRollout();
        var report = new ComparisonReport(
                "request",
                List.of(ROW),
                subjects.stream().map(Loaded::contender).toList(),
                measurements);
        List<ResultTable> tables = List.of(report.table(), idle, reverts(canary));
        BenchOutput.print("rollout", arguments, versions, tables, report.problems());
        List<String> csv = new ArrayList<>(List.of(RoundMeasurement.CSV_HEADER));
        measurements.stream().map(RoundMeasurement::csv).forEach(csv::add);
        BenchOutput.writeCsv("rollout", arguments, csv);
        return report.problems().isEmpty();
    }

    private static List<RoundMeasurement> round(List<Loaded> subjects, int number, int seconds)
            throws IOException, InterruptedException {
        return TimeSlices.shortOnes(seconds).measure(subjects, subject -> subject.open(number), /* seed= */ number);
    }

    /** Measures without load, because the analysis costs the same each second at any rate of requests. */
    private ResultTable idle(List<Loaded> subjects) throws IOException, InterruptedException {
        List<List<String>> rows = new ArrayList<>();
        for (Loaded subject : subjects) {
            BenchProgress.say(subject.contender.name() + " without load");
            subject.server.awaitRest(clock);
            CpuClock.Sample before = clock.sample(subject.server.pids());
            TimeUnit.SECONDS.sleep(rounds.seconds());
            double millis = before.until(clock.sample(subject.server.pids())).nanos() / 1e6 / rounds.seconds();
            rows.add(List.of(subject.contender.name(), String.format(Locale.ROOT, "%.1f", millis)));
        }
        return new ResultTable(/* labels= */ 1, List.of("subject", "CPU ms/s without load"), rows);
    }

    private ResultTable reverts(OneNodeFleet node) throws IOException, InterruptedException {
        List<Revert> reverts = new ArrayList<>();
        for (int round = 1; round <= rounds.count(); round++) {
            BenchProgress.say("harmful change " + round + " of " + rounds.count());
            reverts.add(node.applyHarmful());
        }
        BiFunction<String, ToDoubleFunction<Revert>, List<String>> row = (title, seconds) -> List.of(
                title,
                MinMedianMax.of(reverts.stream().mapToDouble(seconds).toArray()).text(1));
        return new ResultTable(
                /* labels= */ 1,
                List.of("a harmful change", "seconds"),
                List.of(
                        row.apply("from apply to the first failed request", Revert::firstFailure),
                        row.apply("from there to the revert", revert -> revert.recovery() - revert.firstFailure()),
                        row.apply("from apply to its exit", Revert::exit)));
    }

    private record Loaded(BenchSubject contender, ServerProcess server, int port, CpuClock clock)
            implements RoundRunner.Measured {
        @Override
        public void warmUp(int seconds) throws IOException, InterruptedException {
            round(List.of(this), /* number= */ 0, seconds);
            server.awaitRest(clock);
        }

        TimeSlices.Taker open(int round) throws IOException {
            var clients = RequestLoad.eager(URI.create("http://127.0.0.1:" + port + ManyRoutes.PATH), CONNECTIONS);
            return new TimedLoad(clients, server.pids(), clock).asTaker(ROW, contender.name(), round);
        }
    }
}
