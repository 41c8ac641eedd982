package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One node's connection to a simulated store, with the requests that {@link StoreUsageStorage} sends to etcd.
 * 1% of the messages are lost, and TCP sends them again after 200 ms.
 */
final class TimedUsageStorage implements UsageStorage {
    private static final long RETRANSMISSION_NANOS = 200_000_000;
    private static final int MAX_WRITES = 127;
    private static final int MAX_TRANSACTION_BYTES = 1_500_000;

    /** The time of a round trip, and the time that a commit takes in addition. */
    record Latency(int roundTripMillis, int commitMillis) {
        static final Latency LOCAL = new Latency(2, 20);
    }

    /** The requests of one connection. Bytes are those of names and values. */
    static final class Traffic {
        long reads;
        long commits;
        long conflicts;
        long claims;
        long sums;
        long directBatches;
        long readBytes;
        long writtenBytes;
    }

    private final MemoryUsageStorage store;
    private final SimulatedThreads threads;
    private final Random random;
    Traffic traffic = new Traffic();
    Latency latency = Latency.LOCAL;
    boolean isCutOff;

    /** The part of the requests that time out. Half of them have taken effect. */
    int timeoutPercent;

    long lastSumNanos;

    TimedUsageStorage(MemoryUsageStorage store, SimulatedThreads threads, Random random) {
        this.store = store;
        this.threads = threads;
        this.random = random;
    }

    @Override
    public void runAll(List<Job> jobs) throws IOException {
        if (jobs.size() < 2) {
            UsageStorage.super.runAll(jobs);
            return;
        }
        List<IOException> failures = new ArrayList<>();
        threads.runAll(jobs.stream()
                .<Runnable>map(job -> () -> {
                    try {
                        job.run();
                    } catch (IOException e) {
                        failures.add(e);
                    }
                })
                .toList());
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    @Override
    public byte @Nullable [] get(String name) throws IOException {
        return range(name, name + '\0').get(name);
    }

    @Override
    public SortedMap<String, byte[]> range(String from, String to) throws IOException {
        return first(from, to, Integer.MAX_VALUE);
    }

    @Override
    public SortedMap<String, byte[]> first(String from, String to, int limit) throws IOException {
        transmit(0);
        SortedMap<String, byte[]> values = store.first(from, to, limit);
        traffic.reads++;
        traffic.readBytes += bytes(values);
        transmit(0);
        return values;
    }

    @Override
    public void put(String name, byte[] value) throws IOException {
        commit(name.length() + value.length, () -> store.put(name, value));
    }

    @Override
    public boolean replace(String name, byte @Nullable [] expected, byte[] value, Map<String, byte[]> others)
            throws IOException {
        begin();
        boolean isWritten = false;
        if (Arrays.equals(get(name), expected)) {
            assertThat(others.size()).isLessThan(MAX_WRITES);
            sendCommit(name.length() + value.length + bytes(others));
            isWritten = store.replace(name, expected, value, others);
            if (isWritten) {
                countEntries(others);
            }
            transmit(0);
        }
        traffic.conflicts += isWritten ? 0 : 1;
        return isWritten;
    }

    @Override
    public void delete(String from, String to) throws IOException {
        commit(from.length() + to.length(), () -> store.delete(from, to));
    }

    @Override
    public void deleteAll(List<String> names) throws IOException {
        List<Job> commits = new ArrayList<>();
        for (int from = 0; from < names.size(); from += MAX_WRITES) {
            List<String> part = names.subList(from, Math.min(names.size(), from + MAX_WRITES));
            commits.add(() -> {
                begin();
                commit(
                        part.stream().mapToInt(String::length).sum(),
                        () -> part.forEach(name -> store.values.remove(name)));
            });
        }
        runAll(commits);
    }

    private void countEntries(Map<String, byte[]> written) throws IOException {
        for (Map.Entry<String, byte[]> value : written.entrySet()) {
            if (value.getKey().contains("/entry/")) {
                switch (UsageCodec.entry(value.getValue())) {
                    case UsageEntry.Sum sum when sum.isClaim() -> traffic.claims++;
                    case UsageEntry.Sum _ -> {
                        traffic.sums++;
                        lastSumNanos = threads.nowNanos();
                    }
                    case UsageEntry.Batch _ -> traffic.directBatches++;
                    case UsageEntry.Reset _ -> {}
                }
            }
        }
    }

    /** A transaction first reads the store's revision. */
    private void begin() throws IOException {
        range("", "");
    }

    private void commit(int bytes, Runnable change) throws IOException {
        sendCommit(bytes);
        change.run();
        transmit(0);
    }

    private void sendCommit(int bytes) throws IOException {
        assertThat(bytes).isLessThan(MAX_TRANSACTION_BYTES);
        transmit(latency.commitMillis() * 1_000_000L);
        traffic.commits++;
        traffic.writtenBytes += bytes;
    }

    private void transmit(long processingNanos) throws IOException {
        if (timeoutPercent > 0 && random.nextInt(200) < timeoutPercent) {
            threads.pause(StoreUsageStorage.TIMEOUT.toNanos());
            throw new IOException("the request timed out");
        }
        threads.pause(latency.roundTripMillis() * 500_000L
                + processingNanos
                + (random.nextInt(100) == 0 ? RETRANSMISSION_NANOS : 0));
        if (isCutOff) {
            throw new IOException("the store is unreachable");
        }
    }

    private static int bytes(Map<String, byte[]> values) {
        return values.entrySet().stream()
                .mapToInt(value -> value.getKey().length() + value.getValue().length)
                .sum();
    }
}
