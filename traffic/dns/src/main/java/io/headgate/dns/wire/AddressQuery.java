package io.headgate.dns.wire;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A stub resolver's query for the A or AAAA records of a name: encodes the query, and validates and decodes its
 * response (RFC 1035, section 4). Sans-I/O; immutable.
 *
 * <p>A recursive server returns aliases and their addresses in one response. Every address in it is accepted, whatever
 * its owner name: a server that lies about those could as well lie about the name itself.
 *
 * @param id random for each query, so that a forger has to guess it
 * @param name one that {@link #isValidName} accepts
 */
public record AddressQuery(short id, String name, Family family) {
    /** An address family, with its record type. */
    public enum Family {
        IPV4(1, 4),
        IPV6(28, 16);

        private final short type;
        private final int octets;

        Family(int type, int octets) {
            this.type = (short) type;
            this.octets = octets;
        }
    }

    /** The content of a response. */
    public sealed interface Answer {
        /**
         * The name exists.
         *
         * @param addresses empty if it has none of the family
         * @param ttlSeconds the lowest of all records, {@code 0..}; meaningful only with addresses
         */
        record Addresses(List<InetAddress> addresses, int ttlSeconds) implements Answer {}

        /** NXDOMAIN. */
        record NoName() implements Answer {}

        /** The response is too long for a datagram. */
        record Truncated() implements Answer {}

        /** Any other response code than NOERROR and NXDOMAIN. */
        record Failed(int code) implements Answer {}
    }

    /** Whether {@code name} is a domain name without a trailing dot. A hosts file may contain other names. */
    public static boolean isValidName(String name) {
        try {
            return DnsName.parse(name).length() == name.length() + 2;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** Encodes the query, without EDNS. */
    public byte[] octets() {
        return question(/* additional= */ 0).toByteArray();
    }

    /** Encodes the query with an EDNS Client Subnet option (RFC 7871, section 6) for the /24 of {@code client}. */
    public byte[] octets(IpAddress.V4 client) {
        WireBuffer out = question(/* additional= */ 1);
        DnsName.ROOT.appendTo(out);
        out.u16(QueryParser.TYPE_OPT);
        out.u16(QueryParser.PLAIN_UDP_OCTETS);
        out.u32(0); // version and flags
        out.u16(4 + 7); // length of all options
        out.u16(QueryParser.OPTION_CLIENT_SUBNET);
        out.u16(7); // length of this one
        out.u16(1); // IPv4
        out.u8(24); // source prefix length
        out.u32(client.bits() >>> 8); // scope 0, and three octets of the address
        return out.toByteArray();
    }

    private WireBuffer question(int additional) {
        return StubMessages.question(id, name, family.type, additional);
    }

    /** Whether a message is the response to this query: it has the same ID and repeats the question. */
    public boolean isAnsweredBy(byte[] message, int length) {
        return StubMessages.isResponse(octets(), message, length);
    }

    /**
     * Decodes the response.
     *
     * @throws IOException if the message is malformed, or is not the response to this query
     */
    public Answer read(byte[] message, int length) throws IOException {
        if (!isAnsweredBy(message, length)) {
            throw new IOException("the DNS response does not match the query");
        }
        ByteBuffer in = ByteBuffer.wrap(message, 0, length);
        int code = StubMessages.code(in);
        if (code == StubMessages.NO_SUCH_NAME) {
            return new Answer.NoName();
        }
        if (code != StubMessages.NO_ERROR) {
            return new Answer.Failed(code);
        }
        if (StubMessages.isTruncated(in)) {
            return new Answer.Truncated();
        }
        try {
            return addresses(in);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("the DNS response is truncated after " + length + " octets", e);
        }
    }

    private Answer addresses(ByteBuffer in) throws IOException {
        int records = StubMessages.answerCount(in);
        in.position(octets().length);
        List<InetAddress> addresses = new ArrayList<>();
        int ttlSeconds = Integer.MAX_VALUE;
        for (int i = 0; i < records; i++) {
            StubMessages.skipName(in);
            short type = in.getShort();
            short kind = in.getShort();
            ttlSeconds = Math.min(ttlSeconds, StubMessages.ttlSeconds(in));
            int length = in.getShort() & 0xffff;
            if (type == family.type && kind == StubMessages.INTERNET && length == family.octets) {
                byte[] address = new byte[length];
                in.get(address);
                addresses.add(InetAddress.getByAddress(address));
            } else {
                in.position(in.position() + length);
            }
        }
        return new Answer.Addresses(List.copyOf(addresses), ttlSeconds);
    }
}
