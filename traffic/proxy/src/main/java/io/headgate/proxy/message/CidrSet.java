package io.headgate.proxy.message;

import io.headgate.base.AddressText;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of IP networks that addresses are matched against, such as those of trusted proxies. An IPv4-mapped IPv6
 * address counts as its IPv4 address. Immutable.
 *
 * <p>Networks are either nested or disjoint. So, in a list sorted by first address, every network that contains an
 * address is the last one that starts at or before the address, or encloses that one. A lookup is a binary search and a
 * walk outwards, and allocates nothing. With 10.0.0.0/8 and 10.1.0.0/16, the search for 10.2.3.4 finds the /16, and the
 * walk the /8.
 */
public final class CidrSet {
    public static final CidrSet NONE = new CidrSet(List.of());

    /** The result of {@link #longestPrefix} for an address that is in none of the networks. */
    public static final int NO_MATCH = -1;

    /** An address is left-aligned in 128 bits, and the bits after the prefix are zero. */
    private record Network(boolean isIpv4, long high, long low, int prefixLength) implements Comparable<Network> {
        Network {
            high &= mask(prefixLength);
            low &= mask(prefixLength - 64);
        }

        private static long mask(int bits) {
            return bits <= 0 ? 0 : -1L << (64 - Math.min(bits, 64));
        }

        boolean contains(boolean otherIsIpv4, long otherHigh, long otherLow) {
            return isIpv4 == otherIsIpv4
                    && high == (otherHigh & mask(prefixLength))
                    && low == (otherLow & mask(prefixLength - 64));
        }

        int compareStart(boolean otherIsIpv4, long otherHigh, long otherLow) {
            if (isIpv4 != otherIsIpv4) {
                return isIpv4 ? -1 : 1;
            }
            return high != otherHigh ? Long.compareUnsigned(high, otherHigh) : Long.compareUnsigned(low, otherLow);
        }

        @Override
        public int compareTo(Network other) {
            int order = compareStart(other.isIpv4, other.high, other.low);
            return order != 0 ? order : Integer.compare(prefixLength, other.prefixLength);
        }
    }

    private final Network[] networks;
    /** For each network, the index of the smallest one that encloses it, or -1. */
    private final int[] parents;

    private CidrSet(List<Network> unsorted) {
        networks = unsorted.stream().sorted().distinct().toArray(Network[]::new);
        parents = new int[networks.length];
        for (int i = 0; i < networks.length; i++) {
            parents[i] = enclosing(i - 1, networks[i].isIpv4, networks[i].high, networks[i].low);
        }
    }

    /**
     * Parses addresses and prefixes.
     *
     * @param networks addresses or prefixes: {@code 10.0.0.0/8}, {@code ::1}
     * @throws IllegalArgumentException naming the entry that is neither
     */
    public static CidrSet of(List<String> networks) {
        return new CidrSet(networks.stream().map(CidrSet::parse).toList());
    }

    private static Network parse(String network) {
        int slash = network.indexOf('/');
        byte[] address;
        int prefixLength;
        try {
            address = InetAddress.ofLiteral(slash < 0 ? network : network.substring(0, slash))
                    .getAddress();
            prefixLength = slash < 0 ? address.length * 8 : Integer.parseInt(network.substring(slash + 1));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(network + " (expected: an address or prefix such as 10.0.0.0/8)", e);
        }
        int bits = address.length * 8;
        if (prefixLength < 0 || prefixLength > bits) {
            throw new IllegalArgumentException(network + " (expected: a prefix length of 0.." + bits + ")");
        }
        return new Network(address.length == 4, word(address, 0), word(address, 8), prefixLength);
    }

    public boolean contains(InetAddress address) {
        return networks.length > 0 && contains(address.getAddress());
    }

    /** Returns whether an address, of 4 or 16 bytes in network order, is in one of the networks. */
    public boolean contains(byte[] address) {
        return longestPrefix(address) != NO_MATCH;
    }

    /**
     * Returns the prefix length of the most specific network that contains an address, or {@link #NO_MATCH}.
     *
     * @param address 4 or 16 bytes in network order
     */
    public int longestPrefix(byte[] address) {
        if (networks.length == 0) {
            return NO_MATCH;
        }
        long high = word(address, 0);
        long low = word(address, 8);
        boolean isMapped = high == 0 && low >>> 32 == 0xffff;
        int index = isMapped ? find(/* isIpv4= */ true, low << 32, 0) : find(address.length == 4, high, low);
        return index < 0 ? NO_MATCH : networks[index].prefixLength;
    }

    private int find(boolean isIpv4, long high, long low) {
        int from = 0;
        int to = networks.length;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (networks[middle].compareStart(isIpv4, high, low) <= 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return enclosing(from - 1, isIpv4, high, low);
    }

    /** Walks outwards from the network at {@code start} to the first one that contains an address; -1 if none does. */
    private int enclosing(int start, boolean isIpv4, long high, long low) {
        int index = start;
        while (index >= 0 && !networks[index].contains(isIpv4, high, low)) {
            index = parents[index];
        }
        return index;
    }

    /** Returns eight bytes of an address, padded with zeros. */
    private static long word(byte[] address, int from) {
        long word = 0;
        for (int i = from; i < from + 8; i++) {
            word = word << 8 | (i < address.length ? address[i] & 0xff : 0);
        }
        return word;
    }

    /** Returns the number of networks. */
    public int size() {
        return networks.length;
    }

    /** Returns one of the networks, which are sorted by address, in CIDR notation. */
    public String network(int index) {
        Network network = networks[index];
        byte[] bytes = ByteBuffer.allocate(16)
                .putLong(network.high)
                .putLong(network.low)
                .array();
        try {
            return AddressText.of(InetAddress.getByAddress(Arrays.copyOf(bytes, network.isIpv4 ? 4 : 16))) + "/"
                    + network.prefixLength;
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has 4 or 16 bytes", e);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CidrSet set && Arrays.equals(networks, set.networks);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(networks);
    }

    @Override
    public String toString() {
        return Arrays.toString(networks);
    }
}
