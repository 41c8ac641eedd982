package io.headgate.dns.wire;

import java.util.Comparator;

/**
 * An IP network in CIDR form: an address whose bits after the first {@code length} are zero. IPv4 sorts before IPv6,
 * then lower addresses first, then wider networks.
 *
 * @param address the first address
 * @param length {@code 0..32} for IPv4, {@code 0..128} for IPv6
 */
public record IpPrefix(IpAddress address, int length) implements Comparable<IpPrefix> {
    private static final Comparator<IpPrefix> ORDER = Comparator.comparing(
                    (IpPrefix prefix) -> prefix.address() instanceof IpAddress.V6)
            .thenComparing(IpPrefix::high, Long::compareUnsigned)
            .thenComparing(IpPrefix::low, Long::compareUnsigned)
            .thenComparingInt(IpPrefix::length);

    /** Checks that no bit is set behind the prefix. */
    public IpPrefix {
        int width = address instanceof IpAddress.V4 ? 32 : 128;
        if (length < 0 || length > width) {
            throw new IllegalArgumentException("prefix: " + address + "/" + length + " (expected: /0../" + width + ")");
        }
        boolean clean = switch (address) {
            case IpAddress.V4(int bits) -> PrefixMasks.afterPrefix32(bits, length) == 0;
            case IpAddress.V6(long high, long low) ->
                PrefixMasks.afterPrefixHigh(high, length) == 0 && PrefixMasks.afterPrefixLow(low, length) == 0;
        };
        if (!clean) {
            throw new IllegalArgumentException(
                    "prefix: " + address + "/" + length + " (expected: no bits set after the first " + length + ")");
        }
    }

    /**
     * Reads {@code address/length}.
     *
     * @throws IllegalArgumentException if it is none, or a bit is set behind the prefix
     */
    public static IpPrefix parse(String text) {
        int slash = text.indexOf('/');
        String length = text.substring(slash + 1);
        if (slash < 0
                || length.isEmpty()
                || length.length() > 3
                || !length.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new IllegalArgumentException("prefix: " + text + " (expected: address/length)");
        }
        return new IpPrefix(IpAddress.parse(text.substring(0, slash)), Integer.parseInt(length));
    }

    /**
     * The network of a length that an address is in.
     *
     * @param length {@code 0..32} for IPv4, {@code 0..128} for IPv6
     */
    public static IpPrefix around(IpAddress address, int length) {
        return new IpPrefix(
                switch (address) {
                    case IpAddress.V4(int bits) -> new IpAddress.V4(bits ^ PrefixMasks.afterPrefix32(bits, length));
                    case IpAddress.V6(long high, long low) ->
                        new IpAddress.V6(
                                high ^ PrefixMasks.afterPrefixHigh(high, length),
                                low ^ PrefixMasks.afterPrefixLow(low, length));
                },
                length);
    }

    private long high() {
        return switch (address) {
            case IpAddress.V4(int bits) -> (long) bits << 32;
            case IpAddress.V6(long high, var _) -> high;
        };
    }

    private long low() {
        return switch (address) {
            case IpAddress.V4 _ -> 0;
            case IpAddress.V6(var _, long low) -> low;
        };
    }

    @Override
    public int compareTo(IpPrefix other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return address + "/" + length;
    }
}
