package io.headgate.configuration.dnssec;

import io.headgate.configuration.yaml.DurationBounds;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * The DNSSEC settings of a zone.
 *
 * @param keyLifetime the age at which a key is replaced; zero for only on request
 * @param hasParent false for a zone that validators know only by a trust anchor
 * @param parent the servers of the parent zone; empty to discover them
 * @param nameServers the servers of the zone; empty for those in its NS records
 */
public record DnssecConfig(
        Duration keyLifetime, boolean hasParent, List<InetSocketAddress> parent, List<InetSocketAddress> nameServers) {
    public static final String KEY = "dnssec";
    public static final DurationBounds KEY_LIFETIME = new DurationBounds(Duration.ofDays(1), Duration.ofDays(3_650));
    public static final DnssecConfig DEFAULT =
            new DnssecConfig(Duration.ofDays(365), /* hasParent= */ true, List.of(), List.of());

    public DnssecConfig {
        parent = List.copyOf(parent);
        nameServers = List.copyOf(nameServers);
        if (!keyLifetime.isZero()) {
            KEY_LIFETIME.check("keyLifetime", keyLifetime);
        }
    }
}
