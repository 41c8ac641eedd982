package io.headgate.sql.value.text;

import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** The codec of {@code "char"}, the one-byte type of the system catalogs. */
final class SingleByteCodec implements ValueCodec<String> {
    private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\[0-7]{3}");

    @Override
    public String parse(String text, ValueContext context) {
        if (text.isEmpty()) {
            return text;
        }
        if (text.length() == 4 && OCTAL_ESCAPE.matcher(text).matches()) {
            return ofByte(Integer.parseInt(text, 1, 4, 8));
        }
        return ofByte(Character.toString(text.codePointAt(0)).getBytes(StandardCharsets.UTF_8)[0]);
    }

    @Override
    public String format(String value, ValueContext context) {
        return value.isEmpty() || value.charAt(0) < 0x80 ? value : "\\" + Integer.toOctalString(value.charAt(0));
    }

    @Override
    public String receive(ByteBuffer in, ValueContext context) {
        return ofByte(in.get());
    }

    @Override
    public byte[] send(String value, ValueContext context) {
        return new byte[] {value.isEmpty() ? 0 : (byte) value.charAt(0)};
    }

    @Override
    public int compare(String left, String right) {
        return left.compareTo(right);
    }

    private static String ofByte(int value) {
        return (value & 0xFF) == 0 ? "" : Character.toString(value & 0xFF);
    }
}
