package io.headgate.dns.dnssec;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.LookupName;

/**
 * Computes the next name of a minimally covering NSEC record (RFC 9824, section 3; RFC 4471, section 3.1.2): the name
 * that follows directly in canonical order, so that the record denies no other name. Stateless and allocation-free.
 */
public final class NextName {
    private NextName() {}

    /**
     * Writes the next name in lower case. It takes at most two octets more than the name.
     *
     * @param skipsSubtree true for a delegation, whose subtree is in another zone
     * @return the index after it
     */
    public static int write(LookupName name, int apexOctets, boolean skipsSubtree, byte[] out, int at) {
        if (!skipsSubtree && name.length() + 2 <= DnsName.MAX_OCTETS) {
            out[at] = 1;
            out[at + 1] = 0;
            return copy(name, 0, out, at + 2);
        }
        for (int label = 0; ; label++) {
            int start = name.start(label);
            int octets = name.length() - start;
            if (octets == apexOctets) {
                // Nothing follows the last name of a zone but its apex.
                return copy(name, start, out, at);
            }
            int length = name.octets[start];
            int parent = start + 1 + length;
            if (length < DnsName.MAX_LABEL_OCTETS && octets < DnsName.MAX_OCTETS) {
                System.arraycopy(name.octets, start, out, at, 1 + length);
                out[at]++;
                out[at + 1 + length] = 0;
                return copy(name, parent, out, at + 2 + length);
            }
            while (length > 0 && name.octets[start + length] == (byte) 0xFF) {
                length--;
            }
            if (length > 0) {
                System.arraycopy(name.octets, start, out, at, 1 + length);
                out[at] = (byte) length;
                // Capital letters sort as small ones.
                out[at + length] = (byte) (out[at + length] == 'A' - 1 ? 'Z' + 1 : out[at + length] + 1);
                return copy(name, parent, out, at + 1 + length);
            }
        }
    }

    private static int copy(LookupName name, int from, byte[] out, int at) {
        System.arraycopy(name.octets, from, out, at, name.length() - from);
        return at + name.length() - from;
    }
}
