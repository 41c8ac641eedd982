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
import io.headgate.store.Unavailable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes this member's checkpoints, sends them to members that lag far behind, and installs those received from other
 * members.
 *
 * <p>A checkpoint is written a chunk at a time between other work; the state it shows is the one at its begin, however
 * long it takes. It goes faster when the log grows fast, so as to be done well before the next one is due.
 *
 * <p>Confined to the replica's thread.
 */
final class Checkpointer {
    /**
     * A checkpoint that a full disk ended is tried again so much later: until it fails it may cost all that one costs.
     */
    private static final long RETRY_NANOS = 5_000_000_000L;

    /** So much of a checkpoint goes to the disk at a time, unless more is owed: syncs of the log wait for it. */
    private static final long SYNC_BYTES = 1 << 20;

    private final ReplicaSettings settings;
    private final StoreCapacity room;
    private final CheckpointStore checkpoints;
    private final MemberStorage storage;
    private final MemberEnvironment environment;
    private final Consumer<PaxosInput> consensus;

    /** Of entries that were applied since one was due. */
    private long bytesSinceBegin;

    /** The slot that the newest checkpoint has to cover, however little the log has grown; 0 when one does. */
    private long uncoveredSlot;

    private @Nullable Writing writing;
    private @Nullable CheckpointReceiver receiving;
    private long receivingSlot;
    private long receivedEnd;
    private @Nullable CheckpointParts serving;

    /** Whether one is on its way to take the place of the one before: nothing else may begin until it has. */
    private boolean isFinishing;

    /**
     * Whether the log has given its reserve back for a checkpoint that then found no room all the same. Only one that
     * succeeds gives it back to the log.
     */
    private boolean isReserveReleased;

    /** When the next one is tried; has a meaning while {@link #isReserveReleased}. */
    private long retryAtNanos;

    /** A checkpoint that is being written. */
    private static final class Writing {
        final CheckpointWriter writer;
        final AppliedStateCodec stream;
        final List<CompletableFuture<Void>> futures = new ArrayList<>();

        /** Bytes that are to be written for each one that the log grows by. */
        final long pace;

        /** What the next turn has to write for that. */
        long owedBytes;

        long unsyncedBytes;

        Writing(CheckpointWriter writer, AppliedStateCodec stream, long pace) {
            this.writer = writer;
            this.stream = stream;
            this.pace = pace;
        }

        /** Writes a chunk, or what is owed if that is more. Returns whether any is left. */
        boolean writeSome() {
            do {
                if (!stream.writeNext(writer::add)) {
                    return false;
                }
                unsyncedBytes += AppliedStateCodec.CHUNK_BYTES;
                owedBytes = Math.max(0, owedBytes - AppliedStateCodec.CHUNK_BYTES);
            } while (owedBytes > 0);
            return true;
        }

        void fail(Unavailable.Reason reason, String why) {
            futures.forEach(
                    future -> future.completeExceptionally(Unavailable.answer(reason, /* definite= */ true, why)));
        }
    }

    Checkpointer(
            ReplicaSettings settings,
            StoreCapacity room,
            CheckpointStore checkpoints,
            MemberStorage storage,
            MemberEnvironment environment,
            Consumer<PaxosInput> consensus) {
        this.settings = settings;
        this.room = room;
        this.checkpoints = checkpoints;
        this.storage = storage;
        this.environment = environment;
        this.consensus = consensus;
    }

    /** An entry was applied with that payload. */
    void applied(int payloadBytes) {
        bytesSinceBegin += payloadBytes;
        if (writing != null) {
            writing.owedBytes += writing.pace * payloadBytes;
        }
    }

    /** To be called about every second: writes a checkpoint of this state if one is due. */
    void maintain(AppliedState state) {
        boolean isMissed = isReserveReleased ? retryAtNanos - environment.nanoTime() <= 0 : uncoveredSlot > 0;
        if ((isMissed || bytesSinceBegin > bytesBetween(state)) && writing == null) {
            bytesSinceBegin = 0;
            var _ = begin(state);
        }
    }

    /**
     * A large state is written less often, so that writing it costs no more than writing the log does. But a start
     * has all entries since then in memory, and they may not take what the store needs.
     */
    private long bytesBetween(AppliedState state) {
        long storeBytes = state.keyspace().storeBytes();
        long most = settings.consensus().limits().logBytes() / 2;
        long wanted = Math.max(settings.checkpointBytes(), storeBytes);
        return Math.min(Math.min(wanted, most), room.logBytes(storeBytes));
    }

    /** An entry that was applied cannot be read from the log any more: writes a checkpoint, which covers it. */
    void replaceUnreadable(long slot, AppliedState state) {
        // After a full disk, maintain tries it again.
        if (writing == null && !isFinishing && !isReserveReleased) {
            environment.log(
                    "slot " + slot + " of the log cannot be read; writing a checkpoint to replace it. Check the disk.");
            var _ = begin(state);
        }
    }

    /** Sees to it that a checkpoint has this state or a later one, also if one with an earlier state is under way. */
    void cover(AppliedState state) {
        uncoveredSlot = state.slot();
        var _ = begin(state);
    }

