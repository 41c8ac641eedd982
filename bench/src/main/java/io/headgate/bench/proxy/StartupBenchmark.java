package io.headgate.bench.proxy;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.VariantRatios;
import io.headgate.bench.process.KernelCounters;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Measures the time from starting a proxy to its first proxied response, and its memory when it is then idle ({@code
 * bench/start}). Every subject has all cores, as on a user's machine. The first start of each is reported separately,
 * because files may not be cached yet.
 */
public final class StartupBenchmark {
    private static final Set<String> OPTIONS = Set.of("runs", "subjects", "headgate-args", "variant", "out");
    private static final int CLIENT_CONNECTIONS = 1024;
    private static final double MEBIBYTE = 1 << 20;

    /** The wait before memory is read, in which a subject completes the setup that it has deferred. */
    private static final Duration IDLE = Duration.ofSeconds(2);

    private record Figure(ProxySubject subject, int run, double millis, double residentMebibytes) {}

    private StartupBenchmark() {}

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, StartupBenchmark::run, commandLine));
    }

    private static boolean run(BenchArguments arguments) throws IOException, InterruptedException {
        int runs = arguments.number("runs", /* minimum= */ 2, 11);
        List<ProxySubject> subjects = ProxySubject.select(arguments, BenchOutput.root()).stream()
                .map(subject -> subject instanceof HeadgateHttp(var build, var _, var _)
                        ? new HeadgateHttp(build, /* isPlain= */ true)
                        : subject)
                .toList();
        Prerequisites.require(ProxySubject.programsToStart(subjects));
        // Before the first start, because Headgate's launcher builds when it has to.
        var versions = BenchSubject.versions(subjects);
        var figures = new ArrayList<Figure>();
        try (var bench = ProxyTestbed.open()) {
            for (int run = 1; run <= runs; run++) {
                for (var subject : subjects) {
                    var figure = start(bench, subject, run);
                    figures.add(figure);
                    BenchProgress.say(String.format(
                            Locale.ROOT, "%s run %d of %d: %.1f ms", subject.name(), run, runs, figure.millis()));
                }
            }
        }
        var tables = new ArrayList<>(List.of(table(subjects, figures)));
        ratios(figures).table(arguments).ifPresent(tables::add);
        BenchOutput.print("start", arguments, versions, tables, List.of());
        var csv = new ArrayList<>(List.of("subject,run,millis,rss_mib"));
        for (var figure : figures) {
            csv.add(String.format(
                    Locale.ROOT,
                    "%s,%d,%.3f,%.1f",
                    figure.subject().name(),
                    figure.run(),
                    figure.millis(),
                    figure.residentMebibytes()));
        }
        BenchOutput.writeCsv("start", arguments, csv);
        return true;
    }

    private static Figure start(ProxyTestbed bench, ProxySubject subject, int run)
            throws IOException, InterruptedException {
        var site = bench.newSite(subject.name(), CLIENT_CONNECTIONS);
        var launch = subject.configure(site);
        long begin = System.nanoTime();
        try (var server =
                ServerProcess.start(subject.name(), launch, site.folder().resolve("log"))) {
            server.awaitAnswer(site.httpPort(), NginxBackend.Body.SMALL.path());
            double millis = (System.nanoTime() - begin) / 1e6;
            Thread.sleep(IDLE);
            return new Figure(subject, run, millis, KernelCounters.residentBytes(server.pids()) / MEBIBYTE);
        }
    }

    /** Other Headgates beside this checkout's. */
    private static VariantRatios ratios(List<Figure> figures) {
        return new VariantRatios(
                List.of("later", "idle RSS"),
                figures.stream()
                        .filter(figure -> figure.run() > 1)
                        .map(figure -> new VariantRatios.Run(
                                "start",
                                figure.subject().name(),
                                figure.run(),
                                List.of(figure.millis(), figure.residentMebibytes())))
                        .toList());
    }

    private static ResultTable table(List<ProxySubject> subjects, List<Figure> figures) {
        var lines = new ArrayList<List<String>>();
        for (var subject : subjects) {
            var own = figures.stream()
                    .filter(figure -> figure.subject().equals(subject))
                    .toList();
            var warm = own.stream()
                    .filter(figure -> figure.run() > 1)
                    .mapToDouble(Figure::millis)
                    .toArray();
            lines.add(List.of(
                    subject.name(),
                    String.format(Locale.ROOT, "%.1f", own.getFirst().millis()),
                    MinMedianMax.of(warm).text(/* decimals= */ 1),
                    MinMedianMax.of(own.stream()
                                    .mapToDouble(Figure::residentMebibytes)
                                    .toArray())
                            .text(/* decimals= */ 1)));
        }
        return new ResultTable(/* labels= */ 1, List.of("subject", "first ms", "later ms", "idle RSS MiB"), lines);
    }
}
