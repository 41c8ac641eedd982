package io.headgate.dns.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** An immutable string of octets. */
public final class OctetString {
    private final byte[] bytes;

    private OctetString(byte[] bytes) {
        this.bytes = bytes;
    }

    /** A copy of {@code bytes}. */
    public static OctetString of(byte... bytes) {
        return new OctetString(bytes.clone());
    }

    /** A copy of {@code count} octets from {@code from} on. */
    public static OctetString of(byte[] bytes, int from, int count) {
        return new OctetString(Arrays.copyOfRange(bytes, from, from + count));
    }

    /** The octets of a text in UTF-8. */
    public static OctetString ofText(String text) {
        return new OctetString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** How many there are. */
    public int length() {
        return bytes.length;
    }

    /** A copy. */
    public byte[] toByteArray() {
        return bytes.clone();
    }

    public void appendTo(WireBuffer sink) {
        sink.bytes(bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OctetString octets && Arrays.equals(bytes, octets.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** In hexadecimal digits. */
    @Override
    public String toString() {
        return HexFormat.of().formatHex(bytes);
    }
}
