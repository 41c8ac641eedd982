package io.headgate.replica;

import io.headgate.consensus.PaxosEffect;
import io.headgate.consensus.PaxosInput;
import io.headgate.consensus.SnapshotPart;
import io.headgate.disk.DiskException;
import io.headgate.log.Checkpoint;
import io.headgate.log.CheckpointHeader;
import io.headgate.log.CheckpointReceiver;
import io.headgate.log.CheckpointStore;
import io.headgate.log.CheckpointWriter;
import io.headgate.log.CorruptCheckpointException;
import io.headgate.replica.policy.StoreCapacity;
import io.headgate.replica.protocol.CheckpointParts;
import io.headgate.replica.protocol.MalformedDataException;
import io.headgate.store.Unavailable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes, sends and receives the checkpoint file of the formats before {@code ClusterFormats.PAGED}, which holds the
 * whole state as a stream. It is needed while the cluster has members of older releases, or its format is held.
 *
 * <p>A worker reads the state a few chunks at a time, and the replica's thread writes them. That speeds up when the
 * log grows fast, so that the checkpoint is complete well before the next one is due. Confined to the replica's thread.
 */
final class StreamCheckpointer {
    /** The delay before retrying on a full disk. A failed attempt may cost as much as a whole checkpoint. */
    private static final long RETRY_NANOS = 5_000_000_000L;

    /** The checkpoint is synced after this much, or after one larger step, because the log's syncs wait behind it. */
    private static final long SYNC_BYTES = 1 << 20;

    /** The most that one step reads and writes. */
    private static final long MAX_STEP_BYTES = 4 << 20;

    private final ReplicaSettings settings;
    private final AppliedState state;
    private final ApplyQueue queue;
    private final CheckpointStore checkpoints;
    private final MemberStorage storage;
    private final MemberEnvironment environment;
    private final Consumer<PaxosInput> consensus;

    /** The payload bytes applied since a checkpoint was last due. */
    private long bytesSinceBegin;

    /** The slot that the newest checkpoint has to cover, however little the log has grown; 0 when one does. */
    private long uncoveredSlot;

    private @Nullable Writing writing;
    private @Nullable CheckpointReceiver receiving;
    private long receivingSlot;
    private long receivedEnd;
    private @Nullable CheckpointParts serving;

    /** Whether a complete checkpoint is replacing the previous one. No other may start until it has. */
    private boolean isFinishing;

    /**
     * Whether the log has released its reserve because a checkpoint found the disk full. The log reclaims it when a
     * checkpoint succeeds, or when the page file takes over.
     */
    private boolean isReserveReleased;

    /** The time of the next attempt. Valid only while {@link #isReserveReleased}. */
    private long retryAtNanos;

    /** A checkpoint that is being written. */
    private static final class Writing {
        final CheckpointWriter writer;
        final AppliedStateCodec stream;
        final List<CompletableFuture<Void>> futures = new ArrayList<>();

        /** The checkpoint bytes to write per byte of log growth. */
        final long pace;

        /** The bytes that remain to be written to keep that pace. */
        long owedBytes;

        long unsyncedBytes;

        /** Whether a worker is using the stream. */
        boolean isReading;

        Writing(CheckpointWriter writer, AppliedStateCodec stream, long pace) {
            this.writer = writer;
            this.stream = stream;
            this.pace = pace;
        }

        /** Reads chunks of at least this size together. Blocks. Returns none if a page is damaged. */
        List<ByteBuffer> read(long bytes) {
            List<ByteBuffer> chunks = new ArrayList<>();
            try {
                do {
                    chunks.add(stream.nextChunk());
                } while (stream.hasMore() && (long) chunks.size() * AppliedStateCodec.CHUNK_BYTES < bytes);
                return Collections.unmodifiableList(chunks);
            } catch (Unavailable _) {
                return List.of();
            }
        }

        /** Closes the stream, unless a worker is using it: the worker's completion does so then. */
        void release() {
            if (!isReading) {
                stream.close();
            }
        }

        void fail(Unavailable.Reason reason, String why) {
            futures.forEach(
                    future -> future.completeExceptionally(Unavailable.answer(reason, /* definite= */ true, why)));
        }
    }

    StreamCheckpointer(
            ReplicaSettings settings,
            AppliedState state,
            ApplyQueue queue,
            CheckpointStore checkpoints,
            MemberStorage storage,
            MemberEnvironment environment,
            Consumer<PaxosInput> consensus) {
        this.settings = settings;
        this.state = state;
        this.queue = queue;
        this.checkpoints = checkpoints;
        this.storage = storage;
        this.environment = environment;
        this.consensus = consensus;
    }

    /** Records the payload size of an applied entry. */
    void applied(int payloadBytes) {
        bytesSinceBegin += payloadBytes;
        if (writing != null) {
            writing.owedBytes += writing.pace * payloadBytes;
        }
    }

