package io.headgate.ratelimit.usage;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Keeps one ledger up to date with its log, and appends after the ledger's head. Confined to one thread; blocks. */
final class UsageFollower {
    /** A pause between reads in which the store may have been restored without any request failing. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A restart skips one to four times this many positions. It is random, so that no two use the same position. */
    private static final long MIN_SKIP = 1 << 20;

    /** The evidence on whether the inbox comes from a backup. */
    private enum InboxOrigin {
        /** The log has not been read since a restore was possible, so its next entries may be from the backup too. */
        UNREAD,
        UNKNOWN,
        /** Since then the inbox was empty, the log was restarted, or an aggregator has appended a sum. */
        LIVE
    }

    private final UsageLog log;
    private final UsageLedger ledger;
    private final AggregationPolicy policy;
    private final SplittableRandom random;

    /** The entry at the ledger's head; null if unknown. */
    private @Nullable UsageEntry lastEntry;

    private InboxOrigin origin = InboxOrigin.UNREAD;
    private boolean hasRead;
    private boolean mayBeRestored;
    private long lastReadNanos;
    private long manifestVersion;

    UsageFollower(UsageLog log, UsageLedger ledger, AggregationPolicy policy) {
        this.log = log;
        this.ledger = ledger;
        this.policy = policy;
        random = new SplittableRandom(ledger.writer());
    }

    /** Returns a number that grows by one with each applied sum or checkpoint, which may mean a new manifest. */
    long manifestVersion() {
        return manifestVersion;
    }

    /** Makes the next read check that the log is still the one that the ledger has applied. */
    void suspectRestore() {
        mayBeRestored = true;
    }

    /** Returns whether the inbox may have batches that other processes had counted before a restore. */
    boolean isInboxSuspect() {
        return origin != InboxOrigin.LIVE;
    }

    void suspectInbox() {
        origin = InboxOrigin.UNREAD;
    }

    void observeEmptyInbox() {
        origin = InboxOrigin.LIVE;
    }

    /** Attempts to make all processes read the counts again, and then catches up. */
    void restartLog(long nowNanos) throws IOException {
        UsageCheckpoint now = ledger.checkpoint();
        long position = now.position() + random.nextLong(MIN_SKIP, 4 * MIN_SKIP);
        var moved = new UsageCheckpoint(position, now.counts(), now.resets(), now.writers());
        log.restart(ledger.period(), ledger.head(), moved, UsageEntry.Sum.claim(policy.id()));
        catchUp(nowNanos);
    }

    void catchUp(long nowNanos) throws IOException {
        long applied = ledger.head().position();
        boolean hasDiverged = hasDiverged(nowNanos);
        UsageTail tail = hasDiverged ? log.readAll(ledger.period()) : log.read(ledger.period(), applied);
        long advance = tail.head().position() - applied;
        if (origin == InboxOrigin.UNREAD || hasDiverged || advance < 0) {
            origin = InboxOrigin.UNKNOWN;
        } else if (advance >= MIN_SKIP || tail.entries().stream().anyMatch(UsageFollower::hasManifest)) {
            origin = InboxOrigin.LIVE;
        }
        apply(tail, nowNanos);
        hasRead = true;
        mayBeRestored = false;
        lastReadNanos = nowNanos;
    }

    /** Detects a restored log that has grown back to the ledger's position, and may merge the same batches later. */
    private boolean hasDiverged(long nowNanos) throws IOException {
        return (mayBeRestored || nowNanos - lastReadNanos >= GAP_NANOS)
                && lastEntry != null
                && log.differs(ledger.period(), ledger.head().position(), lastEntry);
    }

    /** Returns whether the entry was appended. Either way the ledger has then caught up with the log. */
    boolean append(UsageEntry entry, long nowNanos) throws IOException {
        return append(entry, Map.of(), nowNanos);
    }

    /** Appends an entry, and writes {@code others} under the same condition. */
    boolean append(UsageEntry entry, Map<String, byte[]> others, long nowNanos) throws IOException {
        if (!log.append(ledger.period(), ledger.head(), entry, others)) {
            catchUp(nowNanos);
            return false;
        }
        apply(new UsageTail(ledger.head().next(), /* checkpoint= */ null, List.of(entry)), nowNanos);
        if (ledger.isCheckpointDue()) {
            log.write(ledger.period(), ledger.checkpoint());
            catchUp(nowNanos);
        }
        return true;
    }

    private static boolean hasManifest(UsageEntry entry) {
        return entry instanceof UsageEntry.Sum sum && !sum.isClaim();
    }

    private void apply(UsageTail tail, long nowNanos) {
        ledger.apply(tail, nowNanos);
        if (tail.checkpoint() != null) {
            manifestVersion++;
            lastEntry = null;
        }
        for (UsageEntry entry : tail.entries()) {
            if (hasManifest(entry)) {
                manifestVersion++;
            }
            lastEntry = entry;
        }
        // The entries of the first read may be of any age.
        if (hasRead) {
            policy.observe(tail.entries(), nowNanos);
        } else if (tail.checkpoint() != null || tail.entries().stream().anyMatch(UsageEntry.Sum.class::isInstance)) {
            policy.presumeAggregator(nowNanos);
        }
    }
}
