package io.headgate.bench.dns;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The zone data that a DNS server under test serves, and the address expected for each query. Addresses are IPv4, as an
 * {@code int}.
 */
public sealed interface DnsDataset {
    String ZONE = "bench.example";

    /** The first label of the host whose addresses a policy chooses. */
    String HOST = "shop";

    String EAST = "192.0.2.10";
    String WEST = "198.51.100.10";

    /** Seconds for which any answer may be kept. */
    int TTL = 60;

    /** So many names with an address each. */
    record Names(int count) implements DnsDataset {}

    /**
     * The same names in a zone that is signed with ECDSA P-256.
     *
     * @param existingPercent the share of the queries that ask for one of them; the others ask for random names
     */
    record Signed(int count, int existingPercent) implements DnsDataset {}

    /** One host that is served at two sites, three parts of the clients at one and one part at the other. */
    record Weighted() implements DnsDataset {
        static final int EAST_WEIGHT = 3;
        static final int WEST_WEIGHT = 1;
    }

    /**
     * One host at two sites, and so many networks of 256 addresses that each have the nearer one.
     *
     * @param isMeasured whether Headgate has them in a measured map
     */
    record Nearest(int networks, boolean isMeasured) implements DnsDataset {
        Nearest(int networks) {
            this(networks, /* isMeasured= */ false);
        }

        /** Whether a network is nearer to the east; neighbours differ half of the time, so that few can be joined. */
        static boolean isEast(int network) {
            return Integer.bitCount((network * 0x9E3779B9) >>> 16) % 2 == 0;
        }
    }

    /** The first label of a name, always of eight letters. */
    static String label(int name) {
        return String.format(Locale.ROOT, "n%07d", name);
    }

    /** The address of a name, and of its network when it is a client: 10.0.0.0 and on. */
    static int address(int name) {
        return 10 << 24 | name;
    }

    /** A network of 256 clients, as {@code 10.0.0.0/24} and on. */
    static String network(int number) {
        return text(address(number << 8)) + "/24";
    }

    /** An address with its dots. */
    static String text(int address) {
        return (address >>> 24) + "." + (address >>> 16 & 255) + "." + (address >>> 8 & 255) + "." + (address & 255);
    }

    /** Names that stand in the zone as records; the host of a policy is not among them. */
    default int names() {
        return switch (this) {
            case Names names -> names.count();
            case Signed signed -> signed.count();
            case Weighted _, Nearest _ -> 0;
        };
    }

    /** Writes the zone as RFC 1035 has it, with {@code more} at its end. */
    default void writeZone(Path file, String more) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            out.write("""
                    $ORIGIN %1$s.
                    $TTL %2$d
                    @ IN SOA ns1 admin 1 7200 1800 259200 60
                    @ IN NS ns1
                    ns1 IN A 192.0.2.53
                    """.formatted(ZONE, TTL));
            for (int name = 0; name < names(); name++) {
                out.write(label(name));
                out.write(" IN A ");
                out.write(text(address(name)));
                out.write('\n');
            }
            out.write(more);
        }
    }
}
