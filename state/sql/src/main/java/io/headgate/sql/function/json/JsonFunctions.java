package io.headgate.sql.function.json;

import io.headgate.sql.function.FunctionTableBuilder;

/** Registers the functions, operators and casts on JSON. */
public final class JsonFunctions {
    private JsonFunctions() {}

    public static void register(FunctionTableBuilder table) {}
}
