package io.headgate.store.auth;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The permission to read or write a key range. Immutable. The range keeps etcd's notation, in which clients list and
 * revoke it: an empty end is the single key, and an end of one zero byte is no end.
 */
public final class KeyPermission {
    /** The operations that a permission allows. */
    public enum Type {
        READ,
        WRITE,
        READ_WRITE
    }

    static final Comparator<KeyPermission> BY_KEY = (one, other) -> Arrays.compareUnsigned(one.key, other.key);

    private final Type type;
    private final byte[] key;
    private final byte[] rangeEnd;

    /** Copies the arrays. */
    public KeyPermission(Type type, byte[] key, byte[] rangeEnd) {
        this.type = type;
        this.key = key.clone();
        this.rangeEnd = rangeEnd.clone();
    }

    public Type type() {
        return type;
    }

    /** Returns a copy of the first key. */
    public byte[] key() {
        return key.clone();
    }

    /** Returns a copy of the end, in etcd's notation. */
    public byte[] rangeEnd() {
        return rangeEnd.clone();
    }

    /** Returns the first key after the range, or null if it has no end. */
    byte @Nullable [] end() {
        if (rangeEnd.length == 0) {
            return Arrays.copyOf(key, key.length + 1);
        }
        return rangeEnd.length == 1 && rangeEnd[0] == 0 ? null : rangeEnd();
    }

    boolean isEmptyRange() {
        byte[] end = end();
        return end != null && Arrays.compareUnsigned(key, end) >= 0;
    }

    boolean hasRangeOf(KeyPermission other) {
        return Arrays.equals(key, other.key) && Arrays.equals(rangeEnd, other.rangeEnd);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyPermission permission && type == permission.type && hasRangeOf(permission);
    }

    @Override
    public int hashCode() {
        return Objects.hash(type.name(), Arrays.hashCode(key), Arrays.hashCode(rangeEnd));
    }

    @Override
    public String toString() {
        return type + " " + HexFormat.of().formatHex(key) + ".."
                + HexFormat.of().formatHex(rangeEnd);
    }
}
