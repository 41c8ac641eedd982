package io.headgate.dns.zone;

import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.wire.ResourceRecord;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Loads a zone from a zone file, also called a master file: RFC 1035, section 5, with {@code $TTL} (RFC 2308), {@code
 * $GENERATE}, times with units, and record types by number (RFC 3597).
 *
 * <p>Where the standards leave something open, files mean what they mean to BIND: records outside the zone are left out
 * with a warning, and a record without a time to live has that of {@code $TTL}, or else of the record before it, or
 * else of the SOA record's minimum.
 */
public final class ZoneFile {
    private ZoneFile() {}

    /** A file that has records. Two are equal if they are one file. */
    public interface Text {
        /** What people call it. */
        String name();

        /** About how many octets it has. */
        long octets();

        /** Reads it from its beginning. */
        InputStream open() throws IOException;

        /** The file that this one includes by a name. */
        Text included(String name);
    }

    /** What came of reading one. */
    public sealed interface Outcome {
        /**
         * It is a zone.
         *
         * @param soa what it says of itself
         * @param nameServers its own NS records
         */
        record Read(Zone zone, RecordData.Soa soa, List<DnsName> nameServers, List<Remark> warnings)
                implements Outcome {}

        /**
         * It is none.
         *
         * @param problems at least one, at most 100
         */
        record Refused(List<Remark> problems) implements Outcome {}
    }

    /**
     * Something that is wrong, or worth knowing.
     *
     * @param name it is about; the zone's if it is about no other
     * @param file as {@link Text#name()} has it; empty if it is about what stands in no file
     * @param line 1-based; 0 without a file
     * @param column 1-based, in octets; 0 without a file
     */
    public record Remark(DnsName name, String file, int line, int column, String message) {}

    /**
     * Reads a zone. Linear in its octets, and in the records that {@code $GENERATE} makes of them.
     *
     * @param more records of the zone that stand elsewhere: all of a name's records of one type are either in the file
     *     or here
     * @param hosts as in {@link Zone#of}
     * @throws IOException if the file cannot be read; another one that it includes is a problem of its line
     */
    public static Outcome read(DnsName apex, Text file, List<ResourceRecord> more, List<SteeredHost> hosts)
            throws IOException {
        return read(apex, file, more, hosts, /* defaults= */ List.of());
    }

    /** Like {@link #read(DnsName, Text, List, List)}, with default records as in {@link Zone#of}. */
    public static Outcome read(
            DnsName apex, Text file, List<ResourceRecord> more, List<SteeredHost> hosts, List<ResourceRecord> defaults)
            throws IOException {
        var reader = new ZoneFileParser(apex, file.octets());
        reader.read(file);
        return reader.end(more, hosts, defaults);
    }
}
