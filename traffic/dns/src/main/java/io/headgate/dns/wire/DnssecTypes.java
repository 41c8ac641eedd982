package io.headgate.dns.wire;

/** The codes of the record types that Headgate generates for a signed zone. */
public final class DnssecTypes {
    public static final int RRSIG = 46;
    public static final int NSEC = 47;
    public static final int DNSKEY = 48;
    public static final int CDS = 59;
    public static final int CDNSKEY = 60;

    /** In the type bitmap of an NSEC record: the name does not exist (RFC 9824). */
    public static final int NXNAME = 128;

    private DnssecTypes() {}

    /** Returns whether a type is DNSKEY, CDS or CDNSKEY, which a key that the parent's DS points to must sign. */
    public static boolean isKeyType(int type) {
        return type == DNSKEY || type == CDS || type == CDNSKEY;
    }
}
