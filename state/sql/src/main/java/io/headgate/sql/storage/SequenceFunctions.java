package io.headgate.sql.storage;

import io.headgate.sql.function.FunctionTableBuilder;

/** The functions on sequences. */
public final class SequenceFunctions {
    private SequenceFunctions() {}

    public static void register(FunctionTableBuilder table) {}
}