    /** To be called about every second: writes a checkpoint of this state if one is due. */
    void maintain() {
        boolean isMissed = isReserveReleased ? retryAtNanos - environment.nanoTime() <= 0 : uncoveredSlot > 0;
        if ((isMissed || bytesSinceBegin > bytesBetween()) && writing == null) {
            bytesSinceBegin = 0;
            var _ = request();
        }
    }

    /**
     * Returns the log growth between checkpoints. It scales with the state, so that checkpoints cost no more than the
     * log does. It is capped because a start loads these entries into the heap, which the store also needs.
     */
    private long bytesBetween() {
        long storeBytes = state.keyspace().storeBytes();
        long maxBytes = settings.consensus().limits().logBytes() / 2;
        long wanted = Math.max(settings.checkpointBytes(), storeBytes);
        return Math.min(
                Math.min(wanted, maxBytes),
                StoreCapacity.legacyLogBytes(storeBytes, environment.heap().maxBytes()));
    }

    /** Writes a checkpoint to cover an applied entry that can no longer be read from the log. */
    void replaceUnreadable(long slot) {
        // After a full disk, maintain tries it again.
        if (writing == null && !isFinishing && !isReserveReleased) {
            environment.warn(unreadable(slot));
            var _ = request();
        }
    }

    /** Ensures that a checkpoint will cover the current slot, even if one of an earlier slot is in progress. */
    void cover() {
        uncoveredSlot = state.slot();
        var _ = request();
    }

    static String unreadable(long slot) {
        return "slot " + slot + " of the log cannot be read; writing a checkpoint to replace it. Check the disk.";
    }

    /** Writes a checkpoint of the current state, or joins the one that is being written. */
    CompletableFuture<Void> request() {
        CompletableFuture<Void> future = new CompletableFuture<>();
        queue.betweenSlots(() -> begin(future));
        return future;
    }

    private void begin(CompletableFuture<Void> future) {
        if (receiving != null && !isFinishing && state.slot() >= receivingSlot) {
            // The sender has stopped, and this member has caught up from the log.
            abortReceiving();
        }
        boolean isWritable =
                state.slot() > 0 && state.isConsistent() && !state.isPaged() && !isOlderThanOwn(state.slot());
        if (receiving != null || isFinishing || !isWritable) {
            future.completeExceptionally(Unavailable.answer(
                    Unavailable.Reason.OVERLOADED, /* definite= */ true, "the member has no state to checkpoint yet"));
            return;
        }
        try {
            Writing current = writing == null ? write() : writing;
            writing = current;
            current.futures.add(future);
        } catch (DiskException full) {
            releaseReserve();
            future.completeExceptionally(Unavailable.answer(
                    Unavailable.Reason.DISK, /* definite= */ true, String.valueOf(full.getMessage())));
        }
    }

    private Writing write() {
        CheckpointHeader header = AppliedStateCodec.header(storage.clusterId(), state);
        long pace = Math.ceilDiv(2 * state.keyspace().storeBytes(), Math.max(1, bytesBetween()));
        var begun = new Writing(checkpoints.write(header), AppliedStateCodec.of(state), pace);
        scheduleNextStep(begun);
        return begun;
    }

    private void scheduleNextStep(Writing current) {
        if (current.unsyncedBytes < Math.min(SYNC_BYTES, settings.checkpointBytes())) {
            environment.after(0, "checkpoint", () -> readChunks(current));
        } else {
            current.unsyncedBytes = 0;
            current.writer.sync(() -> scheduleNextStep(current));
        }
    }

    private void readChunks(Writing current) {
        if (writing != current) {
            return;
        }
        current.isReading = true;
        long bytes = Math.min(current.owedBytes, MAX_STEP_BYTES);
        environment.offload(() -> current.read(bytes), chunks -> {
            current.isReading = false;
            if (writing != current) {
                current.release();
            } else if (chunks.isEmpty()) {
                current.writer.abort();
                finished(current, new CheckpointWriter.End.Failed("the page file is damaged"));
            } else {
                writeChunks(current, chunks);
            }
        });
    }

    private void writeChunks(Writing current, List<ByteBuffer> chunks) {
        try {
            chunks.forEach(current.writer::add);
            long bytes = (long) chunks.size() * AppliedStateCodec.CHUNK_BYTES;
            current.unsyncedBytes += bytes;
            current.owedBytes = Math.max(0, current.owedBytes - bytes);
            if (current.stream.hasMore()) {
                scheduleNextStep(current);
            } else {
                isFinishing = true;
                current.writer.finish(end -> finished(current, end));
            }
        } catch (DiskException full) {
            current.writer.abort();
            releaseReserve();
            finished(current, new CheckpointWriter.End.Failed(String.valueOf(full.getMessage())));
        }
    }

    /** Deletes the checkpoint file, which a commit of the page file has made obsolete. */
    void deleteCheckpoint() {
        if (!isFinishing) {
            abortReceiving();
            abortWriting();
            serving = null;
            checkpoints.delete();
        }
    }

