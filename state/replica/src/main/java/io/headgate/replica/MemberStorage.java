package io.headgate.replica;

import io.headgate.consensus.Ballot;
import io.headgate.consensus.FaultyVote;
import io.headgate.consensus.LogEntry;
import io.headgate.consensus.Membership;
import io.headgate.consensus.PaxosEffect;
import io.headgate.consensus.Payload;
import io.headgate.consensus.RecoveredState;
import io.headgate.consensus.Vote;
import io.headgate.log.AppendResult;
import io.headgate.log.DurableLog;
import io.headgate.log.FaultyRange;
import io.headgate.log.HardStateValue;
import io.headgate.log.LogRecovery;
import io.headgate.log.SlotContent;
import io.headgate.replica.policy.DiskGenerations;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.EntryKindCodec;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state that Paxos asks to persist to the durable log, strictly in sequence order. Writes queue here while
 * the log is busy or full.
 *
 * <p>Confined to the replica's thread.
 */
final class MemberStorage {
    /** The keys of the log's hard state values. */
    static final int CONSENSUS = 0;

    static final int INCARNATION = 1;
    static final int DISK = 2;
    static final int GENERATIONS = 3;

    /** A larger faulty range is not tracked slot by slot: the member is treated as having lost its durable state. */
    private static final long MAX_FAULTY_SLOTS = 1_000_000;

    /** The most entries behind its checkpoint that a start retains: each costs a little time and memory. */
    private static final int MAX_RETAINED_ENTRIES = 65_536;

    /** The disk space of a small entry that was written in a batch of its own. */
    private static final int ENTRY_OVERHEAD_BYTES = 1_024;

    private record Waiter(long sequence, long lastMaintenance, Consumer<Boolean> completion) {}

    private final long clusterId;
    private final DurableLog log;
    private final DiskGenerations generations;
    private final LongConsumer persisted;
    private final Deque<PaxosEffect.Persist> unwritten = new ArrayDeque<>();
    private int writtenEntriesOfFirst;

    private long writtenSequence;
    private long persistedSequence;
    private long maintenances;
    private @Nullable Waiter waiter;

    /** Whether the log has writes for which no sync has been requested. */
    private boolean isUnsynced;

    private io.headgate.consensus.@Nullable HardState writtenHardState;

    /** Whether the next write advances the disk's generation. */
    private boolean isGenerationDue = true;

    /** The payload size of the largest rejected entry that still does not fit; 0 for none. */
    private int rejectedBytes;

    /**
     * Creates a storage with no pending writes.
     *
     * @param persisted receives the highest durable sequence number whenever it advances
     */
    MemberStorage(
            long clusterId,
            DurableLog log,
            DiskGenerations generations,
            MemberEnvironment environment,
            LongConsumer persisted) {
        this.clusterId = clusterId;
        this.log = log;
        this.generations = generations;
        this.persisted = persisted;
        log.whenDead(environment::fatal);
    }

    /** Writes as soon as the log allows. The write is durable after a later {@link #sync}. */
    void persist(PaxosEffect.Persist persist) {
        unwritten.add(persist);
        if (unwritten.size() == 1 && !isDead()) {
            write();
        }
    }

    /** Records the installation of a snapshot. It is already durable, but must be reported in sequence order. */
    void installed(long sequence) {
        if (unwritten.isEmpty()) {
            writtenSequence = sequence;
            isUnsynced = true;
        } else {
            unwritten.add(new PaxosEffect.Persist(
                    sequence, List.of(), unwritten.getLast().hardState()));
        }
    }

    /** Syncs all data written so far, even if that is only the start of a write too large for the log to buffer. */
    void sync() {
        if (!isUnsynced || isDead()) {
            return;
        }
        isUnsynced = false;
        long sequence = writtenSequence;
        long generation = generations.written();
        log.sync(_ -> {
            if (isDead()) {
                return;
            }
            generations.synced(generation);
            if (sequence > persistedSequence) {
                persistedSequence = sequence;
                persisted.accept(sequence);
                wakeWaiter();
            }
            write();
            sync();
        });
    }

