package io.headgate.sql.function.datetime;

import io.headgate.sql.function.FunctionTableBuilder;

/** Registers the functions, operators and casts on dates, times and intervals. */
public final class DateTimeFunctions {
    private DateTimeFunctions() {}

    public static void register(FunctionTableBuilder table) {}
}
