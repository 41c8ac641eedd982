package io.headgate.bench.store;

import static io.headgate.bench.store.DatasetWorkload.UNTIL_DONE;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.BenchUsageException;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.DiskProbe;
import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.KernelCounters;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.process.ServerProcess;
import io.headgate.bench.store.DatasetWorkload.Reads;
import io.headgate.bench.store.DatasetWorkload.Sweep;
import io.headgate.bench.store.DatasetWorkload.Writes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Takes a store that is much larger than its memory through its whole life ({@code bench/large-store}), and reports the
 * duration and the members' peak resident memory of each phase. All data that is read back is verified.
 */
public final class LargeStoreBenchmark {
    private static final Set<String> OPTIONS =
            Set.of("mib", "value-bytes", "order", "seconds", "rounds", "headgate-args", "folder", "out");

    private static final long MEBIBYTE = 1 << 20;
    /** Two members, or one and its backup, with history and free pages. */
    private static final int DISK_FACTOR = 4;
    /** For the members' logs. */
    private static final long DISK_RESERVE_BYTES = 1024 * MEBIBYTE;

    private static final int WRITERS = 16;
    private static final int READERS = 64;
    private static final int SCANNERS = 4;
    private static final int WATCHERS = 4;
    /** The load generator never renews a stream's flow control window of 1 GiB. */
    private static final long MAX_WATCH_BYTES = 256 * MEBIBYTE;

    private final HeadgateStoreSubject subject;
    private final LargeDataset data;
    private final StoreCluster cluster;
    private final Path directory;
    private final Duration readTime;
    private final int rounds;
    private final LargeStoreReport report = new LargeStoreReport();

    /** The work of one phase, which returns its result as text. */
    private interface PhaseBody {
        String run() throws IOException, InterruptedException;
    }

