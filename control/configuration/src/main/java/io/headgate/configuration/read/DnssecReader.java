package io.headgate.configuration.read;

import io.headgate.configuration.dnssec.DnssecConfig;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.zone.Zone;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the key {@code dnssec} of a zone. Stateless. */
final class DnssecReader {
    private DnssecReader() {}

    /** Returns null for {@code false}, and after an error. */
    static @Nullable DnssecConfig read(YamlValue value) {
        if (value.isMapping()) {
            return value.object(DnssecReader::settings);
        }
        if (value.isText() || !value.isScalar()) {
            return value.wrongType("true, false or a mapping");
        }
        return Objects.equals(value.flag(), true) ? DnssecConfig.DEFAULT : null;
    }

    private static DnssecConfig settings(YamlSection section) {
        Duration lifetime = section.read(
                "key-lifetime",
                DnssecConfig.DEFAULT.keyLifetime(),
                value -> value.isWord("none") ? Duration.ZERO : value.duration(DnssecConfig.KEY_LIFETIME, ", or none"));
        YamlValue parent = section.find("parent");
        boolean hasParent = parent == null || !parent.isWord("none");
        return new DnssecConfig(
                lifetime,
                hasParent,
                hasParent ? section.read("parent", List.of(), DnssecReader::servers) : List.of(),
                section.read("name-servers", List.of(), DnssecReader::servers));
    }

    private static @Nullable List<InetSocketAddress> servers(YamlValue value) {
        return value.isEmptyList() ? value.wrong("at least one address") : value.list(AddressReader::nameServer);
    }

    /**
     * Warns about each zone that lies in a signed zone without being delegated from it. The signed zone then proves
     * that the other does not exist.
     */
    static void warnOfMissingDelegations(List<ZoneConfig> zones, Map<DnsName, YamlValue.Named> entries) {
        Map<DnsName, ZoneConfig> byApex = new HashMap<>();
        zones.forEach(zone -> byApex.put(zone.zone().apex(), zone));
        entries.forEach((apex, entry) -> {
            DnsName above = apex;
            do {
                above = above.isRoot() ? above : above.parent();
            } while (!above.isRoot() && !byApex.containsKey(above));
            ZoneConfig parent = above.equals(apex) ? null : byApex.get(above);
            if (parent != null
                    && parent.dnssec() != null
                    && !parent.isFileElsewhere()
                    && !delegates(parent.zone(), apex)) {
                entry.warnOfName(
                        Kind.CONFLICT,
                        "the signed zone " + above.withoutDot() + " does not delegate this zone, so validating"
                                + " resolvers reject its answers. Add NS records for " + apex.withoutDot() + " to "
                                + above.withoutDot() + ".");
            }
        });
    }

    private static boolean delegates(Zone parent, DnsName child) {
        var name = new LookupName();
        name.read(child.toWire(), 0, child.length());
        int node = parent.find(name);
        return node != Zone.NONE && (parent.flags(node) & Zone.CUT) != 0;
    }
}
