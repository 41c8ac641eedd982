package io.headgate.dns.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** An IPv4 or IPv6 address in numeric form. Immutable. */
public sealed interface IpAddress {
    /** The type of the records that have such an address. */
    DnsRecordType type();

    /**
     * An IPv4 address.
     *
     * @param bits the first octet in the highest bits
     */
    record V4(int bits) implements IpAddress {
        @Override
        public DnsRecordType type() {
            return DnsRecordType.A;
        }

        @Override
        public String toString() {
            return (bits >>> 24) + "." + (bits >>> 16 & 0xFF) + "." + (bits >>> 8 & 0xFF) + "." + (bits & 0xFF);
        }
    }

    /**
     * An IPv6 address.
     *
     * @param high the first eight octets
     * @param low the last eight octets
     */
    record V6(long high, long low) implements IpAddress {
        /** The address in 16 octets from {@code at} on. */
        static V6 of(byte[] octets, int at) {
            var numbers = ByteBuffer.wrap(octets);
            return new V6(numbers.getLong(at), numbers.getLong(at + Long.BYTES));
        }

        @Override
        public DnsRecordType type() {
            return DnsRecordType.AAAA;
        }

        /** In the form of RFC 5952, but that no IPv4 address stands in it. */
        @Override
        public String toString() {
            return IpAddressText.format(high, low);
        }
    }

    /**
     * Reads an address: four decimal numbers, or the forms of RFC 4291, section 2.2.
     *
     * @throws IllegalArgumentException if it is neither
     */
    static IpAddress parse(String text) {
        return text.indexOf(':') >= 0 ? parseV6(text) : parseV4(text);
    }

    /**
     * Reads an IPv4 address.
     *
     * @throws IllegalArgumentException if it is none
     */
    static V4 parseV4(String text) {
        byte[] octets = text.getBytes(StandardCharsets.UTF_8);
        return new V4(IpAddressText.v4(octets, 0, octets.length));
    }

    /**
     * Reads an IPv6 address.
     *
     * @throws IllegalArgumentException if it is none
     */
    static V6 parseV6(String text) {
        byte[] octets = text.getBytes(StandardCharsets.UTF_8);
        var address = new byte[16];
        IpAddressText.v6(octets, 0, octets.length, address);
        return V6.of(address, 0);
    }
}
