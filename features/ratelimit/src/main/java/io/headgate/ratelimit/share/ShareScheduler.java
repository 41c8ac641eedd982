package io.headgate.ratelimit.share;

import io.headgate.store.Event;
import io.headgate.store.WatchRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs the steps of a {@link ShareSync} that watch events or a poll have made necessary. Confined to one thread; the
 * listeners of its watches may run on any.
 */
final class ShareScheduler {
    /** A poll only makes up for a missed event, so one is skipped for each so many bytes of the grant. */
    private static final int GRANT_BYTES_PER_POLL = 4 << 10;

    private static final int MAX_SKIPPED_POLLS = 9;

    /** With more nodes, the divider collects reports for {@link #BATCH_NANOS} instead of reacting to each. */
    private static final int MAX_UNBATCHED_NODES = 16;

    private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ShareSync sync;
    private final BiConsumer<WatchRequest, Consumer<List<Event>>> watch;
    private final Consumer<WatchRequest> cancel;
    private final LongSupplier nanoTime;
    private final AtomicBoolean hasGrant = new AtomicBoolean();
    private final AtomicBoolean hasBan = new AtomicBoolean();
    private int pollsToSkip;
    private long dividedNanos;

    /** @param watch starts a watch, unless it is running */
    ShareScheduler(
            String node,
            ShareSync sync,
            BiConsumer<WatchRequest, Consumer<List<Event>>> watch,
            Consumer<WatchRequest> cancel,
            LongSupplier nanoTime) {
        this.sync = sync;
        this.watch = watch;
        this.cancel = cancel;
        this.nanoTime = nanoTime;
        watch.accept(WatchRequest.of(ShareSync.given(node), 0), _ -> hasGrant.set(true));
        watch.accept(WatchRequest.of(BanSync.COUNTER, 0), _ -> hasBan.set(true));
    }

    void run(boolean isPoll) {
        sync.report();
        if (hasGrant.getAndSet(false) || (isPoll && pollsToSkip-- == 0)) {
            // If the read fails, the next poll repeats it.
            pollsToSkip = 0;
            pollsToSkip = Math.min(sync.readGrant() / GRANT_BYTES_PER_POLL, MAX_SKIPPED_POLLS);
        }
        if (hasBan.getAndSet(false) || isPoll) {
            sync.readBans();
        }
        if (isPoll || isDivisionDue()) {
            divide();
        }
    }

    private boolean isDivisionDue() {
        return (sync.records().hasChanges() || sync.hasDeferred())
                && (sync.records().size() <= MAX_UNBATCHED_NODES || nanoTime.getAsLong() - dividedNanos >= BATCH_NANOS);
    }

    private void divide() {
        if (sync.divideChanges()) {
            ShareRecords.WATCHES.forEach(request -> watch.accept(request, sync.records()::changed));
        } else {
            ShareRecords.WATCHES.forEach(cancel);
            sync.records().invalidate();
        }
        dividedNanos = nanoTime.getAsLong();
    }
}
