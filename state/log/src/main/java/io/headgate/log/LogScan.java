package io.headgate.log;

import io.headgate.disk.Disk;
import io.headgate.disk.DiskFile;
import io.headgate.log.LogProblem.Severity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads all segments of a log in order, without changing them. It is the first step of {@link DurableLog#open} and the
 * last of {@link LogVerifier}. Batches are numbered consecutively, which reveals missing ones. Confined to one owner.
 */
final class LogScan {
    final PositionalChecksum checksum;
    private final LogIdentity identity;

    LogContents contents = new LogContents();
    private final List<LogProblem> findings = new ArrayList<>();
    private final List<LogSegment> segments = new ArrayList<>();

    /** The number that the next batch has; 0 as long as none was met and nobody knows. */
    long nextSequence;

    /** What the last batch held. */
    private WrittenSummary lastBatch = WrittenSummary.EMPTY;

    /** Whether a batch was found without its index since the last one that was found with it. */
    private boolean isSalvaged;

    /** Whether something was passed of which only a later batch can say what it was. */
    private boolean isUnaccounted;

    /** Where the last batch begins, in the last segment. */
    private int lastBatchOffset = SegmentHeader.BYTES;

    /** The header of the last segment; if it is unreadable, as far as it is known what it was. */
    private @Nullable SegmentHeader lastHeader;

    private LogScan(LogIdentity identity) {
        this.identity = identity;
        this.checksum = new PositionalChecksum(identity);
    }

    /**
     * Reads the log in a folder.
     *
     * @throws LogFormatException if a segment is of another version, cluster or member
     */
    static LogScan of(Disk disk, LogIdentity identity) {
        TreeMap<Integer, DiskFile> files = new TreeMap<>();
        for (String name : disk.list()) {
            LogSegment.number(DirectoryEntryRenewal.meant(name))
                    .ifPresent(number -> files.put(number, disk.open(name)));
        }
        LogScan scan = new LogScan(identity);
        scan.run(files, /* isBeginMissing= */ false);
        int first = scan.contents.firstSegment();
        if (files.isEmpty() || first == 0 || files.firstKey() == first) {
            return scan;
        }
        // Where the log begins is known when all of it is read. Segments before were deleted when the power failed,
        // some
        // of them; together with what follows they would look like a loss. If some are missing, what follows may settle
        // it.
        LogScan again = new LogScan(identity);
        again.run(files.tailMap(first, true), files.firstKey() > first);
        return again;
    }

    private void run(NavigableMap<Integer, DiskFile> files, boolean isBeginMissing) {
        if (isBeginMissing) {
            loseBegin(files.firstEntry());
        }
        for (Map.Entry<Integer, DiskFile> entry : files.entrySet()) {
            int number = entry.getKey();
            DiskFile file = entry.getValue();
            scan(number, file, files.lowerKey(number), number == files.lastKey());
        }
        if (isUnaccounted) {
            contents.lost(WrittenSummary.UNKNOWN);
            lastBatch = WrittenSummary.UNKNOWN;
            nextSequence++;
        }
        contents.truncateThrough(truncatedThrough());
    }

    /** Segments before the first one that is there are missing. */
    private void loseBegin(Map.Entry<Integer, DiskFile> begin) {
        String name = LogSegment.name(begin.getKey());
        ByteBuffer bytes = load(begin.getValue());
        SegmentHeader header =
                bytes.capacity() < SegmentHeader.BYTES ? null : SegmentHeader.read(bytes, name, identity);
        contents.lost(header == null ? WrittenSummary.UNKNOWN : header.before());
        find(name, 0, Severity.LOST, "earlier segments are missing");
    }

    private void scan(int number, DiskFile file, @Nullable Integer before, boolean isLast) {
        String name = LogSegment.name(number);
        ByteBuffer bytes = load(file);
        SegmentHeader header =
                bytes.capacity() < SegmentHeader.BYTES ? null : SegmentHeader.read(bytes, name, identity);
        checkHeader(name, bytes, header, isLast);
        int size = header == null ? bytes.capacity() : header.segmentBytes();
        if (size != file.size()) {
            find(
                    name,
                    file.size(),
                    Severity.REPAIRABLE,
                    "wrong file size: " + file.size() + " (expected: " + size + ")");
            bytes = resized(bytes, size);
        }
        SegmentScan scan = new SegmentScan(this, number, isLast, bytes);
        if (header != null) {
            reach(header, before, name, scan);
        } else if (number == 1) {
            nextSequence = 1;
        }
        SegmentHeader begin = new SegmentHeader(
                segments.isEmpty() ? 1 : segments.getLast().version,
                identity,
                number,
                size,
                Math.max(1, nextSequence),
                segments.isEmpty() ? WrittenSummary.UNKNOWN : segments.getLast().written,
                lastBatch);
        scan.run();
        if (isLast && header == null && scan.end() == SegmentHeader.BYTES) {
            find(name, 0, Severity.HARMLESS, "the segment was still unused at the time of a crash");
            return;
        }
        lastHeader = header == null ? begin : header;
        segments.add(new LogSegment(lastHeader.version(), number, file, size, scan.end(), scan.written()));
        lastBatchOffset = scan.lastBatchOffset();
    }

    private void checkHeader(String name, ByteBuffer bytes, @Nullable SegmentHeader header, boolean isLast) {
        for (int copy = 0;
                copy < SegmentHeader.BYTES && copy + DiskBlock.BYTES <= bytes.capacity();
                copy += DiskBlock.BYTES) {
            if (!SegmentHeader.isIntact(bytes, copy, name)) {
                find(
                        name,
                        copy,
                        isLast && DiskBlock.isZero(bytes, copy) ? Severity.HARMLESS : Severity.REPAIRABLE,
                        header == null ? "the header is unreadable" : "one of two copies of the header is unreadable");
            }
        }
    }

    private static ByteBuffer load(DiskFile file) {
        return file.contents(Math.toIntExact(Math.min(file.size(), LogSettings.MOST_SEGMENT_BYTES))
                / DiskBlock.BYTES
                * DiskBlock.BYTES);
    }

    /** Outside of the heap, which a full store leaves no room for it in. */
    private static ByteBuffer resized(ByteBuffer bytes, int size) {
        return ByteBuffer.allocateDirect(size).put(0, bytes, 0, Math.min(size, bytes.capacity()));
    }

    /** A segment begins: its header says what the batches before it were. */
    private void reach(SegmentHeader header, @Nullable Integer before, String name, SegmentScan scan) {
        long missing = nextSequence == 0 ? 0 : header.firstSequence() - nextSequence;
        if (missing > 0) {
            boolean isOneSegment = before != null && before >= header.number() - 2;
            lose(
                    missing == 1 && !isSalvaged
                            ? header.lastBatch()
                            : isOneSegment ? header.previous() : WrittenSummary.UNKNOWN,
                    scan);
            find(name, 0, Severity.LOST, missing + " earlier batches are missing or unreadable");
        }
        nextSequence = Math.max(nextSequence, header.firstSequence());
        lastBatch = header.lastBatch();
        isUnaccounted = false;
        isSalvaged = false;
    }

    /** A batch is there. If it is not the one expected, what is missing is lost. */
    void arrive(long sequence, WrittenSummary previous, String name, int place, SegmentScan scan) {
        long missing = nextSequence == 0 ? 0 : sequence - nextSequence;
        if (missing > 0) {
            // It speaks of the batch right before it, which is not the missing one if that was salvaged.
            lose(missing == 1 && !isSalvaged ? previous : WrittenSummary.UNKNOWN, scan);
            find(name, place, Severity.LOST, missing + " earlier batches are missing or unreadable");
        }
        nextSequence = sequence;
        isUnaccounted = false;
        isSalvaged = false;
    }

    private void lose(WrittenSummary summary, SegmentScan scan) {
        contents.lost(summary);
        scan.lost(summary);
    }

    /** The batch that was expected is dealt with. */
    void accounted(WrittenSummary summary) {
        nextSequence++;
        lastBatch = summary;
    }

    /** The batch that was expected is dealt with, but it was only expected and may have been another one. */
    void salvaged(WrittenSummary summary) {
        accounted(summary);
        isSalvaged = true;
    }

    /** A batch is there of which nobody knows what it holds until the next one says so. */
    void unaccounted() {
        isUnaccounted = true;
    }

    void find(String file, long offset, Severity severity, String text) {
        findings.add(new LogProblem(file, offset, severity, text));
    }

    /** Slots up to this one are truncated. */
    long truncatedThrough() {
        return contents.hardState(LogContents.FLOOR) instanceof HardStateValue.Intact intact
                ? intact.value().getLong(0)
                : 0;
    }

    List<LogProblem> findings() {
        return List.copyOf(findings);
    }

    /** The segments in ascending order; a last one that was not begun is not among them. */
    List<LogSegment> segments() {
        return List.copyOf(segments);
    }

    WrittenSummary lastBatch() {
        return lastBatch;
    }

    /** Where the last batch begins, in the last segment, or would if there were one. */
    int lastBatchOffset() {
        return lastBatchOffset;
    }

    /** The header that the last segment has or should have; null if there is no segment. */
    @Nullable
    SegmentHeader lastHeader() {
        return lastHeader;
    }
}
