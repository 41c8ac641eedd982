package io.headgate.dns.migration;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.RdataFormatter;
import io.headgate.dns.wire.RecordTypeNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The records of a zone as another server transferred them, without those that its signer made. Immutable. */
public final class TransferredZone {
    private static final int NSEC3 = 50;
    private static final int NSEC3PARAM = 51;
    private static final int ZONEMD = 63;

    /** The private type in which BIND records its progress in signing. */
    private static final int SIGNING_STATE = 65_534;

    private static final Set<Integer> GENERATED = Set.of(DnssecTypes.RRSIG, DnssecTypes.NSEC, NSEC3);

    private static final Set<Integer> GENERATED_AT_APEX =
            Set.of(DnssecTypes.DNSKEY, DnssecTypes.CDS, DnssecTypes.CDNSKEY, NSEC3PARAM, ZONEMD, SIGNING_STATE);

    /** The columns at which the TTL and the type begin, unless the text before them is longer. */
    private static final int TTL_COLUMN = 24;

    private static final int TYPE_COLUMN = 32;

    private final DnsName apex;
    private final List<MessageRecord> records = new ArrayList<>();
    private final SortedMap<String, Integer> generated = new TreeMap<>();
    private final boolean isSigned;

    /** @param transferred the SOA record, followed by all others */
    TransferredZone(DnsName apex, List<MessageRecord> transferred) {
        this.apex = apex;
        for (MessageRecord record : transferred) {
            if (isGenerated(apex, record.owner(), record.type())) {
                generated.merge(RecordTypeNames.mnemonic(record.type()), 1, Integer::sum);
            } else {
                records.add(record);
            }
        }
        isSigned = transferred.stream().anyMatch(record -> record.type() == DnssecTypes.RRSIG);
        // In canonical order, so that two imports can be compared with diff.
        records.subList(1, records.size())
                .sort(Comparator.comparing(MessageRecord::owner).thenComparingInt(MessageRecord::type));
    }

    private static boolean isGenerated(DnsName apex, DnsName owner, int type) {
        return GENERATED.contains(type) || (GENERATED_AT_APEX.contains(type) && owner.equals(apex));
    }

    public DnsName apex() {
        return apex;
    }

    public long serial() {
        return serial(records.getFirst());
    }

    /** The serial is the first of the five numbers that end an SOA record. */
    static long serial(MessageRecord soa) {
        byte[] data = soa.data().toByteArray();
        return Integer.toUnsignedLong(ByteBuffer.wrap(data).getInt(data.length - 20));
    }

    /** Returns the records, beginning with the SOA record. */
    public List<MessageRecord> records() {
        return Collections.unmodifiableList(records);
    }

    /** Returns whether the transfer had signatures. */
    public boolean isSigned() {
        return isSigned;
    }

    /** Returns the number of omitted DNSSEC records, by type. */
    public SortedMap<String, Integer> generated() {
        return Collections.unmodifiableSortedMap(generated);
    }

    /** Returns the records that Headgate cannot serve, such as KEY records. The zone file has them as comments. */
    public List<MessageRecord> unsupported() {
        return records.stream().filter(TransferredZone::isUnsupported).toList();
    }

    private static boolean isUnsupported(MessageRecord record) {
        return !RecordTypeNames.isServable(record.type());
    }

    /** Writes a zone file in ASCII, with one record per line and no directive but {@code $ORIGIN}. */
    public void write(Appendable out) throws IOException {
        out.append("$ORIGIN ").append(apex.toString()).append('\n');
        var line = new StringBuilder();
        for (MessageRecord record : records) {
            line.setLength(0);
            line.append(isUnsupported(record) ? "; " : "").append(relative(record.owner()));
            // A TTL with the highest bit counts as 0 (RFC 2181, section 8).
            pad(line, TTL_COLUMN).append(Math.max(0, record.ttlSeconds()));
            pad(line, TYPE_COLUMN).append("IN ").append(RdataFormatter.format(record.type(), record.data()));
            String mnemonic = RecordTypeNames.mnemonic(record.type());
            if (DnsRecordType.fieldsOf(record.type()).isEmpty() && !mnemonic.startsWith("TYPE")) {
                line.append(" ; ").append(mnemonic);
            }
            out.append(line.append('\n'));
        }
    }

    private static StringBuilder pad(StringBuilder line, int column) {
        return line.repeat(' ', Math.max(1, column - line.length()));
    }

    private String relative(DnsName owner) {
        if (owner.equals(apex)) {
            return "@";
        }
        byte[] wire = owner.toWire();
        int end = wire.length - apex.length();
        wire[end] = 0;
        return DnsName.ofWire(wire, 0, end + 1).withoutDot();
    }
}
