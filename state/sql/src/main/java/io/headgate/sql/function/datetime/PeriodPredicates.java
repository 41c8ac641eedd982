package io.headgate.sql.function.datetime;

import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.DATE;
import static io.headgate.sql.type.Types.INTERVAL;
import static io.headgate.sql.type.Types.TIME;
import static io.headgate.sql.type.Types.TIMETZ;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.Intervals;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.SqlTimeZone;
import io.headgate.sql.value.datetime.Timestamps;
import io.headgate.sql.value.datetime.ZonedTimeValue;
import org.jspecify.annotations.Nullable;

/** {@code OVERLAPS}, and the {@code in_range} functions that bound a {@code RANGE} window frame. */
final class PeriodPredicates {
    private PeriodPredicates() {}

    /** Compares a value with a base that is moved by an offset. */
    private interface RangeOrder {
        int compare(FunctionArguments call, IntervalValue offset, boolean subtracts);
    }

    static void register(FunctionTableBuilder table) {
        for (FunctionSignature signature : table.overloads("overlaps")) {
            table.function("overlaps", signature.parameters().toArray(DataType[]::new))
                    .general(call -> overlaps(
                            period(call, 0), period(call, 2), call.type(0).codec()));
        }
        for (TimestampKind kind : TimestampKind.values()) {
            inRange(
                    table,
                    kind.type(),
                    (call, offset, subtracts) ->
                            Long.compare(call.int8(0), move(call.int8(1), offset, subtracts, kind.zone(call))));
        }
        inRange(
                table,
                DATE,
                (call, offset, subtracts) -> Long.compare(
                        Timestamps.ofDate(call.int4(0)),
                        move(Timestamps.ofDate(call.int4(1)), offset, subtracts, Timestamps.UTC)));
        inRange(table, INTERVAL, (call, offset, subtracts) -> {
            IntervalValue base = call.get(1, IntervalValue.class);
            return call.get(0, IntervalValue.class)
                    .compareTo(subtracts ? Intervals.subtract(base, offset) : Intervals.add(base, offset));
        });
        inRange(
                table,
                TIME,
                (call, offset, subtracts) -> Long.compare(call.int8(0), moveTime(call.int8(1), offset, subtracts)));
        inRange(table, TIMETZ, (call, offset, subtracts) -> {
            ZonedTimeValue base = call.get(1, ZonedTimeValue.class);
            return call.get(0, ZonedTimeValue.class)
                    .compareTo(new ZonedTimeValue(moveTime(base.micros(), offset, subtracts), base.offsetSeconds()));
        });
    }

    private static void inRange(FunctionTableBuilder table, DataType type, RangeOrder order) {
        boolean ignoresDays = type == TIME || type == TIMETZ;
        table.function("in_range", type, type, INTERVAL, BOOL, BOOL).general(call -> {
            IntervalValue offset = call.get(2, IntervalValue.class);
            if (type == DATE) {
                // A date beyond the range of timestamps is reported before a negative offset.
                Timestamps.ofDate(call.int4(0));
                Timestamps.ofDate(call.int4(1));
            }
            if (ignoresDays ? offset.micros() < 0 : offset.wholeDays() < 0) {
                throw new SqlException(
                        SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE,
                        "invalid preceding or following size in window function");
            }
            int comparison = order.compare(call, offset, call.bool(3));
            return call.bool(4) ? comparison <= 0 : comparison >= 0;
        });
    }

    private static long move(long timestamp, IntervalValue offset, boolean subtracts, SqlTimeZone zone) {
        return subtracts
                ? DateTimeOperators.subtract(timestamp, offset, zone)
                : Timestamps.add(timestamp, offset, zone);
    }

    /** A frame does not wrap around midnight, so any offset beyond a few days has the same effect. */
    private static long moveTime(long time, IntervalValue offset, boolean subtracts) {
        return time + (subtracts ? -1 : 1) * Math.min(offset.micros(), 30 * Micros.DAY);
    }

    /** A period with at least one known end point, which is taken as its start. */
    private record Span(Object start, @Nullable Object end) {}

    /** Reads two arguments, of which the second may be a length. Returns null if both are null. */
    private static @Nullable Span period(FunctionArguments call, int index) {
        Object first = call.value(index);
        Object second = call.value(index + 1);
        if (second instanceof IntervalValue length) {
            second = first == null ? null : add(call, (Long) first, length);
        }
        if (first == null) {
            return second == null ? null : new Span(second, null);
        }
        return second != null && call.type(0).codec().compare(first, second) > 0
                ? new Span(second, first)
                : new Span(first, second);
    }

    private static long add(FunctionArguments call, long start, IntervalValue length) {
        if (call.type(0) == TIME) {
            return DateTimeOperators.addToTime(start, length.micros());
        }
        TimestampKind kind = call.type(0) == Types.TIMESTAMP ? TimestampKind.LOCAL : TimestampKind.ZONED;
        return Timestamps.add(start, length, kind.zone(call));
    }

    /** Periods are half-open, except that those with the same start always overlap. */
    private static @Nullable Boolean overlaps(@Nullable Span a, @Nullable Span b, ValueCodec<Object> codec) {
        if (a == null || b == null) {
            return null;
        }
        int order = codec.compare(a.start, b.start);
        Span earlier = order < 0 ? a : b;
        Span later = order < 0 ? b : a;
        if (order != 0 && earlier.end != null && codec.compare(later.start, earlier.end) < 0) {
            return true;
        }
        return (a.end == null || b.end == null) ? null : order == 0;
    }
}
