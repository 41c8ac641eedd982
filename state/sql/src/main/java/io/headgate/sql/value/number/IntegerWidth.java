package io.headgate.sql.value.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;

/** The three integer types, with their ranges. */
public enum IntegerWidth {
    INT2("smallint", Short.MIN_VALUE, Short.MAX_VALUE),
    INT4("integer", Integer.MIN_VALUE, Integer.MAX_VALUE),
    INT8("bigint", Long.MIN_VALUE, Long.MAX_VALUE);

    private final String typeName;
    private final long min;
    private final long max;

    IntegerWidth(String typeName, long min, long max) {
        this.typeName = typeName;
        this.min = min;
        this.max = max;
    }

    public String typeName() {
        return typeName;
    }

    public boolean contains(long value) {
        return value >= min && value <= max;
    }

    /** Returns a value that is in the range, or throws {@link #overflow}. */
    public long check(long value) {
        if (!contains(value)) {
            throw overflow();
        }
        return value;
    }

    /** Rounds half to even and checks the range, as a cast from a floating-point type does. */
    public long round(double value) {
        double rounded = Math.rint(value);
        if (!(rounded >= (double) min && rounded < -(double) min)) {
            throw overflow();
        }
        return (long) rounded;
    }

    /** Returns a value as a {@link Short}, {@link Integer} or {@link Long}, without its excess high bits. */
    public Number box(long value) {
        return switch (this) {
            case INT2 -> Short.valueOf((short) value);
            case INT4 -> Integer.valueOf((int) value);
            case INT8 -> Long.valueOf(value);
        };
    }

    public SqlException overflow() {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, typeName + " out of range");
    }
}
