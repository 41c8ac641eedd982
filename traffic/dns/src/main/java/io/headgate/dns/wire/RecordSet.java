package io.headgate.dns.wire;

import java.util.List;

/**
 * An RRset of class IN: the records of one name and type, in wire format.
 *
 * @param data the RDATA of each record, with uncompressed names; at least one
 */
public record RecordSet(DnsName owner, int type, int ttlSeconds, List<OctetString> data) {
    public RecordSet {
        data = List.copyOf(data);
        if (data.isEmpty()) {
            throw new IllegalArgumentException(owner + " " + DnsRecordType.shown(type) + ": no records");
        }
    }

    /** Returns the set of records that all have the name, type and TTL of the first. */
    public static RecordSet of(List<MessageRecord> records) {
        MessageRecord first = records.getFirst();
        return new RecordSet(
                first.owner(),
                first.type(),
                first.ttlSeconds(),
                records.stream().map(MessageRecord::data).toList());
    }
}
