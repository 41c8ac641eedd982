package io.headgate.configuration.model;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.RecordData;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The configured fields of a DNS zone's SOA record.
 *
 * @param primary null: the first name server
 * @param mailbox null: hostmaster at the zone
 * @param serial null: computed from the zone
 */
public record SoaConfig(
        @Nullable DnsName primary,
        @Nullable DnsName mailbox,
        @Nullable Integer serial,
        int refreshSeconds,
        int retrySeconds,
        int expireSeconds,
        int negativeTtlSeconds) {

    // Only secondaries use these three. The values are within the ranges of RFC 1912 and RIPE-203.
    public static final int DEFAULT_REFRESH_SECONDS = 7_200;
    public static final int DEFAULT_RETRY_SECONDS = 900;
    public static final int DEFAULT_EXPIRE_SECONDS = 1_209_600;

    /** Of what is not there: short, because a name that is made is wanted soon. */
    public static final int DEFAULT_NEGATIVE_TTL_SECONDS = 300;

    /**
     * Returns the data of the SOA record.
     *
     * @param digest asked for the serial number if none is written
     */
    public RecordData.Soa record(DnsName apex, List<DnsName> nameServers, LongSupplier digest) {
        return new RecordData.Soa(
                primary == null ? nameServers.getFirst() : primary,
                mailbox == null ? DnsName.parse("hostmaster", apex) : mailbox,
                serial == null ? digest.getAsLong() : serial,
                refreshSeconds,
                retrySeconds,
                expireSeconds,
                negativeTtlSeconds);
    }
}
