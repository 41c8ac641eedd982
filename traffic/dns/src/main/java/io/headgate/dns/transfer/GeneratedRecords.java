package io.headgate.dns.transfer;

import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RdataCodec;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.wire.RecordSet;
import io.headgate.dns.wire.WireBuffer;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneRecords;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects the RRsets that a transfer has beside those of the compiled zone. Each replaces the zone's RRset of its name
 * and type. Confined to one thread.
 */
final class GeneratedRecords {
    /** As in our own answers, so that a CA's resolver does not keep the value of an earlier attempt. */
    private static final int CHALLENGE_TTL_SECONDS = 1;

    private static final int TXT = DnsRecordType.TXT.code();

    private final CanonicalZone canonical;
    private final NavigableMap<DnsName, List<RecordSet>> sets = new TreeMap<>();

    GeneratedRecords(CanonicalZone canonical) {
        this.canonical = canonical;
    }

    NavigableMap<DnsName, List<RecordSet>> byOwner() {
        return sets;
    }

    void add(RecordSet set) {
        replace(sets.computeIfAbsent(set.owner(), _ -> new ArrayList<>(2)), set);
    }

    static void replace(List<RecordSet> sets, RecordSet set) {
        sets.removeIf(other -> other.type() == set.type());
        sets.add(set);
    }

    void addHost(SteeredHost host, SiteStates states) {
        for (DnsRecordType type : List.of(DnsRecordType.A, DnsRecordType.AAAA)) {
            List<OctetString> addresses = sites(host, states.usable(host, type)).stream()
                    .flatMap(site -> host.addresses(site, type).stream())
                    .distinct()
                    .map(GeneratedRecords::data)
                    .toList();
            if (!addresses.isEmpty()) {
                add(new RecordSet(host.name(), type.code(), host.ttlSeconds(), addresses));
            }
        }
    }

    /** A secondary cannot choose for each client, so it gets every site that some client could get. */
    private static List<String> sites(SteeredHost host, List<String> usable) {
        return switch (host.policy()) {
            case SteeringPolicy.Failover _ -> usable.stream().limit(1).toList();
            case SteeringPolicy.All _ -> usable;
            case SteeringPolicy.Nearest _ -> usable;
            case SteeringPolicy.Weighted(var weights) -> {
                List<String> weighted = usable.stream()
                        .filter(site -> weights.getOrDefault(site, 0) > 0)
                        .toList();
                yield weighted.isEmpty() ? usable : weighted;
            }
        };
    }

    private static OctetString data(IpAddress address) {
        var data = new WireBuffer(16);
        RdataCodec.append(
                switch (address) {
                    case IpAddress.V4 v4 -> new RecordData.A(v4);
                    case IpAddress.V6 v6 -> new RecordData.Aaaa(v6);
                },
                data);
        return OctetString.of(data.toByteArray());
    }

    /**
     * Adds the TXT records of DNS-01 challenges. Call it after the hosts are added.
     *
     * <p>At a secondary, a challenge's name and the names above it begin to exist, so that no wildcard matches them or
     * the names below them any more (RFC 4592). Each such name gets a copy of the wildcard's records, and a wildcard of
     * its own.
     */
    void addChallenges(NavigableMap<DnsName, Set<String>> challenges) {
        Zone zone = canonical.zone();
        for (DnsName owner : challenges.keySet()) {
            for (DnsName name = owner; !zone.has(CanonicalZone.lookup(name)); name = name.parent()) {
                for (RecordSet set : answers(name)) {
                    if (set.type() != DnsRecordType.CNAME.code() || !challenges.containsKey(name)) {
                        add(new RecordSet(name, set.type(), set.ttlSeconds(), set.data()));
                    }
                    if (name.length() + 2 <= DnsName.MAX_OCTETS) {
                        add(new RecordSet(DnsName.parse("*", name), set.type(), set.ttlSeconds(), set.data()));
                    }
                }
            }
        }
        challenges.forEach((owner, values) -> {
            Set<OctetString> texts = new LinkedHashSet<>();
            if (zone.has(CanonicalZone.lookup(owner))) {
                answers(owner).stream().filter(set -> set.type() == TXT).forEach(set -> texts.addAll(set.data()));
            }
            values.forEach(value -> texts.add(text(value)));
            add(new RecordSet(owner, TXT, CHALLENGE_TTL_SECONDS, List.copyOf(texts)));
        });
    }

    /** Returns a name's own records or those of its wildcard, except a DNAME, whose copy would hide the challenge. */
    private List<RecordSet> answers(DnsName name) {
        Zone zone = canonical.zone();
        int node = zone.find(CanonicalZone.lookup(name));
        if (node == Zone.NONE) {
            return List.of();
        }
        List<RecordSet> answers = canonical.sets(node, new ZoneRecords(zone));
        sets.getOrDefault(zone.name(node), List.of()).forEach(set -> replace(answers, set));
        answers.removeIf(set -> set.type() == DnsRecordType.DNAME.code());
        return answers;
    }

    private static OctetString text(String value) {
        OctetString octets = OctetString.ofText(value);
        var data = new WireBuffer(1 + octets.length());
        data.u8(octets.length());
        octets.appendTo(data);
        return OctetString.of(data.toByteArray());
    }
}
