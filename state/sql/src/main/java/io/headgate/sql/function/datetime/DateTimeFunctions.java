package io.headgate.sql.function.datetime;

import static io.headgate.sql.type.Types.DATE;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INTERVAL;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.Accumulator;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.Intervals;
import io.headgate.sql.value.datetime.JavaTime;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.SqlTimeZone;
import io.headgate.sql.value.datetime.Timestamps;
import java.time.LocalDateTime;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Registers the functions, operators and casts on dates, times and intervals. */
public final class DateTimeFunctions {
    private DateTimeFunctions() {}

    public static void register(FunctionTableBuilder table) {
        DateTimeCasts.register(table);
        DateTimeOperators.register(table);
        DateTimeConstructors.register(table);
        ZoneFunctions.register(table);
        PeriodPredicates.register(table);
        FieldExtraction.register(table);
        Truncation.register(table);
        registerClock(table);
        registerIntervals(table);
        registerTemplates(table);
        table.function("isfinite", DATE).unary((Integer date) -> Dates.isFinite(date));
        for (TimestampKind kind : TimestampKind.values()) {
            DataType type = kind.type();
            table.function("isfinite", type).unary((Long timestamp) -> Timestamps.isFinite(timestamp));
            table.function("age", type, type).general(call -> age(call.int8(0), call.int8(1), kind.zone(call)));
            table.function("age", type).general(call -> {
                long midnight = kind.zone(call).toInstant(Timestamps.ofDate(Dates.today(call.context())));
                return age(midnight, call.int8(0), kind.zone(call));
            });
            table.function("generate_series", type, type, INTERVAL).setReturning(call -> series(call, kind.zone(call)));
        }
    }

    private static void registerClock(FunctionTableBuilder table) {
        table.function("now").general(call -> call.context().transactionMicros());
        table.function("transaction_timestamp").general(call -> call.context().transactionMicros());
        table.function("statement_timestamp").general(call -> call.context().statementMicros());
        table.function("clock_timestamp").general(call -> call.context().clockMicros());
        table.function("timeofday")
                .general(call -> TemplateFormatter.format(
                        TemplateFields.ofTimestamp(call.context().clockMicros(), TimestampKind.sessionZone(call)),
                        "Dy Mon DD HH24:MI:SS.US YYYY TZ",
                        call.context()));
    }

    private static void registerIntervals(FunctionTableBuilder table) {
        table.function("isfinite", INTERVAL).unary(_ -> true);
        table.function("justify_hours", INTERVAL).unary(Intervals::justifyHours);
        table.function("justify_days", INTERVAL).unary(Intervals::justifyDays);
        table.function("justify_interval", INTERVAL).unary(Intervals::justify);
        table.function("sum", INTERVAL).aggregate(_ -> new IntervalTotal((sum, _) -> sum));
        table.function("avg", INTERVAL).aggregate(_ -> new IntervalTotal((sum, count) -> Intervals.divide(sum, count)));
    }

    private static void registerTemplates(FunctionTableBuilder table) {
        for (TimestampKind kind : TimestampKind.values()) {
            table.function("to_char", kind.type(), TEXT).general(call -> {
                SqlTimeZone zone = kind == TimestampKind.ZONED ? kind.zone(call) : null;
                return Timestamps.isFinite(call.int8(0))
                        ? toChar(TemplateFields.ofTimestamp(call.int8(0), zone), call)
                        : null;
            });
        }
        table.function("to_char", INTERVAL, TEXT)
                .general(call -> toChar(TemplateFields.ofInterval(call.get(0, IntervalValue.class)), call));
        table.function("to_date", TEXT, TEXT)
                .general(call -> TemplateInputParser.parse(call.text(0), call.text(1), call.context())
                        .toDate());
        table.function("to_timestamp", TEXT, TEXT)
                .general(call -> TemplateInputParser.parse(call.text(0), call.text(1), call.context())
                        .toInstant(TimestampKind.sessionZone(call)));
        table.function("to_timestamp", FLOAT8).unary(DateTimeFunctions::ofEpochSeconds);
    }

    private static @Nullable String toChar(TemplateFields fields, FunctionArguments call) {
        return call.text(1).isEmpty() ? null : TemplateFormatter.format(fields, call.text(1), call.context());
    }

    private static long ofEpochSeconds(double seconds) {
        if (Double.isNaN(seconds)) {
            throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "timestamp cannot be NaN");
        }
        long timestamp = (long) Math.rint((seconds - JavaTime.EPOCH_SECOND) * Micros.SECOND);
        return Double.isInfinite(seconds) ? timestamp : Timestamps.checked(timestamp);
    }

    /** Subtracts field by field. A borrowed month has the length of the earlier timestamp's month. */
    private static IntervalValue age(long end, long start, SqlTimeZone zone) {
        if (end < start) {
            return Intervals.negate(age(start, end, zone));
        }
        if (start == Timestamps.NEGATIVE_INFINITY) {
            throw Timestamps.outOfRange("timestamp");
        }
        if (end == Timestamps.INFINITY) {
            throw SqlException.unsupported("the age of an infinite timestamp");
        }
        LocalDateTime later = JavaTime.toLocalDateTime(zone.toLocal(end));
        LocalDateTime earlier = JavaTime.toLocalDateTime(zone.toLocal(start));
        long time = JavaTime.time(later.toLocalTime()) - JavaTime.time(earlier.toLocalTime());
        int days = later.getDayOfMonth() - earlier.getDayOfMonth() - (time < 0 ? 1 : 0);
        int months = (later.getYear() - earlier.getYear()) * 12 + later.getMonthValue() - earlier.getMonthValue();
        if (days < 0) {
            days += earlier.toLocalDate().lengthOfMonth();
            months--;
        }
        return new IntervalValue(months, days, Math.floorMod(time, Micros.DAY));
    }

    private static Iterator<Long> series(FunctionArguments call, SqlTimeZone zone) {
        long start = call.int8(0);
        long stop = call.int8(1);
        IntervalValue step = call.get(2, IntervalValue.class);
        FunctionContext context = call.context();
        int direction = step.compareTo(IntervalValue.ZERO);
        if (direction == 0) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "step size cannot equal zero");
        }
        return Stream.iterate(start, value -> direction > 0 ? value <= stop : value >= stop, value -> {
                    context.checkCancelled();
                    return Timestamps.add(value, step, zone);
                })
                .iterator();
    }

    /** The state of {@code sum} and {@code avg}. */
    private static final class IntervalTotal implements Accumulator {
        private final BiFunction<IntervalValue, Long, IntervalValue> finisher;
        private IntervalValue sum = IntervalValue.ZERO;
        private long count;

        IntervalTotal(BiFunction<IntervalValue, Long, IntervalValue> finisher) {
            this.finisher = finisher;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            sum = Intervals.add(sum, (IntervalValue) Objects.requireNonNull(arguments[0]));
            count++;
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            sum = Intervals.subtract(sum, (IntervalValue) Objects.requireNonNull(arguments[0]));
            count--;
            return true;
        }

        @Override
        public @Nullable Object result() {
            return count == 0 ? null : finisher.apply(sum, count);
        }
    }
}
