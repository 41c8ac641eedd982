package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.util.Locale;

/** The fields that an interval type is restricted to, such as {@code DAY TO SECOND}. */
enum IntervalFields {
    ALL(0x7FFF, DateTimeUnit.SECOND),
    YEAR(0x4, DateTimeUnit.YEAR),
    MONTH(0x2, DateTimeUnit.MONTH),
    DAY(0x8, DateTimeUnit.DAY),
    HOUR(0x400, DateTimeUnit.HOUR),
    MINUTE(0x800, DateTimeUnit.MINUTE),
    SECOND(0x1000, DateTimeUnit.SECOND),
    YEAR_TO_MONTH(0x6, DateTimeUnit.MONTH),
    DAY_TO_HOUR(0x408, DateTimeUnit.HOUR),
    DAY_TO_MINUTE(0xC08, DateTimeUnit.MINUTE),
    DAY_TO_SECOND(0x1C08, DateTimeUnit.SECOND),
    HOUR_TO_MINUTE(0xC00, DateTimeUnit.MINUTE),
    HOUR_TO_SECOND(0x1C00, DateTimeUnit.SECOND),
    MINUTE_TO_SECOND(0x1800, DateTimeUnit.SECOND);

    /** The bits of the fields in PostgreSQL's type modifier. */
    final int mask;

    /** The least significant field, which is the unit of a bare number. */
    final DateTimeUnit last;

    IntervalFields(int mask, DateTimeUnit last) {
        this.mask = mask;
        this.last = last;
    }

    static IntervalFields ofMask(int mask) {
        for (IntervalFields fields : values()) {
            if (fields.mask == mask) {
                return fields;
            }
        }
        throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid INTERVAL type modifier");
    }

    /** Returns the words that follow {@code interval} in the type's name, each after a space. */
    String suffix() {
        return this == ALL ? "" : " " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Drops everything below the last field. Larger fields are kept. */
    IntervalValue truncate(IntervalValue value) {
        int months = value.months();
        return switch (last) {
            case YEAR -> new IntervalValue(months / 12 * 12, 0, 0);
            case MONTH -> new IntervalValue(months, 0, 0);
            case DAY -> new IntervalValue(months, value.days(), 0);
            case HOUR -> new IntervalValue(months, value.days(), value.micros() / Micros.HOUR * Micros.HOUR);
            case MINUTE -> new IntervalValue(months, value.days(), value.micros() / Micros.MINUTE * Micros.MINUTE);
            default -> value;
        };
    }
}
