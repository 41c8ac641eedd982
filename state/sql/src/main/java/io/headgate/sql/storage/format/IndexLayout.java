package io.headgate.sql.storage.format;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one index, or of the rows under a primary key. Immutable.
 *
 * <p>An index entry leads to its row by the suffix of the row's key. If no other row may have the same index keys, that
 * suffix is the entry's value, so that two such rows conflict on one key of the store. Otherwise it ends the entry's
 * key, and the value is empty.
 */
public final class IndexLayout {
    private final IndexDefinition index;
    private final StorageId storage;
    private final List<IndexKey> keys;
    private final StoredKind[] kinds;
    private final int format;

    public IndexLayout(TableDefinition table, IndexDefinition index) {
        this.index = index;
        storage = index.isPrimary() ? StorageId.of(table) : StorageId.of(index);
        keys = index.keys();
        kinds = new StoredKind[keys.size()];
        Arrays.setAll(kinds, i -> StoredKind.of(keys.get(i).type()));
        format = index.keyFormat();
    }

    /** Returns how many leading keys are in exactly PostgreSQL's order, if the first {@code fixed} have one value. */
    public static int exactlyOrderedKeys(IndexDefinition index, int fixed) {
        int count = 0;
        for (IndexKey key : index.keys()) {
            StoredKind kind = StoredKind.of(key.type());
            if (count >= fixed && (!isOrdered(key.type()) || (index.keyFormat() == 1 && isText(kind)))) {
                break;
            }
            count++;
            if (hasNanoseconds(kind, index.keyFormat())) {
                break;
            }
        }
        return count;
    }

    /** Returns whether different values of the key at a place, after the same leading ones, have disjoint ranges. */
    public static boolean hasDisjointRanges(IndexDefinition index, int place) {
        return index.keys().subList(0, place + 1).stream()
                .noneMatch(key -> hasNanoseconds(StoredKind.of(key.type()), index.keyFormat()));
    }

    private static boolean isOrdered(DataType type) {
        return type.isArray() ? isOrdered(type.element()) : !type.isEnum() && !type.isSame(Types.JSONB);
    }

    private static boolean isText(StoredKind kind) {
        return kind == StoredKind.TEXT || kind == StoredKind.BPCHAR;
    }

    private static boolean hasNanoseconds(StoredKind kind, int format) {
        return format == 1 && (kind == StoredKind.TIME || kind == StoredKind.TIMESTAMP);
    }

