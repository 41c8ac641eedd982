package io.headgate.cache.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.disk.DiskEnvironment.Volume;
import io.headgate.cache.memory.BodyMemory;
import io.headgate.cache.purge.PurgeLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A tier on real files whose threads, clock and free space the test controls. Confined to the test's thread. */
final class SteppedTier implements AutoCloseable {
    static final int BLOCK = 4096;
    static final long MEMORY = 8 << 20;
    static final long LARGE_DISK = 64 << 20;
    static final long VOLUME = 1L << 30;

    final BodyMemory memory = new BodyMemory(MEMORY);
    final List<String> problems = new ArrayList<>();
    final List<String> removedElsewhere = new ArrayList<>();
    final Queue<Runnable> reads = new ArrayDeque<>();
    final DiskTier tier;
    DiskEnvironment.FreeSpace free = () -> VOLUME;

    private final Queue<Runnable> writes = new ArrayDeque<>();
    private long nanos;
    private boolean runsNextWrite;

    SteppedTier(Path directory, PurgeLog purges, boolean isWritable, long maxBytes, long heapBytes) {
        var environment = new DiskEnvironment(
                reads::add,
                this::submit,
                () -> nanos,
                () -> nanos / 1_000_000,
                heapBytes,
                _ -> new Volume(VOLUME, BLOCK, () -> free.bytes()));
        tier = new DiskTier(directory, maxBytes, memory, purges, isWritable, problems::add, environment);
        tier.onRemovedElsewhere(removedElsewhere::add);
    }

    /** Returns a tier that has not touched its directory yet. */
    static SteppedTier starting(Path directory, PurgeLog purges) {
        return new SteppedTier(directory, purges, /* isWritable= */ true, LARGE_DISK, 1L << 30);
    }

    static SteppedTier indexed(Path directory, PurgeLog purges) {
        return starting(directory, purges).settle();
    }

    static SteppedTier successor(Path directory, PurgeLog purges) {
        return new SteppedTier(directory, purges, /* isWritable= */ false, LARGE_DISK, 1L << 30);
    }

    private void submit(Runnable task) {
        writes.add(task);
        if (runsNextWrite) {
            runsNextWrite = false;
            step(writes.size());
        }
    }

    /** Calls a method of the tier that waits for the writer. */
    void await(Runnable call) {
        runsNextWrite = true;
        call.run();
    }

    /** Runs up to that many of the writer's tasks. */
    void step(int tasks) {
        for (int i = 0; i < tasks && !writes.isEmpty(); i++) {
            writes.remove().run();
        }
    }

    SteppedTier settle() {
        step(100_000);
        assertThat(writes).isEmpty();
        return this;
    }

    void maintain() {
        tier.maintain();
        settle();
    }

    void advance(Duration time) {
        nanos += time.toNanos();
    }

    void save(String key, String body) {
        save(TestEntries.entry(memory, key, body, 0));
    }

    /** Saves an entry, and releases the caller's reference. */
    void save(DiskEntry entry) {
        tier.save(entry, () -> true);
        entry.releaseBody();
    }

    /** Returns the entry's body, or null for a miss. */
    @Nullable
    String load(String key) {
        return TestEntries.consume(loadEntry(key));
    }

    @Nullable
    DiskEntry loadEntry(String key) {
        List<@Nullable DiskEntry> results = new ArrayList<>();
        tier.load(TestEntries.key(key), results::add);
        while (results.isEmpty()) {
            (reads.isEmpty() ? writes : reads).remove().run();
        }
        assertThat(results).hasSize(1);
        return results.getFirst();
    }

    @Override
    public void close() {
        await(tier::close);
        settle();
        assertThat(memory.usedBytes()).as("bodies that were not released").isZero();
    }
}
