package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DelegationSigner;
import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.rollover.DelegationView.Failure;
import io.headgate.dns.rollover.DelegationView.Parent;
import io.headgate.dns.rollover.DelegationView.Server;
import io.headgate.dns.rollover.ServerFinder.Target;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.RecordSet;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Queries a zone's parent for its DS and NS records, and each of its name servers for the keys that it serves. Blocks
 * in the {@link DnsQuerier}, one query at a time. Confined to one call.
 *
 * <p>Responses are not validated. A forged one can delay a step, but advances one only if it replaces the responses of
 * all servers that disagree, both at the start and at the end of a wait.
 */
public final class DelegationCheck {
    private final DnsName apex;
    private final DnsQuerier querier;
    private final ServerFinder finder;
    private final List<Parent> parents = new ArrayList<>();
    private final List<String> parentFailures = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final List<Failure> serverFailures = new ArrayList<>();
    private final List<String> unchecked = new ArrayList<>();
    private final SortedSet<DnsName> serverNames = new TreeSet<>();
    private int ttlSeconds;

    private DelegationCheck(DnsName apex, DnsQuerier querier, ServerFinder finder) {
        this.apex = apex;
        this.querier = querier;
        this.finder = finder;
    }

    /**
     * Runs one check. Failures are part of the result.
     *
     * @param resolvers recursive resolvers, tried in order, for servers that neither the settings nor the zones name
     * @param zone the zone's RRsets; only SOA, NS, A and AAAA are used
     * @param enclosingZone the same for the closest zone above it that Headgate serves, or empty
     */
    public static DelegationView run(
            DnsName apex,
            RolloverSettings settings,
            List<InetSocketAddress> resolvers,
            List<RecordSet> zone,
            List<RecordSet> enclosingZone,
            DnsQuerier querier) {
        var finder = new ServerFinder(querier, resolvers, settings.port(), zone, enclosingZone);
        var check = new DelegationCheck(apex, querier, finder);
        if (settings.hasParent() && !apex.isRoot()) {
            check.checkParents(settings.parentServers());
        }
        check.checkServers(settings.nameServers());
        return new DelegationView(
                check.parents,
                check.parentFailures,
                check.servers,
                check.serverFailures,
                check.unchecked,
                check.ttlSeconds);
    }

    private void checkParents(List<String> configured) {
        ServerFinder.Found found;
        try {
            found = configured.isEmpty() ? finder.resolve(finder.parentServers(apex)) : finder.configured(configured);
        } catch (IOException e) {
            parentFailures.add("cannot find the parent zone: " + e.getMessage() + ". Configure `dnssec.parent`");
            return;
        }
        found.failures().forEach(failure -> parentFailures.add(failure.message()));
        unchecked.addAll(found.unchecked());
        for (Target target : found.targets()) {
            try {
                parents.add(askParent(target));
            } catch (IOException e) {
                parentFailures.add(target.label() + ": " + e.getMessage());
            }
        }
    }

    private Parent askParent(Target target) throws IOException {
        DnsMessage response = ask(target, CheckedRecords.DS);
        if (response.rcode() != CheckedRecords.NXDOMAIN || !response.isAuthoritative()) {
            requireAnswer(response, CheckedRecords.DS);
        }
        List<MessageRecord> records = CheckedRecords.select(response.answers(), apex, CheckedRecords.DS);
        if (records.isEmpty()
                && !CheckedRecords.select(response.authorities(), apex, CheckedRecords.SOA)
                        .isEmpty()) {
            throw new IOException("it answers the DS query from the zone itself, not from the parent zone");
        }
        Set<DelegationSigner> ds = new HashSet<>();
        for (MessageRecord record : records) {
            ds.add(CheckedRecords.ds(record));
        }
        if (response.rcode() != CheckedRecords.NXDOMAIN) {
            readDelegation(ask(target, CheckedRecords.NS));
        }
        return new Parent(target.label(), ds, CheckedRecords.longestTtl(records));
    }