    /** Abandons the checkpoint in progress before the disk is closed. The next start deletes the partial file. */
    void stop(String why) {
        Writing left = writing;
        if (left != null && !isFinishing) {
            writing = null;
            left.release();
            left.fail(Unavailable.Reason.STOPPED, why);
        }
    }

    private void releaseReserve() {
        storage.releaseReserve();
        isReserveReleased = true;
        retryAtNanos = environment.nanoTime() + RETRY_NANOS;
    }

    /**
     * Stops retrying a checkpoint that found the disk full, and returns its reserve to the log. The log needs that
     * reserve to move on to the paged format.
     */
    void cancelRetry() {
        if (isReserveReleased) {
            isReserveReleased = false;
            storage.reclaimReserve();
        }
    }

    private void truncate(Checkpoint durable) {
        storage.truncate(durable.header().slot());
        isReserveReleased = false;
        if (durable.header().slot() >= uncoveredSlot) {
            uncoveredSlot = 0;
        }
    }

    private void finished(Writing done, CheckpointWriter.End end) {
        isFinishing = false;
        if (writing == done) {
            writing = null;
        }
        done.release();
        switch (end) {
            case CheckpointWriter.End.Durable(var checkpoint) -> {
                truncate(checkpoint);
                consensus.accept(new PaxosInput.Compacted(checkpoint.header().slot()));
                done.futures.forEach(future -> future.complete(null));
            }
            case CheckpointWriter.End.Failed(var reason) -> done.fail(Unavailable.Reason.DISK, reason);
        }
    }

    // Sending a snapshot.

    /** Provides a part of the newest checkpoint. If none is readable, writes one for the request's next retry. */
    void read(PaxosEffect.ReadSnapshot wanted, Consumer<SnapshotPart> reply) {
        Checkpoint newest = checkpoints.newest().orElse(null);
        if (newest == null) {
            var _ = request();
            return;
        }
        if (serving == null || serving.checkpoint().header().slot() != wanted.slot()) {
            serving = new CheckpointParts(newest, AppliedStateCodec.membership(newest));
        }
        try {
            reply.accept(serving.at(wanted.offset()));
        } catch (CorruptCheckpointException _) {
            serving = null;
            var _ = request();
        }
    }

    // Receiving a snapshot.

    void store(SnapshotPart part) {
        try {
            stored(part, storePart(part));
        } catch (DiskException | MalformedDataException e) {
            abortReceiving();
            stored(part, 0);
        }
    }

    /** Stores a part. Returns the offset of the next one, or -1 if the result is reported asynchronously. */
    private long storePart(SnapshotPart part) {
        if (isFinishing) {
            return 0;
        }
        if (part.offset() == 0) {
            abortReceiving();
            abortWriting();
            CheckpointParts.First first = CheckpointParts.decodeFirst(part.bytes());
            if (isOlderThanOwn(first.header().slot())) {
                throw new MalformedDataException(
                        "checkpoint of slot " + first.header().slot() + " is older than the current one");
            }
            receiving = checkpoints.receive(first.header(), first.totals());
            receivingSlot = part.slot();
            receivedEnd = part.bytes().size();
        } else if (receiving == null || receivingSlot != part.slot() || part.offset() != receivedEnd) {
            return receivingSlot == part.slot() && receiving != null ? receivedEnd : 0;
        } else if (receiving.accept(CheckpointParts.decodeChunk(part.bytes())) == CheckpointReceiver.Receipt.TAKEN) {
            receivedEnd += part.bytes().size();
        } else {
            return receivedEnd;
        }
        if (part.isLast()) {
            CheckpointReceiver done = receiving;
            isFinishing = true;
            done.finish(end -> {
                isFinishing = false;
                if (receiving == done) {
                    receiving = null;
                }
                stored(part, end instanceof CheckpointWriter.End.Durable ? receivedEnd : 0);
            });
            return -1;
        }
        return receivedEnd;
    }

    private boolean isOlderThanOwn(long slot) {
        return checkpoints.newest().map(own -> slot < own.header().slot()).orElse(false);
    }

    private void stored(SnapshotPart part, long end) {
        if (end >= 0) {
            consensus.accept(new PaxosInput.PartStored(part.slot(), end));
        }
    }

    private void abortReceiving() {
        if (receiving != null) {
            receiving.abort();
            receiving = null;
        }
    }

    private void abortWriting() {
        if (writing != null) {
            Writing given = writing;
            given.writer.abort();
            finished(given, new CheckpointWriter.End.Failed("a newer state has replaced it"));
        }
    }

    /** Returns the checkpoint that was received, which is durable, and drops the log before it. */
    Checkpoint adoptReceived() {
        Checkpoint newest = checkpoints.newest().orElseThrow();
        truncate(newest);
        return newest;
    }
}
