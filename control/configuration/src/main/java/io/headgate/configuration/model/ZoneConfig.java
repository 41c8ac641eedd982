package io.headgate.configuration.model;

import io.headgate.configuration.dnssec.DnssecConfig;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.dns.transfer.TransferPolicy;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.zone.Zone;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A configured DNS zone for which this node is authoritative.
 *
 * @param soa what the zone says of itself
 * @param ttlSeconds of records of the configuration that have none of their own
 * @param zone the zone, compiled: every record, and the hosts that are served in it
 * @param file that has its records, but for some perhaps; null: they stand in the configuration
 * @param transfers null if no secondary may transfer it
 * @param dnssec null unless the configuration enables signing
 */
public record ZoneConfig(
        SourcePosition source,
        RecordData.Soa soa,
        int ttlSeconds,
        Zone zone,
        @Nullable Path file,
        @Nullable TransferPolicy transfers,
        @Nullable DnssecConfig dnssec) {
    /** Returns whether only the nodes have its file. The zone then lacks those records, and has a placeholder SOA. */
    public boolean isFileElsewhere() {
        return file != null && soa.primary().isRoot();
    }
}
