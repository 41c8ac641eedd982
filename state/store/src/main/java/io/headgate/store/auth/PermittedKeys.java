package io.headgate.store.auth;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The union of the ranges of some permissions. Immutable. Overlapping and adjacent ranges are merged, so a request may
 * span several permissions, and a check is one binary search.
 */
public final class PermittedKeys {
    static final PermittedKeys NONE = new PermittedKeys(List.of());
    static final PermittedKeys ALL =
            new PermittedKeys(List.of(new KeyPermission(KeyPermission.Type.READ_WRITE, new byte[0], new byte[1])));

    /** Disjoint ranges by their first key, none adjacent to the next. */
    private final TreeMap<byte[], End> ranges = new TreeMap<>(Arrays::compareUnsigned);

    /** The first key after a range. */
    private static final class End {
        /** Null for no end. */
        private final byte @Nullable [] key;

        End(byte @Nullable [] key) {
            this.key = key;
        }

        boolean reaches(byte @Nullable [] other) {
            return key == null || (other != null && Arrays.compareUnsigned(key, other) >= 0);
        }

        boolean isAfter(byte[] other) {
            return key == null || Arrays.compareUnsigned(key, other) > 0;
        }
    }

    PermittedKeys(List<KeyPermission> permissions) {
        for (KeyPermission permission : permissions.stream()
                .filter(each -> !each.isEmptyRange())
                .sorted(KeyPermission.BY_KEY)
                .toList()) {
            Map.Entry<byte[], End> last = ranges.lastEntry();
            if (last == null || !last.getValue().reaches(permission.key())) {
                ranges.put(permission.key(), new End(permission.end()));
            } else if (!last.getValue().reaches(permission.end())) {
                ranges.put(last.getKey(), new End(permission.end()));
            }
        }
    }

    /**
     * Returns whether {@code from} and every later key before {@code to} are permitted.
     *
     * @param to null for no end
     */
    public boolean covers(byte[] from, byte @Nullable [] to) {
        Map.Entry<byte[], End> range = ranges.floorEntry(from);
        return range != null
                && range.getValue().isAfter(from)
                && range.getValue().reaches(to);
    }

    /** Returns the least key at or after {@code from} that is not permitted, or null if there is none. */
    public byte @Nullable [] firstDenied(byte[] from) {
        Map.Entry<byte[], End> range = ranges.floorEntry(from);
        byte[] denied = range != null && range.getValue().isAfter(from) ? range.getValue().key : from;
        return denied == null ? null : denied.clone();
    }
}
