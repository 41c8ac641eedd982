package io.headgate.dns.rollover;

import io.headgate.dns.rollover.DelegationView.Failure;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RecordSet;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds a zone's parent and the addresses of name servers, in the zones that Headgate serves, in glue, and through
 * recursive resolvers. Confined to one {@link DelegationCheck}.
 */
final class ServerFinder {
    /** Bounds the queries that a response can cause. The root zone has 26 addresses. */
    private static final int MAX_SERVERS = 64;

    /** One address of a server. {@code name} is empty for a configured one. */
    record Target(String name, InetSocketAddress address) {
        String id() {
            return shown(address);
        }

        String label() {
            return name.isEmpty() ? id() : name + " (" + id() + ")";
        }
    }

    /** {@code targets} and {@code failures} are not both empty. */
    record Found(List<Target> targets, List<Failure> failures, List<String> unchecked, int ttlSeconds) {}

    private final DnsQuerier querier;
    private final List<InetSocketAddress> resolvers;
    private final int port;
    private final List<RecordSet> enclosingZone;
    private final List<RecordSet> local;
    private final List<MessageRecord> glue = new ArrayList<>();

    ServerFinder(
            DnsQuerier querier,
            List<InetSocketAddress> resolvers,
            int port,
            List<RecordSet> zone,
            List<RecordSet> enclosingZone) {
        this.querier = querier;
        this.resolvers = new ArrayList<>(resolvers);
        this.port = port;
        this.enclosingZone = enclosingZone;
        local = Stream.concat(zone.stream(), enclosingZone.stream()).toList();
    }

    private static String shown(InetSocketAddress address) {
        ByteBuffer octets = ByteBuffer.wrap(address.getAddress().getAddress());
        String host = address.getAddress() instanceof Inet4Address
                ? new IpAddress.V4(octets.getInt()).toString()
                : "[" + new IpAddress.V6(octets.getLong(), octets.getLong()) + "]";
        return host + ":" + address.getPort();
    }

    List<RecordSet> localRecords(DnsName owner, int type) {
        return local.stream()
                .filter(set -> set.type() == type && set.owner().equals(owner))
                .toList();
    }

    void addGlue(List<MessageRecord> additionals) {
        glue.addAll(additionals);
    }

    /** Returns the names of the servers of the zone that contains the delegation of {@code apex}. */
    Set<DnsName> parentServers(DnsName apex) throws IOException {
        Set<DnsName> names = new TreeSet<>();
        Optional<RecordSet> served = servedParent(apex);
        if (served.isPresent()) {
            names.addAll(CheckedRecords.names(served.get()));
            return names;
        }
        // The nearest ancestor with NS records of its own. Those at the end of an alias have another owner.
        for (DnsName name = apex; names.isEmpty() && !name.isRoot(); ) {
            name = name.parent();
            DnsMessage response = recurse(name, CheckedRecords.NS);
            for (MessageRecord record : CheckedRecords.select(response.answers(), name, CheckedRecords.NS)) {
                names.add(CheckedRecords.name(record.data()));
            }
        }
        return names;
    }

    /** Returns the NS records of the enclosing zone, unless that delegates a zone in between. */
    private Optional<RecordSet> servedParent(DnsName apex) {
        List<RecordSet> above = enclosingZone.stream()
                .filter(set -> set.type() == CheckedRecords.NS)
                .filter(set -> apex.isWithin(set.owner()) && !apex.equals(set.owner()))
                .toList();
        return above.size() == 1 ? Optional.of(above.getFirst()) : Optional.empty();
    }

    private DnsMessage recurse(DnsName name, int type) throws IOException {
        String problem = "no resolver is configured";
        for (InetSocketAddress resolver : List.copyOf(resolvers)) {
            try {
                DnsMessage response = querier.query(resolver, name, type, DnsQuerier.Mode.RECURSIVE);
                if (response.rcode() != CheckedRecords.NXDOMAIN) {
                    CheckedRecords.requireSuccess(response, type);
                }
                return response;
            } catch (IOException e) {
                problem = "resolver " + shown(resolver) + ", queried for " + name + ": " + e.getMessage();
                // A dead resolver then costs one timeout in each check, instead of one for each name.
                resolvers.remove(resolver);
                resolvers.add(resolver);
            }
        }
        throw new IOException(problem);
    }

