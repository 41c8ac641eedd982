package io.headgate.bench.cold;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.BenchUsageException;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.load.SlicedLoad;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ServerProcess;
import io.headgate.bench.proxy.HeadgateHttp;
import io.headgate.bench.proxy.NginxBackend;
import io.headgate.bench.proxy.NginxHttp;
import io.headgate.bench.proxy.ProxyScenario;
import io.headgate.bench.proxy.ProxySubject;
import io.headgate.bench.proxy.ProxyTestbed;
import io.headgate.bench.proxy.WrkLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Measures a new proxy's CPU and p99 over its first seconds of full load ({@code bench/first-minute}). The subjects
 * alternate in short slices. Each is suspended while another is measured, so that Java can neither compile between its
 * slices nor disturb those of nginx.
 */
public final class FirstMinuteBenchmark {
    private static final Set<String> OPTIONS =
            Set.of("rounds", "seconds", "rows", "subjects", "headgate-args", "variant", "out");
    private static final int MAX_CLIENTS = 8192;

    /** The time between a subject's first response and its load. */
    private static final Duration IDLE = Duration.ofSeconds(2);

    /** The time in which a subject closes the connections of a slice. */
    private static final Duration CLOSING = Duration.ofMillis(50);

    private static final List<ProxyScenario> ROWS = List.of(
            new ProxyScenario("wrk", NginxBackend.Body.SMALL, ProxyScenario.Transport.PLAIN, new WrkLoad(64)),
            new ProxyScenario(
                    "h2load", NginxBackend.Body.SMALL, ProxyScenario.Transport.TLS, ColdScenario.HTTP2.load()));

    private final ProxyTestbed bench;
    private final List<ProxySubject> subjects;
    private final int seconds;
    private final CpuClock clock = CpuClock.ofThisMachine();
    private final LoadCurves curves = new LoadCurves();

    private FirstMinuteBenchmark(ProxyTestbed bench, List<ProxySubject> subjects, int seconds)
            throws IOException, InterruptedException {
        this.bench = bench;
        this.subjects = subjects;
        this.seconds = seconds;
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, FirstMinuteBenchmark::run, commandLine));
    }

    private static boolean run(BenchArguments arguments) throws IOException, InterruptedException {
        List<ProxyScenario> rows = arguments.rows(ROWS, ProxyScenario::title);
        int rounds = arguments.number("rounds", /* minimum= */ 1, 3);
        int seconds = arguments.number("seconds", LoadCurves.SLICE_SECONDS, LoadCurves.FULL_SECONDS);
        List<ProxySubject> subjects = BenchSubject.select(
                arguments,
                BenchOutput.root(),
                List.of(new NginxHttp()),
                "headgate,nginx",
                build -> new HeadgateHttp(build, /* isPlain= */ true));
        if (subjects.stream().noneMatch(ProxySubject::isPeer)) {
            throw new BenchUsageException("--subjects: no nginx (expected: nginx, to which the ratios refer)");
        }
        Prerequisites.require(ProxySubject.programs(subjects));
        List<String> versions = BenchSubject.versions(subjects);
        try (var bench = ProxyTestbed.open()) {
            ProxyTestbed.confineLoad();
            var benchmark = new FirstMinuteBenchmark(bench, subjects, seconds);
            for (ProxyScenario row : rows) {
                for (int round = 1; round <= rounds; round++) {
                    BenchProgress.say(row.title() + " round " + round + " of " + rounds);
                    benchmark.measure(row, round);
                }
            }
            BenchOutput.print("first-minute", arguments, versions, List.of(benchmark.curves.table("nginx")), List.of());
            BenchOutput.writeCsv("first-minute", arguments, benchmark.curves.csv());
        }
        return true;
    }

    private void measure(ProxyScenario row, int round) throws IOException, InterruptedException {
        List<ProxyTestbed.Running> started = new ArrayList<>();
        try {
            for (ProxySubject subject : subjects) {
                started.add(bench.start(subject, MAX_CLIENTS, /* cores= */ 1));
                Thread.sleep(IDLE);
                started.getLast().server().suspend();
            }
            for (int second = 0; second < seconds; second += LoadCurves.SLICE_SECONDS) {
                for (ProxyTestbed.Running running : started) {
                    curves.add(slice(row, round, second, running));
                }
            }
        } finally {
            started.forEach(ProxyTestbed.Running::close);
        }
    }

    private LoadCurves.Slice slice(ProxyScenario row, int round, int second, ProxyTestbed.Running running)
            throws IOException, InterruptedException {
        ServerProcess server = running.server();
        CpuClock.Sample before = clock.sample(server.pids());
        server.resume();
        LoadResult result;
        try (SlicedLoad load = row.load().open(row.url(running.site()), bench, /* seed= */ 0)) {
            load.go(Duration.ofSeconds(LoadCurves.SLICE_SECONDS).toNanos());
            result = load.result();
        }
        Thread.sleep(CLOSING);
        server.suspend();
        String subject = running.subject().name();
        if (result.errors() > 0) {
            throw new BenchFailure(subject + ": " + result.errors() + " errors in second " + second + " (expected: 0)");
        }
        double cpuMicros = before.until(clock.sample(server.pids())).nanos() / 1e3 / result.completed();
        return new LoadCurves.Slice(row.title(), subject, round, second, cpuMicros, result.p99Micros() / 1e3);
    }
}
