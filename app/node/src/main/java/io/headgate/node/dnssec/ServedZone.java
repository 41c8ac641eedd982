package io.headgate.node.dnssec;

import io.headgate.base.AddressText;
import io.headgate.configuration.dnssec.DnssecConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.dns.rollover.RolloverSettings;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.RecordSet;
import io.headgate.dns.zone.ZoneRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A zone of the active configuration, as key management needs it.
 *
 * @param enclosing the closest zone above it that this node serves; null if there is none
 */
record ServedZone(ZoneConfig config, @Nullable ZoneConfig enclosing) {
    /** Each step of a rollover waits for this TTL, and resolvers rarely cache for longer. */
    private static final int MAX_KEY_TTL_SECONDS = 86_400;

    static Map<DnsName, ServedZone> of(@Nullable Configuration configuration) {
        DnsConfig dns = configuration == null ? null : configuration.dns();
        Map<DnsName, ZoneConfig> byApex = new HashMap<>();
        if (dns != null) {
            dns.zones().forEach(zone -> byApex.put(zone.zone().apex(), zone));
        }
        Map<DnsName, ServedZone> served = new HashMap<>();
        byApex.forEach((apex, zone) -> {
            ZoneConfig enclosing = null;
            for (DnsName above = apex; enclosing == null && !above.isRoot(); ) {
                above = above.parent();
                enclosing = byApex.get(above);
            }
            served.put(apex, new ServedZone(zone, enclosing));
        });
        return Map.copyOf(served);
    }

    boolean isConfigured() {
        return config.dnssec() != null;
    }

    /** Returns null unless the configuration enables signing. */
    @Nullable
    RolloverSettings settings() {
        return isConfigured() ? settingsOrDefault() : null;
    }

    RolloverSettings settingsOrDefault() {
        DnssecConfig dnssec = config.dnssec() == null ? DnssecConfig.DEFAULT : config.dnssec();
        return new RolloverSettings(
                dnssec.keyLifetime().toSeconds(),
                Math.min(config.ttlSeconds(), MAX_KEY_TTL_SECONDS),
                RolloverSettings.DEFAULT.nodeAbsenceSeconds(),
                dnssec.hasParent(),
                dnssec.parent().stream().map(AddressText::of).toList(),
                dnssec.nameServers().stream().map(AddressText::of).toList(),
                RolloverSettings.DEFAULT.port());
    }

    /** Returns a zone's SOA record, its NS records at and above a name, and the addresses of those servers. */
    static List<RecordSet> delegationRecords(@Nullable ZoneConfig zone, DnsName name) {
        List<RecordSet> found = new ArrayList<>();
        if (zone == null) {
            return found;
        }
        Set<DnsName> servers = new HashSet<>();
        var records = new ZoneRecords(zone.zone());
        records.forEach(set -> {
            if (set.type() == DnsRecordType.SOA.code()) {
                found.add(set);
            } else if (set.type() == DnsRecordType.NS.code() && name.isWithin(set.owner())) {
                found.add(set);
                set.data().forEach(data -> servers.add(DnsName.ofWire(data.toByteArray(), 0, data.length())));
            }
        });
        records.forEach(set -> {
            boolean isAddress = set.type() == DnsRecordType.A.code() || set.type() == DnsRecordType.AAAA.code();
            if (isAddress && servers.contains(set.owner()) && !found.contains(set)) {
                found.add(set);
            }
        });
        return found;
    }
}
