package io.headgate.cache.disk;

import io.headgate.cache.disk.TierHealth.Problem;
import io.headgate.cache.policy.Freshness;
import io.headgate.cache.policy.StoredHead;
import io.headgate.cache.purge.PurgeLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.Collections;
import java.util.Iterator;

/**
 * Finds the files that can never be served again, because they are purged, expired or damaged. A pass reads the
 * metadata of every file at a fixed pace. Purges during a pass cause one more. Confined to the writer.
 */
final class FileSweep {
    private final TierDirectory directory;
    private final PurgeLog purges;
    private final TierHealth health;
    private final DiskEnvironment environment;

    private Iterator<EntryName> remaining = Collections.emptyIterator();

    /** The sequence at the start of the last pass. The first pass deletes what an earlier process has left. */
    private long sweptSequence = -1;

    private long startedNanos;

    FileSweep(TierDirectory directory, PurgeLog purges, TierHealth health, DiskEnvironment environment) {
        this.directory = directory;
        this.purges = purges;
        this.health = health;
        this.environment = environment;
    }

    /** Continues the pass, or starts one if it is due. */
    void step(FileIndex index, TierFiles files) {
        if (!index.isComplete()) {
            return;
        }
        long now = environment.nowNanos();
        if (!remaining.hasNext()
                && (purges.sequence() != sweptSequence || now - startedNanos >= DiskLimits.SWEEP_INTERVAL_NANOS)) {
            sweptSequence = purges.sequence();
            startedNanos = now;
            remaining = index.names();
        }
        for (int i = 0; i < DiskLimits.SWEEP_FILES && remaining.hasNext(); i++) {
            EntryName name = remaining.next();
            if (index.contains(name) && isUseless(name)) {
                files.removeKey(index, name.keyId());
            }
            if (environment.nowNanos() - now >= DiskLimits.SWEEP_NANOS) {
                return;
            }
        }
    }

    private boolean isUseless(EntryName name) {
        try (FileChannel file = FileChannel.open(directory.file(name))) {
            EntryFormat.Metadata stored = EntryFormat.readMetadata(file, purges.epoch());
            return stored.purgeSequence() > purges.sequence()
                    || stored.isPurged(purges)
                    || (stored.head() != null && isExpired(stored.head()));
        } catch (DamagedFileException _) {
            health.damaged.increment();
            return true;
        } catch (NoSuchFileException _) {
            return true;
        } catch (IOException e) {
            health.fail(Problem.READ, e);
            return true; // It may have been purged.
        }
    }

    private boolean isExpired(StoredHead head) {
        long now = environment.wallClockMillis().getAsLong();
        Freshness freshness = head.freshness();
        return !head.hasValidator()
                && !freshness.isFresh(now)
                && !freshness.mayServeWhileRevalidating(now)
                && !freshness.mayServeOnError(now);
    }
}
