package io.headgate.dns.wire;

/** Case-insensitive handling of ASCII letters in DNS names and zone files (RFC 4343). Stateless. */
public final class AsciiCase {
    private static final byte[] LOWER_CASE = new byte[256];

    static {
        for (int i = 0; i < 256; i++) {
            LOWER_CASE[i] = (byte) (i >= 'A' && i <= 'Z' ? i + 32 : i);
        }
    }

    private AsciiCase() {}

    public static byte lowerCase(byte octet) {
        return LOWER_CASE[octet & 0xFF];
    }

    public static boolean equalsIgnoreCase(byte[] one, int oneAt, byte[] other, int otherAt, int length) {
        for (int i = 0; i < length; i++) {
            if (lowerCase(one[oneAt + i]) != lowerCase(other[otherAt + i])) {
                return false;
            }
        }
        return true;
    }
}
