package io.headgate.delivery.engine;

import static io.headgate.delivery.engine.EngineContext.MILLISECOND;
import static io.headgate.delivery.engine.EngineContext.SECOND;

import io.headgate.base.ErrorText;
import io.headgate.delivery.model.DeliveryNotice;
import io.headgate.events.EventCommand;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.SenderEntry;
import io.headgate.events.SyncResult;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One registration of a sender: Join, a series of Syncs, and Leave or expiry.
 *
 * <pre>
 * holder    sends Sync |--------------- 7.5 s ---------------| starts no more attempts
 * store                   applies it
 * observer                   sees the renewal |--------------- 8 s ---------------| expires the holder
 * </pre>
 *
 * The half second covers clocks that are each up to 3% wrong. No wall clock is involved.
 */
final class SenderLease {
    private static final long LEASE_NANOS = 8 * SECOND;
    private static final long HELD_NANOS = LEASE_NANOS - 500 * MILLISECOND;
    private static final long RENEWAL_NANOS = 2 * SECOND;

    /** The time between Syncs under load. A crash repeats about this much of the deliveries. */
    private static final long COMMIT_NANOS = 100 * MILLISECOND;

    /** A Sync without a result is repeated after this time, because the store's timeout may be longer than a lease. */
    private static final long REPEAT_NANOS = 3 * SECOND;

    private static final long RETRY_NANOS = 250 * MILLISECOND;
    private static final long JOIN_RETRY_NANOS = SECOND;

    private final EngineContext context;
    private final EventCommand.Join join;
    private final Consumer<SyncBatch> filler;
    private final BiConsumer<EventCommand.Sync, SyncResult> listener;
    private final EngineContext.Wakeup wakeup;
    private final SenderPeers peers = new SenderPeers();

    /** 0 until Join has succeeded. */
    private long sender;

    private long sequence;
    private EventCommand.@Nullable Sync inFlight;
    private long startedNanos;
    private long succeededNanos;
    private long validUntilNanos;

    /** When the next Sync is wanted, once the one in flight has its result. */
    private long nextNanos;

    private boolean isBriefSyncSupported;
    private boolean isLossReported;
    private boolean isLeaving;
    private boolean hasEnded;
    private String storeError = "";

    /**
     * Begins to join.
     *
     * @param filler adds the commits and claims to each Sync
     * @param listener receives each Sync's result once
     */
    SenderLease(
            EngineContext context,
            String node,
            Consumer<SyncBatch> filler,
            BiConsumer<EventCommand.Sync, SyncResult> listener) {
        this.context = context;
        this.filler = filler;
        this.listener = listener;
        join = new EventCommand.Join(node, context.random.nextLong());
        wakeup = context.wakeup(this::send);
        wakeup.within(0);
    }

    long sender() {
        return sender;
    }

    /** Returns all registered senders, as of the latest Sync. */
    List<SenderEntry> senders() {
        return peers.registered();
    }

    /** Records that the store has format 3. Finding that out with a Sync would delay a renewal. */
    void allowBriefSync() {
        isBriefSyncSupported = true;
    }

    boolean isValid() {
        return context.nowNanos < validUntilNanos && !hasEnded;
    }

    /** Returns whether the sender has left, has given up leaving, or was expired. */
    boolean hasEnded() {
        return hasEnded;
    }

    String storeError() {
        return storeError;
    }

    /** Requests a Sync as soon as the time between Syncs allows. */
    void syncSoon() {
        syncAt(startedNanos + COMMIT_NANOS);
    }

    /** Requests a Sync right after the one in flight. */
    void syncNow() {
        syncAt(context.nowNanos);
    }

    /** Releases the lease. The caller starts no more attempts. */
    void leave() {
        if (sender == 0) {
            end();
        } else if (!isLeaving) {
            isLeaving = true;
            context.submit(new EventCommand.Leave(sender), _ -> end(), _ -> end());
        }
    }

