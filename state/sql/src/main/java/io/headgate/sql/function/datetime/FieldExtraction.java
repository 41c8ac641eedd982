package io.headgate.sql.function.datetime;

import static io.headgate.sql.type.Types.DATE;
import static io.headgate.sql.type.Types.INTERVAL;
import static io.headgate.sql.type.Types.TEXT;
import static io.headgate.sql.type.Types.TIME;
import static io.headgate.sql.type.Types.TIMETZ;

import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.function.number.NumericArithmetic;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.datetime.DateTimeUnit;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.JavaTime;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.SqlTimeZone;
import io.headgate.sql.value.datetime.Timestamps;
import io.headgate.sql.value.datetime.ZonedTimeValue;
import io.headgate.sql.value.number.NumericValue;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.time.temporal.IsoFields;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * {@code extract}, which returns {@code numeric}, and {@code date_part}, which returns {@code double precision}. A
 * fraction has a formula for each, since the second is not always the first rounded.
 */
enum FieldExtraction {
    EXTRACT,
    DATE_PART;

    private static final long SECONDS_PER_DAY = 86_400;

    /** A year of 365.25 days. */
    private static final long SECONDS_PER_YEAR = 31_557_600;

    static void register(FunctionTableBuilder table) {
        for (FieldExtraction function : values()) {
            String name = function.name().toLowerCase(Locale.ROOT);
            for (TimestampKind kind : TimestampKind.values()) {
                table.function(name, TEXT, kind.type())
                        .general(call -> function.ofTimestamp(FieldName.of(call), call.int8(1), kind.zone(call)));
            }
            table.function(name, TEXT, TIME).general(call -> function.ofTime(FieldName.of(call), call.int8(1)));
            table.function(name, TEXT, TIMETZ)
                    .general(call -> function.ofZonedTime(FieldName.of(call), call.get(1, ZonedTimeValue.class)));
            table.function(name, TEXT, INTERVAL)
                    .general(call -> function.ofInterval(FieldName.of(call), call.get(1, IntervalValue.class)));
        }
        table.function("extract", TEXT, DATE).general(call -> EXTRACT.ofDate(FieldName.of(call), call.int4(1)));
        table.function("date_part", TEXT, DATE)
                .general(call -> DATE_PART.ofTimestamp(
                        new FieldName(call.text(0), Types.TIMESTAMP), Timestamps.ofDate(call.int4(1)), Timestamps.UTC));
    }

    private @Nullable Object ofDate(FieldName name, int date) {
        DateTimeUnit field = name.field();
        return switch (field) {
            case MICROSECOND, MILLISECOND, SECOND, MINUTE, HOUR, TIMEZONE, TIMEZONE_HOUR, TIMEZONE_MINUTE ->
                throw name.unsupported();
            default -> Dates.isFinite(date) ? whole(calendarField(name, field, date)) : ofInfinity(field, date);
        };
    }

    private @Nullable Object ofTimestamp(FieldName name, long timestamp, SqlTimeZone zone) {
        DateTimeUnit field = name.field();
        if (!Timestamps.isFinite(timestamp)) {
            return ofInfinity(field, timestamp);
        }
        long local = zone.toLocal(timestamp);
        return switch (field) {
            case MICROSECOND, MILLISECOND, SECOND, MINUTE, HOUR ->
                clockField(name, field, DateTimeCasts.timeOfDay(local));
            case TIMEZONE, TIMEZONE_HOUR, TIMEZONE_MINUTE -> {
                if (name.type() != Types.TIMESTAMPTZ) {
                    throw name.unsupported();
                }
                yield zoneField(field, zone.offsetAt(timestamp));
            }
            case EPOCH -> epoch(timestamp);
            case JULIAN -> julian(local);
            default -> whole(calendarField(name, field, Dates.ofTimestamp(local)));
        };
    }

    private Object ofTime(FieldName name, long time) {
        DateTimeUnit field = name.field();
        return field == DateTimeUnit.EPOCH ? seconds(time) : clockField(name, field, time);
    }

    private Object ofZonedTime(FieldName name, ZonedTimeValue time) {
        DateTimeUnit field = name.field();
        return switch (field) {
            case TIMEZONE, TIMEZONE_HOUR, TIMEZONE_MINUTE -> zoneField(field, time.offsetSeconds());
            case EPOCH -> this == EXTRACT ? seconds(time.utcMicros()) : time.micros() / 1e6 - time.offsetSeconds();
            default -> clockField(name, field, time.micros());
        };
    }

    private Object ofInterval(FieldName name, IntervalValue interval) {
        DateTimeUnit field = name.field();
        int years = interval.months() / 12;
        int months = interval.months() % 12;
        return switch (field) {
            case DAY -> whole(interval.days());
            case MONTH -> whole(months);
            case QUARTER -> whole(months / 3 + 1);
            case YEAR -> whole(years);
            case DECADE -> whole(years / 10);
            case CENTURY -> whole(years / 100);
            case MILLENNIUM -> whole(years / 1_000);
            case EPOCH -> {
                long ofYears = years * SECONDS_PER_YEAR;
                long ofMonths = months * SECONDS_PER_DAY * IntervalValue.DAYS_PER_MONTH;
                long ofDays = interval.days() * SECONDS_PER_DAY;
                yield this == EXTRACT
                        ? NumericValue.of(BigDecimal.valueOf(interval.micros(), 6)
                                .add(BigDecimal.valueOf(ofYears + ofMonths + ofDays)))
                        : interval.micros() / 1e6 + ofYears + ofMonths + ofDays;
            }
            default -> clockField(name, field, interval.micros());
        };
    }

