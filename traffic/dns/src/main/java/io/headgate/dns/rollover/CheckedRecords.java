package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DelegationSigner;
import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RecordSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** Reads the records that {@link DelegationCheck} receives. Malformed data counts as a failed query. */
final class CheckedRecords {
    static final int A = 1;
    static final int NS = 2;
    static final int SOA = 6;
    static final int AAAA = 28;
    static final int DS = 43;

    static final int NXDOMAIN = 3;

    private static final List<String> RCODES =
            List.of("NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED");
    private static final int RRSIG_TAG_OFFSET = 16;

    private CheckedRecords() {}

    static String shown(int type) {
        return switch (type) {
            case DS -> "DS";
            case DnssecTypes.RRSIG -> "RRSIG";
            case DnssecTypes.DNSKEY -> "DNSKEY";
            case DnssecTypes.CDS -> "CDS";
            default -> DnsRecordType.shown(type);
        };
    }

    static void requireSuccess(DnsMessage response, int type) throws IOException {
        int rcode = response.rcode();
        if (rcode != 0) {
            throw new IOException("it returns " + (rcode < RCODES.size() ? RCODES.get(rcode) : "response code " + rcode)
                    + " to the " + shown(type) + " query");
        }
        if (response.isTruncated()) {
            throw new IOException("its response to the " + shown(type) + " query is truncated");
        }
    }

    static List<MessageRecord> select(List<MessageRecord> section, DnsName owner, int type) {
        return section.stream()
                .filter(record -> record.type() == type && record.owner().equals(owner))
                .toList();
    }

    /** A TTL with its highest bit set counts as 0 (RFC 2181, section 8). */
    static int longestTtl(List<MessageRecord> records) {
        return records.stream().mapToInt(MessageRecord::ttlSeconds).reduce(0, Math::max);
    }

    static DnsName name(OctetString data) throws IOException {
        DnsName name = DnsName.decode(data.toByteArray(), 0, data.length());
        if (name == null) {
            throw new IOException("it returns a malformed NS record");
        }
        return name;
    }

    static List<DnsName> names(RecordSet set) throws IOException {
        List<DnsName> names = new ArrayList<>();
        for (OctetString data : set.data()) {
            names.add(name(data));
        }
        return names;
    }

    static DelegationSigner ds(MessageRecord record) throws IOException {
        ByteBuffer data = data(record, 4);
        return new DelegationSigner(data.getChar(), data.get() & 0xFF, data.get() & 0xFF, rest(data));
    }

    static DnsKey key(MessageRecord record) throws IOException {
        ByteBuffer data = data(record, 4);
        return new DnsKey(data.getChar(), data.getChar() & 0xFF, rest(data));
    }

    /** Returns the key tag of a signature, if that covers the type. */
    static OptionalInt signer(MessageRecord signature, int type) throws IOException {
        ByteBuffer data = data(signature, RRSIG_TAG_OFFSET + 2);
        return data.getChar(0) == type ? OptionalInt.of(data.getChar(RRSIG_TAG_OFFSET)) : OptionalInt.empty();
    }

    private static ByteBuffer data(MessageRecord record, int minOctets) throws IOException {
        if (record.data().length() < minOctets) {
            throw new IOException("it returns a malformed " + shown(record.type()) + " record");
        }
        return ByteBuffer.wrap(record.data().toByteArray());
    }

    private static OctetString rest(ByteBuffer data) {
        byte[] rest = new byte[data.remaining()];
        data.get(rest);
        return OctetString.of(rest);
    }
}
