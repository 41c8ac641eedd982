package io.headgate.sql.function.datetime;

import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.datetime.DateTimeSettings;
import io.headgate.sql.value.datetime.SqlTimeZone;
import io.headgate.sql.value.datetime.Timestamps;

/** The two timestamp types, which differ in the zone that their calendar fields refer to. */
enum TimestampKind {
    LOCAL,
    ZONED;

    DataType type() {
        return this == LOCAL ? Types.TIMESTAMP : Types.TIMESTAMPTZ;
    }

    SqlTimeZone zone(FunctionArguments arguments) {
        return this == LOCAL ? Timestamps.UTC : sessionZone(arguments);
    }

    static SqlTimeZone sessionZone(FunctionArguments arguments) {
        return arguments.context().setting(DateTimeSettings.TIME_ZONE);
    }
}