    /** A field that grows with time is infinite, and one that cycles is null. */
    private @Nullable Object ofInfinity(DateTimeUnit field, long value) {
        int sign = Long.signum(value);
        return switch (field) {
            case YEAR, DECADE, CENTURY, MILLENNIUM, JULIAN, ISOYEAR, EPOCH ->
                this == EXTRACT ? NumericValue.infinity(sign) : sign * Double.POSITIVE_INFINITY;
            default -> null;
        };
    }

    private static long calendarField(FieldName name, DateTimeUnit field, int days) {
        LocalDate date = JavaTime.toLocalDate(days);
        return switch (field) {
            case DAY -> date.getDayOfMonth();
            case WEEK -> date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case MONTH -> date.getMonthValue();
            case QUARTER -> date.get(IsoFields.QUARTER_OF_YEAR);
            case YEAR -> ordinalPeriod(date.getYear(), 1);
            case ISOYEAR -> ordinalPeriod(date.get(IsoFields.WEEK_BASED_YEAR), 1);
            case DECADE -> Math.floorDiv(date.getYear(), 10);
            case CENTURY -> ordinalPeriod(date.getYear(), 100);
            case MILLENNIUM -> ordinalPeriod(date.getYear(), 1_000);
            case DOW -> Dates.dayOfWeek(days);
            case ISODOW -> date.getDayOfWeek().getValue();
            case DOY -> date.getDayOfYear();
            case JULIAN -> (long) days + Dates.JULIAN_EPOCH;
            case EPOCH -> date.toEpochDay() * SECONDS_PER_DAY;
            default -> throw name.unsupported();
        };
    }

    /** Numbers periods of years from 1 AD upwards and from 1 BC downwards, without a period 0. */
    static int ordinalPeriod(int year, int length) {
        return (year > 0 ? 1 : -1) * Math.ceilDiv(Dates.yearOfEra(year), length);
    }

    private Object clockField(FieldName name, DateTimeUnit field, long time) {
        long micros = time % Micros.MINUTE;
        long seconds = micros / Micros.SECOND;
        long fraction = micros % Micros.SECOND;
        return switch (field) {
            case MICROSECOND -> whole(micros);
            case MILLISECOND ->
                this == EXTRACT ? NumericValue.of(BigDecimal.valueOf(micros, 3)) : seconds * 1e3 + fraction / 1e3;
            case SECOND -> this == EXTRACT ? seconds(micros) : seconds + fraction / 1e6;
            case MINUTE -> whole(time / Micros.MINUTE % 60);
            case HOUR -> whole(time / Micros.HOUR);
            default -> throw name.unsupported();
        };
    }

    private Object zoneField(DateTimeUnit field, int offsetSeconds) {
        return whole(
                switch (field) {
                    case TIMEZONE_HOUR -> offsetSeconds / 3_600;
                    case TIMEZONE_MINUTE -> offsetSeconds / 60 % 60;
                    default -> offsetSeconds;
                });
    }

    private Object epoch(long timestamp) {
        if (timestamp < Long.MAX_VALUE + Timestamps.UNIX_EPOCH) {
            return seconds(timestamp - Timestamps.UNIX_EPOCH);
        }
        // Where 64 bits overflow, PostgreSQL divides as numeric does, which leaves four decimal places.
        BigDecimal exact = BigDecimal.valueOf(timestamp, 6).add(BigDecimal.valueOf(JavaTime.EPOCH_SECOND));
        return this == EXTRACT
                ? NumericValue.of(exact.setScale(4, RoundingMode.HALF_UP).setScale(6))
                : ((double) timestamp - Timestamps.UNIX_EPOCH) / 1e6;
    }

    private Object julian(long local) {
        long day = (long) Dates.ofTimestamp(local) + Dates.JULIAN_EPOCH;
        long time = DateTimeCasts.timeOfDay(local);
        if (this == DATE_PART) {
            long seconds = time / Micros.SECOND;
            return day + (seconds + time % Micros.SECOND / 1e6) / SECONDS_PER_DAY;
        }
        NumericValue fraction = NumericArithmetic.divide(NumericValue.of(time), NumericValue.of(Micros.DAY));
        return NumericValue.of(fraction.decimal().add(BigDecimal.valueOf(day)));
    }

    private Object seconds(long micros) {
        return this == EXTRACT ? NumericValue.of(BigDecimal.valueOf(micros, 6)) : micros / 1e6;
    }

    private Object whole(long value) {
        return this == EXTRACT ? NumericValue.of(value) : (double) value;
    }
}