    private LargeStoreBenchmark(
            BenchArguments arguments, HeadgateStoreSubject subject, LargeDataset data, Path directory)
            throws IOException {
        this.subject = subject;
        this.data = data;
        this.directory = directory;
        this.readTime = Duration.ofSeconds(arguments.number("seconds", /* minimum= */ 1, 10));
        this.rounds = arguments.number("rounds", /* minimum= */ 1, 3);
        this.cluster = StoreCluster.create(subject, directory, /* size= */ 1, /* options= */ List.of());
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, LargeStoreBenchmark::run, commandLine));
    }

    private static boolean run(BenchArguments arguments) throws IOException, InterruptedException {
        long dataBytes = arguments.number("mib", /* minimum= */ 16, 5 * 1024) * MEBIBYTE;
        int valueBytes = LargeDataset.valueBytes(arguments, 4096);
        var order = order(arguments.text("order", "random"));
        var subject = new HeadgateStoreSubject(
                new HeadgateBuild("headgate", BenchOutput.root(), arguments.text("headgate-args", "")));
        var parent = Path.of(arguments.text(
                "folder", BenchOutput.root().resolve("bench/target").toString()));
        try (var scratch = ScratchDirectory.in(parent)) {
            scratch.deleteOnExit();
            DiskProbe.requireDisk(scratch.path());
            DiskProbe.requireSpace(scratch.path(), DISK_FACTOR * dataBytes + DISK_RESERVE_BYTES);
            var heading = new ArrayList<>(BenchSubject.versions(List.of(subject)));
            var data = new LargeDataset(dataBytes, valueBytes, order);
            heading.add(format(
                    "%d keys of %d bytes with values of %d bytes, loaded in %s order",
                    data.size(),
                    ExpectedKeys.KEY_BYTES,
                    valueBytes,
                    order.name().toLowerCase(Locale.ROOT)));
            var benchmark = new LargeStoreBenchmark(arguments, subject, data, scratch.path());
            var problems = benchmark.measure();
            var report = benchmark.report;
            BenchOutput.writeCsv("large-store", arguments, report.csv());
            BenchOutput.print(
                    "large-store", arguments, heading, List.of(report.phaseTable(), report.startTable()), problems);
            return problems.isEmpty() && report.meetsGoals();
        }
    }

    private static LargeDataset.Order order(String given) {
        return switch (given) {
            case "random" -> LargeDataset.Order.RANDOM;
            case "ascending" -> LargeDataset.Order.ASCENDING;
            default -> throw new BenchUsageException("--order: " + given + " (expected: random or ascending)");
        };
    }

    /** Runs the phases until one fails, and returns the failure, if any. */
    private List<String> measure() throws IOException, InterruptedException {
        try {
            cluster.start();
            cluster.awaitAll();
            phase("start-empty", () -> restart(LargeStoreReport.EMPTY));
            phase("load", () -> write(Writes.load(data, WRITERS)));
            phase("read", this::read);
            phase("scan", this::scan);
            phase("overwrite", () -> write(Writes.overwrite(data, WRITERS, data.size() / 10)));
            phase("watch-all", this::watchAllKeys);
            phase("watch-few", this::watchFewKeys);
            phase("start-clean", () -> restart("after SIGTERM"));
            phase("start-killed", this::killUnderLoad);
            phase("backup", this::backUp);
            phase("join", this::join);
            phase("delete", this::delete);
            phase("compact", this::compact);
            phase("scan-joined", this::scan);
            return List.of();
        } catch (BenchFailure | IOException failure) {
            BenchProgress.say(cluster.logTails());
            return List.of("ended early: " + failure.getMessage());
        } finally {
            cluster.stop();
        }
    }

    private void phase(String name, PhaseBody body) throws IOException, InterruptedException {
        BenchProgress.say(name + " begins");
        KernelCounters.resetGreatestResidentBytes(cluster.pids());
        long begin = System.nanoTime();
        var result = body.run();
        var phase = new LargeStoreReport.Phase(
                name, secondsSince(begin), cluster.peakResidentBytes(), cluster.dataFileBytes(), result);
        report.add(phase);
        BenchProgress.say(format("%s: %s in %.1f s, peak RSS %s MiB", name, result, phase.seconds(), phase.peakText()));
    }

    private String write(Writes writes) throws IOException {
        double keysPerSecond = writes.run(port(), UNTIL_DONE).requestsPerSecond() * data.batchKeys();
        requireAllKeys(port());
        return rate(keysPerSecond);
    }

    private String read() throws IOException {
        var result = new Reads(data, READERS, /* seed= */ 1).run(port(), readTime);
        return format("%.0f reads/s, p99 %.1f ms", result.requestsPerSecond(), result.p99Micros() / 1000);
    }

    /** Reads and verifies every key at the newest member. */
    private String scan() throws IOException {
        long begin = System.nanoTime();
        Sweep.scan(data, SCANNERS).run(cluster.clientPorts().getLast(), UNTIL_DONE);
        return rate(data.existingKeys() / secondsSince(begin));
    }

    /** Replays a twentieth of the history from each of several revisions. */
    private String watchAllKeys() throws IOException {
        long first = data.history().firstKey();
        long revisions = data.history().size();
        long length = Math.min(revisions / 20, MAX_WATCH_BYTES / ((long) data.batchKeys() * data.entryBytes()));
        var watches = new ArrayList<WatchReplay>();
        for (int watcher = 0; watcher < WATCHERS; watcher++) {
            long start = first + watcher * revisions / WATCHERS;
            watches.add(new WatchReplay(data, 0, data.size(), start, start + length));
        }
        return WatchReplay.run(port(), watches) + " events";
    }

    /** Replays the whole history of one range of keys. */
    private String watchFewKeys() throws IOException {
        int from = data.size() / 2;
        var history = data.history();
        var watch = new WatchReplay(data, from, from + Sweep.RANGE_KEYS, history.firstKey(), history.lastKey());
        return WatchReplay.run(port(), List.of(watch)) + " events";
    }

    private String restart(String kind) throws IOException, InterruptedException {
        for (int round = 0; round < rounds; round++) {
            cluster.stop();
            start(kind);
        }
        return rounds + " starts";
    }

    private String killUnderLoad() throws IOException, InterruptedException {
        for (int round = 0; round < rounds; round++) {
            // Different delays hit different points between two checkpoints.
            long delayMillis = 2_000 + 700L * round;
            long begin = System.nanoTime();
            var later = CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS);
            var members = cluster.pids().stream()
                    .flatMap(pid -> ProcessHandle.of(pid).stream())
                    .toList();
            var killed = CompletableFuture.runAsync(() -> members.forEach(ProcessHandle::destroyForcibly), later);
            try {
                Writes.overwrite(data, WRITERS, Long.MAX_VALUE).run(port(), UNTIL_DONE);
            } catch (IOException broken) {
                if (1000 * secondsSince(begin) < delayMillis) {
                    throw broken; // Only the kill may break the connections.
                }
                killed.join();
            }
            cluster.kill();
            start("after SIGKILL");
        }
        return rounds + " starts";
    }

    private void start(String kind) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        cluster.start();
        cluster.awaitOne();
        report.addStart(kind, 1000 * secondsSince(begin));
        requireAllKeys(port());
    }

    private String backUp() throws IOException, InterruptedException {
        var file = directory.resolve("backup");
        long peakBytes = command("backup", file.toString());
        long bytes = Files.size(file);
        Files.delete(file);
        return format("%d MiB; the command's peak RSS is %d MiB", bytes / MEBIBYTE, peakBytes / MEBIBYTE);
    }

    private String join() throws IOException, InterruptedException {
        var member = cluster.nextMember();
        command("member", "add", member.peerUrl());
        cluster.add(member, subject.join(member, "http://127.0.0.1:" + port()));
        cluster.awaitAll();
        requireAllKeys(member.clientPort());
        return "a second member serves linearizable reads";
    }

    private String delete() throws IOException {
        Sweep.delete(data, SCANNERS, /* oneIn= */ 4).run(port(), UNTIL_DONE);
        requireAllKeys(port());
        return data.size() - data.existingKeys() + " keys";
    }

    private String compact() throws IOException, InterruptedException {
        long before = cluster.dataFileBytes();
        cluster.compact();
        return format(
                "%d MiB of data remain; the file shrank by %d MiB",
                data.existingKeys() * data.entryBytes() / MEBIBYTE, (before - cluster.dataFileBytes()) / MEBIBYTE);
    }

    /** Runs {@code headgate store} against the first member, and returns the command's peak resident memory. */
    private long command(String... words) throws IOException, InterruptedException {
        var name = "headgate store " + String.join(" ", words);
        try (var process = ServerProcess.start(name, subject.client(port(), words), directory.resolve("command.log"))) {
            var end = process.awaitEnd(UNTIL_DONE);
            if (end.exitCode() != 0) {
                throw new BenchFailure(name + ": exit code " + end.exitCode() + " (expected: 0)\n" + process.logTail());
            }
            return end.residentBytes();
        }
    }

    private void requireAllKeys(int port) throws IOException {
        var request = EtcdWireMessages.count(ExpectedKeys.key(0), ExpectedKeys.END);
        long count = EtcdWireMessages.parseRange(cluster.call(port, EtcdWireMessages.RANGE, request))
                .count();
        if (count != data.existingKeys()) {
            throw new BenchFailure("port " + port + ": " + count + " keys (expected: " + data.existingKeys() + ")");
        }
    }

    private int port() {
        return cluster.clientPorts().getFirst();
    }

    private String rate(double keysPerSecond) {
        return format("%.0f keys/s, %.0f MiB/s", keysPerSecond, keysPerSecond * data.entryBytes() / MEBIBYTE);
    }

    private static double secondsSince(long beginNanos) {
        return (System.nanoTime() - beginNanos) / 1e9;
    }

    @SuppressWarnings("AnnotateFormatMethod") // The benchmarks do not depend on Error Prone's annotations.
    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
