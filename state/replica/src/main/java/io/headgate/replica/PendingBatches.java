package io.headgate.replica;

import io.headgate.replica.protocol.BatchCodec;
import io.headgate.replica.protocol.BatchId;
import io.headgate.replica.protocol.CommandBatch.Content;
import io.headgate.store.Limits;
import io.headgate.store.Unavailable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Batches the commands of this member's clients and tracks them until they are applied. One batch is being filled; each
 * of the others is resent to the current leader until it is applied.
 *
 * <p>A pending batch ends in one of three ways: it is applied; a later batch of this member is applied, so that it
 * never will be; or it times out with an unknown outcome. Batches that this member created as the leader are also
 * abandoned when it loses leadership, because the next leader may decide differently.
 *
 * <p>Confined to the replica's thread.
 */
final class PendingBatches {
    /** The largest command; a log entry holds almost 16 MiB, and a peer frame 24 MiB. */
    static final int COMMAND_LIMIT_BYTES = Limits.MAX_COMMAND_BYTES;

    /** A batch is closed at this size, because a larger entry would delay those behind it. */
    static final int FULL_BYTES = 1 << 20;

    /** A batch is closed at this many items, each of which takes a few microseconds to apply. */
    static final int FULL_CONTENTS = 1_024;

    private final long origin;
    private final long maxHeapBytes;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long incarnation;
    private long sequence;
    private long failedCommands;

    /** The heap footprint of all pending commands. */
    private long heapBytes;

    private List<Content> contents = new ArrayList<>();
    private List<CompletableFuture<Object>> futures = new ArrayList<>();
    private int filledBytes;
    private long filledHeapBytes;

    /** A batch that waits to be applied. */
    static final class Waiting {
        final BatchId id;

        /** The sum of the sizes with which the items were added. */
        final int bytes;

        private final long heapBytes;
        private byte @Nullable [] encoded;

        final long deadlineNanos;

        /** Whether the batch is valid only while this member is the leader. */
        private final boolean isLeaders;

        /** Whether the batch has been proposed or forwarded, so that another member may have it. */
        boolean isSent;

        private final List<Content> contents;
        private final List<CompletableFuture<Object>> futures;

        private Waiting(
                BatchId id,
                List<Content> contents,
                int bytes,
                long heapBytes,
                List<CompletableFuture<Object>> futures,
                long deadlineNanos,
                boolean isLeaders) {
            this.id = id;
            this.contents = contents;
            this.bytes = bytes;
            this.heapBytes = heapBytes;
            this.futures = futures;
            this.deadlineNanos = deadlineNanos;
            this.isLeaders = isLeaders;
        }

        /** Returns the encoded items. Encoding is lazy, so that an unsent batch is in memory only once. */
        byte[] encoded() {
            if (encoded == null) {
                encoded = BatchCodec.encodeContents(contents);
            }
            return encoded;
        }
    }

    /** @param maxHeapBytes the limit on the heap footprint of pending commands, beyond which they are rejected */
    PendingBatches(long origin, long incarnation, long maxHeapBytes) {
        this.origin = origin;
        this.incarnation = incarnation;
        this.maxHeapBytes = maxHeapBytes;
    }

    /**
     * Adds an item to the open batch, or to a new one if that is full.
     *
     * @param bytes the item's approximate size
     * @param deadlineNanos the deadline for the open batch, if this call closes it
     * @param <R> as in {@link BatchExecution#replies}
     * @return the reply, which fails immediately if too much is in flight
     */
    @SuppressWarnings("unchecked") // the caller knows which type of reply its content has
    <R> CompletableFuture<R> add(Content content, int bytes, long deadlineNanos) {
        CompletableFuture<R> future = new CompletableFuture<>();
        if (bytes > COMMAND_LIMIT_BYTES) {
            future.completeExceptionally(new IllegalArgumentException(
                    "command: " + bytes + " bytes (expected: up to " + COMMAND_LIMIT_BYTES + ")"));
            return future;
        }
        long footprint = HeapFootprint.ofValue(bytes);
        if (heapBytes + footprint > maxHeapBytes) {
            failedCommands++;
            future.completeExceptionally(Unavailable.answer(
                    Unavailable.Reason.OVERLOADED,
                    /* definite= */ true,
                    heapBytes + " bytes of commands are in flight"));
            return future;
        }
        if (isFilling() && (filledBytes + bytes > FULL_BYTES || contents.size() >= FULL_CONTENTS)) {
            close(deadlineNanos);
        }
        contents.add(content);
        futures.add((CompletableFuture<Object>) future);
        fill(bytes, footprint);
        return future;
    }

    boolean isFilling() {
        return !contents.isEmpty();
    }

    private void fill(int bytes, long footprint) {
        filledBytes += bytes;
        filledHeapBytes += footprint;
        heapBytes += footprint;
    }

    /** Returns the heap footprint of all pending commands. */
    long heapBytes() {
        return heapBytes;
    }

    /** Returns the number of commands that were rejected or abandoned. */
    long failedCommands() {
        return failedCommands;
    }

