package io.headgate.sql.function.array;

import io.headgate.sql.function.FunctionTableBuilder;

/** Registers the functions, operators and casts on arrays, rows and enums. */
public final class ArrayFunctions {
    private ArrayFunctions() {}

    public static void register(FunctionTableBuilder table) {}
}
