package io.headgate.dns.rollover;

/**
 * The times for which resolvers may cache a zone's records. Stored as part of {@link WaitState}.
 *
 * @param keySeconds the DNSKEY records
 * @param zoneSeconds any other record of the zone, or a denial
 * @param dsSeconds the parent's DS records
 * @param delegationSeconds the NS records, and the addresses of the name servers
 */
public record CacheTtls(int keySeconds, int zoneSeconds, int dsSeconds, int delegationSeconds) {
    static final CacheTtls NONE = new CacheTtls(0, 0, 0, 0);

    /** The validity of a signature, and twice the limit that RFC 8767, section 4, recommends to resolvers. */
    private static final int MAX_SECONDS = 14 * 86_400;

    CacheTtls max(CacheTtls other) {
        return new CacheTtls(
                longer(keySeconds, other.keySeconds),
                longer(zoneSeconds, other.zoneSeconds),
                longer(dsSeconds, other.dsSeconds),
                longer(delegationSeconds, other.delegationSeconds));
    }

    /** Replaces each TTL that a finished wait has covered by the one in {@code recent}. */
    CacheTtls afterWait(int waitedSeconds, CacheTtls recent) {
        return new CacheTtls(
                keySeconds <= waitedSeconds ? recent.keySeconds : keySeconds,
                zoneSeconds <= waitedSeconds ? recent.zoneSeconds : zoneSeconds,
                dsSeconds <= waitedSeconds ? recent.dsSeconds : dsSeconds,
                delegationSeconds <= waitedSeconds ? recent.delegationSeconds : delegationSeconds);
    }

    private static int longer(int one, int other) {
        return Math.min(Math.max(one, other), MAX_SECONDS);
    }
}