    /** Returns the number of closed batches that are not applied yet. */
    int waiting() {
        return waiting.size();
    }

    /** Returns the closed batches that are not applied yet, in sequence order. */
    Iterable<Waiting> all() {
        return waiting;
    }

    /** Closes the open batch and queues it for sending. */
    void close(long deadlineNanos) {
        close(deadlineNanos, /* isLeaders= */ false);
    }

    /** Closes the open batch, if any, and queues the items as a separate batch that {@link #stopLeading} abandons. */
    void closeAsLeader(List<Content> items, int bytes, long deadlineNanos) {
        if (isFilling()) {
            close(deadlineNanos);
        }
        contents.addAll(items);
        items.forEach(content -> futures.add(new CompletableFuture<>()));
        fill(bytes, HeapFootprint.ofValue(bytes));
        close(deadlineNanos, /* isLeaders= */ true);
    }

    /** Abandons the batches that are valid only while this member is the leader. */
    void stopLeading() {
        for (Waiting batch : List.copyOf(waiting)) {
            if (batch.isLeaders) {
                waiting.remove(batch);
                fail(batch, Unavailable.Reason.LEADER_CHANGED, /* definite= */ false, "the leader changed");
            }
        }
    }

    private void close(long deadlineNanos, boolean isLeaders) {
        Waiting closed = new Waiting(
                new BatchId(origin, incarnation, ++sequence),
                contents,
                filledBytes,
                filledHeapBytes,
                futures,
                deadlineNanos,
                isLeaders);
        waiting.add(closed);
        empty();
    }

    private void empty() {
        contents = new ArrayList<>();
        futures = new ArrayList<>();
        filledBytes = 0;
        filledHeapBytes = 0;
    }

    /** Returns whether clients of this member wait for that batch. */
    boolean isWaiting(BatchId id) {
        if (id.origin() == origin) {
            for (Waiting batch : waiting) {
                if (batch.id.equals(id)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns a batch's items if it is the oldest pending one, otherwise null. Batches are applied in order. */
    @Nullable
    List<Content> contents(BatchId id) {
        Waiting first = waiting.peek();
        return first != null && first.id.equals(id) ? first.contents : null;
    }

    /**
     * Fails the batches up to {@code last} with an unknown outcome, after a snapshot was installed. The snapshot
     * records this member's last applied batch, but neither the replies nor which earlier batches were applied.
     */
    void installed(BatchId last) {
        while (!waiting.isEmpty() && !waiting.element().id.isAfter(last)) {
            fail(waiting.remove(), Unavailable.Reason.LEADER_CHANGED, /* definite= */ false, "the outcome is unknown");
        }
    }

    long incarnation() {
        return incarnation;
    }

    /** Continues in a higher incarnation. The closed batches of the previous one fail with an unknown outcome. */
    void restartAs(long higherIncarnation) {
        incarnation = higherIncarnation;
        installed(new BatchId(origin, higherIncarnation, /* sequence= */ 0));
    }

    /**
     * Completes a local batch that was chosen, and fails the earlier ones that it has overtaken.
     *
     * @param replies null if the batch was skipped, as a duplicate or because it was overtaken
     */
    void applied(BatchId id, @Nullable List<?> replies) {
        if (id.incarnation() != incarnation) {
            return;
        }
        while (!waiting.isEmpty() && waiting.element().id.sequence() < id.sequence()) {
            fail(
                    waiting.remove(),
                    Unavailable.Reason.LEADER_CHANGED,
                    /* definite= */ true,
                    "overtaken by a later batch");
        }
        if (!waiting.isEmpty() && waiting.element().id.equals(id) && replies != null) {
            Waiting done = waiting.remove();
            heapBytes -= done.heapBytes;
            for (int i = 0; i < replies.size(); i++) {
                done.futures.get(i).complete(replies.get(i));
            }
        }
    }

    /** Fails the batches whose deadline has passed. */
    void expire(long nowNanos) {
        while (!waiting.isEmpty() && waiting.element().deadlineNanos - nowNanos <= 0) {
            Waiting late = waiting.remove();
            fail(late, Unavailable.Reason.TIMEOUT, /* definite= */ !late.isSent, "not applied in time");
        }
    }

    /** Fails all commands. The failure is definite only for those that have not been sent. */
    void stop(Unavailable.Reason reason, String why) {
        List<CompletableFuture<Object>> filling = futures;
        heapBytes -= filledHeapBytes;
        empty();
        filling.forEach(future -> future.completeExceptionally(Unavailable.answer(reason, /* definite= */ true, why)));
        while (!waiting.isEmpty()) {
            Waiting given = waiting.remove();
            fail(given, reason, /* definite= */ !given.isSent, why);
        }
    }

    private void fail(Waiting batch, Unavailable.Reason reason, boolean definite, String why) {
        heapBytes -= batch.heapBytes;
        failedCommands += batch.futures.size();
        for (CompletableFuture<Object> future : batch.futures) {
            future.completeExceptionally(Unavailable.answer(reason, definite, why));
        }
    }
}
