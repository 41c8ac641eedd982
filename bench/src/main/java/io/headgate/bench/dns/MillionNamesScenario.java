package io.headgate.bench.dns;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.VariantRatios;
import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.process.KernelCounters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;

/**
 * Measures loading a zone of a million names: the time from exec to the first correct response, and memory. One server
 * runs at a time.
 */
final class MillionNamesScenario {
    static final String TITLE = "start-1m";
    private static final DnsScenario ROW =
            new DnsScenario(TITLE, new DnsDataset.Names(1_000_000), /* subnet= */ false, new LoadPacing.Closed());
    /** Time for a collector or an allocator to give back what it gives back. */
    private static final int SETTLE_SECONDS = 5;

    private static final double MEBIBYTE = 1024 * 1024;

    private final List<Started> starts = new ArrayList<>();

    private record Started(DnsSubject subject, int round, double millis, long residentBytes) {}

    void run(List<DnsSubject> subjects, int rounds, Path folder) throws IOException, InterruptedException {
        for (int round = 1; round <= rounds; round++) {
            for (var subject : subjects) {
                try (var server = DnsServerProcess.start(subject, ROW, folder)) {
                    double millis = server.awaitAnswer();
                    TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
                    starts.add(new Started(
                            subject,
                            round,
                            millis,
                            KernelCounters.residentBytes(server.server().pids())));
                    BenchProgress.say(String.format(
                            Locale.ROOT,
                            "%s %s round %d of %d: %.0f ms",
                            TITLE,
                            subject.name(),
                            round,
                            rounds,
                            millis));
                }
            }
        }
    }

    /** A line for each subject. */
    ResultTable table() {
        var lines = new ArrayList<List<String>>();
        for (var subject : starts.stream().map(Started::subject).distinct().toList()) {
            var millis = millis(subject);
            var resident = MinMedianMax.of(starts.stream()
                    .filter(each -> each.subject().equals(subject))
                    .mapToDouble(each -> each.residentBytes() / MEBIBYTE)
                    .toArray());
            lines.add(List.of(
                    subject.name(),
                    millis.text(/* decimals= */ 0),
                    best().stream()
                            .mapToObj(best -> String.format(Locale.ROOT, "%.2f", millis.median() / best))
                            .findFirst()
                            .orElse("-"),
                    resident.text(/* decimals= */ 1)));
        }
        return new ResultTable(
                /* labels= */ 1, List.of("a million names", "start ms", "to best peer", "RSS MiB"), lines);
    }

    /** Other Headgates beside this checkout's. */
    VariantRatios ratios() {
        return new VariantRatios(
                List.of("start", "RSS"),
                starts.stream()
                        .map(each -> new VariantRatios.Run(
                                TITLE, each.subject().name(), each.round(), List.of(each.millis(), (double)
                                        each.residentBytes())))
                        .toList());
    }

    private OptionalDouble best() {
        return starts.stream()
                .map(Started::subject)
                .filter(BenchSubject::isPeer)
                .mapToDouble(subject -> millis(subject).median())
                .min();
    }

    private MinMedianMax millis(DnsSubject subject) {
        return MinMedianMax.of(starts.stream()
                .filter(each -> each.subject().equals(subject))
                .mapToDouble(Started::millis)
                .toArray());
    }
}
