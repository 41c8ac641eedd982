package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;

/** Text that is being read as a value of a type, and the errors that name it. */
public record DateTimeInput(String type, String text) {
    SqlException malformed() {
        return error(SqlState.INVALID_DATETIME_FORMAT, "invalid input syntax for type " + type);
    }

    public SqlException fieldOverflow() {
        return type.equals("interval")
                ? error(SqlState.INTERVAL_FIELD_OVERFLOW, "interval field value out of range")
                : error(SqlState.DATETIME_FIELD_OVERFLOW, "date/time field value out of range");
    }

    public SqlException offsetOverflow() {
        return error(SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE, "time zone displacement out of range");
    }

    private SqlException error(SqlState state, String message) {
        return new SqlException(state, message + ": \"" + text + "\"");
    }
}
