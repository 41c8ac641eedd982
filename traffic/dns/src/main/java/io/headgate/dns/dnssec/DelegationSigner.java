package io.headgate.dns.dnssec;

import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.WireBuffer;
import java.util.Locale;

/** The data of a DS or CDS record (RFC 4034, section 5). */
public record DelegationSigner(int keyTag, int algorithm, int digestType, OctetString digest) {
    public static final int SHA_256 = 2;

    /** Returns the wire format. */
    public OctetString data() {
        var data = new WireBuffer(4 + digest.length());
        data.u16(keyTag);
        data.u8(algorithm);
        data.u8(digestType);
        digest.appendTo(data);
        return OctetString.of(data.toByteArray());
    }

    /** Returns the presentation format, such as {@code 4711 13 2 49FD...}. */
    @Override
    public String toString() {
        return keyTag + " " + algorithm + " " + digestType + " "
                + digest.toString().toUpperCase(Locale.ROOT);
    }
}
