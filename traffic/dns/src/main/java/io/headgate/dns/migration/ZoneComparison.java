package io.headgate.dns.migration;

import io.headgate.dns.DnsResponder;
import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.ResponderSettings;
import io.headgate.dns.migration.ComparableAnswer.Kind;
import io.headgate.dns.migration.ComparisonResult.Finding;
import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.OutgoingQuery;
import io.headgate.dns.wire.RecordTypeNames;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares Headgate's answers for a zone with those of another server. Used once; confined to one thread, except for
 * {@link #progress()}.
 *
 * <p>Each query is sent once, with a client subnet if it is for an address. If the answers differ, or the old server's
 * has an ECS scope, the query is repeated without a subnet and with one from each regional registry. That separates
 * answers that vary, by location or by chance, from those that differ every time.
 */
public final class ZoneComparison {
    /** The server that Headgate replaces. */
    @FunctionalInterface
    public interface OldServer {
        /** Returns the response to each query, in the same order. */
        List<DnsMessage> ask(List<OutgoingQuery> queries) throws IOException;
    }

    /** More differences than this mean the wrong server or zone, and each costs the old server seven queries. */
    public static final int MAX_DIFFERENCES = 1_000;

    private static final int BATCH = 512;

    /** Networks in North America, Europe, Asia, South America and Africa. They only appear in the ECS option. */
    private static final List<IpAddress.V4> SUBNETS = Stream.of(
                    "199.43.0.0", "193.0.6.0", "202.12.29.0", "200.3.14.0", "196.216.2.0")
            .map(text -> (IpAddress.V4) IpAddress.parse(text))
            .toList();

    private final Zone zone;
    private final OldServer old;
    private final ComparisonQueries queries;
    private final long total;
    private final DnsResponder responder = new DnsResponder(ResponderSettings.PLAIN, OctetString.of(new byte[16]));
    private final byte[] response = new byte[DnsResponder.TCP_OCTETS];
    private final List<Finding> findings = new ArrayList<>();
    private final Set<String> scopedNames = new LinkedHashSet<>();

    /** Whether the old server also serves the child zone, for each delegation at which the servers differ. */
    private final Map<DnsName, Boolean> servesChild = new LinkedHashMap<>();

    private boolean acceptsEdns;
    private boolean acceptsSubnet;
    private int differences;

    /** Written by the owner, read by a thread that reports progress. */
    private volatile long compared;

    /**
     * @param zone the zone to compare, which is one of {@code zones}
     * @param transferred the old server's records. Without them, names that only the old server has are not found.
     */
    public ZoneComparison(Zone zone, ZoneSet zones, @Nullable TransferredZone transferred, OldServer old) {
        this.zone = zone;
        this.old = old;
        queries = new ComparisonQueries(zone, transferred);
        total = queries.stream().count();
        responder.begin(DnsSnapshot.of(zones, SiteStates.ALL_UP), /* nowNanos= */ 0, /* nowEpochSecond= */ 0);
    }

    /** Returns a line such as {@code compared 512 of 9000 answers}. Thread-safe. */
    public String progress() {
        return "compared " + compared + " of " + total + " answers";
    }

    /** Runs the comparison. It fails if the old server stops responding, or is not authoritative for the zone. */
    public ComparisonResult run() throws IOException {
        detectOptions();
        Iterator<List<OutgoingQuery>> batches =
                queries.stream().gather(Gatherers.windowFixed(BATCH)).iterator();
        long done = 0;
        while (batches.hasNext() && differences < MAX_DIFFERENCES) {
            List<OutgoingQuery> batch = batches.next();
            compare(batch);
            done += batch.size();
            compared = done;
        }
        return new ComparisonResult(
                queries.nameCount(),
                done,
                done == total,
                serial(),
                askOld(zone.apex(), DnssecTypes.DNSKEY).kind() == Kind.RECORDS,
                findings,
                servesChild.entrySet().stream()
                        .filter(Map.Entry::getValue)
                        .map(child -> child.getKey().withoutDot())
                        .toList(),
                List.copyOf(scopedNames));
    }

    /** Finds out whether the old server rejects queries with EDNS or ECS. */
    private void detectOptions() throws IOException {
        var soa = OutgoingQuery.of(zone.apex(), DnsRecordType.SOA.code());
        List<ComparableAnswer> answers =
                old.ask(List.of(soa.withoutEdns(), soa, soa.withClientSubnet(SUBNETS.getFirst()))).stream()
                        .map(message -> ComparableAnswer.of(soa, message))
                        .toList();
        if (answers.getFirst().kind() != Kind.RECORDS) {
            throw new IOException("the server does not answer for the zone (SOA query: " + answers.getFirst() + ")");
        }
        acceptsEdns = answers.get(1).kind() == Kind.RECORDS;
        acceptsSubnet = answers.get(2).kind() == Kind.RECORDS;
    }

    private OutgoingQuery withSubnet(OutgoingQuery query, IpAddress.@Nullable V4 subnet) {
        return acceptsEdns ? query.withClientSubnet(acceptsSubnet ? subnet : null) : query.withoutEdns();
    }

    /** A query that needs more samples. */
    private record Suspect(OutgoingQuery query, ComparableAnswer ours, ComparableAnswer theirs) {}

    private void compare(List<OutgoingQuery> batch) throws IOException {
        List<DnsMessage> responses = old.ask(batch.stream()
                .map(query -> withSubnet(query, ComparableAnswer.isAddress(query.type()) ? SUBNETS.getFirst() : null))
                .toList());
        List<Suspect> suspects = new ArrayList<>();
        List<OutgoingQuery> repeats = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            OutgoingQuery query = batch.get(i);
            ComparableAnswer ours = askHeadgate(query);
            ComparableAnswer theirs = ComparableAnswer.of(query, responses.get(i));
            boolean isAlike = ours.equals(theirs) && !OutgoingQuery.isScoped(responses.get(i));
            boolean isSteered = ours.kind() == Kind.RECORDS && steeredHost(query, ours) != null;
            if ((!isAlike || isSteered) && !isInChildZone(ours)) {
                suspects.add(new Suspect(query, ours, theirs));
                repeats.add(withSubnet(query, null));
                SUBNETS.forEach(subnet -> repeats.add(withSubnet(query, subnet)));
            }
        }
        Iterator<DnsMessage> samples = old.ask(repeats).iterator();
        for (Suspect suspect : suspects) {
            Set<ComparableAnswer> theirs = new LinkedHashSet<>(List.of(suspect.theirs));
            for (int i = 0; i <= SUBNETS.size(); i++) {
                theirs.add(ComparableAnswer.of(suspect.query, samples.next()));
            }
            classify(suspect.query, suspect.ours, theirs);
        }
    }

    private void classify(OutgoingQuery query, ComparableAnswer ours, Set<ComparableAnswer> theirs) {
        SteeredHost host = steeredHost(query, ours);
        boolean hasSteeredAddresses =
                host != null && ours.kind() == Kind.RECORDS && ComparableAnswer.isAddress(query.type());
        if (!hasSteeredAddresses && theirs.equals(Set.of(ours))) {
            if (host == null) {
                scopedNames.add(query.name().withoutDot());
            }
            return;
        }
        // A steered host that lacks a type, such as AAAA, takes it from clients that have it now.
        boolean losesRecords = ours.kind() != Kind.RECORDS && theirs.stream().anyMatch(it -> it.kind() == Kind.RECORDS);
        String result = host != null && !losesRecords
                ? ComparisonResult.STEERED
                : theirs.size() > 1 ? ComparisonResult.VARIES : ComparisonResult.DIFFERS;
        differences += result.equals(ComparisonResult.STEERED) ? 0 : 1;
        findings.add(new Finding(
                query.name().withoutDot(),
                RecordTypeNames.mnemonic(query.type()),
                result,
                theirs.stream().map(ComparableAnswer::toString).sorted().toList(),
                host != null && hasSteeredAddresses ? addresses(host, query.type()) : ours.toString()));
    }

    /** Returns the host if steering determines the answer: its addresses, its HTTPS record, or the lack of an alias. */
    private @Nullable SteeredHost steeredHost(OutgoingQuery query, ComparableAnswer ours) {
        boolean isSteeredType = ComparableAnswer.isAddress(query.type())
                || query.type() == DnsRecordType.CNAME.code()
                || query.type() == DnsRecordType.HTTPS.code();
        return isSteeredType && ours.kind() != Kind.ALIAS && !zone.hosts().isEmpty()
                ? zone.hostOf(query.name()).orElse(null)
                : null;
    }

    private static String addresses(SteeredHost host, int code) {
        DnsRecordType type = DnsRecordType.of(code);
        return host.policy().sites().stream()
                .flatMap(site -> host.addresses(site, type).stream().map(address -> address + " (" + site + ")"))
                .collect(Collectors.joining(", ", host.ttlSeconds() + " " + type + " ", ""));
    }

    /** A server that also has the child zone answers from that, where Headgate sends a referral. */
    private boolean isInChildZone(ComparableAnswer ours) throws IOException {
        DnsName cut = ours.delegation();
        if (cut == null) {
            return false;
        }
        Boolean isServed = servesChild.get(cut);
        if (isServed == null) {
            isServed = askOld(cut, DnsRecordType.SOA.code()).kind() == Kind.RECORDS;
            servesChild.put(cut, isServed);
        }
        return isServed;
    }

    private long serial() throws IOException {
        var query = withSubnet(OutgoingQuery.of(zone.apex(), DnsRecordType.SOA.code()), null);
        for (MessageRecord record : old.ask(List.of(query)).getFirst().answers()) {
            if (record.type() == query.type() && record.data().length() > 20) {
                return TransferredZone.serial(record);
            }
        }
        throw new IOException("the server has stopped answering for the zone");
    }

    private ComparableAnswer askOld(DnsName name, int type) throws IOException {
        OutgoingQuery query = withSubnet(OutgoingQuery.of(name, type), null);
        return ComparableAnswer.of(query, old.ask(List.of(query)).getFirst());
    }

    private ComparableAnswer askHeadgate(OutgoingQuery query) throws IOException {
        byte[] wire = query.toWire(/* id= */ 0);
        int length = responder.respondTcp(wire, 0, wire.length, new ClientAddress(), /* random= */ 0, response, 0);
        return ComparableAnswer.of(query, DnsMessage.parse(response, length));
    }
}
