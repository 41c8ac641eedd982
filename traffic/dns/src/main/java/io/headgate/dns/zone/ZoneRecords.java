package io.headgate.dns.zone;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.MalformedMessageException;
import io.headgate.dns.wire.MessageReader;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.QueryParser;
import io.headgate.dns.wire.RecordSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads the records of a compiled {@link Zone} back from its templates. Confined to one thread. */
public final class ZoneRecords {
    private final Zone zone;
    private byte[] message = new byte[0];

    public ZoneRecords(Zone zone) {
        this.zone = zone;
    }

    /**
     * Visits every RRset, without the addresses of steered hosts. The NS records of a delegation are followed by their
     * glue, so an address RRset is visited again for each delegation that uses it.
     */
    public void forEach(Consumer<RecordSet> visitor) {
        zone.forEachNode(node -> {
            int template = zone.firstTemplate(node);
            for (int left = zone.templateCount(node); left > 0; left--) {
                read(node, template).forEach(visitor);
                template = zone.nextTemplate(template);
            }
        });
    }

    /** Returns the RRset of one of a node's templates, followed by those of its glue. */
    public List<RecordSet> read(int node, int template) {
        byte[] owner = zone.name(node).toWire();
        int at = QueryParser.HEADER_OCTETS + owner.length;
        int length = at + zone.bodyOctets(template);
        if (message.length < length) {
            message = new byte[2 * length];
        }
        System.arraycopy(owner, 0, message, QueryParser.HEADER_OCTETS, owner.length);
        zone.write(template, message, 0, at, /* skip= */ 0, QueryParser.HEADER_OCTETS, at - zone.apexOctets());
        try {
            var reader = new MessageReader(message, at, length);
            var own = RecordSet.of(reader.records(zone.records(template)));
            return zone.glue(template) == 0 ? List.of(own) : withGlue(own, reader.records(zone.glue(template)));
        } catch (MalformedMessageException e) {
            throw new IllegalStateException("a template of " + zone.name(node) + " is invalid", e);
        }
    }

    private static List<RecordSet> withGlue(RecordSet servers, List<MessageRecord> glue) {
        record Key(DnsName owner, DnsRecordType type) {}
        Map<Key, List<MessageRecord>> grouped = new LinkedHashMap<>();
        for (MessageRecord record : glue) {
            grouped.computeIfAbsent(new Key(record.owner(), DnsRecordType.of(record.type())), _ -> new ArrayList<>())
                    .add(record);
        }
        List<RecordSet> sets = new ArrayList<>(List.of(servers));
        grouped.values().forEach(records -> sets.add(RecordSet.of(records)));
        return Collections.unmodifiableList(sets);
    }
}
