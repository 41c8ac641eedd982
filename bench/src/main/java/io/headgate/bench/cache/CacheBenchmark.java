package io.headgate.bench.cache;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.ComparisonReport;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundRunner;
import io.headgate.bench.harness.VariantRatios;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.proxy.ProxyTestbed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Compares response caches ({@code bench/cache}). */
public final class CacheBenchmark {
    private static final Set<String> OPTIONS = Set.of(
            "rounds",
            "seconds",
            "warmup",
            "rows",
            "cache-mib",
            "subjects",
            "headgate-args",
            "variant",
            "folder",
            "out");

    private final BenchArguments arguments;
    private final RoundRunner rounds;
    private final int cacheMib;
    private final List<String> rows;
    private final List<CacheSubject> subjects;
    private final List<RoundMeasurement> measurements = new ArrayList<>();
    private final List<ResultTable> tables = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    private CacheBenchmark(BenchArguments arguments) {
        this.arguments = arguments;
        rounds = RoundRunner.of(arguments);
        cacheMib = arguments.number("cache-mib", /* minimum= */ 16, 128);
        rows = arguments.rows(
                Stream.concat(
                                CacheCpuTrial.ROWS.stream().map(CacheCpuTrial.Row::title),
                                Stream.of(ConcurrentMissTrial.ROW, CacheMemoryTrial.ROW))
                        .toList(),
                title -> title);
        subjects = BenchSubject.select(
                arguments,
                BenchOutput.root(),
                List.of(new NginxCache(), new VarnishCache()),
                "headgate,nginx,varnish",
                HeadgateCache::new);
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, arguments -> new CacheBenchmark(arguments).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        Prerequisites.require(
                subjects.contains(new VarnishCache())
                        ? Set.of("nginx", "taskset", "varnishd")
                        : Set.of("nginx", "taskset"));
        List<String> versions = BenchSubject.versions(subjects);
        Path parent = Path.of(arguments.text(
                "folder", BenchOutput.root().resolve("bench/target").toString()));
        ProxyTestbed.confineLoad();
        try (var scratch = ScratchDirectory.in(parent.toAbsolutePath());
                var origin = CacheOrigin.start(scratch.path().resolve("origin"))) {
            if (!rows.equals(List.of(CacheMemoryTrial.ROW))) {
                measureTogether(origin, scratch.path());
            }
            if (rows.contains(CacheMemoryTrial.ROW)) {
                measureMemory(new CacheMemoryTrial(origin, arguments, cacheMib, scratch.path()));
            }
        }
        BenchOutput.print("cache", arguments, versions, tables, problems);
        List<String> csv = new ArrayList<>(List.of(RoundMeasurement.CSV_HEADER));
        measurements.stream().map(RoundMeasurement::csv).forEach(csv::add);
        BenchOutput.writeCsv("cache", arguments, csv);
        return problems.isEmpty();
    }

    private void measureTogether(CacheOrigin origin, Path scratch) throws IOException, InterruptedException {
        var running = new ArrayList<RunningCache>();
        try {
            for (CacheSubject subject : subjects) {
                running.add(RunningCache.start(subject, origin, CacheCpuTrial.CACHE_MIB, scratch));
            }
            measureCpu(new CacheCpuTrial(origin, CpuClock.ofThisMachine(), rounds), running);
            if (rows.contains(ConcurrentMissTrial.ROW)) {
                var trial = new ConcurrentMissTrial(origin, rounds.count());
                var lines = new ArrayList<List<String>>();
                for (RunningCache cache : running) {
                    lines.add(trial.measure(cache));
                }
                tables.add(new ResultTable(/* labels= */ 1, ConcurrentMissTrial.HEADER, lines));
            }
        } finally {
            for (RunningCache cache : running) {
                cache.close();
            }
        }
    }

    private void measureCpu(CacheCpuTrial trial, List<RunningCache> running) throws IOException, InterruptedException {
        for (CacheCpuTrial.Row row : CacheCpuTrial.ROWS) {
            if (rows.contains(row.title())) {
                measurements.addAll(trial.measure(row, running));
            }
        }
        if (!measurements.isEmpty()) {
            var report = new ComparisonReport("request", rows, subjects, measurements);
            tables.add(report.table());
            VariantRatios.of(measurements).table(arguments).ifPresent(tables::add);
            problems.addAll(report.problems());
        }
    }

    private void measureMemory(CacheMemoryTrial trial) throws IOException, InterruptedException {
        var lines = new ArrayList<List<String>>();
        for (CacheSubject subject : subjects) {
            try {
                lines.addAll(trial.measure(subject));
            } catch (BenchFailure failure) {
                problems.add(CacheMemoryTrial.ROW + " " + failure.getMessage());
            }
        }
        lines.sort(Comparator.comparing(List::getFirst));
        tables.add(new ResultTable(/* labels= */ 2, CacheMemoryTrial.HEADER, lines));
    }
}
