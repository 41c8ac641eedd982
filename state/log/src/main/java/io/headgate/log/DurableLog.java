package io.headgate.log;

import io.headgate.disk.Disk;
import io.headgate.disk.SyncOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log of a member: stores its votes by slot and its hard state, made durable by group commit. Confined
 * to the thread that owns the disk, on which all completions run too.
 *
 * <p>What is appended takes effect at once for whoever reads it through this object, and is durable when a {@link
 * #sync} that was asked for later says so. When a sync fails the log is dead: every sync from then on says {@code
 * FAILED}, and the process must end, because nobody knows what the disk holds.
 */
public final class DurableLog {
    /** Hard states have names below this one. */
    public static final int HARD_STATES = 14;

    /** A ballot and a slot take 16; all hard states are written again into each segment. */
    public static final int MOST_HARD_STATE_BYTES = 128;

    /**
     * The newest version of its segments that this release reads. They are begun in the first one until {@link #raise}
     * says otherwise.
     */
    public static final int NEWEST_VERSION = 4;

    /** Given for "no slot". */
    public static final long NO_SLOT = 0;

    private final Disk disk;
    private final LogIdentity identity;
    private final LogSettings settings;
    private final PositionalChecksum checksum;
    private final LogContents contents;
    private final TreeMap<Integer, LogSegment> segments = new TreeMap<>();
    private final SpareSegment spare;
    private final EntryReader reader;

    /**
     * The hard state of the written batches, with which a new segment starts. That of a waiting batch must not reach
     * the disk before the entries that precede it.
     */
    private final Map<Integer, HardStateValue> writtenHardStates;

    /** The segment that is written to: the last one. */
    private LogSegment current;

    /** The version in which the next segment is begun, at least that of {@link #current}. */
    private int version;

    /** The version of the newest segment that is durable. */
    private int durableVersion;

    /** The number of the next batch. */
    private long nextSequence;

    /** What the last batch held. */
    private WrittenSummary lastBatch;

    /** Whether the last batch is an empty one, which says that all before it is durable. */
    private boolean isMaintained;

    private long truncatedThrough;

    /** The number of the last segment that is to be deleted as early as possible; 0 for none. */
    private int retiredThrough;

    /**
     * What waits to be written: the first batch is written when nothing is under way, records are added to the last.
     */
    private final Deque<RecordBatch> waiting = new ArrayDeque<>();

    /** Completions of the batch that is written and not known to be durable; null if there is none. */
    private @Nullable List<Consumer<SyncOutcome>> underWay;

    /** A batch to use again; null if none is idle. */
    private @Nullable RecordBatch idle;

    /** Records that this log was given, hard state not counted. */
    private long serial;

    /** Why it is dead, or null. */
    private @Nullable String failure;

    /** Told when it dies. */
    private Consumer<String> onDeath = _ -> {};

    DurableLog(Disk disk, LogIdentity identity, LogSettings settings, LogScan scan, List<LogSegment> segments) {
        this.disk = disk;
        this.identity = identity;
        this.settings = settings;
        this.checksum = scan.checksum;
        this.contents = scan.contents;
        this.writtenHardStates = new TreeMap<>(contents.hardStates());
        this.nextSequence = Math.max(1, scan.nextSequence);
        this.lastBatch = scan.lastBatch();
        this.truncatedThrough = scan.truncatedThrough();
        this.spare = new SpareSegment(disk, settings.segmentBytes(), this::writeNext);
        segments.forEach(segment -> this.segments.put(segment.number, segment));
        this.current = segments.getLast();
        this.version = current.version;
        this.durableVersion = current.version;
        this.reader = new EntryReader(checksum, this.segments);
    }

    /**
     * Opens the log in a folder, or begins one. Reads all of it, mends what a crash left, and makes what it found
     * durable.
     *
     * @param completion called once, later or before this returns
     * @throws LogFormatException if a file is of another version, cluster or member; nothing was changed
     */
    public static void open(Disk disk, LogIdentity identity, LogSettings settings, Consumer<LogOpenResult> completion) {
        open(disk, identity, settings, /* firstVersion= */ 1, completion);
    }

    /** Like the other {@code open}, but a new log starts in this version instead of waiting for {@link #raise}. */
    public static void open(
            Disk disk,
            LogIdentity identity,
            LogSettings settings,
            int firstVersion,
            Consumer<LogOpenResult> completion) {
        new LogOpener(disk, identity, settings, firstVersion, completion).run();
    }

