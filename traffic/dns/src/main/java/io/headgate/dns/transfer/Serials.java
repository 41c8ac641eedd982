package io.headgate.dns.transfer;

/** Arithmetic on SOA serial numbers, which wrap around at 2^32 (RFC 1982). */
public final class Serials {
    private Serials() {}

    /** Returns whether {@code serial} is greater. Of two serials that are 2^31 apart, neither is. */
    public static boolean isAfter(long serial, long other) {
        return (int) (serial - other) > 0;
    }

    /** Returns whether {@code serial} is equal or greater. */
    public static boolean hasReached(long serial, long other) {
        return serial == other || isAfter(serial, other);
    }

    static long wrap(long value) {
        return value & 0xFFFF_FFFFL;
    }
}
