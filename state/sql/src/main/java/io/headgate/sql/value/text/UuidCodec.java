package io.headgate.sql.value.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;

/** The codec of {@code uuid}. The input may be in braces, and may have a hyphen after any group of four digits. */
final class UuidCodec implements ValueCodec<UUID> {
    private static final int DIGITS = 32;

    @Override
    public UUID parse(String text, ValueContext context) {
        boolean hasBraces = text.startsWith("{") && text.endsWith("}");
        int index = hasBraces ? 1 : 0;
        int end = text.length() - index;
        var halves = new long[2];
        for (int digit = 0; digit < DIGITS; digit++) {
            if (digit > 0 && digit % 4 == 0 && index < end && text.charAt(index) == '-') {
                index++;
            }
            if (index == end || !HexFormat.isHexDigit(text.charAt(index))) {
                throw SqlException.invalidInput("uuid", text);
            }
            int half = digit / (DIGITS / 2);
            halves[half] = halves[half] << 4 | HexFormat.fromHexDigit(text.charAt(index++));
        }
        if (index != end) {
            throw SqlException.invalidInput("uuid", text);
        }
        return new UUID(halves[0], halves[1]);
    }

    @Override
    public String format(UUID value, ValueContext context) {
        return value.toString();
    }

    @Override
    public UUID receive(ByteBuffer in, ValueContext context) {
        return new UUID(in.getLong(), in.getLong());
    }

    @Override
    public byte[] send(UUID value, ValueContext context) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(value.getMostSignificantBits())
                .putLong(value.getLeastSignificantBits())
                .array();
    }

    /** Compares the bytes without sign, unlike {@link UUID#compareTo}. */
    @Override
    public int compare(UUID left, UUID right) {
        int order = Long.compareUnsigned(left.getMostSignificantBits(), right.getMostSignificantBits());
        return order != 0
                ? order
                : Long.compareUnsigned(left.getLeastSignificantBits(), right.getLeastSignificantBits());
    }

    @Override
    public long heapBytes(UUID value) {
        return 32;
    }
}
