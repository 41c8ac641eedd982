package io.headgate.sql.function.datetime;

import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.Intervals;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.TimeZones;
import io.headgate.sql.value.datetime.Timestamps;
import java.util.Locale;

/** The functions that build a value from its fields, such as {@code make_date}. */
final class DateTimeConstructors {
    private DateTimeConstructors() {}

    static void register(FunctionTableBuilder table) {
        table.function("make_date", INT4, INT4, INT4).general(call -> Dates.checked(days(call)));
        table.function("make_time", INT4, INT4, FLOAT8).general(call -> time(call, 0));
        table.function("make_timestamp", INT4, INT4, INT4, INT4, INT4, FLOAT8).general(DateTimeConstructors::timestamp);
        table.function("make_timestamptz", INT4, INT4, INT4, INT4, INT4, FLOAT8)
                .general(call -> Timestamps.toInstant(timestamp(call), TimestampKind.sessionZone(call)));
        table.function("make_timestamptz", INT4, INT4, INT4, INT4, INT4, FLOAT8, TEXT)
                .general(call -> Timestamps.toInstant(timestamp(call), TimeZones.resolveOffsetOrName(call.text(6))));
        table.function("make_interval", INT4, INT4, INT4, INT4, INT4, INT4, FLOAT8)
                .general(DateTimeConstructors::interval);
    }

    /** Reads the first three arguments as a date. A negative year is BC. */
    private static long days(FunctionArguments call) {
        int year = call.int4(0);
        int month = call.int4(1);
        int day = call.int4(2);
        int astronomicalYear = year < 0 ? year + 1 : year;
        if (year == 0 || !Dates.exists(astronomicalYear, month, day)) {
            throw new SqlException(
                    SqlState.DATETIME_FIELD_OVERFLOW,
                    String.format(Locale.ROOT, "date field value out of range: %d-%02d-%02d", year, month, day));
        }
        return Dates.days(astronomicalYear, month, day);
    }

    private static long time(FunctionArguments call, int firstIndex) {
        int hour = call.int4(firstIndex);
        int minute = call.int4(firstIndex + 1);
        double seconds = call.get(firstIndex + 2, Double.class);
        double micros = Math.rint(seconds * Micros.SECOND);
        long time = hour * Micros.HOUR + minute * Micros.MINUTE + (long) micros;
        if (hour < 0
                || hour > 24
                || minute < 0
                || minute > 59
                || !(micros >= 0 && micros <= Micros.MINUTE)
                || time > Micros.DAY) {
            throw new SqlException(
                    SqlState.DATETIME_FIELD_OVERFLOW,
                    "time field value out of range: " + hour + ":" + minute + ":" + seconds);
        }
        return time;
    }

    private static long timestamp(FunctionArguments call) {
        return Timestamps.checked(Timestamps.local(days(call), time(call, 3)));
    }

    private static IntervalValue interval(FunctionArguments call) {
        double seconds = call.get(6, Double.class);
        if (!Double.isFinite(seconds)) {
            throw Timestamps.outOfRange("interval");
        }
        double micros = Math.rint(seconds * Micros.SECOND);
        if (Math.abs(micros) >= 0x1p63) {
            throw Intervals.wrapsAround();
        }
        try {
            return new IntervalValue(
                    Math.toIntExact(call.int4(0) * 12L + call.int4(1)),
                    Math.toIntExact(call.int4(2) * 7L + call.int4(3)),
                    Math.addExact(call.int4(4) * Micros.HOUR + call.int4(5) * Micros.MINUTE, (long) micros));
        } catch (ArithmeticException _) {
            throw Intervals.wrapsAround();
        }
    }
}
