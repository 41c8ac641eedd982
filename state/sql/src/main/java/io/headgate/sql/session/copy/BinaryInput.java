package io.headgate.sql.session.copy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** Reads a value that a client has sent in the binary format. */
public final class BinaryInput {
    private BinaryInput() {}

    /** Decodes all remaining bytes of the buffer. */
    public static Object receive(DataType type, int modifier, ByteBuffer bytes, ValueContext context) {
        Object value;
        try {
            value = type.codec().receive(bytes, context);
        } catch (BufferUnderflowException _) {
            throw new SqlException(SqlState.PROTOCOL_VIOLATION, "insufficient data left in message");
        }
        if (bytes.hasRemaining()) {
            throw new SqlException(SqlState.INVALID_BINARY_REPRESENTATION, "incorrect binary data format");
        }
        return modifier == ValueCodec.NO_MODIFIER
                ? value
                : type.codec().applyModifier(value, modifier, /* isExplicit= */ false);
    }
}
