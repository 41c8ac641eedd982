package io.headgate.sql;

import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keys of a range in order, up or down: those of the store, with the changes of a {@link Workspace} on top. Reads a few
 * at first and then more at a time, so that whoever stops early has not read much, which others could be in the way of.
 */
final class Scan {
    private static final int FIRST_BATCH = 16;

    /** Nobody rests or gives way while a batch is read. */
    private static final int LARGEST_BATCH = 1_024;

    /** Keys between two looks at whether to go on; a power of two. */
    private static final int CHECKED = 256;

    private final Workspace workspace;
    private final KeyRange range;
    private final boolean isDown;
    private List<KeyValue> batch = List.of();
    private int at;
    private int count;
    private int batchSize = FIRST_BATCH;
    private boolean isLastBatch;

    /** The key it stands at; null before the first. */
    private @Nullable Bytes key;

    private Bytes value = Bytes.EMPTY;

    private Scan(Workspace workspace, KeyRange range, boolean isDown) {
        this.workspace = workspace;
        this.range = range;
        this.isDown = isDown;
    }

    /** From the first key on. */
    static Scan up(Workspace workspace, KeyRange range) {
        return new Scan(workspace, range, /* isDown= */ false);
    }

    /** From the last key down. */
    static Scan down(Workspace workspace, KeyRange range) {
        return new Scan(workspace, range, /* isDown= */ true);
    }

    /** Goes on to the next key. Returns false if there is none. */
    boolean next() {
        if ((++count & CHECKED - 1) == 0) {
            workspace.watch().check();
        }
        while (true) {
            KeyValue held = held();
            Map.@Nullable Entry<Bytes, @Nullable Bytes> changed =
                    isDown ? workspace.changeBefore(key, range) : workspace.changeAfter(key, range);
            if (changed != null && (held == null || !isBefore(held.key(), changed.getKey()))) {
                if (held != null && changed.getKey().equals(held.key())) {
                    at++;
                }
                key = changed.getKey();
                Bytes put = changed.getValue();
                if (put != null) {
                    value = put;
                    return true;
                }
            } else if (held != null) {
                at++;
                key = held.key();
                value = held.value();
                return true;
            } else {
                return false;
            }
        }
    }

    /** Whether the scan comes to a key earlier than to another one. */
    private boolean isBefore(Bytes key, Bytes other) {
        return isDown ? key.compareTo(other) > 0 : key.compareTo(other) < 0;
    }

    /** The next key of the store; null if there is none. */
    private @Nullable KeyValue held() {
        if (at == batch.size() && !isLastBatch) {
            KeyRange rest = batch.isEmpty() ? range : behind(batch.getLast().key());
            batch = isDown ? workspace.heldLast(rest, batchSize) : workspace.held(rest, batchSize);
            isLastBatch = batch.size() < batchSize;
            batchSize = Math.min(batchSize * 4, LARGEST_BATCH);
            at = 0;
        }
        return at < batch.size() ? batch.get(at) : null;
    }

    private KeyRange behind(Bytes last) {
        return isDown ? new KeyRange(range.from(), last) : new KeyRange(Keys.after(last), range.to());
    }

    Bytes key() {
        return key == null ? Bytes.EMPTY : key;
    }

    Bytes value() {
        return value;
    }
}
