package io.headgate.configuration.read;

import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.DnsMapConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.configuration.zone.HttpsRecords;
import io.headgate.configuration.zone.ZoneWarnings;
import io.headgate.dns.DnsTcpLimits;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.DnsName;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Reads the top-level key {@code dns}, after its maps and the hosts. Used for one read of a configuration. */
final class DnsConfigReader {

    private final SequencedMap<String, DnsMapConfig> maps;
    private final List<HostConfig> hosts;
    private final HttpsRecords httpsRecords;
    private final ReferencedFiles files;

    DnsConfigReader(
            SequencedMap<String, DnsMapConfig> maps,
            List<ListenerConfig> listeners,
            List<HostConfig> hosts,
            ReferencedFiles files) {
        this.maps = maps;
        this.hosts = hosts;
        httpsRecords = new HttpsRecords(listeners, hosts);
        this.files = files;
    }

    @Nullable
    DnsConfig read(YamlSection section) {
        List<InetSocketAddress> bind = section.require("bind", this::addresses);
        var rise = section.duration("rise", DnsConfig.DEFAULT_RISE, DnsConfig.HOLD);
        var fall = section.duration("fall", DnsConfig.DEFAULT_FALL, DnsConfig.HOLD);
        int rateLimit = section.read("rate-limit", (Integer) DnsConfig.DEFAULT_RATE_LIMIT, DnsConfigReader::rateLimit);
        var limits = section.object("limits", DnsConfigReader::limits);
        section.find("maps"); // read already
        List<ZoneConfig> zones = section.require("zones", this::zones);
        if (bind == null || bind.isEmpty() || limits == null || zones == null || zones.isEmpty()) {
            return null;
        }
        return new DnsConfig(section.at(), bind, rise, fall, rateLimit, limits, List.copyOf(maps.values()), zones);
    }

    private @Nullable List<InetSocketAddress> addresses(YamlValue value) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (YamlValue item : value.items()) {
            InetSocketAddress address = AddressReader.bind(item);
            if (address != null && addresses.contains(address)) {
                item.error(Kind.DUPLICATE, item.shown() + " is listed twice");
            } else if (address != null) {
                addresses.add(address);
            }
        }
        return value.isEmptyList() ? value.wrong("at least one address") : addresses;
    }

    private static @Nullable Integer rateLimit(YamlValue value) {
        if (value.isWord("off")) {
            return DnsConfig.UNLIMITED;
        }
        return value.isWord("on")
                ? value.wrong("off, or " + DnsConfig.RATE_LIMIT)
                : value.integer(DnsConfig.RATE_LIMIT);
    }

    private static DnsTcpLimits limits(YamlSection section) {
        DnsTcpLimits otherwise = DnsTcpLimits.DEFAULT;
        return DnsTcpLimits.of(
                section.integer("connections", otherwise.connections(), DnsConfig.CONNECTIONS),
                section.integer("connections-per-client", otherwise.connectionsPerClient(), DnsConfig.CONNECTIONS));
    }

    private @Nullable List<ZoneConfig> zones(YamlValue value) {
        SequencedMap<DnsName, Named> apexes = new LinkedHashMap<>();
        for (Named entry : value.named()) {
            DnsName apex = apex(entry);
            if (apex != null && apexes.putIfAbsent(apex, entry) != null) {
                entry.refuseName(Kind.DUPLICATE, "this zone is defined twice");
            }
        }
        if (value.isMapping() && apexes.isEmpty()) {
            return value.wrong("at least one zone");
        }
        Map<DnsName, List<SteeredHost>> served = hostsByZone(value, apexes);
        List<ZoneConfig> zones = new ArrayList<>();
        var warnings = new ZoneWarnings();
        apexes.forEach((apex, entry) -> {
            List<SteeredHost> names = served.getOrDefault(apex, List.of());
            ZoneConfig zone = new ZoneConfigReader(apex, entry, names, httpsRecords.of(names), files, warnings).read();
            if (zone != null) {
                zones.add(zone);
            }
        });
        if (!value.problems().refused()) {
            // What a record leads to may be what was refused.
            warnings.tell();
            if (zones.stream().anyMatch(zone -> zone.dnssec() != null)) {
                DnssecReader.warnOfMissingDelegations(zones, apexes);
            }
        }
        return zones;
    }

    private static @Nullable DnsName apex(Named entry) {
        try {
            DnsName apex = DnsName.parse(entry.name());
            if (!apex.isWildcard()) {
                return apex;
            }
            entry.refuseName(Kind.VALUE, entry.name() + " (expected: the name of a zone, such as example.com)");
        } catch (IllegalArgumentException e) {
            entry.refuseName(Kind.VALUE, String.valueOf(e.getMessage()));
        }
        return null;
    }

    /** Each host that DNS answers for belongs to the zone with the longest name that holds it. */
    private Map<DnsName, List<SteeredHost>> hostsByZone(YamlValue value, Map<DnsName, Named> apexes) {
        Map<DnsName, List<SteeredHost>> byZone = new LinkedHashMap<>();
        for (HostConfig host : hosts) {
            for (SteeredHost answered : host.steeredNames()) {
                DnsName apex = answered.name();
                while (!apexes.containsKey(apex) && !apex.isRoot()) {
                    apex = apex.parent();
                }
                if (apexes.containsKey(apex)) {
                    byZone.computeIfAbsent(apex, _ -> new ArrayList<>()).add(answered);
                } else {
                    rejectOutsideZones(value, host, answered.name(), apexes);
                }
            }
        }
        return byZone;
    }

    private static void rejectOutsideZones(YamlValue value, HostConfig host, DnsName name, Map<DnsName, Named> apexes) {
        boolean isAlias = !name.equals(DnsName.parse(host.pattern().toString()));
        List<String> zones = apexes.values().stream().map(Named::name).toList();
        value.problems()
                .error(
                        Kind.UNKNOWN_NAME,
                        host.source(),
                        "hosts." + host.pattern() + ".dns",
                        (isAlias ? "the alias " + name.toString().replaceFirst("\\.$", "") : "this host")
                                + " is not in any zone of dns.zones (expected: a name in "
                                + ProblemCollector.listed(zones) + ")");
    }
}
