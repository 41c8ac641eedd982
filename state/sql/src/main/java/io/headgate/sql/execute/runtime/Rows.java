package io.headgate.sql.execute.runtime;

import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.RowValue;
import io.headgate.sql.value.json.JsonbValue;
import org.jspecify.annotations.Nullable;

/** Builds rows from other rows, and estimates their size. */
public final class Rows {
    private static final int SAMPLED_ELEMENTS = 8;

    private Rows() {}

    /** Returns a copy of a row with nulls appended. */
    public static @Nullable Object[] widen(@Nullable Object[] row, int extraColumns) {
        @Nullable Object[] wider = new Object[row.length + extraColumns];
        System.arraycopy(row, 0, wider, 0, row.length);
        return wider;
    }

    public static @Nullable Object[] concat(@Nullable Object[] left, @Nullable Object[] right) {
        @Nullable Object[] both = widen(left, right.length);
        System.arraycopy(right, 0, both, left.length, right.length);
        return both;
    }

    /** Returns roughly the bytes in a row's values of variable length. It is much cheaper than {@link RowShape}. */
    public static long roughBytes(@Nullable Object[] row) {
        long bytes = 0;
        for (Object value : row) {
            bytes += roughBytesOf(value);
        }
        return bytes;
    }

    static long roughBytesOf(@Nullable Object value) {
        if (value == null || value instanceof Number) {
            return 0;
        }
        return value instanceof String text ? text.length() : roughBytesOfOther(value);
    }

    private static long roughBytesOfOther(Object value) {
        long bytes = 0;
        if (value instanceof byte[] array) {
            bytes = array.length;
        } else if (value instanceof RowValue row) {
            for (int i = 0; i < row.size(); i++) {
                bytes += roughBytesOf(row.get(i));
            }
        } else if (value instanceof ArrayValue array) {
            int sampled = Math.min(array.size(), SAMPLED_ELEMENTS);
            for (int i = 0; i < sampled; i++) {
                bytes += (Long.BYTES + roughBytesOf(array.get(i))) * array.size() / sampled;
            }
        } else if (value instanceof JsonbValue document) {
            bytes = document.heapBytes();
        }
        return Math.min(bytes, SqlLimits.MAX_CONTAINER_BYTES);
    }
}
