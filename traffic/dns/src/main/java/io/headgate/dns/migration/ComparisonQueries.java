package io.headgate.dns.migration;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.OutgoingQuery;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneRecords;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The queries that cover a zone on two servers. Immutable after construction.
 *
 * <ul>
 *   <li>Each name with each of its types, and with A and AAAA, because a transfer omits the addresses of an ALIAS
 *       record. Names include empty non-terminals.
 *   <li>A name that does not exist below the apex and below each empty non-terminal, delegation, DNAME and wildcard's
 *       parent. It has the wildcard's types.
 *   <li>DS at each delegation.
 * </ul>
 */
final class ComparisonQueries {
    private static final int A = DnsRecordType.A.code();
    private static final int AAAA = DnsRecordType.AAAA.code();
    private static final int NS = DnsRecordType.NS.code();

    private final DnsName apex;

    /** The types of each name, in the order in which the names were added. */
    private final Map<DnsName, List<Integer>> types = new LinkedHashMap<>();

    /** @param transferred the old server's records, if they are known */
    ComparisonQueries(Zone zone, @Nullable TransferredZone transferred) {
        apex = zone.apex();
        types.put(apex, new ArrayList<>());
        if (transferred != null) {
            transferred.records().forEach(record -> add(record.owner(), record.type()));
        }
        new ZoneRecords(zone).forEach(set -> add(set.owner(), set.type()));
        zone.hosts().forEach(host -> add(host.name(), A));
        for (DnsName name : List.copyOf(types.keySet())) {
            List<Integer> own = typesOf(name);
            if (own.contains(NS) && !name.equals(apex)) {
                add(name, DnsRecordType.DS.code());
            }
            if (name.isWildcard() && !name.equals(apex)) {
                addMissingName(name.parent(), own);
            }
            if (own.isEmpty() || own.contains(NS) || own.contains(DnsRecordType.DNAME.code())) {
                addMissingName(name, List.of());
            }
        }
    }

    private List<Integer> typesOf(DnsName name) {
        List<Integer> known = types.get(name);
        if (known == null) {
            typesOf(name.parent());
            known = new ArrayList<>(1);
            types.put(name, known);
        }
        return known;
    }

    private void add(DnsName name, int type) {
        List<Integer> known = typesOf(name);
        if (!known.contains(type)) {
            known.add(type);
        }
    }

    private void addMissingName(DnsName parent, List<Integer> wanted) {
        // The short label is for a parent that has almost the maximum length.
        Stream.of("no-such-name", "q")
                .map(DnsName::parse)
                .filter(label -> label.length() - 1 + parent.length() <= DnsName.MAX_OCTETS)
                .map(label -> label.under(parent))
                .findFirst()
                .ifPresent(name -> {
                    add(name, A);
                    wanted.forEach(type -> add(name, type));
                });
    }

    int nameCount() {
        return types.size();
    }

    Stream<OutgoingQuery> stream() {
        return types.entrySet().stream()
                .flatMap(name -> Stream.concat(name.getValue().stream(), Stream.of(A, AAAA))
                        .distinct()
                        .map(type -> OutgoingQuery.of(name.getKey(), type)));
    }
}
