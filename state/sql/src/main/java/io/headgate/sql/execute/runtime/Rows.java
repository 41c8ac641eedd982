package io.headgate.sql.execute.runtime;

import org.jspecify.annotations.Nullable;

/** Builds rows from other rows. */
public final class Rows {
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
}
