package io.headgate.log;

import io.headgate.disk.Disk;
import io.headgate.disk.DiskException;
import io.headgate.disk.SyncOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Opens a log: scans it and makes durable whatever may not be, before any write is allowed. It can be repeated after a
 * crash at any point. Confined to the thread that owns the disk.
 *
 * <p>All but the last batch was durable before that was written. The last one may have been in the cache only of a
 * machine whose process was killed, or worse, whose last sync failed: then it is in the cache, counts as clean, and no
 * sync writes it (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020). So from the last batch on
 * everything is written again as it was read, zeros after the end included, and so are the header and the segment's
 * name.
 */
final class LogOpener {
    /** Written at once: a real disk copies through a buffer of that size and keeps it. */
    private static final int PIECE_BYTES = 256 << 10;

    private final Disk disk;
    private final LogIdentity identity;
    private final LogSettings settings;
    private final int firstVersion;
    private final LogScan scan;
    private final List<LogSegment> segments;
    private final SpareSegment spare;
    private final Consumer<LogOpenResult> completion;

    LogOpener(
            Disk disk,
            LogIdentity identity,
            LogSettings settings,
            int firstVersion,
            Consumer<LogOpenResult> completion) {
        this.disk = disk;
        this.identity = identity;
        this.settings = settings;
        this.firstVersion = firstVersion;
        this.completion = completion;
        this.scan = LogScan.of(disk, identity);
        this.segments = new ArrayList<>(scan.segments());
        this.spare = new SpareSegment(disk, settings.segmentBytes(), this::spareChanged);
    }

    void run() {
        if (segments.isEmpty()) {
            spare.prepare();
            if (spare.isRefused()) {
                spareChanged();
            }
            return;
        }
        LogSegment last = segments.getLast();
        DirectoryEntryRenewal.restore(disk, LogSegment.name(last.number));
        writeAgain(last);
        sync(last);
    }

    /** Segments that were truncated, or that were not begun. What says so is durable by now. */
    private void deleteLeftovers() {
        for (String name : disk.list()) {
            LogSegment.number(DirectoryEntryRenewal.meant(name)).ifPresent(number -> {
                if (segments.stream().noneMatch(segment -> segment.number == number)) {
                    disk.delete(name);
                }
            });
        }
    }

    private void writeAgain(LogSegment last) {
        SegmentHeader header = scan.lastHeader();
        if (header != null) {
            last.file.write(0, header.toBytes());
        }
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        int offset = scan.lastBatchOffset();
        while (offset < last.end) {
            piece.clear().limit(Math.min(PIECE_BYTES, last.end - offset));
            last.file.read(offset, piece);
            while (piece.hasRemaining()) {
                piece.put((byte) 0); // the file is shorter than its segment
            }
            last.file.write(offset, piece.flip());
            offset += piece.limit();
        }
        DiskBlock.writeZeros(last.file, offset, last.bytes);
        if (last.file.size() > last.bytes) {
            last.file.truncate(last.bytes);
        }
    }

    private void spareChanged() {
        if (!segments.isEmpty()) {
            return;
        }
        if (spare.isRefused()) {
            completion.accept(new LogOpenResult.Failed(
                    "not enough disk space for the first segment of " + settings.segmentBytes() + " bytes"));
            return;
        }
        try {
            LogSegment first = new LogSegment(
                    firstVersion,
                    /* number= */ 1,
                    spare.take(LogSegment.name(1)),
                    settings.segmentBytes(),
                    SegmentHeader.BYTES,
                    WrittenSummary.EMPTY);
            first.file.write(
                    0,
                    new SegmentHeader(
                                    first.version,
                                    identity,
                                    first.number,
                                    first.bytes,
                                    /* firstSequence= */ 1,
                                    WrittenSummary.EMPTY,
                                    WrittenSummary.EMPTY)
                            .toBytes());
            segments.add(first);
            sync(first);
        } catch (DiskException refused) {
            completion.accept(new LogOpenResult.Failed("cannot create the first segment: " + refused.getMessage()));
        }
    }

    private void sync(LogSegment last) {
        last.file.sync(ofFile -> {
            DirectoryEntryRenewal.renew(disk, LogSegment.name(last.number));
            syncFolder(last, ofFile);
        });
    }

    private void syncFolder(LogSegment last, SyncOutcome ofFile) {
        disk.sync(ofFolder -> {
            if (ofFile == SyncOutcome.FAILED || ofFolder == SyncOutcome.FAILED) {
                completion.accept(new LogOpenResult.Failed(
                        "fsync of " + LogSegment.name(last.number) + " or of its directory failed"));
            } else {
                begin();
            }
        });
    }

    private void begin() {
        deleteLeftovers();
        LogRecovery recovery = new LogRecovery(
                scan.contents.hardStates().headMap(DurableLog.HARD_STATES),
                scan.contents.faultyRanges(),
                scan.truncatedThrough(),
                scan.findings());
        DurableLog log = new DurableLog(disk, identity, settings, scan, segments);
        log.begin(outcome -> completion.accept(
                outcome == SyncOutcome.DURABLE
                        ? new LogOpenResult.Ready(log, recovery)
                        : new LogOpenResult.Failed(log.failure().orElse("fsync failed"))));
    }
}
