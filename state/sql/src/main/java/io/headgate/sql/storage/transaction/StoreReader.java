package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.CommitOutcome;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.KeyValueBatch;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads committed keys for one transaction, and translates the store's failures. Confined to the session's thread. */
final class StoreReader {
    private final Store store;
    private final boolean isPast;

    /** An overlay, with the revision to read it at and the commands to see in it. */
    record Layer(Overlay overlay, long revision, int snapshot) {}

    /** @param isPast whether the client chose the revision */
    StoreReader(Store store, boolean isPast) {
        this.store = store;
        this.isPast = isPast;
    }

    /** Reads keys as they are stored, without overlays. */
    List<KeyValue> read(long at, KeyRange range, int limit) {
        return translating(() -> store.rangeAt(at, range, limit));
    }

    @Nullable
    KeyValue read(long at, Bytes key) {
        List<KeyValue> found = read(at, KeyRange.of(key), 0);
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Returns the committed value of a row or an index entry. */
    @Nullable
    Bytes get(StoreView view, Bytes key) {
        Overlay overlay = view.overlayOf(key);
        Overlay.Version version =
                overlay == null ? null : get(new Layer(overlay, view.revision(), TransactionKeys.LATEST), key);
        if (version != null) {
            return version.value();
        }
        KeyValue stored = read(view.revision(), key);
        return stored == null ? null : stored.value();
    }

    Overlay.@Nullable Version get(Layer layer, Bytes key) {
        KeyValue stored = read(layer.revision(), layer.overlay().sourceKey(key));
        return stored == null ? null : layer.overlay().visible(stored.value(), layer.snapshot());
    }

    /**
     * Reads the first keys of a range, with later layers replacing earlier ones. The batch may be empty although keys
     * remain.
     *
     * @return the part of the range that has not been read, or null
     */
    @Nullable
    KeyRange readBatch(
            long at, List<Layer> layers, KeyRange range, int limit, boolean isBackward, KeyValueBatch batch) {
        fill(at, range, limit, isBackward, batch);
        KeyRange known = batch.isComplete() ? range : upTo(range, batch.key(batch.size() - 1), isBackward);
        if (!layers.isEmpty()) {
            var merged = new TreeMap<Bytes, Bytes>();
            for (int i = 0; i < batch.size(); i++) {
                merged.put(batch.key(i), batch.value(i));
            }
            for (Layer layer : layers) {
                known = apply(layer, known, limit, isBackward, batch, merged);
            }
            NavigableMap<Bytes, Bytes> within =
                    merged.subMap(known.from(), true, Objects.requireNonNull(known.to()), false);
            var found = new ArrayList<KeyValue>(within.size());
            (isBackward ? within.descendingMap() : within)
                    .forEach((key, value) -> found.add(new KeyValue(key, value, 0, 0, 0, 0)));
            batch.set(found, limit);
        }
        KeyRange rest = isBackward
                ? new KeyRange(range.from(), known.from())
                : new KeyRange(Objects.requireNonNull(known.to()), range.to());
        return rest.isEmpty() ? null : rest;
    }

    /** Applies the first keys of a layer in a range, and returns the part of the range that they cover. */
    private KeyRange apply(
            Layer layer, KeyRange range, int limit, boolean isBackward, KeyValueBatch batch, Map<Bytes, Bytes> merged) {
        Overlay overlay = layer.overlay();
        fill(layer.revision(), overlay.sourceRange(range), limit, isBackward, batch);
        for (int i = 0; i < batch.size(); i++) {
            Overlay.Version version = overlay.visible(batch.value(i), layer.snapshot());
            if (version != null) {
                merged.compute(overlay.targetKey(batch.key(i)), (_, _) -> version.value());
            }
        }
        return batch.isComplete() ? range : upTo(range, overlay.targetKey(batch.key(batch.size() - 1)), isBackward);
    }

    private void fill(long at, KeyRange range, int limit, boolean isBackward, KeyValueBatch batch) {
        translating(() -> {
            store.readAt(at, range, limit, isBackward, batch);
            return batch;
        });
    }

    private static KeyRange upTo(KeyRange range, Bytes last, boolean isBackward) {
        return isBackward ? new KeyRange(last, range.to()) : new KeyRange(range.from(), StoreKeys.after(last));
    }

    /** Checks that no stored key in some ranges has changed; empty if the store cannot tell without a commit. */
    Optional<Boolean> isKnownUnchanged(List<KeyRange> ranges, long since, long through) {
        return since >= through || ranges.isEmpty()
                ? Optional.of(true)
                : translating(() -> store.isUnchanged(ranges, since, through));
    }

    /** Like {@link #isKnownUnchanged}, with a commit that has no effect if that is necessary. */
    boolean isUnchanged(List<KeyRange> ranges, long since, long through) {
        return isKnownUnchanged(ranges, since, through)
                .orElseGet(() -> translating(() -> {
                    var joined = new ReadRanges();
                    ranges.forEach(joined::add);
                    Transaction check = store.begin(IsolationLevel.STRICT).backdated(since);
                    joined.compacted().forEach(check::dependOn);
                    // The store checks only a commit that writes. No storage has the id 0.
                    check.delete(StoreKeys.job(0));
                    return StoreErrors.commit(check) instanceof CommitOutcome.Committed;
                }));
    }

    <T> T translating(Supplier<T> read) {
        try {
            return read.get();
        } catch (RefusedException refused) {
            // A new transaction would not need what has been compacted.
            throw refused.refusal() instanceof Refusal.Compacted && !isPast
                    ? StoreErrors.tooOld()
                    : StoreErrors.of(refused);
        } catch (Unavailable unavailable) {
            throw StoreErrors.of(unavailable);
        }
    }
}
