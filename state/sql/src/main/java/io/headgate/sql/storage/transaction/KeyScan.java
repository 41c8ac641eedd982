package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.EncodedRow;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import java.util.Collections;
import java.util.List;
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

    private List<KeyValue> batch = List.of();
    private int position;
    private int batchSize = FIRST_BATCH;
    private boolean isLastBatch;

    /** The next key in {@link #writes} that the snapshot sees, or null at their end. */
    private @Nullable Bytes writtenKey;

    private @Nullable Bytes writtenValue;

    private Bytes key = Bytes.EMPTY;
    private Bytes value = Bytes.EMPTY;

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
        isLastBatch = range.isEmpty();
        if (isLastBatch || pending.all().isEmpty()) {
            writes = Collections.emptyNavigableMap();
        } else {
            writes = isBackward ? pending.within(range).descendingMap() : pending.within(range);
            seekWrite(writes.firstEntry());
        }
    }

    /** Moves to the next key, and returns false if there is none. */
    public boolean next() {
        while (true) {
            if (position == batch.size() && !isLastBatch) {
                readBatch();
            }
            KeyValue stored = position < batch.size() ? batch.get(position) : null;
            Bytes written = writtenKey;
            if (written == null || (stored != null && isBefore(stored.key(), written))) {
                if (stored == null) {
                    return false;
                }
                position++;
                key = stored.key();
                value = stored.value();
                return true;
            }
            if (stored != null && stored.key().equals(written)) {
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

    private void readBatch() {
        keys.checkCancelled();
        KeyRange rest = range;
        if (!batch.isEmpty()) {
            Bytes last = batch.getLast().key();
            rest = isBackward ? new KeyRange(range.from(), last) : new KeyRange(StoreKeys.after(last), range.to());
        }
        batch = rest.isEmpty() ? List.of() : keys.readStored(rest, batchSize, mode);
        isLastBatch = batch.size() < batchSize;
        batchSize = Math.min(batchSize * 4, LARGEST_BATCH);
        position = 0;
    }

    public Bytes key() {
        return key;
    }

    public Bytes value() {
        return value;
    }

    /** Points a source to the current row. */
    public void readValue(EncodedRow row) {
        row.reset(value);
    }
}
