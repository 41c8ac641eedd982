package io.headgate.bench.store;

import static io.headgate.bench.store.DatasetWorkload.UNTIL_DONE;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.DiskProbe;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.KernelCounters;
import io.headgate.bench.store.DatasetWorkload.Reads;
import io.headgate.bench.store.DatasetWorkload.Sweep;
import io.headgate.bench.store.DatasetWorkload.Writes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Measures stores that hold ten times as much data as Headgate's page cache: random reads and writes in interleaved
 * rounds, then the size of the data file after overwriting and compaction.
 */
final class BeyondCacheScenario {
    static final String TITLE = "beyond-cache";

    private static final String GET_ROW = "get-64-large";
    private static final String PUT_ROW = "put-64-large";
    /** The rows that this scenario adds to the main table. */
    static final List<String> ROWS = List.of(GET_ROW, PUT_ROW);

    private static final long MEBIBYTE = 1 << 20;
    private static final int DEFAULT_CACHE_MIB = 64;
    private static final int DATA_TO_CACHE = 10;
    /** Per member: the data, its history, the log and a copy during defragmentation. */
    private static final int DISK_FACTOR = 5;

    private static final int CLIENTS = 64;
    private static final int LOADERS = 8;
    /** The load has already warmed up most of the code. */
    private static final int WARM_UP_SECONDS = 10;

    private final Path directory;
    private final int cacheMib;
    private final int valueBytes;
    private final int warmUpSeconds;
    private final List<FileSizes> files = new ArrayList<>();

    private record Loaded(StoreCluster cluster, LargeDataset data, long fileBytes) {}

    /** The size of one member's data file after each step. Only etcd is defragmented. */
    private record FileSizes(StoreSubject subject, long loaded, long overwritten, long compacted, long defragmented) {}

    BeyondCacheScenario(Path directory, BenchArguments arguments) {
        this.directory = directory;
        this.cacheMib = arguments.number("cache-mib", /* minimum= */ 1, DEFAULT_CACHE_MIB);
        this.valueBytes = LargeDataset.valueBytes(arguments, 1024);
        this.warmUpSeconds = arguments.number("warmup", /* minimum= */ 1, WARM_UP_SECONDS);
    }

    void run(List<StoreSubject> subjects, int rounds, int seconds, Consumer<RoundMeasurement> results)
            throws IOException, InterruptedException {
        DiskProbe.requireSpace(directory, DISK_FACTOR * dataBytes() * StoreCluster.MEMBERS * subjects.size());
        var clusters = new ArrayList<StoreCluster>();
        try {
            var stores = new ArrayList<Loaded>();
            for (var subject : subjects) {
                var options = cacheMib == DEFAULT_CACHE_MIB ? List.<String>of() : subject.cache(cacheMib * MEBIBYTE);
                clusters.add(StoreCluster.create(subject, directory, StoreCluster.MEMBERS, options));
                stores.add(load(clusters.getLast()));
            }
            for (var row : ROWS) {
                for (var store : stores) {
                    measure(store, row, /* round= */ 0, warmUpSeconds);
                }
                for (int round = 1; round <= rounds; round++) {
                    for (var store : stores) {
                        results.accept(measure(store, row, round, seconds));
                    }
                }
            }
            for (var store : stores) {
                files.add(compact(store));
            }
        } finally {
            for (var cluster : clusters) {
                cluster.close();
            }
        }
    }

    private long dataBytes() {
        return DATA_TO_CACHE * MEBIBYTE * cacheMib;
    }

    private Loaded load(StoreCluster cluster) throws IOException, InterruptedException {
        var data = new LargeDataset(dataBytes(), valueBytes, LargeDataset.Order.RANDOM);
        BenchProgress.say(TITLE + " " + cluster.subject().name() + " loads " + data.size() + " keys");
        cluster.start();
        cluster.awaitAll();
        Writes.load(data, LOADERS).run(cluster.leaderPort(), UNTIL_DONE);
        cluster.awaitAll();
        return new Loaded(cluster, data, cluster.dataFileBytes());
    }

    private static RoundMeasurement measure(Loaded store, String row, int round, int seconds)
            throws IOException, InterruptedException {
        var cluster = store.cluster();
        DatasetWorkload workload = row.equals(GET_ROW)
                ? new Reads(store.data(), CLIENTS, /* seed= */ round)
                : Writes.puts(store.data(), CLIENTS);
        int port = cluster.leaderPort();
        var clock = CpuClock.ofThisMachine();
        var before = clock.sample(cluster.pids());
        var load = workload.run(port, Duration.ofSeconds(seconds));
        // Work that a store defers counts for its own round, and does not disturb the next subject's.
        cluster.awaitRest(clock);
        var cpu = before.until(clock.sample(cluster.pids()));
        long resident = KernelCounters.residentBytes(cluster.pids());
        return new RoundMeasurement(row, cluster.subject().name(), round, load, cpu, resident, List.of());
    }

    private static FileSizes compact(Loaded store) throws IOException, InterruptedException {
        var cluster = store.cluster();
        BenchProgress.say(TITLE + " " + cluster.subject().name() + " overwrites and compacts");
        Writes.overwrite(store.data(), LOADERS, store.data().size() / 2).run(cluster.leaderPort(), UNTIL_DONE);
        cluster.awaitAll();
        long overwritten = cluster.dataFileBytes();
        cluster.compact();
        long compacted = cluster.dataFileBytes();
        int port = cluster.clientPorts().getFirst();
        Sweep.scan(store.data(), /* clients= */ 2).run(port, UNTIL_DONE);
        if (cluster.subject() instanceof EtcdSubject) {
            GrpcClientLoop.call(port, EtcdWireMessages.DEFRAGMENT, new byte[0], UNTIL_DONE);
        }
        var sizes =
                new FileSizes(cluster.subject(), store.fileBytes(), overwritten, compacted, cluster.dataFileBytes());
        cluster.stop();
        return sizes;
    }

    /** Returns the sizes of the data files, with a line for each subject that finished. */
    ResultTable table() {
        var header = List.of(
                "data file MiB for " + dataBytes() / MEBIBYTE + " MiB",
                "loaded",
                "overwritten",
                "compacted",
                "defragmented",
                "compacted to etcd's",
                "to etcd's defragmented");
        var lines = files.stream()
                .map(sizes -> List.of(
                        sizes.subject().name(),
                        mebibytes(sizes.loaded()),
                        mebibytes(sizes.overwritten()),
                        mebibytes(sizes.compacted()),
                        sizes.subject() instanceof EtcdSubject ? mebibytes(sizes.defragmented()) : "-",
                        ratioToEtcd(sizes.compacted(), FileSizes::compacted),
                        ratioToEtcd(sizes.compacted(), FileSizes::defragmented)))
                .toList();
        return new ResultTable(/* labels= */ 1, header, lines);
    }

    private String ratioToEtcd(long bytes, ToLongFunction<FileSizes> step) {
        return files.stream()
                .filter(sizes -> bytes > 0 && sizes.subject().isPeer())
                .findFirst()
                .map(etcd -> String.format(Locale.ROOT, "%.2f", bytes / (double) step.applyAsLong(etcd)))
                .orElse("-");
    }

    private static String mebibytes(long bytes) {
        return bytes == 0 ? "-" : String.format(Locale.ROOT, "%.1f", bytes / (double) MEBIBYTE);
    }
}
