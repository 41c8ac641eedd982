package io.headgate.sql.value.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;

/** The codecs of {@code bit} and {@code bit varying}. A value is a string of zeros and ones, a modifier a length. */
enum BitStringCodec implements ValueCodec<String> {
    FIXED,
    VARYING;

    /** The largest declared length, as in PostgreSQL. */
    private static final int MAX_DECLARED_LENGTH = 80 << 20;

    /** Parses binary digits after an optional {@code b}, or hexadecimal ones after {@code x}. */
    @Override
    public String parse(String text, ValueContext context) {
        boolean isHex = text.startsWith("x") || text.startsWith("X");
        int start = isHex || text.startsWith("b") || text.startsWith("B") ? 1 : 0;
        int width = isHex ? 4 : 1;
        var bits = new StringBuilder(checkLength((long) width * (text.length() - start)));
        for (int i = start; i < text.length(); i++) {
            int digit = text.charAt(i) < 128 ? Character.digit(text.charAt(i), 1 << width) : -1;
            if (digit < 0) {
                throw SqlException.invalidInput("bit", text);
            }
            appendBits(bits, digit, width);
        }
        return bits.toString();
    }

    private static void appendBits(StringBuilder bits, int value, int width) {
        for (int place = width - 1; place >= 0; place--) {
            bits.append((value >> place) & 1);
        }
    }

    @Override
    public String format(String value, ValueContext context) {
        return value;
    }

    @Override
    public String receive(ByteBuffer in, ValueContext context) {
        int length = in.getInt();
        if (length < 0) {
            throw new SqlException(SqlState.INVALID_BINARY_REPRESENTATION, "invalid length in external bit string");
        }
        checkLength(length);
        var bits = new StringBuilder();
        while (bits.length() < length) {
            appendBits(bits, in.get(), Byte.SIZE);
        }
        return bits.substring(0, length);
    }

    @Override
    public byte[] send(String value, ValueContext context) {
        byte[] out = ByteBuffer.allocate(Integer.BYTES + Math.ceilDiv(value.length(), Byte.SIZE))
                .putInt(value.length())
                .array();
        for (int i = value.indexOf('1'); i >= 0; i = value.indexOf('1', i + 1)) {
            out[Integer.BYTES + i / Byte.SIZE] |= (byte) (0x80 >> (i % Byte.SIZE));
        }
        return out;
    }

    @Override
    public int compare(String left, String right) {
        return left.compareTo(right);
    }

    @Override
    public long heapBytes(String value) {
        return 40L + value.length();
    }

    @Override
    public OptionalInt encodeModifier(List<Integer> numbers) {
        return OptionalInt.of(CharacterCodec.declaredLength("bit", numbers, MAX_DECLARED_LENGTH));
    }

    @Override
    public String applyModifier(String value, int length, boolean isExplicit) {
        if (value.length() == length || (value.length() < length && this == VARYING)) {
            return value;
        }
        if (!isExplicit) {
            throw new SqlException(
                    this == FIXED ? SqlState.STRING_DATA_LENGTH_MISMATCH : SqlState.STRING_DATA_RIGHT_TRUNCATION,
                    "bit string length " + value.length() + " does not match the declared length " + length);
        }
        return value.length() > length
                ? value.substring(0, length)
                : value + "0".repeat(checkLength(length) - value.length());
    }

    private static int checkLength(long length) {
        if (length > SqlLimits.MAX_VALUE_LENGTH) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "bit string is longer than " + SqlLimits.MAX_VALUE_LENGTH + " bits");
        }
        return (int) length;
    }
}