    /** Writes a checkpoint of this state, unless one is being written: then that one will do. */
    CompletableFuture<Void> begin(AppliedState state) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        if (receiving != null && !isFinishing && state.slot() >= receivingSlot) {
            // Whoever gave it has stopped, and the log led further.
            giveUpReceiving();
        }
        if (receiving != null || isFinishing || state.slot() == 0) {
            future.completeExceptionally(Unavailable.answer(
                    Unavailable.Reason.OVERLOADED, /* definite= */ true, "the member has no state to checkpoint yet"));
            return future;
        }
        try {
            Writing now = writing == null ? write(state) : writing;
            writing = now;
            now.futures.add(future);
        } catch (DiskException full) {
            releaseReserve();
            future.completeExceptionally(Unavailable.answer(
                    Unavailable.Reason.DISK, /* definite= */ true, String.valueOf(full.getMessage())));
        }
        return future;
    }

    private Writing write(AppliedState state) {
        CheckpointHeader header = new CheckpointHeader(
                storage.clusterId(),
                state.slot(),
                /* ballot= */ 0,
                state.membership().toPayload().buffer());
        long pace = Math.ceilDiv(2 * state.keyspace().storeBytes(), Math.max(1, bytesBetween(state)));
        var begun = new Writing(checkpoints.write(header), AppliedStateCodec.of(state), pace);
        goOn(begun);
        return begun;
    }

    private void goOn(Writing now) {
        if (now.unsyncedBytes < Math.min(SYNC_BYTES, settings.checkpointBytes())) {
            environment.after(0, "checkpoint", () -> writeOn(now));
        } else {
            now.unsyncedBytes = 0;
            now.writer.sync(() -> goOn(now));
        }
    }

    private void writeOn(Writing now) {
        if (writing != now) {
            return;
        }
        try {
            if (now.writeSome()) {
                goOn(now);
            } else {
                isFinishing = true;
                now.writer.finish(end -> finished(now, end));
            }
        } catch (DiskException full) {
            now.writer.abort();
            releaseReserve();
            finished(now, new CheckpointWriter.End.Failed(String.valueOf(full.getMessage())));
        }
    }

    /** Writes no more of the one under way: the disk is about to be closed. The next start deletes what there is. */
    void stop(String why) {
        Writing left = writing;
        if (left != null && !isFinishing) {
            writing = null;
            left.stream.close();
            left.fail(Unavailable.Reason.STOPPED, why);
        }
    }

    private void releaseReserve() {
        storage.releaseReserve();
        isReserveReleased = true;
        retryAtNanos = environment.nanoTime() + RETRY_NANOS;
    }

    private void truncate(Checkpoint durable) {
        storage.truncate(durable);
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
        done.stream.close();
        switch (end) {
            case CheckpointWriter.End.Durable(var checkpoint) -> {
                truncate(checkpoint);
                consensus.accept(new PaxosInput.Compacted(checkpoint.header().slot()));
                done.futures.forEach(future -> future.complete(null));
            }
            case CheckpointWriter.End.Failed(var reason) -> done.fail(Unavailable.Reason.DISK, reason);
        }
    }

    // For a member that is far behind.

    /**
     * Gives a part of the newest checkpoint. If there is none that can be read one is made: it will be asked for again.
     */
    void read(PaxosEffect.ReadSnapshot wanted, AppliedState state) {
        Checkpoint newest = checkpoints.newest().orElse(null);
        if (newest == null) {
            var _ = begin(state);
            return;
        }
        if (serving == null || serving.checkpoint().header().slot() != wanted.slot()) {
            serving = new CheckpointParts(newest, AppliedStateCodec.membership(newest));
        }
        try {
            consensus.accept(new PaxosInput.SnapshotRead(wanted.to(), serving.at(wanted.offset())));
        } catch (CorruptCheckpointException _) {
            serving = null;
            var _ = begin(state);
        }
    }

    // As a member that is far behind.

    void store(SnapshotPart part) {
        try {
            stored(part, take(part));
        } catch (DiskException | MalformedDataException e) {
            giveUpReceiving();
            stored(part, 0);
        }
    }

    /** Where the next part begins, or -1 if that is not known yet. */
    private long take(SnapshotPart part) {
        if (isFinishing) {
            return 0;
        }
        if (part.offset() == 0) {
            giveUpReceiving();
            giveUpWriting();
            CheckpointParts.First first = CheckpointParts.decodeFirst(part.bytes());
            if (isOlderThanOwn(first.header())) {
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

    private boolean isOlderThanOwn(CheckpointHeader header) {
        return checkpoints
                .newest()
                .map(own -> header.slot() < own.header().slot())
                .orElse(false);
    }

    private void stored(SnapshotPart part, long end) {
        if (end >= 0) {
            consensus.accept(new PaxosInput.PartStored(part.slot(), end));
        }
    }

    private void giveUpReceiving() {
        if (receiving != null) {
            receiving.abort();
            receiving = null;
        }
    }

    private void giveUpWriting() {
        if (writing != null) {
            Writing given = writing;
            given.writer.abort();
            finished(given, new CheckpointWriter.End.Failed("a newer state came from another member"));
        }
    }

    /** The state that was received, which is durable. */
    AppliedState installed() {
        Checkpoint newest = checkpoints.newest().orElseThrow();
        truncate(newest);
        return AppliedStateCodec.read(newest);
    }
}
