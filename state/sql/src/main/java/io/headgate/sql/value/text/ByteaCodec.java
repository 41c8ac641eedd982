package io.headgate.sql.value.text;

import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/** The codec of {@code bytea}. */
final class ByteaCodec implements ValueCodec<byte[]> {
    private static final String HEX_PREFIX = "\\x";

    @Override
    public byte[] parse(String text, ValueContext context) {
        return text.startsWith(HEX_PREFIX)
                ? ByteaFormat.HEX.decode(text.substring(HEX_PREFIX.length()))
                : ByteaFormat.ESCAPE.decode(text);
    }

    @Override
    public String format(byte[] value, ValueContext context) {
        return switch (context.setting(TextCodecs.BYTEA_OUTPUT)) {
            case HEX -> HEX_PREFIX + HexFormat.of().formatHex(value);
            case ESCAPE -> ByteaFormat.escape(value, octet -> octet >= ' ' && octet <= '~');
        };
    }

    @Override
    public byte[] receive(ByteBuffer in, ValueContext context) {
        var value = new byte[in.remaining()];
        in.get(value);
        return value;
    }

    @Override
    public byte[] send(byte[] value, ValueContext context) {
        return value;
    }

    @Override
    public int compare(byte[] left, byte[] right) {
        return Arrays.compareUnsigned(left, right);
    }

    @Override
    public int hash(byte[] value) {
        return Arrays.hashCode(value);
    }

    @Override
    public long heapBytes(byte[] value) {
        return 16L + value.length;
    }
}
