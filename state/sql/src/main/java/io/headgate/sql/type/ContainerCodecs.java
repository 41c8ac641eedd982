package io.headgate.sql.type;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.ValueContext;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The parts of the text format, binary format and order that arrays and rows share. */
final class ContainerCodecs {
    private ContainerCodecs() {}

    static boolean isSpace(char c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    /** Returns whether an item of an array or row needs quotes because it is empty, or has space or punctuation. */
    static boolean needsQuotes(String item, String punctuation) {
        for (int i = 0; i < item.length(); i++) {
            if (isSpace(item.charAt(i)) || punctuation.indexOf(item.charAt(i)) >= 0) {
                return true;
            }
        }
        return item.isEmpty();
    }

    /** Compares items of an array or row, where null equals null and sorts last. */
    static int compareItems(DataType type, @Nullable Object left, @Nullable Object right) {
        return left == null || right == null
                ? Boolean.compare(left == null, right == null)
                : type.codec().compare(left, right);
    }

    static void requireOrder(DataType type) {
        if (!type.codec().isOrdered() || type == Types.UNKNOWN) {
            throw new SqlException(
                    SqlState.UNDEFINED_FUNCTION, "could not identify a comparison function for type " + type);
        }
    }

    static void checkLength(long length) {
        if (length > SqlLimits.MAX_VALUE_LENGTH) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "array or row is longer than " + SqlLimits.MAX_VALUE_LENGTH + " characters");
        }
    }

    static int readInt(ByteBuffer in) {
        if (in.remaining() < Integer.BYTES) {
            throw new SqlException(SqlState.PROTOCOL_VIOLATION, "insufficient data left in message");
        }
        return in.getInt();
    }

    /** Reads a length, which is -1 for null, and that many bytes in a type's binary format. */
    static @Nullable Object readItem(DataType type, ByteBuffer in, ValueContext context) {
        int length = readInt(in);
        if (length == -1) {
            return null;
        }
        if (length < 0 || length > in.remaining()) {
            throw invalidBinary("insufficient data left in message");
        }
        ByteBuffer item = in.slice(in.position(), length);
        in.position(in.position() + length);
        Object value = type.codec().receive(item, context);
        if (item.hasRemaining()) {
            throw invalidBinary("incorrect binary data format");
        }
        return value;
    }

    static void writeInt(int value, ByteArrayOutputStream out) {
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }

    static void writeItem(DataType type, @Nullable Object value, ByteArrayOutputStream out, ValueContext context) {
        if (value == null) {
            writeInt(-1, out);
            return;
        }
        byte[] bytes = type.codec().send(value, context);
        checkLength((long) out.size() + bytes.length);
        writeInt(bytes.length, out);
        out.writeBytes(bytes);
    }

    static SqlException invalidBinary(String message) {
        return new SqlException(SqlState.INVALID_BINARY_REPRESENTATION, message);
    }
}