    /** Retries the writes that failed on a full disk. To be called about every second. */
    void maintain() {
        if (!isDead()) {
            log.maintain();
            write();
            sync();
            rejectedBytes = hasNoRoomFor(rejectedBytes) ? rejectedBytes : 0;
            maintenances++;
            wakeWaiter();
        }
    }

    /** Lets the next write advance the disk's generation. To be called about every second. */
    void scheduleGeneration() {
        isGenerationDue = true;
    }

    /** Stores a later incarnation, which becomes durable with the next write. */
    void keepIncarnation(long incarnation) {
        if (!isDead()) {
            log.keep(INCARNATION, ByteBuffer.allocate(Long.BYTES).putLong(0, incarnation));
        }
    }

    /** Returns whether the log has failed, in which case the process is exiting. */
    private boolean isDead() {
        return log.failure().isPresent();
    }

    /** Returns whether the disk lacks space for the oldest queued entry or for the largest rejected one. */
    boolean isFull() {
        return hasNoRoomFor(Math.max(rejectedBytes, waitingBytes()));
    }

    /** Returns whether the disk lacks space for the oldest queued entry, which blocks all later ones. */
    boolean isStuck() {
        return hasNoRoomFor(waitingBytes());
    }

    /** Returns whether the disk lacks space for a payload. If so, {@link #isFull} is true until that size fits. */
    boolean rejects(int payloadBytes) {
        boolean isRejected = hasNoRoomFor(payloadBytes);
        if (isRejected) {
            rejectedBytes = Math.max(rejectedBytes, payloadBytes);
        }
        return isRejected;
    }

    private boolean hasNoRoomFor(int payloadBytes) {
        return !isDead() && log.admission(payloadBytes) == AppendResult.FULL;
    }

    /** Returns the payload size of the next unwritten entry; 0 if there is none. */
    private int waitingBytes() {
        PaxosEffect.Persist first = unwritten.peek();
        return first == null || writtenEntriesOfFirst == first.entries().size()
                ? 0
                : first.entries().get(writtenEntriesOfFirst).payload().size();
    }

    private void write() {
        while (!unwritten.isEmpty()) {
            PaxosEffect.Persist first = unwritten.element();
            List<LogEntry> entries = first.entries();
            while (writtenEntriesOfFirst < entries.size()) {
                if (append(entries.get(writtenEntriesOfFirst)) != AppendResult.TAKEN) {
                    return;
                }
                writtenEntriesOfFirst++;
                isUnsynced = true;
            }
            if (!first.hardState().equals(writtenHardState)) {
                log.keep(CONSENSUS, VoteCodec.encode(first.hardState()));
                writtenHardState = first.hardState();
            }
            // A member with amnesia keeps its generation, so that it finds the cause again after a restart.
            if (isGenerationDue && !first.hardState().hasAmnesia()) {
                isGenerationDue = false;
                log.keep(GENERATIONS, generations.advance());
            }
            writtenSequence = first.sequence();
            isUnsynced = true;
            writtenEntriesOfFirst = 0;
            unwritten.remove();
        }
    }

    /** Entries that a checkpoint covers by now need not be written. */
    private AppendResult append(LogEntry entry) {
        if (entry.slot() <= log.truncatedThrough()) {
            return AppendResult.TAKEN;
        }
        long ballot = VoteCodec.encode(entry.ballot());
        byte kind = EntryKindCodec.encode(entry.kind());
        ByteBuffer payload = entry.payload().buffer();
        return log.ballot(entry.slot()) > ballot
                ? log.repair(entry.slot(), ballot, kind, payload)
                : log.append(entry.slot(), ballot, kind, payload);
    }

