package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DelegationSigner;
import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.wire.OctetString;
import java.util.List;
import java.util.Set;

/**
 * The result of one {@link DelegationCheck}.
 *
 * @param parents the responses of the parent's servers; empty for a zone without a parent
 * @param parentFailures one sentence for each of the parent's servers that gave no usable response, or for the reason
 *     that they are unknown. Unless it is empty, the DS records and the list of name servers are uncertain.
 * @param servers the responses of the zone's name servers
 * @param serverFailures the name servers without a usable response
 * @param unchecked the names of servers that have only addresses of a family to which this host has no route
 * @param ttlSeconds the longest TTL of the NS records and the name servers' addresses
 */
public record DelegationView(
        List<Parent> parents,
        List<String> parentFailures,
        List<Server> servers,
        List<Failure> serverFailures,
        List<String> unchecked,
        int ttlSeconds) {
    /** One server of the parent zone. {@code dsTtlSeconds} is 0 without DS records. */
    public record Parent(String label, Set<DelegationSigner> ds, int dsTtlSeconds) {
        public Parent {
            ds = Set.copyOf(ds);
        }
    }

    /**
     * One address of a name server.
     *
     * @param address identifies the server from one check to the next
     * @param label its name and address, for messages
     * @param keySigners the key tags in the signatures of the DNSKEY records
     * @param zoneSigners the key tags in the signatures of the SOA record
     * @param cds the CDS records, which may be {@link #REMOVAL}
     * @param zoneTtlSeconds the longest TTL seen on other records than keys
     */
    public record Server(
            String address,
            String label,
            Set<DnsKey> published,
            Set<Integer> keySigners,
            Set<Integer> zoneSigners,
            Set<DelegationSigner> cds,
            int keyTtlSeconds,
            int zoneTtlSeconds) {
        public Server {
            published = Set.copyOf(published);
            keySigners = Set.copyOf(keySigners);
            zoneSigners = Set.copyOf(zoneSigners);
            cds = Set.copyOf(cds);
        }
    }

    /** A name server without a usable response. {@code address} is its absolute name if the address is unknown. */
    public record Failure(String address, String message) {
        boolean hasAddress() {
            return !address.endsWith(".");
        }
    }

    /** The CDS record that requests the removal of all DS records (RFC 8078, section 4). */
    static final DelegationSigner REMOVAL = new DelegationSigner(0, 0, 0, OctetString.of(new byte[] {0}));

    public DelegationView {
        parents = List.copyOf(parents);
        parentFailures = List.copyOf(parentFailures);
        servers = List.copyOf(servers);
        serverFailures = List.copyOf(serverFailures);
        unchecked = List.copyOf(unchecked);
    }
}