    /** Begins to write, with a sign that all that was read is durable, if there is room for one. */
    void begin(Consumer<SyncOutcome> completion) {
        spare.prepare();
        if (current.room() >= DiskBlock.BYTES) {
            batch().ask(completion);
            writeNext();
        } else {
            completion.accept(SyncOutcome.DURABLE);
        }
    }

    /**
     * Writes an entry, in place of the one in its slot, if any. Slots may come in any order.
     *
     * @param slot 1 or more, above what the log is truncated through
     * @param ballot 0 or more, not below that of the entry in the slot
     * @param kind whatever it means to the caller
     * @param payload copied, up to {@link LogSettings#mostPayloadBytes}; its position is unchanged
     */
    public AppendResult append(long slot, long ballot, byte kind, ByteBuffer payload) {
        if (contents.index.state(slot) != SlotIndex.State.ABSENT && ballot < contents.index.ballot(slot)) {
            throw new IllegalArgumentException("slot " + slot + ", ballot: " + ballot + " (expected: "
                    + contents.index.ballot(slot) + " or more, as it has)");
        }
        return repair(slot, ballot, kind, payload);
    }

    /** What {@link #append} would say now to an entry with a payload of that many bytes. Nothing is changed. */
    public AppendResult admission(int payloadBytes) {
        int bytes = waitingBytes(payloadBytes);
        if (bytes > current.room() - settings.reserveBytes()
                && (!spare.isReady() || bytes > settings.capacityBytes() - 2 * settings.reserveBytes())) {
            return spare.isRefused() ? AppendResult.FULL : AppendResult.BUSY;
        }
        return AppendResult.TAKEN;
    }

    /** Like {@link #append}, but whatever the ballot of a faulty entry in the slot: the entry was found elsewhere. */
    public AppendResult repair(long slot, long ballot, byte kind, ByteBuffer payload) {
        checkSlot(slot);
        if (ballot < 0) {
            throw new IllegalArgumentException("slot " + slot + ", ballot: " + ballot + " (expected: 0 or more)");
        }
        if (payload.remaining() > settings.mostPayloadBytes()) {
            throw new IllegalArgumentException("slot " + slot + ", payload: " + payload.remaining()
                    + " bytes (expected: " + settings.mostPayloadBytes() + " at most)");
        }
        AppendResult admission = add(LogRecordType.ENTRY, slot, ballot, kind, payload);
        if (admission == AppendResult.TAKEN) {
            contents.entry(slot, ballot, -serial, payload.remaining());
        }
        return admission;
    }

    /**
     * Settles what is faulty in these slots and was not repaired: nobody had it, or it does not matter any more. From
     * now on it counts as never written.
     *
     * @param lowestSlot 1 or more
     * @param highestSlot {@link Long#MAX_VALUE} for all from there on
     */
    public AppendResult discardFaulty(long lowestSlot, long highestSlot) {
        if (lowestSlot < 1 || highestSlot < lowestSlot) {
            throw new IllegalArgumentException(
                    "slots: " + lowestSlot + ".." + highestSlot + " (expected: 1 or more, ascending)");
        }
        AppendResult admission = add(LogRecordType.DISCARD, lowestSlot, highestSlot, (byte) 0, ByteBuffer.allocate(0));
        if (admission == AppendResult.TAKEN) {
            contents.discard(lowestSlot, highestSlot);
        }
        return admission;
    }

    private void checkSlot(long slot) {
        if (slot <= truncatedThrough || slot == Long.MAX_VALUE) {
            throw new IllegalArgumentException("slot: " + slot + " (expected: above " + truncatedThrough
                    + ", which the log is truncated through)");
        }
    }

    private AppendResult add(LogRecordType type, long slot, long ballot, byte kind, ByteBuffer payload) {
        checkAlive();
        AppendResult admission = admission(payload.remaining());
        if (admission != AppendResult.TAKEN) {
            return admission;
        }
        RecordBatch last = waiting.peekLast();
        RecordBatch batch =
                last != null && last.hasRoom(payload.remaining(), settings.mostBatchBytes()) ? last : batch();
        serial++;
        batch.add(type, slot, ballot, kind, payload);
        return AppendResult.TAKEN;
    }