    /** A server that also serves the zone returns the zone's own NS records instead of a referral. */
    private void readDelegation(DnsMessage response) throws IOException {
        CheckedRecords.requireSuccess(response, CheckedRecords.NS);
        List<MessageRecord> section = response.answers().isEmpty() ? response.authorities() : response.answers();
        List<MessageRecord> records = CheckedRecords.select(section, apex, CheckedRecords.NS);
        if (records.isEmpty() && !response.isAuthoritative()) {
            throw new IOException("it returns no NS records for the zone");
        }
        for (MessageRecord record : records) {
            serverNames.add(CheckedRecords.name(record.data()));
        }
        ttlSeconds = Math.max(ttlSeconds, CheckedRecords.longestTtl(records));
        finder.addGlue(response.additionals());
    }

    private void checkServers(List<String> configured) {
        ServerFinder.Found found;
        try {
            for (RecordSet set : finder.localRecords(apex, CheckedRecords.NS)) {
                serverNames.addAll(CheckedRecords.names(set));
                ttlSeconds = Math.max(ttlSeconds, set.ttlSeconds());
            }
            found = configured.isEmpty() ? finder.resolve(serverNames) : finder.configured(configured);
        } catch (IOException e) {
            serverFailures.add(new Failure(apex.toString(), "cannot find the name servers: " + e.getMessage()));
            return;
        }
        serverFailures.addAll(found.failures());
        unchecked.addAll(found.unchecked());
        ttlSeconds = Math.max(ttlSeconds, found.ttlSeconds());
        for (Target target : found.targets()) {
            try {
                servers.add(askServer(target));
            } catch (IOException e) {
                serverFailures.add(new Failure(target.id(), target.label() + ": " + e.getMessage()));
            }
        }
    }

    private Server askServer(Target target) throws IOException {
        List<MessageRecord> soa = answers(target, CheckedRecords.SOA);
        List<MessageRecord> start = CheckedRecords.select(soa, apex, CheckedRecords.SOA);
        if (start.isEmpty()) {
            throw new IOException("it has no SOA record for the zone");
        }
        List<MessageRecord> keys = answers(target, DnssecTypes.DNSKEY);
        List<MessageRecord> offers = answers(target, DnssecTypes.CDS);
        // Resolvers prefer these NS records to the parent's, and another provider's may have a longer TTL than ours.
        ttlSeconds = Math.max(ttlSeconds, CheckedRecords.longestTtl(answers(target, CheckedRecords.NS)));
        Set<DnsKey> published = new HashSet<>();
        for (MessageRecord record : CheckedRecords.select(keys, apex, DnssecTypes.DNSKEY)) {
            published.add(CheckedRecords.key(record));
        }
        Set<DelegationSigner> cds = new HashSet<>();
        for (MessageRecord record : CheckedRecords.select(offers, apex, DnssecTypes.CDS)) {
            cds.add(CheckedRecords.ds(record));
        }
        return new Server(
                target.id(),
                target.label(),
                published,
                signers(keys, DnssecTypes.DNSKEY),
                signers(soa, CheckedRecords.SOA),
                cds,
                CheckedRecords.longestTtl(
                        Stream.concat(keys.stream(), offers.stream()).toList()),
                CheckedRecords.longestTtl(start));
    }

    private Set<Integer> signers(List<MessageRecord> answers, int type) throws IOException {
        Set<Integer> tags = new HashSet<>();
        for (MessageRecord signature : CheckedRecords.select(answers, apex, DnssecTypes.RRSIG)) {
            CheckedRecords.signer(signature, type).ifPresent(tags::add);
        }
        return tags;
    }

    private List<MessageRecord> answers(Target target, int type) throws IOException {
        DnsMessage response = ask(target, type);
        requireAnswer(response, type);
        return response.answers();
    }

    private DnsMessage ask(Target target, int type) throws IOException {
        return querier.query(target.address(), apex, type, DnsQuerier.Mode.AUTHORITATIVE);
    }

    private static void requireAnswer(DnsMessage response, int type) throws IOException {
        CheckedRecords.requireSuccess(response, type);
        if (!response.isAuthoritative()) {
            throw new IOException("its response to the " + CheckedRecords.shown(type) + " query is not authoritative");
        }
    }
}
