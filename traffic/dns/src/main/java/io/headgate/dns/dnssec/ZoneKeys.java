package io.headgate.dns.dnssec;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RecordSet;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys that a signed zone publishes and signs with at one moment.
 *
 * @param ttlSeconds of the DNSKEY, CDS and CDNSKEY records
 * @param published the DNSKEY records, which may include another provider's
 * @param keySigners sign the DNSKEY, CDS and CDNSKEY records
 * @param zoneSigners sign all other records
 * @param offered the keys of the CDS and CDNSKEY records
 * @param requestsRemoval whether those records instead request the removal of the DS records (RFC 8078, section 4)
 */
public record ZoneKeys(
        DnsName apex,
        int ttlSeconds,
        List<DnsKey> published,
        List<SigningKey> keySigners,
        List<SigningKey> zoneSigners,
        List<DnsKey> offered,
        boolean requestsRemoval) {
    private static final OctetString REMOVAL_CDS = OctetString.of(new byte[] {0, 0, 0, 0, 0});
    private static final OctetString REMOVAL_CDNSKEY = OctetString.of(new byte[] {0, 0, 3, 0, 0});

    public ZoneKeys {
        published = List.copyOf(published);
        keySigners = List.copyOf(keySigners);
        zoneSigners = List.copyOf(zoneSigners);
        offered = List.copyOf(offered);
        if (published.isEmpty() != keySigners.isEmpty() || published.isEmpty() != zoneSigners.isEmpty()) {
            throw new IllegalArgumentException(apex + ": a signed zone needs published keys and both kinds of signers");
        }
    }

    /**
     * Returns the state of a zone that is or may be signed, but whose keys this node lacks. Queries for DNSSEC records
     * then get SERVFAIL, so that resolvers try another server.
     */
    public static ZoneKeys unavailable(DnsName apex) {
        return new ZoneKeys(apex, 0, List.of(), List.of(), List.of(), List.of(), /* requestsRemoval= */ false);
    }

    public boolean isAvailable() {
        return !zoneSigners.isEmpty();
    }

    /** Returns the keys that sign the records of a type. */
    public List<SigningKey> signers(int type) {
        return DnssecTypes.isKeyType(type) ? keySigners : zoneSigners;
    }

    /** Returns the DNSKEY records of the apex, and its CDS and CDNSKEY records if it has any. */
    public List<RecordSet> recordSets() {
        List<RecordSet> sets = new ArrayList<>();
        add(sets, DnssecTypes.DNSKEY, published.stream().map(DnsKey::data).toList());
        if (requestsRemoval) {
            add(sets, DnssecTypes.CDS, List.of(REMOVAL_CDS));
            add(sets, DnssecTypes.CDNSKEY, List.of(REMOVAL_CDNSKEY));
        } else {
            add(
                    sets,
                    DnssecTypes.CDS,
                    offered.stream().map(key -> key.ds(apex).data()).toList());
            add(sets, DnssecTypes.CDNSKEY, offered.stream().map(DnsKey::data).toList());
        }
        return sets;
    }

    private void add(List<RecordSet> sets, int type, List<OctetString> data) {
        if (!data.isEmpty()) {
            sets.add(new RecordSet(apex, type, ttlSeconds, data));
        }
    }
}
