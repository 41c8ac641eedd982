package io.headgate.dns.wire;

/**
 * A query of class IN that Headgate sends to another name server.
 *
 * @param wantsRecursion the RD flag, for a resolver
 * @param wantsDnssec the DO flag, which needs EDNS
 */
public record OutgoingQuery(DnsName name, int type, boolean wantsRecursion, boolean wantsDnssec, boolean hasEdns) {
    /** The size that avoids IP fragmentation on almost every path (RFC 9715). */
    private static final int UDP_OCTETS = 1_232;

    private static final int OPT = 41;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int DNSSEC_OK = 0x8000;

    /** Returns a query for an authoritative server: with EDNS, and without RD or DO. */
    public static OutgoingQuery of(DnsName name, int type) {
        return new OutgoingQuery(name, type, false, false, true);
    }

    public OutgoingQuery withRecursion() {
        return new OutgoingQuery(name, type, true, wantsDnssec, hasEdns);
    }

    public OutgoingQuery withDnssec() {
        return new OutgoingQuery(name, type, wantsRecursion, true, true);
    }

    public OutgoingQuery withoutEdns() {
        return new OutgoingQuery(name, type, wantsRecursion, false, false);
    }

    public byte[] toWire(int id) {
        var out = new WireBuffer(64);
        out.u16(id);
        out.u16(wantsRecursion ? RECURSION_DESIRED : 0);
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
            out.u16(0); // options
        }
        return out.toByteArray();
    }

    @Override
    public String toString() {
        return name + " " + DnsRecordType.shown(type);
    }
}
