package io.headgate.dns.dnssec;

import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.wire.RecordSet;
import io.headgate.dns.zone.AnswerTemplateWriter;
import io.headgate.dns.zone.Zone;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A zone with its keys, and the signatures that have been made for its names. Thread-safe.
 *
 * <p>The signatures of an RRset in the zone are under the offset of its template. Those of a host's addresses, of an
 * NSEC record and of ACME challenges are variants under the offset of their node.
 */
public final class SignedZone {
    /** The variants of a name without a host: its NSEC record and TXT records with and without challenges. */
    private static final int VARIANTS = 8;

    /** A site has an A and an AAAA RRset, and a partial drain of it adds another two. */
    private static final int VARIANTS_PER_SITE = 4;

    /** The DNSKEY, CDS or CDNSKEY records, rendered for a response. */
    public static final class KeyRecords {
        private final RecordSet set;
        private final byte[] rendered;

        private KeyRecords(RecordSet set) {
            this.set = set;
            rendered = AnswerTemplateWriter.render(set);
        }

        public RecordSet set() {
            return set;
        }

        public byte[] rendered() {
            return rendered;
        }
    }

    private final Zone zone;
    private final ZoneKeys keys;
    private final SignatureTable table;
    private final SignatureTable keyTable;
    private final List<KeyRecords> keyRecords;

    /** By the index of the host: whether any of its sites has an IPv4 address, and an IPv6 address. */
    private final BitSet hasIpv4 = new BitSet();

    private final BitSet hasIpv6 = new BitSet();

    private final int signatureOctets;
    private final int keySignatureOctets;

    private SignedZone(Zone zone, ZoneKeys keys, SignatureTable table, SignatureTable keyTable) {
        this.zone = zone;
        this.keys = keys;
        this.table = table;
        this.keyTable = keyTable;
        keyRecords = keys.recordSets().stream().map(KeyRecords::new).toList();
        signatureOctets = octets(keys.zoneSigners());
        keySignatureOctets = octets(keys.keySigners());
        for (int host = 0; host < zone.hosts().size(); host++) {
            hasIpv4.set(host, zone.hosts().get(host).has(DnsRecordType.A));
            hasIpv6.set(host, zone.hosts().get(host).has(DnsRecordType.AAAA));
        }
    }

    private int octets(List<SigningKey> signers) {
        int fields = AnswerTemplateWriter.DATA_OFFSET + RecordSigner.FIXED_OCTETS + zone.apexOctets();
        return signers.stream()
                .mapToInt(signer -> fields + signer.signatureOctets())
                .sum();
    }

    /**
     * Signs nothing, but visits the whole zone if its records or signers have changed.
     *
     * @param previous an earlier version of the zone, whose signatures are kept if they are still right; or null
     */
    public static SignedZone of(Zone zone, ZoneKeys keys, @Nullable SignedZone previous) {
        boolean hasSameKeys = previous != null && previous.keys.equals(keys);
        if (previous != null && hasSameKeys && previous.zone.equals(zone)) {
            return previous;
        }
        SignedZone source =
                previous != null && previous.keys.zoneSigners().equals(keys.zoneSigners()) ? previous : null;
        return new SignedZone(
                zone,
                keys,
                source != null && source.zone.hasSameRecords(zone) ? source.table : table(zone, source),
                previous != null && hasSameKeys ? previous.keyTable : keyTable(keys));
    }

    private static SignatureTable keyTable(ZoneKeys keys) {
        List<RecordSet> sets = keys.recordSets();
        var table = new SignatureTable(sets.size());
        sets.forEach(set -> table.add(set.type()));
        return table;
    }

    private static SignatureTable table(Zone zone, @Nullable SignedZone source) {
        int count = 1;
        for (int node = zone.firstNode(); node != Zone.NONE; node = zone.nextNode(node)) {
            count += 1 + zone.templateCount(node);
        }
        var table = new SignatureTable(count);
        table.add(zone.negative());
        var name = new LookupName();
        for (int node = zone.firstNode(); node != Zone.NONE; node = zone.nextNode(node)) {
            table.add(node);
            int template = zone.firstTemplate(node);
            for (int left = zone.templateCount(node); left > 0; left--) {
                table.add(template);
                template = zone.nextTemplate(template);
            }
            if (source != null) {
                source.bequeath(source.zone.counterpart(zone, node, name), table, zone, node);
            }
        }
        return table;
    }

    /** Copies the signatures of one of this zone's nodes, if there is one, to the same name in a later version. */
    private void bequeath(int own, SignatureTable to, Zone later, int node) {
        if (own == Zone.NONE) {
            return;
        }
        to.inherit(node, table, own);
        int template = later.firstTemplate(node);
        for (int left = later.templateCount(node); left > 0; left--) {
            int earlier = zone.template(own, later.type(template));
            if (earlier != Zone.NONE && later.isSameTemplate(template, zone, earlier)) {
                to.inherit(template, table, earlier);
            }
            template = later.nextTemplate(template);
        }
    }

    public Zone zone() {
        return zone;
    }

    public ZoneKeys keys() {
        return keys;
    }

    /** Returns the table of the zone's nodes and templates. */
    public SignatureTable table() {
        return table;
    }

    /** Returns the table of the {@link #keyRecords}, whose keys are their types. */
    public SignatureTable keyTable() {
        return keyTable;
    }

    public List<KeyRecords> keyRecords() {
        return keyRecords;
    }

    /** Returns whether a host has A, or else AAAA, records for any client. Does not allocate. */
    public boolean hostHas(int host, DnsRecordType type) {
        return (type == DnsRecordType.A ? hasIpv4 : hasIpv6).get(host);
    }

    /** Returns the number of variants that a node, or with {@link Zone#NONE} any other key, needs. */
    public int maxVariants(int node) {
        boolean isHost = node != Zone.NONE && (zone.flags(node) & Zone.HOST) != 0;
        int sites = isHost ? zone.hosts().get(zone.host(node)).addresses().size() : 0;
        return VARIANTS + VARIANTS_PER_SITE * sites;
    }

    /** Returns the size of the RRSIG records for an RRset, which does not depend on its records. */
    public int signatureOctets(int type) {
        return DnssecTypes.isKeyType(type) ? keySignatureOctets : signatureOctets;
    }

    /** Signs an RRset, and stores the result. */
    public Signatures sign(RecordSet set, SignatureSlot slot, long nowEpochSecond) {
        RecordSet signatures = RecordSigner.sign(set, keys, nowEpochSecond, Signatures.VALIDITY_SECONDS);
        return slot.put(AnswerTemplateWriter.render(signatures), nowEpochSecond);
    }

    /** Returns whether a slot lacks signatures, or has some that should be replaced before a query misses them. */
    public static boolean isDue(SignatureSlot slot, long nowEpochSecond) {
        Signatures present = slot.get(nowEpochSecond);
        return present == null || present.needsRefresh(nowEpochSecond);
    }
}
