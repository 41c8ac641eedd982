package io.headgate.sql.function.datetime;

import static io.headgate.sql.type.Types.INTERVAL;
import static io.headgate.sql.type.Types.TEXT;
import static io.headgate.sql.type.Types.TIMESTAMP;
import static io.headgate.sql.type.Types.TIMESTAMPTZ;
import static io.headgate.sql.type.Types.TIMETZ;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.RowValue;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.SqlTimeZone;
import io.headgate.sql.value.datetime.TimeZones;
import io.headgate.sql.value.datetime.Timestamps;
import io.headgate.sql.value.datetime.ZonedTimeValue;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** {@code AT TIME ZONE}, and the lists of zones and abbreviations. */
final class ZoneFunctions {
    private ZoneFunctions() {}

    static void register(FunctionTableBuilder table) {
        for (DataType zoneType : List.of(TEXT, INTERVAL)) {
            table.function("timezone", zoneType, TIMESTAMP)
                    .binary((Object zone, Long local) ->
                            Timestamps.isFinite(local) ? Timestamps.toInstant(local, zone(zone)) : local);
            table.function("timezone", zoneType, TIMESTAMPTZ)
                    .binary((Object zone, Long instant) ->
                            Timestamps.isFinite(instant) ? Timestamps.toLocal(instant, zone(zone)) : instant);
            table.function("timezone", zoneType, TIMETZ).general(call -> {
                int offset =
                        zone(call.get(0, Object.class)).offsetAt(call.context().transactionMicros());
                long utc = call.get(1, ZonedTimeValue.class).utcMicros();
                return new ZonedTimeValue(DateTimeCasts.timeOfDay(utc + offset * Micros.SECOND), offset);
            });
        }
        table.function("pg_timezone_names")
                .setReturning(call -> list(TimeZones.regions(), call, (zone, now) ->
                        new Object[] {zone.name(), now.abbreviation(), offset(now), now.isDaylight()}));
        table.function("pg_timezone_abbrevs")
                .setReturning(call -> list(TimeZones.abbreviations(), call, (zone, now) ->
                        new Object[] {zone.name(), offset(now), now.isDaylight()}));
    }

    /** Resolves a name, or an interval that is an offset. */
    private static SqlTimeZone zone(Object argument) {
        if (!(argument instanceof IntervalValue offset)) {
            return TimeZones.resolve((String) argument);
        }
        if (offset.months() != 0 || offset.days() != 0) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "interval time zone must not include months or days");
        }
        if (Math.abs(offset.micros() / Micros.DAY) >= 7) {
            throw SqlException.unsupported("a time zone offset of a week or more");
        }
        return TimeZones.ofOffset((int) (offset.micros() / Micros.SECOND));
    }

    private static Iterator<RowValue> list(
            Stream<SqlTimeZone> zones,
            FunctionArguments call,
            BiFunction<SqlTimeZone, SqlTimeZone.Designation, Object[]> columns) {
        long now = call.context().transactionMicros();
        List<DataType.Field> fields = call.types().result().fields();
        return zones.flatMap(zone -> zone.knownDesignationAt(now).stream()
                        .map(designation -> new RowValue(fields, columns.apply(zone, designation))))
                .iterator();
    }

    private static IntervalValue offset(SqlTimeZone.Designation designation) {
        return new IntervalValue(0, 0, designation.offsetSeconds() * Micros.SECOND);
    }
}
