package io.headgate.sql.function.datetime;

import static io.headgate.sql.type.Types.INTERVAL;
import static io.headgate.sql.type.Types.TEXT;
import static io.headgate.sql.type.Types.TIMESTAMPTZ;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.value.datetime.DateTimeUnit;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.JavaTime;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.SqlTimeZone;
import io.headgate.sql.value.datetime.TimeZones;
import io.headgate.sql.value.datetime.Timestamps;
import java.time.LocalDate;

/** {@code date_trunc} and {@code date_bin}. */
final class Truncation {
    private Truncation() {}

    static void register(FunctionTableBuilder table) {
        for (TimestampKind kind : TimestampKind.values()) {
            table.function("date_trunc", TEXT, kind.type())
                    .general(call -> Timestamps.isFinite(call.int8(1))
                            ? truncate(FieldName.of(call), call.int8(1), kind.zone(call))
                            : call.int8(1));
            table.function("date_bin", INTERVAL, kind.type(), kind.type())
                    .general(call -> bin(call.get(0, IntervalValue.class), call.int8(1), call.int8(2)));
        }
        table.function("date_trunc", TEXT, TIMESTAMPTZ, TEXT)
                .general(call -> Timestamps.isFinite(call.int8(1))
                        ? truncate(FieldName.of(call), call.int8(1), TimeZones.resolveRegion(call.text(2)))
                        : call.int8(1));
        table.function("date_trunc", TEXT, INTERVAL)
                .general(call -> truncate(FieldName.of(call), call.get(1, IntervalValue.class)));
    }

    /** A unit below a day keeps the offset, so that a repeated hour stays two hours. */
    private static long truncate(FieldName name, long timestamp, SqlTimeZone zone) {
        DateTimeUnit unit = name.unit();
        long local = zone.toLocal(timestamp);
        if (unit.compareTo(DateTimeUnit.DAY) < 0) {
            return Timestamps.checked(timestamp - Math.floorMod(local, micros(name, unit)));
        }
        int days = Dates.ofTimestamp(local);
        LocalDate date = JavaTime.toLocalDate(days);
        int year = date.getYear();
        long start = switch (unit) {
            case DAY -> days;
            case WEEK -> Dates.startOfWeek(days);
            case MONTH -> Dates.days(year, date.getMonthValue(), 1);
            case QUARTER ->
                Dates.days(year, date.getMonth().firstMonthOfQuarter().getValue(), 1);
            case YEAR -> Dates.days(year, 1, 1);
            case DECADE -> Dates.days(year - Math.floorMod(year, 10), 1, 1);
            case CENTURY -> Dates.days(year - Math.floorMod(year - 1, 100), 1, 1);
            case MILLENNIUM -> Dates.days(year - Math.floorMod(year - 1, 1_000), 1, 1);
            default -> throw name.unsupported();
        };
        return Timestamps.toInstant(Timestamps.local(start, 0), zone);
    }

    private static IntervalValue truncate(FieldName name, IntervalValue interval) {
        DateTimeUnit unit = name.unit();
        if (unit.compareTo(DateTimeUnit.DAY) <= 0) {
            long time = unit == DateTimeUnit.DAY ? 0 : interval.micros() - interval.micros() % micros(name, unit);
            return new IntervalValue(interval.months(), interval.days(), time);
        }
        int months = switch (unit) {
            case MONTH -> 1;
            case QUARTER -> 3;
            case YEAR -> 12;
            case DECADE -> 120;
            case CENTURY -> 1_200;
            case MILLENNIUM -> 12_000;
            default -> throw name.unsupported();
        };
        return new IntervalValue(interval.months() / months * months, 0, 0);
    }

    private static long micros(FieldName name, DateTimeUnit unit) {
        return switch (unit) {
            case MICROSECOND -> 1;
            case MILLISECOND -> Micros.MILLISECOND;
            case SECOND -> Micros.SECOND;
            case MINUTE -> Micros.MINUTE;
            case HOUR -> Micros.HOUR;
            default -> throw name.unsupported();
        };
    }

    private static long bin(IntervalValue stride, long timestamp, long origin) {
        if (!Timestamps.isFinite(timestamp)) {
            return timestamp;
        }
        if (!Timestamps.isFinite(origin)) {
            throw Timestamps.outOfRange("origin");
        }
        if (stride.months() != 0) {
            throw SqlException.unsupported("a stride with months or years in date_bin");
        }
        try {
            long micros = Math.addExact(Math.multiplyExact(stride.days(), Micros.DAY), stride.micros());
            if (micros <= 0) {
                throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "stride must be greater than zero");
            }
            return Timestamps.checked(
                    Math.subtractExact(timestamp, Math.floorMod(Math.subtractExact(timestamp, origin), micros)));
        } catch (ArithmeticException _) {
            throw Timestamps.outOfRange("interval");
        }
    }
}