    /** Returns whether all requested writes are in the log, so that they can be read back. */
    boolean hasWrittenAll() {
        return unwritten.isEmpty() && !isDead();
    }

    /** Returns whether the log has dropped a slot because a checkpoint covers it. */
    boolean isTruncated(long slot) {
        return slot <= log.truncatedThrough();
    }

    /** Returns a chosen entry with its kind and payload, from the log; null if it cannot be read. */
    @Nullable
    LogEntry read(LogEntry entry) {
        if (isDead() || isTruncated(entry.slot())) {
            return null;
        }
        try {
            return log.read(entry.slot()) instanceof SlotContent.Intact found
                    ? new LogEntry(
                            entry.slot(), entry.ballot(), EntryKindCodec.decode(found.kind()), copy(found.payload()))
                    : null;
        } catch (UncheckedIOException _) {
            return null;
        }
    }

    /**
     * The result of {@link #verify}.
     *
     * @param nextSlot the first slot that was not read
     * @param damagedSlot the last one that cannot be read; 0 for none
     */
    record Verified(long nextSlot, long damagedSlot) {}

    /** Reads the entries of some slots from the disk, until it has read about {@code maxBytes}. */
    Verified verify(long firstSlot, long lastSlot, int maxBytes) {
        log.dropReadAhead();
        long damagedSlot = 0;
        long bytes = 0;
        long slot = isDead() ? DurableLog.NO_SLOT : log.nextSlot(firstSlot);
        for (; slot != DurableLog.NO_SLOT && slot <= lastSlot && bytes <= maxBytes; slot = log.nextSlot(slot + 1)) {
            bytes += ENTRY_OVERHEAD_BYTES + log.payloadBytes(slot);
            damagedSlot = isReadable(slot) ? damagedSlot : slot;
        }
        return new Verified(slot == DurableLog.NO_SLOT ? lastSlot + 1 : slot, damagedSlot);
    }

