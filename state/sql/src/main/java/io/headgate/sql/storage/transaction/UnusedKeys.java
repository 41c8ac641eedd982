package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks that new keys of one table or index are unused at one revision. Each read is a round trip on a node that is
 * not a member of the store. So while the keys ascend, as they usually do, it finds the next stored key, and checks all
 * keys before that one without reading.
 */
final class UnusedKeys {
    /** Keys in random order rarely ascend so often, and for them the search would cost more than it saves. */
    private static final int ASCENDING_BEFORE_SEARCH = 5;

    private final Function<KeyRange, List<KeyValue>> readFirst;
    private @Nullable Bytes last;
    private int ascending;

    /** The latest range that was found to have no key. */
    private @Nullable KeyRange gap;

    UnusedKeys(Function<KeyRange, List<KeyValue>> readFirst) {
        this.readFirst = readFirst;
    }

    /** Returns whether the store lacks a key. */
    boolean isUnused(Bytes key) {
        if (gap != null && gap.contains(key)) {
            return true;
        }
        ascending = last != null && last.compareTo(key) < 0 ? ascending + 1 : 0;
        last = key;
        if (ascending < ASCENDING_BEFORE_SEARCH) {
            return readFirst.apply(KeyRange.of(key)).isEmpty();
        }
        var rest = new KeyRange(
                key, Objects.requireNonNull(StoreKeys.storageOf(key).to()));
        List<KeyValue> next = readFirst.apply(rest);
        gap = next.isEmpty() ? rest : new KeyRange(key, next.getFirst().key());
        return gap.contains(key);
    }
}