    /** Returns whether values determine the stored key, which they do not if it may have nanoseconds. */
    public boolean isExact() {
        for (StoredKind kind : kinds) {
            if (hasNanoseconds(kind, format)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether no other row may have these values. */
    public boolean mustBeUnique(List<@Nullable Object> values) {
        if (!index.isUnique()) {
            return false;
        }
        for (Object value : values) {
            if (value == null) {
                return index.nullsNotDistinct();
            }
        }
        return true;
    }

    /** Returns whether these values are a whole key of the store, which at most one row has. */
    public boolean isWholeKey(List<@Nullable Object> values) {
        return values.size() == kinds.length
                && mustBeUnique(values)
                && !index.deferral().isDeferrable();
    }

    /** Returns the start of all keys with these leading values. */
    public Bytes prefix(List<@Nullable Object> values) {
        return begin(values).toBytes();
    }

    private EncodingBuffer begin(List<@Nullable Object> values) {
        EncodingBuffer key = storage.newKey();
        for (int i = 0; i < values.size(); i++) {
            KeyEncoder.write(key, values.get(i), keys.get(i), kinds[i], format);
        }
        return key;
    }

    public Bytes entryKey(List<@Nullable Object> values, Bytes rowKey) {
        EncodingBuffer key = begin(values);
        if (!isWholeKey(values)) {
            key.bytes(StoreKeys.suffix(rowKey));
        }
        return key.toBytes();
    }

    public Bytes entryValue(List<@Nullable Object> values, Bytes rowKey) {
        return isWholeKey(values) ? Bytes.wrap(StoreKeys.suffix(rowKey)) : Bytes.EMPTY;
    }

    /** Returns the suffix of the key of an entry's row. */
    public byte[] rowSuffix(ByteSource key, Bytes value) {
        if (!value.isEmpty()) {
            return value.toArray();
        }
        key.skip(StoreKeys.HEAD_LENGTH);
        skip(key, kinds.length);
        return key.bytes(key.remaining());
    }

    /** Returns the place of a key from which a column's value can be read, or -1. */
    public int readableKey(int columnNumber) {
        int place = index.columnNumbers().indexOf(columnNumber);
        return place >= 0 && KeyDecoder.isReadable(kinds[place]) ? place : -1;
    }

    /** Reads a value from a whole key of the store. */
    public @Nullable Object read(ByteSource key, int place) {
        key.skip(StoreKeys.HEAD_LENGTH);
        skip(key, place);
        return KeyDecoder.read(key, kinds[place], keys.get(place).type(), format, flip(place));
    }

    private void skip(ByteSource key, int count) {
        for (int i = 0; i < count; i++) {
            KeyDecoder.skip(key, kinds[i], keys.get(i).type(), format, flip(i));
        }
    }

    private int flip(int place) {
        return keys.get(place).isDescending() ? -1 : 0;
    }

    /** Returns a range with at least the keys that have these leading values, and the next one within the bounds. */
    public KeyRange range(
            List<@Nullable Object> equal,
            @Nullable Object lower,
            boolean includesLower,
            @Nullable Object upper,
            boolean includesUpper) {
        for (int i = 0; i < equal.size(); i++) {
            Object value = equal.get(i);
            if (value != null && hasNanoseconds(kinds[i], format)) {
                return range(equal.subList(0, i), value, true, value, true);
            }
        }
        if (lower == null && upper == null) {
            return isWholeKey(equal) ? KeyRange.of(prefix(equal)) : KeyRange.prefix(prefix(equal));
        }
        KeyRange low = boundary(equal, lower, includesLower, -1);
        KeyRange high = boundary(equal, upper, includesUpper, 1);
        return keys.get(equal.size()).isDescending()
                ? new KeyRange(high.from(), low.to())
                : new KeyRange(low.from(), high.to());
    }

    /** Returns a range whose outer end is that of a bound on the side {@code direction}. Its inner end is arbitrary. */
    private KeyRange boundary(
            List<@Nullable Object> equal, @Nullable Object bound, boolean isInclusive, int direction) {
        int place = equal.size();
        EncodingBuffer key = begin(equal);
        if (bound == null || !canBound(place, bound)) {
            key.int8(KeyEncoder.VALUE ^ flip(place));
            return KeyRange.prefix(key.toBytes());
        }
        boolean isWidened = hasNanoseconds(kinds[place], format);
        KeyEncoder.write(
                key,
                isWidened ? widened((Long) bound, kinds[place], direction) : bound,
                keys.get(place),
                kinds[place],
                format);
        KeyRange same = KeyRange.prefix(key.toBytes());
        return isInclusive || isWidened ? same : new KeyRange(Objects.requireNonNull(same.to()), same.from());
    }

    /** Returns the next microsecond, so that the range has all nanoseconds that round to the bound. */
    private static long widened(long micros, StoredKind kind, int direction) {
        if (direction > 0) {
            return micros == Long.MAX_VALUE ? micros : micros + 1;
        }
        return micros == (kind == StoredKind.TIME ? 0 : Long.MIN_VALUE) ? micros : micros - 1;
    }

    /** The orders of UTF-16 and of code points agree on every comparison with text below the surrogates. */
    private boolean canBound(int place, Object bound) {
        if (format == 1 && bound instanceof String text) {
            return text.chars().allMatch(unit -> unit < Character.MIN_SURROGATE);
        }
        return isOrdered(keys.get(place).type());
    }
}
