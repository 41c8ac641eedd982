package io.headgate.dns.wire;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A query of class IN that Headgate sends to another name server.
 *
 * @param wantsRecursion the RD flag, for a resolver
 * @param wantsDnssec the DO flag, which needs EDNS
 * @param clientSubnet an address whose /24 is sent as EDNS Client Subnet (RFC 7871), or null
 * @param skipsValidation the CD flag, for a resolver
 */
public record OutgoingQuery(
        DnsName name,
        int type,
        boolean wantsRecursion,
        boolean wantsDnssec,
        boolean hasEdns,
        IpAddress.@Nullable V4 clientSubnet,
        boolean skipsValidation) {
    /** The size that avoids IP fragmentation on almost every path (RFC 9715). */
    private static final int UDP_OCTETS = 1_232;

    private static final int OPT = 41;
    private static final int CLIENT_SUBNET = 8;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int CHECKING_DISABLED = 0x0010;
    private static final int DNSSEC_OK = 0x8000;

    /** Returns a query for an authoritative server: with EDNS, and without RD or DO. */
    public static OutgoingQuery of(DnsName name, int type) {
        return new OutgoingQuery(name, type, false, false, true, null, false);
    }

    public OutgoingQuery withRecursion() {
        return new OutgoingQuery(name, type, true, wantsDnssec, hasEdns, clientSubnet, skipsValidation);
    }

    public OutgoingQuery withDnssec() {
        return new OutgoingQuery(name, type, wantsRecursion, true, true, clientSubnet, skipsValidation);
    }

    public OutgoingQuery withoutValidation() {
        return new OutgoingQuery(name, type, wantsRecursion, wantsDnssec, hasEdns, clientSubnet, true);
    }

    public OutgoingQuery withoutEdns() {
        return new OutgoingQuery(name, type, wantsRecursion, false, false, null, skipsValidation);
    }

    public OutgoingQuery withClientSubnet(IpAddress.@Nullable V4 address) {
        return new OutgoingQuery(
                name, type, wantsRecursion, wantsDnssec, hasEdns || address != null, address, skipsValidation);
    }

    public byte[] toWire(int id) {
        var out = new WireBuffer(64);
        out.u16(id);
        out.u16((wantsRecursion ? RECURSION_DESIRED : 0) | (skipsValidation ? CHECKING_DISABLED : 0));
        out.u16(1); // questions
        out.u32(0); // answer and authority records
        out.u16(hasEdns ? 1 : 0);
        name.appendTo(out);
        out.u16(type);
        out.u16(StubMessages.INTERNET);
        if (hasEdns) {
            DnsName.ROOT.appendTo(out);
            out.u16(OPT);
            out.u16(UDP_OCTETS);
            out.u32(wantsDnssec ? DNSSEC_OK : 0);
            appendOptions(out);
        }
        return out.toByteArray();
    }

    private void appendOptions(WireBuffer out) {
        if (clientSubnet == null) {
            out.u16(0);
            return;
        }
        out.u16(11); // the length of all options
        out.u16(CLIENT_SUBNET);
        out.u16(7); // the length of this one
        out.u16(1); // IPv4
        out.u8(24); // the source prefix
        out.u8(0); // the scope
        out.u16(clientSubnet.bits() >>> 16);
        out.u8(clientSubnet.bits() >>> 8);
    }

    /** Returns whether a response declares that it is valid only for some client subnets. */
    public static boolean isScoped(DnsMessage response) {
        for (MessageRecord record : response.additionals()) {
            var options = ByteBuffer.wrap(record.data().toByteArray());
            for (int at = 0; record.type() == OPT && at + 8 <= options.limit(); at += 4 + options.getChar(at + 2)) {
                if (options.getChar(at) == CLIENT_SUBNET) {
                    return options.get(at + 7) != 0;
                }
            }
        }
        return false;
    }

    @Override
    public String toString() {
        return name + " " + DnsRecordType.shown(type);
    }
}
