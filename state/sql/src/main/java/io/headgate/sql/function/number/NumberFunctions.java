package io.headgate.sql.function.number;

import io.headgate.sql.function.FunctionTableBuilder;

/** Registers the functions, operators and casts on numbers and booleans. */
public final class NumberFunctions {
    private NumberFunctions() {}

    public static void register(FunctionTableBuilder table) {}
}
