package io.headgate.bench.cold;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.proxy.HeadgateHttp;
import io.headgate.bench.proxy.NginxHttp;
import io.headgate.bench.proxy.ProxySubject;
import io.headgate.bench.proxy.ProxyTestbed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/**
 * Measures proxies in the first seconds after a start or a handover ({@code bench/cold}). Every round starts a new
 * process, and compares it with itself once it is warm. Subjects take turns within a round.
 */
public final class ColdBenchmark {
    private static final Set<String> OPTIONS =
            Set.of("rounds", "warmup", "rows", "subjects", "headgate-args", "variant", "out");
    private static final String CHECK = "check";
    private static final List<String> HEADER = List.of(
            "row",
            "subject",
            "share of warm rate",
            "warm per second",
            "p99 ms",
            "warm p99 ms",
            "failed",
            "handover s",
            "target met");

    private record Measured(ColdScenario row, ProxySubject subject, int round, ColdResult result) {}

    private ColdBenchmark() {}

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, Set.of(CHECK), ColdBenchmark::run, commandLine));
    }

    private static boolean run(BenchArguments arguments) throws IOException, InterruptedException {
        List<ColdScenario> rows = arguments.rows(ColdScenario.ALL, ColdScenario::title);
        List<ProxySubject> subjects = BenchSubject.select(
                arguments, BenchOutput.root(), List.of(new NginxHttp()), "headgate,nginx", HeadgateHttp::new);
        Prerequisites.require(ProxySubject.programs(subjects));
        List<String> versions = BenchSubject.versions(subjects);
        List<Measured> all = measure(arguments, rows, subjects);

        List<List<String>> lines = new ArrayList<>();
        for (ColdScenario row : rows) {
            for (ProxySubject subject : subjects) {
                lines.add(line(all.stream()
                        .filter(each -> each.row().equals(row) && each.subject().equals(subject))
                        .toList()));
            }
        }
        BenchOutput.print(
                "cold", arguments, versions, List.of(new ResultTable(/* labels= */ 2, HEADER, lines)), List.of());
        var csv = new ArrayList<>(List.of(
                "row,subject,round,cold_per_second,warm_per_second,cold_p99_us,warm_p99_us,failed,handover_seconds"));
        all.stream().map(ColdBenchmark::csv).forEach(csv::add);
        BenchOutput.writeCsv("cold", arguments, csv);
        return !arguments.flag(CHECK)
                || all.stream()
                        .allMatch(each -> each.subject().isPeer() || each.row().isMetBy(each.result()));
    }

    private static List<Measured> measure(
            BenchArguments arguments, List<ColdScenario> rows, List<ProxySubject> subjects)
            throws IOException, InterruptedException {
        int rounds = arguments.number("rounds", /* minimum= */ 1, 3);
        List<Measured> all = new ArrayList<>();
        try (var bench = ProxyTestbed.open()) {
            ProxyTestbed.confineLoad();
            for (ColdScenario row : rows) {
                for (int round = 1; round <= rounds; round++) {
                    for (ProxySubject subject : subjects) {
                        int warmUp = arguments.number("warmup", /* minimum= */ 1, subject.warmUpSeconds());
                        all.add(new Measured(
                                row, subject, round, new ColdRound(bench, subject, row, warmUp).measure()));
                        BenchProgress.say(csv(all.getLast()));
                    }
                }
            }
        }
        return all;
    }

    private static List<String> line(List<Measured> rounds) {
        ColdScenario row = rounds.getFirst().row();
        List<ColdResult> results = rounds.stream().map(Measured::result).toList();
        boolean isPaced = row.event() == ColdScenario.Event.HANDOVER_UNDER_LOAD;
        return List.of(
                row.title(),
                rounds.getFirst().subject().name(),
                isPaced ? "-" : spread(results, ColdResult::share, 2),
                spread(results, result -> result.warm().requestsPerSecond(), 0),
                spread(results, result -> result.cold().p99Micros() / 1e3, 1),
                spread(results, result -> result.warm().p99Micros() / 1e3, 1),
                Long.toString(results.stream()
                        .mapToLong(result -> result.cold().errors())
                        .sum()),
                row.event() == ColdScenario.Event.START ? "-" : spread(results, ColdResult::replacementSeconds, 1),
                results.stream().filter(row::isMetBy).count() + " of " + results.size());
    }

    private static String spread(List<ColdResult> results, ToDoubleFunction<ColdResult> value, int decimals) {
        return MinMedianMax.of(results.stream().mapToDouble(value).toArray()).text(decimals);
    }

    private static String csv(Measured measured) {
        ColdResult result = measured.result();
        return String.format(
                Locale.ROOT,
                "%s,%s,%d,%.0f,%.0f,%.0f,%.0f,%d,%.1f",
                measured.row().title(),
                measured.subject().name(),
                measured.round(),
                result.cold().requestsPerSecond(),
                result.warm().requestsPerSecond(),
                result.cold().p99Micros(),
                result.warm().p99Micros(),
                result.cold().errors(),
                result.replacementSeconds());
    }
}
