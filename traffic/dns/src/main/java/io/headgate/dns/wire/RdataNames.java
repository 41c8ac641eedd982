package io.headgate.dns.wire;

import org.jspecify.annotations.Nullable;

/**
 * The position of the domain names in the data of an old record type. Such names may be compressed in a message (RFC
 * 3597, section 4), and are signed in lower case (RFC 4034, section 6.2). Names in all newer types are neither.
 *
 * @param octets the fixed fields before the names
 * @param strings the character strings between those and the names
 * @param count the number of consecutive names
 */
public record RdataNames(int octets, int strings, int count) {
    private static final RdataNames ONE = new RdataNames(0, 0, 1);
    private static final RdataNames TWO = new RdataNames(0, 0, 2);
    private static final RdataNames ONE_AFTER_PREFERENCE = new RdataNames(2, 0, 1);

    /** Returns null for a type without such names. */
    static @Nullable RdataNames of(int type) {
        return switch (type) {
            case 2, 3, 4, 5, 7, 8, 9, 12, 30, 39 -> ONE; // NS, MD, MF, CNAME, MB, MG, MR, PTR, NXT, DNAME
            case 6, 14, 17 -> TWO; // SOA, MINFO, RP
            case 15, 18, 21, 36 -> ONE_AFTER_PREFERENCE; // MX, AFSDB, RT, KX
            case 24 -> new RdataNames(18, 0, 1); // SIG
            case 26 -> new RdataNames(2, 0, 2); // PX
            case 33 -> new RdataNames(6, 0, 1); // SRV
            case 35 -> new RdataNames(4, 3, 1); // NAPTR
            default -> null;
        };
    }

    /** Returns the octets before the first name in {@code data[from..to)}; more than there are if it is malformed. */
    int offset(byte[] data, int from, int to) {
        int at = from + octets;
        for (int i = 0; i < strings; i++) {
            at += 1 + (at < to ? data[at] & 0xFF : 0);
        }
        return at - from;
    }

    /** Returns uncompressed record data in the canonical form of DNSSEC. */
    public static byte[] canonical(int type, OctetString data) {
        byte[] octets = data.toByteArray();
        RdataNames names = of(type);
        int at = names == null ? octets.length : names.offset(octets, 0, octets.length);
        for (int left = names == null ? 0 : names.count; left > 0 && at < octets.length; ) {
            int label = octets[at++] & 0xFF;
            left -= label == 0 ? 1 : 0;
            for (int end = Math.min(at + label, octets.length); at < end; at++) {
                octets[at] = AsciiCase.lowerCase(octets[at]);
            }
        }
        return octets;
    }
}
