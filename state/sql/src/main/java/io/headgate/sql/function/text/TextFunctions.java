package io.headgate.sql.function.text;

import io.headgate.sql.function.FunctionTableBuilder;

/** Registers the functions, operators and casts on text, bytea and uuid. */
public final class TextFunctions {
    private TextFunctions() {}

    public static void register(FunctionTableBuilder table) {}
}