    private boolean isReadable(long slot) {
        try {
            return log.read(slot) instanceof SlotContent.Intact;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    /**
     * Waits until everything that consensus has asked to persist so far is durable. One caller waits at a time.
     *
     * @param completion receives false if that has not happened after two calls of {@link #maintain}, as on a full disk
     */
    void awaitDurable(Consumer<Boolean> completion) {
        long sequence =
                unwritten.isEmpty() ? writtenSequence : unwritten.getLast().sequence();
        if (sequence <= persistedSequence || isFull()) {
            completion.accept(sequence <= persistedSequence);
        } else {
            waiter = new Waiter(sequence, maintenances + 2, completion);
        }
    }

    private void wakeWaiter() {
        Waiter waiting = waiter;
        if (waiting != null && (waiting.sequence() <= persistedSequence || waiting.lastMaintenance() <= maintenances)) {
            waiter = null;
            waiting.completion().accept(waiting.sequence() <= persistedSequence);
        }
    }

    /** Raises the log's version so that older releases reject the directory. Later entries may use this format. */
    void raise(int format) {
        if (!isDead()) {
            log.raise(ClusterFormats.version(format));
        }
    }

    long clusterId() {
        return clusterId;
    }

    /** Bytes of all files of the log. */
    long diskBytes() {
        return log.diskBytes();
    }

    /** Makes room for a checkpoint on a full disk. */
    void releaseReserve() {
        log.releaseReserve();
    }

    /** Returns whether the log will be full at the end of its current segment. */
    boolean lacksReserve() {
        return log.lacksReserve();
    }

    /** Takes back the room that {@link #releaseReserve} gave. */
    void reclaimReserve() {
        truncate(log.truncatedThrough());
    }

    /** Drops the entries through a slot, which a durable checkpoint covers. */
    void truncate(long slot) {
        if (!isDead()) {
            log.truncateThrough(slot);
        }
    }

    /** Implements {@link DurableLog#retireSegments}. */
    void retireSegments() {
        log.retireSegments();
    }

    boolean hasRetiredSegments() {
        return log.hasRetiredSegments();
    }

    /** Returns whether the log on disk makes releases that do not know a format reject the directory. */
    boolean rejectsReleasesBefore(int format) {
        return log.durableVersion() >= ClusterFormats.version(format);
    }

    /** Returns a numeric hard state value; 0 if it is missing or unreadable. */
    static long number(LogRecovery recovery, int name) {
        return recovery.hardStates().get(name) instanceof HardStateValue.Intact(var value) ? value.getLong() : 0;
    }

    /**
     * Recovers the member's promise and votes from the log.
     *
     * @param checkpointSlot the last slot that the checkpoint covers
     * @param membership as of that slot
     * @param retained the result of {@link #retained}
     */
    static RecoveredState recovered(
            DurableLog log, LogRecovery recovery, long checkpointSlot, Membership membership, List<LogEntry> retained) {
        if (!(recovery.hardStates().get(CONSENSUS) instanceof HardStateValue.Intact(var value))
                || recovery.truncatedThrough() > checkpointSlot) {
            return RecoveredState.withAmnesia(checkpointSlot, membership);
        }
        io.headgate.consensus.HardState state = VoteCodec.decodeHardState(value);
        TreeMap<Long, Vote> votes = new TreeMap<>();
        for (FaultyRange range : recovery.faultyRanges()) {
            if (range.highestSlot() - range.lowestSlot() > MAX_FAULTY_SLOTS) {
                return RecoveredState.withAmnesia(checkpointSlot, membership);
            }
            for (long slot = Math.max(range.lowestSlot(), checkpointSlot + 1); slot <= range.highestSlot(); slot++) {
                votes.put(slot, new FaultyVote(slot, faultyBallot(range.highestBallot(), state.promised())));
            }
        }
        for (long slot = log.nextSlot(checkpointSlot + 1); slot != DurableLog.NO_SLOT; slot = log.nextSlot(slot + 1)) {
            switch (log.read(slot)) {
                case SlotContent.Intact(var at, var ballot, var kind, var payload) ->
                    votes.put(
                            at,
                            new LogEntry(
                                    at, VoteCodec.decodeBallot(ballot), EntryKindCodec.decode(kind), copy(payload)));
                case SlotContent.Faulty(var at, var ballot, var isExact) ->
                    votes.put(at, new FaultyVote(at, faultyBallot(ballot, state.promised())));
                case SlotContent.Absent absent -> votes.remove(absent.slot());
            }
        }
        return new RecoveredState(state, checkpointSlot, membership, new ArrayList<>(votes.values()), retained);
    }

    /**
     * Returns the last intact entries up to a checkpoint, without reading them. Members take their checkpoints at
     * different slots, so after a restart of all of them the others need these entries, or else the whole state.
     *
     * @param logStart the checkpoint's {@link AppliedStateCodec#logStart}
     */
    static List<LogEntry> retained(DurableLog log, long logStart, long checkpointSlot, long maxBytes) {
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        long end = Math.max(Math.max(logStart, log.truncatedThrough()), checkpointSlot - MAX_RETAINED_ENTRIES);
        for (long slot = checkpointSlot; slot > end && bytes < maxBytes && log.payloadBytes(slot) >= 0; slot--) {
            entries.add(LogEntry.evicted(slot, VoteCodec.decodeBallot(log.ballot(slot)), log.payloadBytes(slot)));
            bytes += entries.getLast().weightBytes();
        }
        return entries.reversed();
    }

    private static Ballot faultyBallot(long highest, Ballot promised) {
        return highest >= VoteCodec.encode(promised) ? promised : VoteCodec.decodeBallot(highest);
    }

    private static Payload copy(ByteBuffer bytes) {
        byte[] array = new byte[bytes.remaining()];
        bytes.get(array);
        return Payload.of(array);
    }
}