    /** Marks this lease as the successor of a lost one. The delay keeps a store that rejects it from a busy loop. */
    void followLoss() {
        isLossReported = true;
        wakeup.cancel();
        wakeup.within(JOIN_RETRY_NANOS);
    }

    void end() {
        hasEnded = true;
    }

    private void syncAt(long nanos) {
        nextNanos = Math.min(nextNanos, nanos);
        if (sender != 0 && inFlight == null) {
            wakeup.noLaterThan(nextNanos);
        }
    }

    private void send() {
        if (isLeaving || hasEnded) {
            return;
        }
        if (sender == 0) {
            context.submit(join, this::joined, failure -> retry(failure, JOIN_RETRY_NANOS));
            return;
        }
        if (sequence > 1 && !isValid()) {
            reportLoss("The store has not renewed this node's lease in time.");
        }
        EventCommand.Sync sync = inFlight == null ? nextSync() : inFlight;
        inFlight = sync;
        long sentNanos = context.nowNanos;
        context.submit(
                isBriefSyncSupported ? peers.abbreviate(sync) : sync,
                result -> synced(sync, sentNanos, result),
                failure -> failed(sync, failure));
        wakeup.cancel();
        wakeup.within(REPEAT_NANOS);
    }

    private void joined(long id) {
        sender = id;
        send();
    }

    private EventCommand.Sync nextSync() {
        startedNanos = context.nowNanos;
        nextNanos = startedNanos + RENEWAL_NANOS;
        var batch = new SyncBatch();
        filler.accept(batch);
        return new EventCommand.Sync(sender, ++sequence, batch.commits, expired(), batch.claims);
    }

    private boolean isOpen(EventCommand.Sync sync) {
        return inFlight != null && sync.sequence() == sequence && !isLeaving;
    }

    private void synced(EventCommand.Sync sync, long sentNanos, SyncResult result) {
        if (!isOpen(sync)) {
            return;
        }
        inFlight = null;
        storeError = "";
        validUntilNanos = sentNanos + HELD_NANOS;
        if (isLossReported && isValid()) {
            isLossReported = false;
            context.report(DeliveryNotice.Kind.LEASE_REGAINED, "", "This node's lease is renewed; it delivers again.");
        }
        observe(result.senders());
        wakeup.cancel();
        syncAt(expired().isEmpty() ? nextNanos : context.nowNanos);
        listener.accept(sync, result);
    }

    private void failed(EventCommand.Sync sync, Throwable failure) {
        if (!isOpen(sync)) {
            return;
        }
        if (EventStoreRejection.isUnsupported(failure)) {
            isBriefSyncSupported = false;
            retry(failure, RETRY_NANOS);
        } else if (failure instanceof EventStoreRejection rejection
                && (rejection.reason() == EventStoreRejection.Reason.SENDER_EXPIRED
                        || rejection.reason() == EventStoreRejection.Reason.INVALID)) {
            reportLoss("The store has ended this node's lease (" + ErrorText.of(rejection) + ").");
            end();
        } else {
            retry(failure, RETRY_NANOS);
        }
    }

    private void retry(Throwable failure, long delayNanos) {
        storeError = ErrorText.of(failure);
        wakeup.within(delayNanos);
    }

    private void reportLoss(String cause) {
        if (!isLossReported) {
            isLossReported = true;
            context.report(DeliveryNotice.Kind.LEASE_LOST, "", cause + " It delivers nothing until it has a lease.");
        }
    }

    /** Time in which this sender could not reach the store does not count, because the others may not have either. */
    private void observe(List<SenderEntry> senders) {
        long elapsed = Math.min(context.nowNanos - succeededNanos, REPEAT_NANOS);
        succeededNanos = context.nowNanos;
        peers.observe(sender, senders, elapsed);
        nextNanos = Math.min(nextNanos, context.nowNanos + LEASE_NANOS - peers.longestUnchangedNanos());
    }

    private List<SenderEntry> expired() {
        return peers.unchangedFor(LEASE_NANOS);
    }
}
