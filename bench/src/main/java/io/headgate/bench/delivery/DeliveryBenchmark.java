package io.headgate.bench.delivery;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.DiskProbe;
import io.headgate.bench.harness.PeerReport;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundSummary;
import io.headgate.bench.harness.VariantRatios;
import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Compares durable delivery ({@code bench/delivery}). All subjects share the cores with each other, the clients and the
 * subscriber. All are warmed up, then rounds alternate A B C A B C.
 */
public final class DeliveryBenchmark {
    private static final Set<String> OPTIONS =
            Set.of("rounds", "seconds", "warmup", "subjects", "headgate-args", "variant", "folder", "out");
    private static final int EVENT_BYTES = 1_024;
    private static final String SATURATED = "saturated";
    private static final String HALF_RATE = "half-rate";

    private final BenchArguments arguments;
    private final int rounds;
    private final int seconds;
    private final List<DeliverySubject> subjects;
    private final List<DeliveryRound> running = new ArrayList<>();
    private final List<RoundMeasurement> measurements = new ArrayList<>();

    private DeliveryBenchmark(BenchArguments arguments) {
        this.arguments = arguments;
        rounds = arguments.number("rounds", /* minimum= */ 1, 3);
        seconds = arguments.number("seconds", /* minimum= */ 1, 8);
        subjects = BenchSubject.select(
                arguments,
                BenchOutput.root(),
                KafkaDelivery.ALL,
                "headgate,kafka,kafka-no-fsync",
                HeadgateDelivery::new);
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, arguments -> new DeliveryBenchmark(arguments).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        Prerequisites.require(subjects.stream().anyMatch(BenchSubject::isPeer) ? Set.of("kafka") : Set.of());
        List<String> versions = BenchSubject.versions(subjects);
        Path parent = Path.of(arguments.text(
                "folder", BenchOutput.root().resolve("bench/target").toString()));
        try (var scratch = ScratchDirectory.in(parent);
                var subscriber = new CountingSubscriber()) {
            scratch.deleteOnExit();
            DiskProbe.requireDisk(scratch.path());
            var disk = new DiskProbe(scratch.path());
            try {
                for (DeliverySubject subject : subjects) {
                    start(subject, scratch.path(), subscriber);
                }
                measure(SATURATED, new LoadPacing.Closed(), disk);
                measure(HALF_RATE, new LoadPacing.Fixed(halfOfSlowestRate()), disk);
            } finally {
                running.forEach(round -> round.pipeline().close());
            }
            report(versions, disk);
        }
        return measurements.stream().allMatch(RoundMeasurement::isFigure);
    }

    private void start(DeliverySubject subject, Path parent, CountingSubscriber subscriber)
            throws IOException, InterruptedException {
        var inbox = subscriber.addInbox();
        var clock = CpuClock.ofThisMachine();
        var pipeline = subject.start(Files.createDirectory(parent.resolve(subject.name())), inbox.url());
        running.add(new DeliveryRound(subject, pipeline, inbox, new NumberedEvents(EVENT_BYTES), clock));
        int warmUp = arguments.number("warmup", /* minimum= */ 1, subject.warmUpSeconds());
        BenchProgress.say(subject.name() + " warms up for " + warmUp + " s");
        running.getLast().measure(SATURATED, new LoadPacing.Closed(), /* number= */ 0, warmUp);
    }

    private void measure(String row, LoadPacing pace, DiskProbe disk) throws IOException, InterruptedException {
        for (int number = 1; number <= rounds; number++) {
            for (DeliveryRound round : running) {
                awaitRest();
                RoundMeasurement measurement = round.measure(row, pace, number, seconds);
                BenchProgress.say(measurement.progress(rounds));
                measurements.add(measurement);
            }
            disk.run(row);
        }
    }

    /** Keeps a subject from paying for the previous one's compilation, or for the pages that it has left unsynced. */
    private void awaitRest() throws IOException, InterruptedException {
        ExternalCommand.output(
                "sync",
                "--file-system",
                arguments.text("folder", BenchOutput.root().toString()));
        for (DeliveryRound round : running) {
            for (var process : round.pipeline().processes()) {
                process.awaitRest(round.clock());
            }
        }
    }

    private int halfOfSlowestRate() {
        double slowest = subjects.stream()
                .map(subject -> RoundSummary.of(SATURATED, subject.name(), measurements))
                .filter(summary -> !summary.isEmpty())
                .mapToDouble(summary -> summary.median(round -> round.load().requestsPerSecond()))
                .min()
                .orElse(0);
        return Math.max(1, (int) (slowest / 2));
    }

    private void report(List<String> versions, DiskProbe disk) throws IOException {
        var report = new PeerReport(List.of(SATURATED, HALF_RATE), subjects, measurements);
        var tables = new ArrayList<>(List.of(report.table(), report.ratios(), disk.table()));
        VariantRatios.of(measurements).table(arguments).ifPresent(tables::add);
        var csv = new ArrayList<>(List.of(RoundMeasurement.CSV_HEADER));
        measurements.stream().map(RoundMeasurement::csv).forEach(csv::add);
        BenchOutput.writeCsv("delivery", arguments, csv);
        BenchOutput.print("delivery", arguments, versions, tables, RoundSummary.problems(measurements));
    }
}
