package io.headgate.dns.rollover;

import java.time.Duration;
import java.util.List;

/**
 * A zone's key policy. {@link KeyState} keeps a copy, which applies after the setting has left the configuration.
 *
 * @param lifetimeSeconds the age at which a key is replaced; 0 for only on request
 * @param keyTtlSeconds of the DNSKEY, CDS and CDNSKEY records; also scales the interval between checks
 * @param nodeAbsenceSeconds the time for which a node that has left with older keys holds up the next step
 * @param hasParent false for a zone that validators know only by a trust anchor; no parent is queried then
 * @param parentServers the parent's servers; empty to discover them. Each is an IP address with a port, such as {@code
 *     192.0.2.1:53} or {@code [2001:db8::1]:53}.
 * @param nameServers the zone's servers, in the same form; empty for those in the parent's and the zone's NS records
 * @param port the port of the servers that are discovered
 */
public record RolloverSettings(
        long lifetimeSeconds,
        int keyTtlSeconds,
        long nodeAbsenceSeconds,
        boolean hasParent,
        List<String> parentServers,
        List<String> nameServers,
        int port) {
    public static final RolloverSettings DEFAULT = new RolloverSettings(
            Duration.ofDays(365).toSeconds(), 3_600, Duration.ofDays(7).toSeconds(), true, List.of(), List.of(), 53);

    /** For keys that precede their zone, until its first step. Later waits would have to outlast a longer TTL. */
    public static final RolloverSettings UNSERVED = new RolloverSettings(
            DEFAULT.lifetimeSeconds, 1, DEFAULT.nodeAbsenceSeconds, true, List.of(), List.of(), DEFAULT.port);

    public RolloverSettings {
        parentServers = List.copyOf(parentServers);
        nameServers = List.copyOf(nameServers);
        if (lifetimeSeconds < 0 || keyTtlSeconds < 0 || nodeAbsenceSeconds < 0) {
            throw new IllegalArgumentException("lifetime, TTL and absence: " + lifetimeSeconds + ", " + keyTtlSeconds
                    + ", " + nodeAbsenceSeconds + " (expected: 0 or more)");
        }
    }
}