    /** Bytes of what waits, with one record more. */
    private int waitingBytes(int payloadBytes) {
        int bytes = 2 * DiskBlock.BYTES + RecordHeader.BYTES + payloadBytes;
        for (RecordBatch batch : waiting) {
            bytes += batch.bytes() + DiskBlock.BYTES;
        }
        return bytes;
    }

    private RecordBatch batch() {
        RecordBatch batch = idle == null ? new RecordBatch() : idle;
        idle = null;
        batch.begin(serial + 1);
        waiting.add(batch);
        return batch;
    }

    /**
     * Keeps a value under a name, in place of the one before. Always taken: the log has a reserve for it.
     *
     * @param name {@code 0..}{@link #HARD_STATES}{@code -1}
     * @param value copied, up to {@link #MOST_HARD_STATE_BYTES}; its position is unchanged
     */
    public void keep(int name, ByteBuffer value) {
        if (name < 0 || name >= HARD_STATES) {
            throw new IllegalArgumentException("name: " + name + " (expected: 0.." + (HARD_STATES - 1) + ")");
        }
        if (value.remaining() > MOST_HARD_STATE_BYTES) {
            throw new IllegalArgumentException("value of " + name + ": " + value.remaining() + " bytes (expected: "
                    + MOST_HARD_STATE_BYTES + " at most)");
        }
        ByteBuffer copy = ByteBuffer.allocate(value.remaining());
        copy.put(0, value, value.position(), value.remaining());
        keepCopy(name, copy);
    }

    private void keepCopy(int name, ByteBuffer value) {
        checkAlive();
        HardStateValue state = new HardStateValue.Intact(value);
        contents.keep(name, state);
        RecordBatch last = waiting.peekLast();
        (last == null ? batch() : last).keep(name, state);
    }

    /**
     * Makes all durable that was appended and kept before this call. Calls that come while an earlier sync is under way
     * share the next one.
     *
     * @param completion called once, in the order of calls; before this returns if there is nothing to wait for
     */
    public void sync(Consumer<SyncOutcome> completion) {
        RecordBatch last = waiting.peekLast();
        if (failure != null) {
            completion.accept(SyncOutcome.FAILED);
        } else if (last != null) {
            last.ask(completion);
            writeNext();
        } else if (underWay != null) {
            underWay.add(completion);
        } else {
            completion.accept(SyncOutcome.DURABLE);
        }
    }

    /** Writes the next batch, if a sync was asked for, the one before is durable, and there is a place for it. */
    private void writeNext() {
        RecordBatch next = waiting.peek();
        if (failure != null
                || underWay != null
                || next == null
                || (!next.isAsked() && waiting.stream().noneMatch(RecordBatch::isAsked))) {
            return;
        }
        boolean isFirst = current.end == SegmentHeader.BYTES;
        boolean rolls = isOutdated() || next.bytes() + (isFirst ? RecordBatch.HARD_STATE_BYTES : 0) > current.room();
        if (rolls && !spare.isReady()) {
            return;
        }
        waiting.remove();
        underWay = new ArrayList<>(next.completions());
        boolean isWritten = false;
        try {
            if (rolls) {
                roll();
            }
            if (rolls || isFirst) {
                next.carry(writtenHardStates);
            }
            write(next);
            isWritten = true;
        } finally {
            if (!isWritten) {
                die("writing to " + LogSegment.name(current.number) + " failed");
            }
        }
        sync(rolls);
        idle = next;
        spare.prepare();
    }

    private void roll() {
        int number = current.number + 1;
        WrittenSummary before = current.written;
        current = new LogSegment(
                version,
                number,
                spare.take(LogSegment.name(number)),
                settings.segmentBytes(),
                SegmentHeader.BYTES,
                WrittenSummary.EMPTY);
        segments.put(number, current);
        SegmentHeader header =
                new SegmentHeader(version, identity, number, current.bytes, nextSequence, before, lastBatch);
        current.file.write(0, header.toBytes());
    }

    private void write(RecordBatch batch) {
        long first = batch.firstSerial();
        ByteBuffer bytes = batch.seal(
                checksum,
                current.number,
                current.end,
                nextSequence,
                lastBatch,
                (ordinal, slot, offset) ->
                        contents.index.written(slot, first + ordinal, SlotIndex.place(current.number, offset)));
        int length = bytes.remaining();
        current.file.write(current.end, bytes);
        current.end += length;
        writtenHardStates.putAll(batch.hardStates());
        nextSequence++;
        lastBatch = batch.summary();
        isMaintained = lastBatch.isEmpty();
        current.written = current.written.with(lastBatch);
    }

