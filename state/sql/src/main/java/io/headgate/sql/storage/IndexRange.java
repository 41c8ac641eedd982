package io.headgate.sql.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A range of an index: values for its leading keys, and bounds for the next key. Values have the key's type, or are
 * any {@link Number} for an integer key. A null in {@code equal} means {@code IS NULL}. The bounds are in the order of
 * values whatever the key's direction, and either of them excludes nulls.
 */
public record IndexRange(
        List<@Nullable Object> equal,
        @Nullable Bound lower,
        @Nullable Bound upper) {
    /** One end of a range. */
    public record Bound(Object value, boolean isInclusive) {}
}
