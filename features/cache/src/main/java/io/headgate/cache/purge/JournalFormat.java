package io.headgate.cache.purge;

import io.headgate.cache.purge.PurgeMarks.Mark;
import io.headgate.cache.purge.PurgeRecord.Span;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one file of a {@link PurgeJournal}, record by record. Confined to one thread.
 *
 * <pre>
 * header   "HGPJ", version:4, length of the file:8, CRC32C of all from the epoch to that length:4
 * epoch:8
 * record   sequence:8, floor:8, count:4 x (hash:8, sequence:8), count:4 x prefix length:4, count:4 x (from:8, to:8),
 *          candidate:8, revision:8, has position:1 [, list:UTF, number:8, id:UTF]
 * record   ...
 * </pre>
 *
 * Numbers are big-endian. The length is in the header so that a file that has lost its last records is not taken for a
 * complete one. Bytes beyond it are from an append that never returned.
 */
final class JournalFormat {
    private static final int MAGIC = 0x4847504A;
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 20;

    /**
     * One record of the file.
     *
     * @param candidate the sequence since which a candidate is served, or {@link PurgeJournal#NO_CANDIDATE}
     * @param revision the highest revision of the configuration that the node has served
     */
    record Step(
            PurgeRecord change,
            long candidate,
            long revision,
            @Nullable PurgePosition position) {}

    /** @param steps at least one */
    record Content(long epoch, List<Step> steps) {}

    private final CRC32C checksum = new CRC32C();
    private long length = HEADER_BYTES;

    /** Returns the length of the file so far. */
    long length() {
        return length;
    }

    /** Returns the whole of a new file. Call it once, first. */
    byte[] begin(long epoch, Step first) throws IOException {
        byte[] start = counted(ByteBuffer.allocate(Long.BYTES).putLong(epoch).array());
        byte[] record = next(first);
        return ByteBuffer.allocate(Math.toIntExact(length))
                .put(header())
                .put(start)
                .put(record)
                .array();
    }

    /** Returns a record to append. The file then needs the new {@link #header}. */
    byte[] next(Step step) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        PurgeRecord change = step.change();
        out.writeLong(change.sequence());
        out.writeLong(change.floor());
        out.writeInt(change.marks().size());
        for (Mark mark : change.marks()) {
            out.writeLong(mark.hash());
            out.writeLong(mark.sequence());
        }
        out.writeInt(change.prefixLengths().size());
        for (int prefixLength : change.prefixLengths()) {
            out.writeInt(prefixLength);
        }
        out.writeInt(change.spans().size());
        for (Span span : change.spans()) {
            out.writeLong(span.from());
            out.writeLong(span.to());
        }
        out.writeLong(step.candidate());
        out.writeLong(step.revision());
        PurgePosition position = step.position();
        out.writeBoolean(position != null);
        if (position != null) {
            out.writeUTF(position.list());
            out.writeLong(position.number());
            out.writeUTF(position.id());
        }
        return counted(bytes.toByteArray());
    }

    private byte[] counted(byte[] bytes) {
        checksum.update(bytes);
        length += bytes.length;
        return bytes;
    }

    byte[] header() {
        return ByteBuffer.allocate(HEADER_BYTES)
                .putInt(MAGIC)
                .putInt(VERSION)
                .putLong(length)
                .putInt((int) checksum.getValue())
                .array();
    }

    /** @throws IOException if the file is damaged, or has another version */
    static Content read(byte[] file) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(file);
        if (file.length < HEADER_BYTES || header.getInt() != MAGIC) {
            throw new IOException("it is not a purge journal");
        }
        int version = header.getInt();
        if (version != VERSION) {
            throw new IOException("it has version " + version + " (expected: " + VERSION + ")");
        }
        long length = header.getLong();
        if (length < HEADER_BYTES || length > file.length) {
            throw new IOException("it is truncated");
        }
        var checksum = new CRC32C();
        checksum.update(file, HEADER_BYTES, (int) length - HEADER_BYTES);
        if ((int) checksum.getValue() != header.getInt()) {
            throw new IOException("its checksum is wrong");
        }
        var in = new DataInputStream(new ByteArrayInputStream(file, HEADER_BYTES, (int) length - HEADER_BYTES));
        long epoch = in.readLong();
        List<Step> steps = new ArrayList<>();
        do {
            steps.add(readStep(in));
        } while (in.available() > 0);
        return new Content(epoch, steps);
    }

    private static Step readStep(DataInputStream in) throws IOException {
        long sequence = in.readLong();
        long floor = in.readLong();
        List<Mark> marks = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            marks.add(new Mark(in.readLong(), in.readLong()));
        }
        List<Integer> prefixLengths = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            prefixLengths.add(in.readInt());
        }
        List<Span> spans = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            spans.add(new Span(in.readLong(), in.readLong()));
        }
        return new Step(
                new PurgeRecord(sequence, floor, marks, prefixLengths, spans),
                in.readLong(),
                in.readLong(),
                in.readBoolean() ? new PurgePosition(in.readUTF(), in.readLong(), in.readUTF()) : null);
    }
}
