package io.headgate.sql.function.text;

import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.nio.charset.StandardCharsets;

/** The two kinds of string. A bytea is read as Latin-1, one character per byte, so one function serves both. */
enum StringKind {
    CHARACTERS,
    BYTES;

    DataType type() {
        return this == BYTES ? Types.BYTEA : Types.TEXT;
    }

    String read(FunctionArguments arguments, int index) {
        return this == BYTES
                ? new String(arguments.get(index, byte[].class), StandardCharsets.ISO_8859_1)
                : arguments.text(index);
    }

    Object value(String text) {
        return this == BYTES ? text.getBytes(StandardCharsets.ISO_8859_1) : text;
    }
}
