package io.headgate.dns.wire;

/** An Extended DNS Error (RFC 8914): the EDNS option that explains why a query was not answered. Immutable. */
public final class ExtendedDnsError {
    /** None of a host's sites is up. */
    public static final ExtendedDnsError NO_SITE = new ExtendedDnsError(0, "no site is up");

    /** The name is in no zone of ours. */
    public static final ExtendedDnsError NOT_AUTHORITATIVE = new ExtendedDnsError(20, "");

    /** A transfer of a zone without secondaries, another class, or another operation. */
    public static final ExtendedDnsError NOT_SUPPORTED = new ExtendedDnsError(21, "");

    /** The zone is signed, but this node lacks its keys. */
    public static final ExtendedDnsError NO_KEYS = new ExtendedDnsError(14, "no signing keys");

    /** Too many responses are waiting for their signatures. */
    public static final ExtendedDnsError OVERLOADED = new ExtendedDnsError(0, "signing is overloaded");

    /** The type NXNAME, which no record has. */
    public static final ExtendedDnsError INVALID_TYPE = new ExtendedDnsError(30, "");

    private static final int OPTION = 15;

    /** The whole option, as it stands in an OPT record. */
    private final byte[] option;

    private ExtendedDnsError(int code, String text) {
        OctetString octets = OctetString.ofText(text);
        var sink = new WireBuffer(6 + octets.length());
        sink.u16(OPTION);
        sink.u16(2 + octets.length());
        sink.u16(code);
        octets.appendTo(sink);
        option = sink.toByteArray();
    }

    public int octets() {
        return option.length;
    }

    public void write(byte[] out, int at) {
        System.arraycopy(option, 0, out, at, option.length);
    }
}
