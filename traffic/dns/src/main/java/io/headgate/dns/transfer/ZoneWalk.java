package io.headgate.dns.transfer;

import io.headgate.dns.dnssec.RecordSigner;
import io.headgate.dns.dnssec.TypeBitmap;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RecordSet;
import io.headgate.dns.zone.ZoneRecords;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Produces the RRsets of a transfer one name at a time, between two copies of the SOA record. A signed zone gets its
 * signatures and its NSEC chain on the way (RFC 4035, section 2). Confined to one thread at a time.
 */
final class ZoneWalk {
    private static final int SOA = DnsRecordType.SOA.code();
    private static final int NS = DnsRecordType.NS.code();
    private static final int DS = DnsRecordType.DS.code();

    private final ZoneContent content;
    private final CanonicalZone canonical;
    private final ZoneRecords records;
    private final RecordSet soa;
    private final long nowSeconds;
    private final long validitySeconds;
    private final Queue<RecordSet> ready = new ArrayDeque<>();

    private int nextNode;
    private final Iterator<Map.Entry<DnsName, List<RecordSet>>> generated;
    private Map.@Nullable Entry<DnsName, List<RecordSet>> nextGenerated;
    private boolean hasEnded;

    /** The last name of the chain so far, and its types. Its NSEC record waits for the next name. */
    private @Nullable DnsName chained;

    private final TypeBitmap chainedTypes = new TypeBitmap();

    ZoneWalk(ZoneVersion version, long nowSeconds) {
        this.nowSeconds = nowSeconds;
        content = version.content();
        canonical = content.canonical();
        records = new ZoneRecords(canonical.zone());
        soa = content.soa(version.serial());
        // A secondary can renew this version for one interval, and then serve it until it expires. The second interval
        // is for secondaries of secondaries, and for clocks.
        validitySeconds = content.expireSeconds() + 2 * SerialAssignment.RESIGN_SECONDS;
        generated = content.generated().entrySet().iterator();
        nextGenerated = generated.hasNext() ? generated.next() : null;
        ready.add(soa);
    }

    /** Returns null after the closing SOA record. */
    @Nullable
    RecordSet next() {
        while (ready.isEmpty() && !hasEnded) {
            advance();
        }
        return ready.poll();
    }

    /** Merges the zone's names with the generated ones. */
    private void advance() {
        DnsName own = nextNode < canonical.size() ? canonical.zone().name(canonical.node(nextNode)) : null;
        Map.Entry<DnsName, List<RecordSet>> extra = nextGenerated;
        if (own == null && extra == null) {
            link(content.apex());
            ready.add(soa);
            hasEnded = true;
            return;
        }
        int order = own == null ? 1 : extra == null ? -1 : own.compareTo(extra.getKey());
        List<RecordSet> sets = order <= 0 ? canonical.sets(canonical.node(nextNode++), records) : new ArrayList<>();
        if (extra != null && order >= 0) {
            extra.getValue().forEach(set -> GeneratedRecords.replace(sets, set));
            nextGenerated = generated.hasNext() ? generated.next() : null;
        }
        if (content.keys() == null) {
            sets.stream().filter(set -> set.type() != SOA).forEach(ready::add);
            return;
        }
        sets.removeIf(set -> set.type() == DnssecTypes.RRSIG || set.type() == DnssecTypes.NSEC);
        if (!sets.isEmpty()) {
            addSigned(sets.getFirst().owner(), sets);
        }
    }

    private void addSigned(DnsName owner, List<RecordSet> sets) {
        boolean isDelegated = canonical.isDelegated(owner);
        if (isDelegated && sets.stream().noneMatch(set -> set.type() == NS)) {
            ready.addAll(sets); // Glue is neither signed nor in the chain.
            return;
        }
        link(owner);
        for (RecordSet set : sets) {
            boolean isAuthoritative = !isDelegated || set.type() == DS;
            if (set.type() != SOA) {
                ready.add(set);
            }
            if (isAuthoritative) {
                addSignatures(set.type() == SOA ? soa : set);
            }
            if (isAuthoritative || set.type() == NS) {
                chainedTypes.add(set.type());
            }
        }
    }

    /** Completes the NSEC record of the previous name, and begins that of the next. */
    private void link(DnsName next) {
        if (chained != null) {
            chainedTypes.add(DnssecTypes.RRSIG);
            chainedTypes.add(DnssecTypes.NSEC);
            byte[] data = Arrays.copyOf(next.toLowerCaseWire(), next.length() + chainedTypes.octets());
            chainedTypes.write(data, next.length());
            var nsec = new RecordSet(
                    chained, DnssecTypes.NSEC, content.negativeTtlSeconds(), List.of(OctetString.of(data)));
            ready.add(nsec);
            addSignatures(nsec);
        }
        chained = next;
        chainedTypes.clear();
    }

    private void addSignatures(RecordSet set) {
        ZoneKeys keys = content.keys();
        if (keys != null) {
            ready.add(RecordSigner.sign(set, keys, nowSeconds, validitySeconds));
        }
    }
}
