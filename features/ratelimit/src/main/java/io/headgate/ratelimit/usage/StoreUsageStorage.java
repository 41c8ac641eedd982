package io.headgate.ratelimit.usage;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.config.StoreCompactor;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Keeps usage in the fleet's store. Connects at the first use, and again after a failure. */
final class StoreUsageStorage implements UsageStorage {
    private static final String ROOT = "/headgate/usage/";

    /** The values in one response; each has at most 512 KiB. */
    private static final int PAGE = 32;

    /** The history is compacted after this process has written or aggregated that much. */
    private static final long COMPACTION_BYTES = 4 << 20;

    /** The history that a compaction leaves, for the transactions and watches of others. */
    private static final long RETENTION_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The approximate size of a version in the history, without its value. */
    private static final int VERSION_BYTES = 200;

    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private record Mark(long revision, long atNanos, long retentionNanos) {}

    private final StoreAddress address;
    private final TaskSupervisor tasks;
    private final AtomicLong writtenBytes = new AtomicLong();

    // Guarded by this. A failed connection is closed by its last user, so that one job does not fail the others.
    private @Nullable Store connection;
    private int users;
    private boolean hasFailed;

    /** The revision up to which the next compaction goes; null if none is due. */
    private @Nullable Mark mark;

    StoreUsageStorage(StoreAddress address, TaskSupervisor tasks) {
        this.address = address;
        this.tasks = tasks;
    }

    @Override
    public void runAll(List<Job> jobs) throws IOException {
        if (jobs.size() < 2) {
            UsageStorage.super.runAll(jobs);
            return;
        }
        // As one call, the jobs keep one connection, and do not each wait for a new one during an outage.
        for (Future<?> ended : call(_ -> runConcurrently(jobs))) {
            if (ended.state() == Future.State.FAILED) {
                switch (ended.exceptionNow()) {
                    case IOException e -> throw e;
                    case Error e -> throw e;
                    case Throwable e -> throw new IllegalStateException(e);
                }
            }
        }
    }

    /** Passes an interrupt on to the jobs, and still waits for them, so that they never overlap with the next round. */
    private List<Future<?>> runConcurrently(List<Job> jobs) {
        List<Future<?>> futures = new ArrayList<>();
        try (ExecutorService threads = tasks.executor("quota-requests")) {
            for (Job job : jobs) {
                futures.add(threads.submit(() -> {
                    job.run();
                    return job;
                }));
            }
        }
        return futures;
    }

    @Override
    public byte @Nullable [] get(String name) throws IOException {
        return array(call(store -> store.get(key(name))));
    }

    @Override
    public SortedMap<String, byte[]> range(String from, String to) throws IOException {
        SortedMap<String, byte[]> values = new TreeMap<>();
        SortedMap<String, byte[]> page;
        do {
            page = first(values.isEmpty() ? from : values.lastKey() + '\0', to, PAGE);
            values.putAll(page);
        } while (page.size() == PAGE);
        return values;
    }

    @Override
    public SortedMap<String, byte[]> first(String from, String to, int limit) throws IOException {
        SortedMap<String, byte[]> values = new TreeMap<>();
        for (KeyValue found : call(store -> store.range(new KeyRange(key(from), key(to)), limit))) {
            values.put(
                    found.key().text().substring(ROOT.length()), found.value().toArray());
        }
        return values;
    }

    @Override
    public void put(String name, byte[] value) throws IOException {
        call(store -> store.put(key(name), counted(value)));
    }

    @Override
    public boolean replace(String name, byte @Nullable [] expected, byte[] value, Map<String, byte[]> others)
            throws IOException {
        return call(store -> store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            if (!Arrays.equals(array(transaction.get(key(name))), expected)) {
                return false;
            }
            others.forEach((other, its) -> transaction.put(key(other), counted(its)));
            transaction.put(key(name), counted(value));
            return true;
        }));
    }

    @Override
    public void delete(String from, String to) throws IOException {
        call(store -> store.delete(new KeyRange(key(from), key(to))));
    }

    @Override
    public void deleteAll(List<String> names) throws IOException {
        int maxWrites = call(Store::maxCommitWrites);
        List<Job> commits = new ArrayList<>();
        for (int from = 0; from < names.size(); from += maxWrites) {
            List<String> part = names.subList(from, Math.min(names.size(), from + maxWrites));
            commits.add(() -> call(store -> store.run(IsolationLevel.SERIALIZABLE, transaction -> {
                part.forEach(name -> transaction.delete(key(name)));
                return part;
            })));
        }
        runAll(commits);
        writtenBytes.addAndGet((long) VERSION_BYTES * names.size());
    }

    @Override
    public void countForReclaim(byte[] value) {
        writtenBytes.addAndGet((long) VERSION_BYTES + value.length);
    }

    @Override
    public String locate(String name) {
        return ROOT + name;
    }

    @Override
    public void reclaim(long nowNanos) throws IOException {
        Mark due = mark;
        if (due == null && writtenBytes.get() >= COMPACTION_BYTES) {
            mark = new Mark(call(store -> store.begin(IsolationLevel.STRICT).startedAt()), nowNanos, RETENTION_NANOS);
            writtenBytes.set(0);
        } else if (due != null && nowNanos - due.atNanos() >= due.retentionNanos()) {
            Duration forSql = call(store -> new StoreCompactor(store).sqlRetention());
            if (nowNanos - due.atNanos() < forSql.toNanos()) {
                mark = new Mark(due.revision(), due.atNanos(), forSql.toNanos());
                return;
            }
            mark = null;
            try {
                new StoreCompactor(store()).compact(due.revision());
            } catch (RefusedException | Unavailable _) {
                // Another node has compacted further, or the next compaction makes up for this one.
            }
        }
    }

    @Override
    public synchronized void close() {
        hasFailed = false;
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    private synchronized Store store() throws IOException {
        if (connection == null) {
            connection = address.connect(TIMEOUT);
        }
        return connection;
    }

    private <T> T call(Function<Store, T> request) throws IOException {
        addUser();
        try {
            return request.apply(store());
        } catch (Unavailable | AbortedException | RefusedException | IllegalStateException e) {
            markFailed();
            throw new IOException(e.getMessage(), e);
        } finally {
            removeUser();
        }
    }

    private synchronized void addUser() {
        users++;
    }

    private synchronized void markFailed() {
        hasFailed = true;
    }

    private synchronized void removeUser() {
        if (--users == 0 && hasFailed) {
            close();
        }
    }

    private Bytes counted(byte[] value) {
        countForReclaim(value);
        return Bytes.wrap(value);
    }

    private static byte @Nullable [] array(Optional<KeyValue> found) {
        return found.isEmpty() ? null : found.get().value().toArray();
    }

    static Bytes key(String name) {
        return Bytes.of(ROOT + name);
    }
}