    /** Makes what was written durable, and the name of its segment, if that is new. */
    private void sync(boolean isNewSegment) {
        String name = current.name;
        if (!isNewSegment) {
            current.file.sync(outcome -> synced(name, outcome));
            return;
        }
        current.file.sync(ofFile -> {
            if (ofFile == SyncOutcome.FAILED) {
                synced(name, ofFile);
            }
        });
        disk.sync(ofFolder -> synced("the data directory", ofFolder));
    }

    private void synced(String what, SyncOutcome outcome) {
        List<Consumer<SyncOutcome>> completions = underWay;
        if (failure != null || completions == null) {
            return;
        }
        if (outcome == SyncOutcome.FAILED) {
            die("fsync of " + what + " failed");
            return;
        }
        underWay = null;
        durableVersion = current.version;
        writeNext();
        completions.forEach(completion -> completion.accept(SyncOutcome.DURABLE));
    }

    private void die(String why) {
        failure = why;
        onDeath.accept(why);
        List<Consumer<SyncOutcome>> completions = underWay == null ? new ArrayList<>() : underWay;
        waiting.forEach(batch -> completions.addAll(batch.completions()));
        underWay = null;
        waiting.clear();
        completions.forEach(completion -> completion.accept(SyncOutcome.FAILED));
    }

    private void checkAlive() {
        if (failure != null) {
            throw new IllegalStateException("the log has failed: " + failure + ". Restart the process.");
        }
    }

    /**
     * Marks the folder: releases that do not know this version refuse it from now on, before they change anything. For
     * whoever is about to write entries that they would not understand. It is the next segment that says so, which is
     * begun as soon as there is room for it.
     *
     * @param wanted up to {@link #NEWEST_VERSION}; nothing happens if the log has it, or a later one
     */
    public void raise(int wanted) {
        if (wanted > NEWEST_VERSION) {
            throw new IllegalArgumentException("version: " + wanted + " (expected: up to " + NEWEST_VERSION + ")");
        }
        if (wanted > version) {
            version = wanted;
            maintain();
        }
    }

    /** Returns the version that a release needs to open this directory, also after a power failure. */
    public int durableVersion() {
        return durableVersion;
    }

    /** Whether the next segment is to be begun although the current one has room. Without a spare one that can wait. */
    private boolean isOutdated() {
        return (current.version < version || current.number <= retiredThrough) && spare.isReady();
    }

    /**
     * Continues in a new segment, and deletes the present ones once their entries are truncated. That removes damaged
     * bytes, which every later start would find again.
     */
    public void retireSegments() {
        retiredThrough = current.number;
        maintain();
    }

    /** Returns whether a segment of {@link #retireSegments} still exists. */
    public boolean hasRetiredSegments() {
        return segments.firstKey() <= retiredThrough;
    }

    /** Returns the payload size of an intact entry without reading it; -1 if the slot has none. */
    public int payloadBytes(long slot) {
        return contents.index.state(slot) == SlotIndex.State.INTACT ? contents.index.payloadBytes(slot) : -1;
    }

    /** What is in a slot, appended but not yet durable entries included. Reads the disk if need be. */
    public SlotContent read(long slot) {
        if (contents.index.state(slot) != SlotIndex.State.INTACT) {
            return contents.withoutPayload(slot);
        }
        long ballot = contents.index.ballot(slot);
        long place = contents.index.place(slot);
        if (place < 0) {
            return readWaiting(-place);
        }
        SlotContent.Intact entry = reader.read(slot, ballot, place, contents.index.payloadBytes(slot));
        if (entry == null) {
            contents.faultyEntry(slot, ballot);
            return contents.withoutPayload(slot);
        }
        return entry;
    }

    /** Makes the next {@link #read} go to the disk, as a check for damage has to. */
    public void dropReadAhead() {
        reader.dropReadAhead();
    }

    private SlotContent readWaiting(long wanted) {
        for (RecordBatch batch : waiting) {
            if (batch.contains(wanted)) {
                return batch.read(wanted);
            }
        }
        throw new IllegalStateException(
                "record " + wanted + ": neither written nor waiting; the log has failed: " + failure);
    }

