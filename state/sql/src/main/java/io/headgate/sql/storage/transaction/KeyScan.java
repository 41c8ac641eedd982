package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.EncodedRow;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValueBatch;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a range in order, forward or backward: those of the store, overlaid with the buffered writes that a
 * snapshot sees. It reads in growing batches, so a scan that stops early has read little that others can conflict with.
 */
public final class KeyScan {
    private static final int FIRST_BATCH = 16;

    /** A statement neither pauses nor notices a cancellation while it reads a batch. */
    private static final int LARGEST_BATCH = 1_024;

    private final TransactionKeys keys;
    private final KeyRange range;
    private final int snapshot;
    private final Mode mode;
    private final boolean isBackward;
    private final NavigableMap<Bytes, PendingWrites.Version> writes;

    private final KeyValueBatch batch = new KeyValueBatch();
    private int position;
    private int batchSize = FIRST_BATCH;
    /** The part of the range that has not been read from the store, or null. */
    private @Nullable KeyRange unread;

    /** The value of {@link TransactionKeys#spillCount} when the batch was read. */
    private int spillCount;

    private boolean isStarted;
    private boolean isFinished;

    /** The next key in {@link #writes} that the snapshot sees, or null at their end. */
    private @Nullable Bytes writtenKey;

    private @Nullable Bytes writtenValue;

    /** The current key; null for one of the batch that has not been asked for. */
    private @Nullable Bytes key;

    /** The current value if it is a buffered write; null if it is in the batch, before {@link #position}. */
    private @Nullable Bytes value;

    /** The direction of a scan. An unchecked one goes forward, and the commit does not depend on it. */
    enum Mode {
        FORWARD,
        BACKWARD,
        UNCHECKED
    }

    KeyScan(TransactionKeys keys, PendingWrites pending, KeyRange range, int snapshot, Mode mode) {
        this.keys = keys;
        this.range = range;
        this.snapshot = snapshot;
        this.mode = mode;
        isBackward = mode == Mode.BACKWARD;
        spillCount = keys.spillCount();
        unread = range.isEmpty() ? null : range;
        if (unread == null || pending.all().isEmpty()) {
            writes = Collections.emptyNavigableMap();
        } else {
            writes = isBackward ? pending.within(range).descendingMap() : pending.within(range);
            seekWrite(writes.firstEntry());
        }
    }

    /** Moves to the next key, and returns false if there is none. */
    public boolean next() {
        if (spillCount != keys.spillCount()) {
            continueAfterSpill();
        }
        isStarted = true;
        while (true) {
            while (position == batch.size() && unread != null) {
                readBatch(unread);
            }
            boolean hasStored = position < batch.size();
            Bytes written = writtenKey;
            Bytes stored = hasStored && written != null ? batch.key(position) : null;
            if (written == null || (stored != null && isBefore(stored, written))) {
                position += hasStored ? 1 : 0;
                key = stored;
                value = null;
                isFinished = !hasStored;
                return hasStored;
            }
            if (stored != null && stored.equals(written)) {
                position++;
            }
            Bytes put = writtenValue;
            seekWrite(writes.higherEntry(written));
            if (put != null) {
                key = written;
                value = put;
                return true;
            }
        }
    }

    private boolean isBefore(Bytes a, Bytes b) {
        return isBackward ? a.compareTo(b) > 0 : a.compareTo(b) < 0;
    }

    private void seekWrite(Map.@Nullable Entry<Bytes, PendingWrites.Version> first) {
        for (var entry = first; entry != null; entry = writes.higherEntry(entry.getKey())) {
            keys.checkCancelled();
            PendingWrites.Version visible = entry.getValue().at(snapshot);
            if (visible != null) {
                writtenKey = entry.getKey();
                writtenValue = visible.value();
                return;
            }
        }
        writtenKey = null;
    }

    private void readBatch(KeyRange rest) {
        keys.checkCancelled();
        unread = keys.readStored(rest, snapshot, batchSize, mode, batch);
        batchSize = Math.min(batchSize * 4, LARGEST_BATCH);
        position = 0;
    }

    /** Reads the rest of the range again, because writes that this scan sees have moved from the heap to the store. */
    private void continueAfterSpill() {
        spillCount = keys.spillCount();
        if (isFinished || range.isEmpty()) {
            return;
        }
        KeyRange rest = range;
        if (isStarted) {
            Bytes last = key();
            rest = isBackward ? new KeyRange(range.from(), last) : new KeyRange(StoreKeys.after(last), range.to());
        }
        seekWrite(isStarted ? writes.higherEntry(key()) : writes.firstEntry());
        unread = rest.isEmpty() ? null : rest;
        position = batch.size();
    }

    public Bytes key() {
        if (key == null) {
            key = batch.key(position - 1);
        }
        return key;
    }

    public Bytes value() {
        return value == null ? batch.value(position - 1) : value;
    }

    /** Points a source to the current row. */
    public void readValue(EncodedRow row) {
        if (value == null) {
            row.reset(batch.valueArray(position - 1), batch.valueOffset(position - 1), batch.valueLength(position - 1));
        } else {
            row.reset(value);
        }
    }
}
