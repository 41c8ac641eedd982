package io.headgate.sql.function.datetime;

import static io.headgate.sql.type.Types.DATE;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INTERVAL;
import static io.headgate.sql.type.Types.TIME;
import static io.headgate.sql.type.Types.TIMESTAMP;
import static io.headgate.sql.type.Types.TIMESTAMPTZ;
import static io.headgate.sql.type.Types.TIMETZ;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.Intervals;
import io.headgate.sql.value.datetime.SqlTimeZone;
import io.headgate.sql.value.datetime.Timestamps;
import io.headgate.sql.value.datetime.ZonedTimeValue;

/** The arithmetic operators on dates, times and intervals. */
final class DateTimeOperators {
    private DateTimeOperators() {}

    static void register(FunctionTableBuilder table) {
        registerDates(table);
        registerTimes(table);
        registerTimestamps(table);
        table.operator("-", INTERVAL).unary(Intervals::negate);
        table.operator("+", INTERVAL, INTERVAL).binary(Intervals::add);
        table.operator("-", INTERVAL, INTERVAL).binary(Intervals::subtract);
        commutative(
                table,
                "*",
                INTERVAL,
                FLOAT8,
                (IntervalValue interval, Double factor) -> Intervals.multiply(interval, factor));
        table.operator("/", INTERVAL, FLOAT8)
                .binary((IntervalValue interval, Double divisor) -> Intervals.divide(interval, divisor));
    }

    private static void registerDates(FunctionTableBuilder table) {
        commutative(table, "+", DATE, INT4, (Integer date, Integer days) -> addDays(date, days));
        table.operator("-", DATE, INT4).binary((Integer date, Integer days) -> addDays(date, -(long) days));
        table.operator("-", DATE, DATE).binary((Integer end, Integer start) -> {
            if (!Dates.isFinite(end) || !Dates.isFinite(start)) {
                throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "cannot subtract infinite dates");
            }
            return end - start;
        });
        commutative(
                table,
                "+",
                DATE,
                INTERVAL,
                (Integer date, IntervalValue interval) ->
                        Timestamps.add(Timestamps.ofDate(date), interval, Timestamps.UTC));
        table.operator("-", DATE, INTERVAL)
                .binary((Integer date, IntervalValue interval) ->
                        subtract(Timestamps.ofDate(date), interval, Timestamps.UTC));
        commutative(table, "+", DATE, TIME, (Integer date, Long time) -> atTime(date, time));
        commutative(table, "+", DATE, TIMETZ, (Integer date, ZonedTimeValue time) -> atTime(date, time.utcMicros()));
        table.function("timestamp", DATE, TIME).binary((Integer date, Long time) -> atTime(date, time));
        table.function("timestamptz", DATE, TIMETZ)
                .binary((Integer date, ZonedTimeValue time) -> atTime(date, time.utcMicros()));
        table.function("timestamptz", DATE, TIME)
                .general(call ->
                        Timestamps.toInstant(atTime(call.int4(0), call.int8(1)), TimestampKind.sessionZone(call)));
    }

    private static void registerTimes(FunctionTableBuilder table) {
        commutative(
                table, "+", TIME, INTERVAL, (Long time, IntervalValue interval) -> addToTime(time, interval.micros()));
        table.operator("-", TIME, INTERVAL)
                .binary((Long time, IntervalValue interval) -> addToTime(time, -interval.micros()));
        table.operator("-", TIME, TIME).binary((Long end, Long start) -> new IntervalValue(0, 0, end - start));
        commutative(
                table,
                "+",
                TIMETZ,
                INTERVAL,
                (ZonedTimeValue time, IntervalValue interval) ->
                        new ZonedTimeValue(addToTime(time.micros(), interval.micros()), time.offsetSeconds()));
        table.operator("-", TIMETZ, INTERVAL)
                .binary((ZonedTimeValue time, IntervalValue interval) ->
                        new ZonedTimeValue(addToTime(time.micros(), -interval.micros()), time.offsetSeconds()));
    }

    private static void registerTimestamps(FunctionTableBuilder table) {
        commutative(
                table,
                "+",
                TIMESTAMP,
                INTERVAL,
                (Long timestamp, IntervalValue interval) -> Timestamps.add(timestamp, interval, Timestamps.UTC));
        table.operator("+", TIMESTAMPTZ, INTERVAL)
                .general(call -> Timestamps.add(
                        call.int8(0), call.get(1, IntervalValue.class), TimestampKind.sessionZone(call)));
        table.operator("+", INTERVAL, TIMESTAMPTZ)
                .general(call -> Timestamps.add(
                        call.int8(1), call.get(0, IntervalValue.class), TimestampKind.sessionZone(call)));
        for (TimestampKind kind : TimestampKind.values()) {
            table.operator("-", kind.type(), INTERVAL)
                    .general(call -> subtract(call.int8(0), call.get(1, IntervalValue.class), kind.zone(call)));
            table.operator("-", kind.type(), kind.type()).binary((Long end, Long start) -> between(start, end));
        }
    }

    private static <A, B> void commutative(
            FunctionTableBuilder table, String name, DataType left, DataType right, FunctionBody.Binary<A, B> body) {
        table.operator(name, left, right).binary(body);
        table.operator(name, right, left).binary((B b, A a) -> body.apply(a, b));
    }

    private static int addDays(int date, long days) {
        return Dates.isFinite(date) ? Dates.checked(date + days) : date;
    }

    private static long atTime(int date, long time) {
        long midnight = Timestamps.ofDate(date);
        return Timestamps.isFinite(midnight) ? Timestamps.checked(midnight + time) : midnight;
    }

    static long addToTime(long time, long micros) {
        return DateTimeCasts.timeOfDay(time + micros);
    }

    /** A part that cannot be negated is far out of range either way. */
    static long subtract(long timestamp, IntervalValue interval, SqlTimeZone zone) {
        return Timestamps.add(
                timestamp, new IntervalValue(-interval.months(), -interval.days(), -interval.micros()), zone);
    }

    private static IntervalValue between(long start, long end) {
        if (!Timestamps.isFinite(start) || !Timestamps.isFinite(end)) {
            throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "cannot subtract infinite timestamps");
        }
        try {
            return Intervals.justifyHours(new IntervalValue(0, 0, Math.subtractExact(end, start)));
        } catch (ArithmeticException _) {
            throw Intervals.wrapsAround();
        }
    }
}