    /** Parses addresses with ports. None is skipped for lack of a route, since the operator has chosen them. */
    Found configured(List<String> addresses) throws IOException {
        List<Target> targets = new ArrayList<>();
        for (String text : addresses) {
            int colon = text.lastIndexOf(':');
            try {
                InetAddress host = InetAddress.ofLiteral(text.substring(0, Math.max(colon, 0)));
                targets.add(new Target("", new InetSocketAddress(host, Integer.parseInt(text.substring(colon + 1)))));
            } catch (IllegalArgumentException e) {
                throw new IOException(text + " (expected: an IP address and a port)", e);
            }
        }
        return new Found(targets.stream().distinct().toList(), List.of(), List.of(), 0);
    }

    Found resolve(Collection<DnsName> names) throws IOException {
        requireFew(names.size());
        if (names.isEmpty()) {
            throw new IOException("there are no NS records");
        }
        List<Target> all = new ArrayList<>();
        List<Failure> failures = new ArrayList<>();
        int ttlSeconds = 0;
        for (DnsName name : names) {
            try {
                for (RecordSet set : addresses(name)) {
                    ttlSeconds = Math.max(ttlSeconds, set.ttlSeconds());
                    for (OctetString data : set.data()) {
                        InetAddress host = InetAddress.getByAddress(data.toByteArray());
                        all.add(new Target(name.withoutDot(), new InetSocketAddress(host, port)));
                    }
                }
            } catch (IOException e) {
                failures.add(new Failure(name.toString(), name.withoutDot() + ": " + e.getMessage()));
            }
        }
        List<Target> routable = routable(all);
        Map<InetSocketAddress, Target> targets = new LinkedHashMap<>();
        routable.forEach(target -> targets.putIfAbsent(target.address(), target));
        requireFew(targets.size());
        List<String> unchecked = all.stream()
                .map(Target::name)
                .distinct()
                .filter(name ->
                        routable.stream().noneMatch(target -> target.name().equals(name)))
                .toList();
        return new Found(List.copyOf(targets.values()), failures, unchecked, ttlSeconds);
    }

    private static void requireFew(int servers) throws IOException {
        if (servers > MAX_SERVERS) {
            throw new IOException("there are " + servers + " servers (expected: at most " + MAX_SERVERS + ")");
        }
    }

    /**
     * Omits a family if this host can reach none of its addresses, but can reach the other. A single address without a
     * route is a network fault, and has to block like a silent server.
     */
    private List<Target> routable(List<Target> all) {
        Set<Boolean> families = all.stream()
                .filter(target -> querier.hasRoute(target.address().getAddress()))
                .map(ServerFinder::isIpv4)
                .collect(Collectors.toSet());
        return all.stream()
                .filter(target -> families.isEmpty() || families.contains(isIpv4(target)))
                .toList();
    }

    private static boolean isIpv4(Target target) {
        return target.address().getAddress() instanceof Inet4Address;
    }

    /** Resolvers may use the glue or the authoritative records, so both count if they differ. */
    private List<RecordSet> addresses(DnsName name) throws IOException {
        List<RecordSet> sets = new ArrayList<>(localRecords(name, CheckedRecords.A));
        sets.addAll(localRecords(name, CheckedRecords.AAAA));
        boolean served = !sets.isEmpty();
        List<MessageRecord> records = new ArrayList<>(CheckedRecords.select(glue, name, CheckedRecords.A));
        records.addAll(CheckedRecords.select(glue, name, CheckedRecords.AAAA));
        if (!served && (records.isEmpty() || !resolvers.isEmpty())) {
            for (int type : List.of(CheckedRecords.A, CheckedRecords.AAAA)) {
                recurse(name, type).answers().stream()
                        .filter(record -> record.type() == type)
                        .forEach(records::add);
            }
        }
        records.forEach(record -> sets.add(RecordSet.of(List.of(record))));
        if (sets.isEmpty()) {
            throw new IOException("it has no address");
        }
        return sets;
    }
}
