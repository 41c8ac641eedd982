package io.headgate.ratelimit.usage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Delivers one ledger's counts to the inbox, and checks that they leave it. Confined to one thread; blocks. */
final class InboxWriter {
    /** A writer pauses when a batch has waited this long, which bounds the size of the inbox. */
    static final long OVERDUE_SECONDS = 5;

    private static final int MAX_BATCHES_PER_WRITE = UsageLedger.MAX_BATCH_KEYS / InboxBatch.MAX_KEYS;

    private final UsageLedger ledger;
    private final UsageInbox inbox;

    /** The batches of a write whose outcome is unknown. It is repeated unchanged. */
    private final List<InboxBatch> unconfirmed = new ArrayList<>();

    private long sequence;

    /** The last batch that was delivered; null once it is known to be in the log. */
    private InboxBatch.@Nullable Id newest;

    /** The batch that is being timed. Timing one at a time saves a read in most rounds. */
    private InboxBatch.@Nullable Id timed;

    private long timedSinceNanos;

    InboxWriter(UsageLedger ledger, UsageInbox inbox) {
        this.ledger = ledger;
        this.inbox = inbox;
    }

    /** Returns whether any batch may not have reached the log yet. */
    boolean isWaiting() {
        return newest != null || !unconfirmed.isEmpty();
    }

    /** Delivers the counts that the ledger has collected, and returns whether there were any. */
    boolean submit(long nowNanos) throws IOException {
        long before = sequence;
        flush(nowNanos);
        for (Map<UsageKey, Long> counts = ledger.takeForInbox(); !counts.isEmpty(); counts = ledger.takeForInbox()) {
            var id = new InboxBatch.Id(ledger.head().position(), ledger.writer(), ++sequence);
            unconfirmed.add(new InboxBatch(id, counts));
            if (unconfirmed.size() == MAX_BATCHES_PER_WRITE) {
                flush(nowNanos);
            }
        }
        flush(nowNanos);
        return sequence != before;
    }

    /** Delivers the batches that have already been taken from the ledger. */
    void flush(long nowNanos) throws IOException {
        if (unconfirmed.isEmpty()) {
            return;
        }
        inbox.add(unconfirmed);
        newest = unconfirmed.getLast().id();
        unconfirmed.clear();
        if (timed == null) {
            timed = newest;
            timedSinceNanos = nowNanos;
        }
    }

    /** Stops waiting if the last batch has left the inbox. A writer's batches are merged in order. */
    void checkMerged() throws IOException {
        if (newest != null && !inbox.contains(newest)) {
            newest = null;
            timed = null;
        }
    }

    /** Returns whether a batch has been in the inbox for too long. */
    boolean checkOverdue(long nowNanos) throws IOException {
        if (timed == null || nowNanos - timedSinceNanos < TimeUnit.SECONDS.toNanos(OVERDUE_SECONDS)) {
            return false;
        }
        if (inbox.contains(timed)) {
            return true;
        }
        timed = newest;
        timedSinceNanos = nowNanos;
        return false;
    }
}
