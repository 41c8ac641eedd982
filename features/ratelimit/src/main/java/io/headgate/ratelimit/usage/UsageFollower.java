package io.headgate.ratelimit.usage;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Keeps one ledger up to date with its log, and appends after the ledger's head. Confined to one thread; blocks. */
final class UsageFollower {
    /** A pause between reads in which the store may have been restored without any request failing. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final UsageLog log;
    private final UsageLedger ledger;
    private final AggregationPolicy policy;

    /** The entry at the ledger's head; null if unknown. */
    private @Nullable UsageEntry lastEntry;

    private boolean hasRead;
    private boolean mayBeRestored;
    private long lastReadNanos;
    private long manifestVersion;

    UsageFollower(UsageLog log, UsageLedger ledger, AggregationPolicy policy) {
        this.log = log;
        this.ledger = ledger;
        this.policy = policy;
    }

    /** Returns a number that grows by one with each applied sum or checkpoint, which may mean a new manifest. */
    long manifestVersion() {
        return manifestVersion;
    }

    /** Makes the next read check that the log is still the one that the ledger has applied. */
    void suspectRestore() {
        mayBeRestored = true;
    }

    void catchUp(long nowNanos) throws IOException {
        UsagePeriod period = ledger.period();
        apply(
                hasDiverged(nowNanos)
                        ? log.readAll(period)
                        : log.read(period, ledger.head().position()),
                nowNanos);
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

    private void apply(UsageTail tail, long nowNanos) {
        ledger.apply(tail, nowNanos);
        if (tail.checkpoint() != null) {
            manifestVersion++;
            lastEntry = null;
        }
        for (UsageEntry entry : tail.entries()) {
            if (entry instanceof UsageEntry.Sum sum && !sum.isClaim()) {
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
