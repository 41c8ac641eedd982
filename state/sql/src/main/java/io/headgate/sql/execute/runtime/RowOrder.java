package io.headgate.sql.execute.runtime;

import io.headgate.sql.type.DataType;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An order of rows by some of their columns. Immutable. */
public final class RowOrder implements Comparator<@Nullable Object[]> {
    /** One column of the order. */
    public record Key(int position, DataType type, boolean isDescending, boolean nullsFirst) {}

    private final Key[] keys;

    public RowOrder(List<Key> keys) {
        this.keys = keys.toArray(Key[]::new);
    }

    public Key first() {
        return keys[0];
    }

    @Override
    public int compare(@Nullable Object[] left, @Nullable Object[] right) {
        for (Key key : keys) {
            Object a = left[key.position()];
            Object b = right[key.position()];
            int order;
            if (a == null || b == null) {
                order = key.nullsFirst()
                        ? Boolean.compare(b == null, a == null)
                        : Boolean.compare(a == null, b == null);
            } else {
                order = key.isDescending()
                        ? key.type().codec().compare(b, a)
                        : key.type().codec().compare(a, b);
            }
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    /** Sorts rows, and can be cancelled. */
    public void sort(List<@Nullable Object[]> rows, Execution execution) {
        new Quicksort<@Nullable Object[]>(rows, (left, right) -> {
                    execution.checkCancelled();
                    return compare(left, right);
                })
                .sort(0, rows.size());
    }
}