    /** The ballot of the entry in a slot, faulty or not, or -1 if there is none. Does not read the disk. */
    public long ballot(long slot) {
        return contents.index.state(slot) == SlotIndex.State.ABSENT ? -1 : contents.index.ballot(slot);
    }

    /** The lowest slot from this one on that has an entry, faulty or not, or {@link #NO_SLOT}. */
    public long nextSlot(long from) {
        return contents.index.next(from);
    }

    /** The highest slot that has an entry, faulty or not, or {@link #NO_SLOT}. */
    public long highestSlot() {
        return contents.index.highest();
    }

    /** Slots up to this one are truncated; 0 if none. */
    public long truncatedThrough() {
        return truncatedThrough;
    }

    /**
     * Drops all entries up to a slot, which a durable checkpoint must cover, and takes back a released reserve. Files
     * are deleted later, when the truncation is durable.
     */
    public void truncateThrough(long slot) {
        checkAlive();
        // What it was released for is done. To wait until there is less might be for ever: if the last segment has
        // no room left, not even the truncation can be written.
        spare.reclaim();
        if (slot <= truncatedThrough) {
            return;
        }
        truncatedThrough = slot;
        contents.truncateThrough(slot);
        dropUnneededSegments();
    }

    /** Records where the log starts, and deletes the segments before that once the record is durable. */
    private void dropUnneededSegments() {
        int first = firstNeeded(truncatedThrough);
        keepCopy(
                LogContents.FLOOR,
                ByteBuffer.allocate(LogContents.FLOOR_BYTES)
                        .putLong(0, truncatedThrough)
                        .putLong(Long.BYTES, first));
        sync(outcome -> {
            if (outcome == SyncOutcome.DURABLE) {
                deleteBefore(first);
            }
        });
    }

    /**
     * The first segment with something that is still needed. Every segment begins with all hard state, so entries
     * decide, and what is broken: the segment that shows it goes last. If the begin is missing its absence shows it, so
     * that the log begins where it did before.
     */
    private int firstNeeded(long slot) {
        if (contents.hasFaultyRange()) {
            int before = contents.firstSegment();
            return before == 0 ? segments.firstKey() : before;
        }
        for (LogSegment segment : segments.values()) {
            if (segment.written.highestSlot() > slot) {
                return segment.number;
            }
        }
        return current.number;
    }

    private void deleteBefore(int number) {
        Map<Integer, LogSegment> old = segments.headMap(number);
        for (LogSegment segment : old.values()) {
            disk.delete(LogSegment.name(segment.number));
            segment.file.release();
        }
        old.clear();
        spare.prepare();
    }

    /**
     * To be called now and then: some milliseconds after the last sync, and about every second. Writes down that what
     * was synced is durable, unless the log says so already, and looks for room again if the disk was full, or for a
     * segment that {@link #raise} waits for.
     */
    public void maintain() {
        if (failure != null) {
            return;
        }
        boolean isIdle = underWay == null && waiting.isEmpty();
        if (isIdle
                && hasRetiredSegments()
                && truncatedThrough > 0
                && firstNeeded(truncatedThrough) > segments.firstKey()) {
            dropUnneededSegments();
        } else if (isIdle && (!isMaintained || isOutdated())) {
            batch().ask(_ -> {});
        }
        spare.prepare();
        writeNext();
    }

    /**
     * Gives the disk back the segment that is kept ahead, so that a checkpoint can be written on a full disk. No
     * entries are taken beyond the current segment until the log is truncated and there is room for it again.
     */
    public void releaseReserve() {
        spare.release();
    }

    /** Returns whether the disk has no room for the next segment, so that the log is full after the current one. */
    public boolean lacksReserve() {
        return spare.isMissing();
    }

    /**
     * Has somebody told when the log dies, before all completions: its own syncs, of {@link #maintain} and {@link
     * #truncateThrough}, may fail as well.
     *
     * @param told called once, with the reason; at once if it is dead already. It ends the process
     */
    public void whenDead(Consumer<String> told) {
        onDeath = told;
        if (failure != null) {
            told.accept(failure);
        }
    }

    /** Why the log is dead, or empty. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Bytes of all segments, the one kept ahead included. */
    public long diskBytes() {
        long bytes = spare.bytes();
        for (LogSegment segment : segments.values()) {
            bytes += segment.bytes;
        }
        return bytes;
    }
}
