package io.headgate.dns.dnssec;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RdataNames;
import io.headgate.dns.wire.RecordSet;
import io.headgate.dns.wire.WireBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Computes RRSIG records (RFC 4034, section 3). Stateless. */
public final class RecordSigner {
    /** A signature is valid from this long before it is made, for validators whose clocks are behind. */
    public static final int BACKDATING_SECONDS = 3_600;

    /** The fields of an RRSIG record before the signer's name. */
    static final int FIXED_OCTETS = 18;

    private static final int CLASS_IN = 1;

    private RecordSigner() {}

    /** Returns the signatures of an RRset, one for each of the zone's signers for its type. */
    public static RecordSet sign(RecordSet set, ZoneKeys keys, long nowEpochSecond, long validitySeconds) {
        byte[] apex = keys.apex().toLowerCaseWire();
        DnsName owner = set.owner();
        List<OctetString> signatures = new ArrayList<>();
        for (SigningKey signer : keys.signers(set.type())) {
            var data = new WireBuffer(256);
            data.u16(set.type());
            data.u8(signer.key().algorithm());
            data.u8(owner.labelCount() - (owner.isWildcard() ? 1 : 0));
            data.u32(set.ttlSeconds());
            data.u32(nowEpochSecond + validitySeconds);
            data.u32(nowEpochSecond - BACKDATING_SECONDS);
            data.u16(signer.tag());
            data.bytes(apex, 0, apex.length);
            int fields = data.length();
            appendCanonical(set, data);
            byte[] signature = signer.sign(data.array(), data.length());
            data.shorten(fields);
            data.bytes(signature, 0, signature.length);
            signatures.add(OctetString.of(data.toByteArray()));
        }
        return new RecordSet(owner, DnssecTypes.RRSIG, set.ttlSeconds(), signatures);
    }

    /** Appends the records in canonical form and order, without duplicates (RFC 4034, section 6). */
    public static void appendCanonical(RecordSet set, WireBuffer out) {
        byte[] owner = set.owner().toLowerCaseWire();
        SortedSet<byte[]> sorted = new TreeSet<>(Arrays::compareUnsigned);
        set.data().forEach(data -> sorted.add(RdataNames.canonical(set.type(), data)));
        for (byte[] data : sorted) {
            out.bytes(owner, 0, owner.length);
            out.u16(set.type());
            out.u16(CLASS_IN);
            out.u32(set.ttlSeconds());
            out.u16(data.length);
            out.bytes(data, 0, data.length);
        }
    }
}
