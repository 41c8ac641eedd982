package io.headgate.bench.harness;

import io.headgate.bench.load.LatencySamples;
import io.headgate.bench.process.BenchFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures the raw sync latency of the disk under the stores, by repeatedly appending 2.3 KiB and calling {@code
 * fdatasync}. It runs between the rounds of a scenario, because a disk may be three times slower an hour later.
 */
public final class DiskProbe {
    private static final int RECORD_BYTES = 2_355;
    private static final int RECORDS = 300;

    private final Path folder;
    private final List<Figure> figures = new ArrayList<>();

    /** One asking. */
    private record Figure(String row, double p50Micros, double p99Micros) {}

    public DiskProbe(Path folder) {
        this.folder = folder;
    }

    /** On a file system in memory there is nothing to wait for, and a store is compared by how it waits. */
    public static void requireDisk(Path folder) throws IOException {
        var type = Files.getFileStore(folder).type();
        if (type.equals("tmpfs") || type.equals("ramfs")) {
            throw new BenchFailure(
                    folder + ": is on " + type + " (expected: a folder on a disk; name one with --folder)");
        }
    }

    /** Fails the benchmark unless the file system of {@code directory} has that many bytes free */
    public static void requireSpace(Path directory, long bytes) throws IOException {
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < bytes) {
            throw new BenchFailure(directory + ": " + (free >> 20) + " MiB free (expected: at least " + (bytes >> 20)
                    + " MiB). Choose another disk with --folder, or less data.");
        }
    }

    /** Asks the disk, while the stores are idle. */
    public void run(String row) throws IOException {
        var file = folder.resolve("probe");
        var latencies = new LatencySamples();
        var bytes = ByteBuffer.allocateDirect(RECORD_BYTES);
        try (var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (int number = 0; number < RECORDS; number++) {
                long begin = System.nanoTime();
                channel.write(bytes.rewind());
                channel.force(/* metaData= */ false);
                latencies.add(System.nanoTime() - begin);
            }
        } finally {
            Files.deleteIfExists(file);
        }
        figures.add(new Figure(row, latencies.quantileMicros(0.50), latencies.quantileMicros(0.99)));
    }

    /** A line for each row in whose rounds the disk was asked. */
    public ResultTable table() {
        var lines = new ArrayList<List<String>>();
        for (var row : figures.stream().map(Figure::row).distinct().toList()) {
            var own = figures.stream().filter(each -> each.row().equals(row)).toList();
            lines.add(List.of(
                    row,
                    MinMedianMax.of(own.stream().mapToDouble(Figure::p50Micros).toArray())
                            .text(/* decimals= */ 0),
                    MinMedianMax.of(own.stream().mapToDouble(Figure::p99Micros).toArray())
                            .text(/* decimals= */ 0)));
        }
        var header = List.of("fdatasync of " + RECORD_BYTES + " bytes, during", "p50 µs", "p99 µs");
        return new ResultTable(/* labels= */ 1, header, lines);
    }

    /** A line for each asking. */
    public List<String> csv() {
        return figures.stream()
                .map(each -> String.format(Locale.ROOT, "%s,%.1f,%.1f", each.row(), each.p50Micros(), each.p99Micros()))
                .toList();
    }
}
