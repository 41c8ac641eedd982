package io.headgate.sql.function.datetime;

import static io.headgate.sql.function.datetime.TimestampKind.sessionZone;
import static io.headgate.sql.type.Types.DATE;
import static io.headgate.sql.type.Types.INTERVAL;
import static io.headgate.sql.type.Types.TIME;
import static io.headgate.sql.type.Types.TIMESTAMP;
import static io.headgate.sql.type.Types.TIMESTAMPTZ;
import static io.headgate.sql.type.Types.TIMETZ;

import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.value.datetime.DateTimeSettings;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.SqlTimeZone;
import io.headgate.sql.value.datetime.Timestamps;
import io.headgate.sql.value.datetime.ZonedTimeValue;

/** The casts and comparisons between different date and time types. */
final class DateTimeCasts {
    private DateTimeCasts() {}

    static void register(FunctionTableBuilder table) {
        table.cast(DATE, TIMESTAMP).unary((Integer date) -> Timestamps.ofDate(date));
        table.cast(DATE, TIMESTAMPTZ)
                .general(call -> Timestamps.toInstant(Timestamps.ofDate(call.int4(0)), sessionZone(call)));
        table.cast(TIMESTAMP, DATE).unary((Long timestamp) -> Dates.ofTimestamp(timestamp));
        table.cast(TIMESTAMP, TIME)
                .unary((Long timestamp) -> Timestamps.isFinite(timestamp) ? timeOfDay(timestamp) : null);
        table.cast(TIMESTAMP, TIMESTAMPTZ).general(call -> Timestamps.toInstant(call.int8(0), sessionZone(call)));
        table.cast(TIMESTAMPTZ, TIMESTAMP).general(call -> Timestamps.toLocal(call.int8(0), sessionZone(call)));
        table.cast(TIMESTAMPTZ, DATE).general(call -> {
            long instant = call.int8(0);
            return Dates.ofTimestamp(
                    Timestamps.isFinite(instant) ? sessionZone(call).toLocal(instant) : instant);
        });
        table.cast(TIMESTAMPTZ, TIME)
                .general(call ->
                        Timestamps.isFinite(call.int8(0)) ? zonedTime(call).micros() : null);
        table.cast(TIMESTAMPTZ, TIMETZ).general(call -> Timestamps.isFinite(call.int8(0)) ? zonedTime(call) : null);
        table.cast(TIME, INTERVAL).unary((Long time) -> new IntervalValue(0, 0, time));
        table.cast(TIME, TIMETZ).general(call -> {
            long local = Timestamps.ofDate(Dates.today(call.context())) + call.int8(0);
            return new ZonedTimeValue(call.int8(0), sessionZone(call).offsetOfLocal(local));
        });
        table.cast(TIMETZ, TIME).unary(ZonedTimeValue::micros);
        table.cast(INTERVAL, TIME).unary((IntervalValue interval) -> timeOfDay(interval.micros()));

        table.comparisons(
                DATE, TIMESTAMP, (date, timestamp, _) -> compareDate((Integer) date, (Long) timestamp, Timestamps.UTC));
        table.comparisons(
                DATE,
                TIMESTAMPTZ,
                (date, instant, context) ->
                        compareDate((Integer) date, (Long) instant, context.setting(DateTimeSettings.TIME_ZONE)));
        table.comparisons(
                TIMESTAMP,
                TIMESTAMPTZ,
                (local, instant, context) ->
                        compareLocal((Long) local, (Long) instant, context.setting(DateTimeSettings.TIME_ZONE)));
    }

    static long timeOfDay(long micros) {
        return Math.floorMod(micros, Micros.DAY);
    }

    private static ZonedTimeValue zonedTime(FunctionArguments call) {
        SqlTimeZone zone = sessionZone(call);
        return new ZonedTimeValue(timeOfDay(zone.toLocal(call.int8(0))), zone.offsetAt(call.int8(0)));
    }

    /** A date beyond the range of timestamps lies between the finite ones and infinity. */
    private static int compareDate(int date, long instant, SqlTimeZone zone) {
        if (Dates.isFinite(date) && date >= Timestamps.END_DATE) {
            return instant == Timestamps.INFINITY ? -1 : 1;
        }
        return compareLocal(Timestamps.ofDate(date), instant, zone);
    }

    private static int compareLocal(long local, long instant, SqlTimeZone zone) {
        return Long.compare(Timestamps.isFinite(local) ? zone.toInstant(local) : local, instant);
    }
}
