package io.headgate.log;

import io.headgate.disk.SyncOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Buffers the log records of one group commit. Records are encoded directly into the write buffer, after space for the
 * index, so nothing is copied twice; {@link #seal} fills in the fields that depend on the file position. Reusable;
 * confined to its log.
 */
final class RecordBatch {
    /** Hard states beside it. With heads of 32 bytes the index stays under 40 KiB. */
    static final int MOST_ENTRIES = 1024;

    /** Bytes that all hard states take at most, in index and records, with the batch that carries them. */
    static final int HARD_STATE_BYTES = DiskBlock.roundUp(
                    BatchHeader.BYTES + LogContents.NAMES * (RecordHeader.BYTES + DurableLog.MOST_HARD_STATE_BYTES))
            + DiskBlock.roundUp(LogContents.NAMES * (RecordHeader.BYTES + DurableLog.MOST_HARD_STATE_BYTES));

    private static final int INDEX_ROOM =
            DiskBlock.roundUp(BatchHeader.BYTES + MOST_ENTRIES * RecordHeader.BYTES) + HARD_STATE_BYTES;
    private static final int FIRST_ROOM = 64 << 10;

    /** What becomes of a record that was given its place. */
    @FunctionalInterface
    interface Placed {
        /**
         * Called for each entry.
         *
         * @param ordinal among all records of the batch
         * @param offset of its head in the segment
         */
        void entry(int ordinal, long slot, int offset);
    }

    private ByteBuffer buffer = ByteBuffer.allocateDirect(INDEX_ROOM + FIRST_ROOM);
    private int end = INDEX_ROOM;
    private int records;
    private WrittenSummary summary = WrittenSummary.EMPTY;
    private final TreeMap<Integer, HardStateValue> hardStates = new TreeMap<>();
    private final List<Consumer<SyncOutcome>> completions = new ArrayList<>();

    /** Serial number of its first record among all records of the log's life; see {@link SlotIndex}. */
    private long firstSerial;

    /** Whether a sync was asked for after its first record. */
    private boolean isAsked;

    /** Empties it for new records. */
    void begin(long serial) {
        end = INDEX_ROOM;
        records = 0;
        summary = WrittenSummary.EMPTY;
        hardStates.clear();
        completions.clear();
        firstSerial = serial;
        isAsked = false;
    }

    boolean hasRoom(int payloadBytes, int mostBytes) {
        return records < MOST_ENTRIES && bytesWith(1, payloadBytes) <= mostBytes;
    }

    /** Bytes of the whole batch as it is. */
    int bytes() {
        return bytesWith(0, -RecordHeader.BYTES);
    }

    /** Bytes of the whole batch with one record more. */
    int bytesWith(int payloadBytes) {
        return bytesWith(1, payloadBytes);
    }

    private int bytesWith(int more, int payloadBytes) {
        int hardBytes = 0;
        for (HardStateValue state : hardStates.values()) {
            hardBytes += RecordHeader.BYTES + bytesOf(state);
        }
        int index = BatchHeader.BYTES + (records + more) * RecordHeader.BYTES + hardBytes;
        return DiskBlock.roundUp(index)
                + DiskBlock.roundUp(end - INDEX_ROOM + RecordHeader.BYTES + payloadBytes + hardBytes);
    }

    private static int bytesOf(HardStateValue state) {
        return switch (state) {
            case HardStateValue.Intact intact -> intact.value().remaining();
            case HardStateValue.Faulty _ -> 0;
        };
    }

    /** Adds a record; there is room. */
    void add(LogRecordType type, long slot, long ballot, byte kind, ByteBuffer payload) {
        int payloadBytes = payload.remaining();
        makeRoom(RecordHeader.BYTES + payloadBytes);
        RecordHeader.write(buffer, end, type, kind, slot, ballot, payloadBytes);
        buffer.put(end + RecordHeader.BYTES, payload, payload.position(), payloadBytes);
        end += RecordHeader.BYTES + payloadBytes;
        records++;
        if (type == LogRecordType.ENTRY) {
            summary = summary.withEntry(slot, ballot);
        }
    }

    void keep(int name, HardStateValue state) {
        hardStates.put(name, state);
    }

    Map<Integer, HardStateValue> hardStates() {
        return hardStates;
    }

    /** Has it begin a segment: with all hard state that it does not bring itself. */
    void carry(Map<Integer, HardStateValue> all) {
        all.forEach(hardStates::putIfAbsent);
    }

    private void makeRoom(int bytes) {
        int needed = DiskBlock.roundUp(end + bytes);
        if (needed > buffer.capacity()) {
            ByteBuffer larger = ByteBuffer.allocateDirect(Math.max(needed, 2 * buffer.capacity() - INDEX_ROOM));
            buffer = larger.put(INDEX_ROOM, buffer, INDEX_ROOM, end - INDEX_ROOM);
        }
    }

    /**
     * Gives the batch its place, and makes it ready to be written there.
     *
     * @param previous what the batch before held
     * @return all of it, to be written before anything is added
     */
    ByteBuffer seal(
            PositionalChecksum checksum,
            int segment,
            int offset,
            long sequence,
            WrittenSummary previous,
            Placed placed) {
        int all = records + hardStates.size();
        int indexBytes = BatchHeader.BYTES + all * RecordHeader.BYTES;
        for (Map.Entry<Integer, HardStateValue> state : hardStates.entrySet()) {
            indexBytes += bytesOf(state.getValue());
            addHardState(state.getKey(), state.getValue());
        }
        int begin = INDEX_ROOM - DiskBlock.roundUp(indexBytes);
        int padded = DiskBlock.roundUp(end);
        DiskBlock.clear(buffer, begin + indexBytes, INDEX_ROOM);
        DiskBlock.clear(buffer, end, padded);
        int shift = offset - begin;
        int index = begin + BatchHeader.BYTES;
        int at = INDEX_ROOM;
        for (int ordinal = 0; ordinal < all; ordinal++) {
            int recordEnd = at + RecordHeader.BYTES + RecordHeader.payloadBytes(buffer, at);
            RecordHeader.place(buffer, at, ordinal, all - 1 - ordinal);
            RecordHeader.seal(
                    buffer, at, checksum.of(segment, at + shift, buffer, at + RecordHeader.CHECKED_FROM, recordEnd));
            int copied = ordinal < records ? RecordHeader.BYTES : recordEnd - at;
            buffer.put(index, buffer, at, copied);
            index += copied;
            if (ordinal < records) {
                placed.entry(ordinal, RecordHeader.slot(buffer, at), at + shift);
            }
            at = recordEnd;
        }
        int indexChecksum = checksum.of(segment, offset, buffer, begin + BatchHeader.BYTES, begin + indexBytes);
        new BatchHeader(
                        indexChecksum,
                        indexBytes,
                        end - INDEX_ROOM,
                        all,
                        DiskBlock.countZero(buffer, INDEX_ROOM, padded),
                        sequence,
                        previous)
                .write(buffer, begin, checksum, segment, offset);
        return buffer.duplicate().limit(padded).position(begin);
    }

    private void addHardState(int name, HardStateValue state) {
        int before = records;
        switch (state) {
            case HardStateValue.Intact intact -> add(LogRecordType.HARD_STATE, name, 0, (byte) 0, intact.value());
            case HardStateValue.Faulty _ ->
                add(LogRecordType.FAULTY_HARD_STATE, name, 0, (byte) 0, ByteBuffer.allocate(0));
        }
        records = before;
        summary = summary.withHardState(name);
    }

    /** Where in the buffer the record with a serial number begins, or -1 if it is not in this batch. */
    private int find(long serial) {
        if (serial < firstSerial || serial >= firstSerial + records) {
            return -1;
        }
        int at = INDEX_ROOM;
        for (long i = firstSerial; i < serial; i++) {
            at += RecordHeader.BYTES + RecordHeader.payloadBytes(buffer, at);
        }
        return at;
    }

    /** Whether a record is in this batch. */
    boolean contains(long serial) {
        return find(serial) >= 0;
    }

    /** An entry that waits here. */
    SlotContent.Intact read(long serial) {
        RecordHeader head = RecordHeader.read(buffer, find(serial));
        if (head == null) {
            throw new IllegalStateException("record " + serial + ": not readable (expected: as it was added)");
        }
        ByteBuffer payload = ByteBuffer.allocate(head.payloadBytes());
        payload.put(0, buffer, find(serial) + RecordHeader.BYTES, head.payloadBytes());
        return new SlotContent.Intact(head.slot(), head.ballot(), head.kind(), payload);
    }

    long firstSerial() {
        return firstSerial;
    }

    /** What it holds; with hard state only after {@link #seal}. */
    WrittenSummary summary() {
        return summary;
    }

    void ask(Consumer<SyncOutcome> completion) {
        isAsked = true;
        completions.add(completion);
    }

    boolean isAsked() {
        return isAsked;
    }

    List<Consumer<SyncOutcome>> completions() {
        return List.copyOf(completions);
    }
}
