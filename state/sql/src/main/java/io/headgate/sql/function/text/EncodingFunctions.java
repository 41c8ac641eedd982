package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.BYTEA;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.NAME;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionTableBuilder;
import java.util.List;

/** The functions that name character encodings and convert between them. */
final class EncodingFunctions {
    private static final List<PostgresEncoding> BY_ID = List.of(PostgresEncoding.values());

    private EncodingFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("convert_from", BYTEA, NAME)
                .binary((byte[] bytes, String name) -> encoding(name).decode(bytes));
        table.function("convert_to", TEXT, NAME)
                .binary((String text, String name) -> encoding(name).encode(text));
        table.function("convert", BYTEA, NAME, NAME)
                .general(call -> convert(call.get(0, byte[].class), encoding(call.text(1)), encoding(call.text(2))));
        table.function("length", BYTEA, NAME)
                .binary((byte[] bytes, String name) -> encoding(name).length(bytes));
        table.function("getdatabaseencoding").general(_ -> PostgresEncoding.UTF8.name());
        table.function("pg_encoding_to_char", INT4)
                .unary((Integer id) ->
                        id >= 0 && id < BY_ID.size() ? BY_ID.get(id).name() : "");
        table.function("pg_char_to_encoding", NAME)
                .unary((String name) ->
                        PostgresEncoding.byName(name).map(BY_ID::indexOf).orElse(-1));
    }

    private static byte[] convert(byte[] bytes, PostgresEncoding from, PostgresEncoding to) {
        if (from == to || from == PostgresEncoding.SQL_ASCII || to == PostgresEncoding.SQL_ASCII) {
            from.length(bytes);
            to.length(bytes);
            return bytes;
        }
        if (from != PostgresEncoding.UTF8 && to != PostgresEncoding.UTF8) {
            throw SqlException.unsupported("conversion from " + from + " to " + to);
        }
        return to.encode(from.decode(bytes));
    }

    private static PostgresEncoding encoding(String name) {
        return PostgresEncoding.byName(name)
                .orElseThrow(() ->
                        new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid encoding name \"" + name + "\""));
    }
}
