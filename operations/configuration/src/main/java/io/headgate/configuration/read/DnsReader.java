package io.headgate.configuration.read;

import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.DnsMapConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.configuration.yaml.Problem.Kind;
import io.headgate.configuration.yaml.Problems;
import io.headgate.configuration.yaml.Section;
import io.headgate.configuration.yaml.Value;
import io.headgate.configuration.yaml.Value.Named;
import io.headgate.dns.TcpLimits;
import io.headgate.dns.steering.SiteHost;
import io.headgate.dns.wire.DnsName;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Reads the top-level {@code dns}, after its maps and the hosts. Confined to one reading. */
final class DnsReader {

    private final SequencedMap<String, DnsMapConfig> maps;
    private final List<HostConfig> hosts;
    private final FileReader files;

    DnsReader(SequencedMap<String, DnsMapConfig> maps, List<HostConfig> hosts, FileReader files) {
        this.maps = maps;
        this.hosts = hosts;
        this.files = files;
    }

    @Nullable
    DnsConfig read(Section section) {
        List<InetSocketAddress> bind = section.require("bind", DnsReader::addresses);
        var rise = section.duration("rise", DnsConfig.DEFAULT_RISE, DnsConfig.HOLD);
        var fall = section.duration("fall", DnsConfig.DEFAULT_FALL, DnsConfig.HOLD);
        int rateLimit = section.read("rate-limit", (Integer) DnsConfig.DEFAULT_RATE_LIMIT, DnsReader::rateLimit);
        var limits = section.object("limits", DnsReader::limits);
        section.find("maps"); // read already
        List<ZoneConfig> zones = section.require("zones", this::zones);
        if (bind == null || bind.isEmpty() || limits == null || zones == null || zones.isEmpty()) {
            return null;
        }
        return new DnsConfig(section.at(), bind, rise, fall, rateLimit, limits, List.copyOf(maps.values()), zones);
    }

    private static @Nullable List<InetSocketAddress> addresses(Value value) {
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (Value item : value.items()) {
            InetSocketAddress address = AddressReader.bind(item);
            if (address != null && address.getAddress().isAnyLocalAddress()) {
                item.wrong("one of this machine's addresses, since answers leave from the address that was asked");
            } else if (address != null && addresses.contains(address)) {
                item.error(Kind.DUPLICATE, item.shown() + " is there already (expected: once)");
            } else if (address != null) {
                addresses.add(address);
            }
        }
        return value.isEmptyList() ? value.wrong("at least one address") : addresses;
    }

    private static @Nullable Integer rateLimit(Value value) {
        if (value.isWord("off")) {
            return DnsConfig.UNLIMITED;
        }
        return value.isWord("on")
                ? value.wrong("off, or " + DnsConfig.RATE_LIMIT)
                : value.integer(DnsConfig.RATE_LIMIT);
    }

    private static TcpLimits limits(Section section) {
        TcpLimits otherwise = TcpLimits.DEFAULT;
        return TcpLimits.of(
                section.integer("connections", otherwise.connections(), DnsConfig.CONNECTIONS),
                section.integer("connections-per-client", otherwise.connectionsPerClient(), DnsConfig.CONNECTIONS));
    }

    private @Nullable List<ZoneConfig> zones(Value value) {
        SequencedMap<DnsName, Named> apexes = new LinkedHashMap<>();
        for (Named entry : value.named()) {
            DnsName apex = apex(entry);
            if (apex != null && apexes.putIfAbsent(apex, entry) != null) {
                entry.refuseName(Kind.DUPLICATE, "the same zone is there already (expected: once)");
            }
        }
        if (value.isMapping() && apexes.isEmpty()) {
            return value.wrong("at least one zone");
        }
        Map<DnsName, List<SiteHost>> served = hostsByZone(value, apexes);
        List<ZoneConfig> zones = new ArrayList<>();
        var warnings = new ZoneWarnings();
        apexes.forEach((apex, entry) -> {
            ZoneConfig zone = new ZoneReader(apex, entry, served.getOrDefault(apex, List.of()), files, warnings).read();
            if (zone != null) {
                zones.add(zone);
            }
        });
        if (!value.problems().refused()) {
            // What a record leads to may be what was refused.
            warnings.tell();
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
    private Map<DnsName, List<SiteHost>> hostsByZone(Value value, Map<DnsName, Named> apexes) {
        Map<DnsName, List<SiteHost>> byZone = new LinkedHashMap<>();
        for (HostConfig host : hosts) {
            SiteHost answered = host.dns();
            if (answered == null) {
                continue;
            }
            DnsName apex = answered.name();
            while (!apexes.containsKey(apex) && !apex.isRoot()) {
                apex = apex.parent();
            }
            if (apexes.containsKey(apex)) {
                byZone.computeIfAbsent(apex, _ -> new ArrayList<>()).add(answered);
            } else {
                value.problems()
                        .error(
                                Kind.UNKNOWN_NAME,
                                host.source(),
                                "hosts." + host.pattern() + ".dns",
                                "no zone holds this name (expected: a name in "
                                        + Problems.listed(apexes.values().stream()
                                                .map(Named::name)
                                                .toList())
                                        + ")");
            }
        }
        return byZone;
    }
}
