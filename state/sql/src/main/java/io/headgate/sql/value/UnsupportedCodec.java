package io.headgate.sql.value;

import io.headgate.sql.error.SqlException;
import java.nio.ByteBuffer;

/** The codec of a type that PostgreSQL has and Headgate lacks: every use of a value fails with {@code 0A000}. */
public record UnsupportedCodec(String typeName) implements ValueCodec<Object> {
    public SqlException error() {
        return SqlException.unsupported("type " + typeName);
    }

    @Override
    public Object parse(String text, ValueContext context) {
        throw error();
    }

    @Override
    public String format(Object value, ValueContext context) {
        throw error();
    }

    @Override
    public Object receive(ByteBuffer in, ValueContext context) {
        throw error();
    }

    @Override
    public byte[] send(Object value, ValueContext context) {
        throw error();
    }

    @Override
    public int compare(Object left, Object right) {
        throw error();
    }
}
