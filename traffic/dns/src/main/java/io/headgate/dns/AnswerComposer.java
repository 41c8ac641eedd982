package io.headgate.dns;

import io.headgate.dns.dnssec.PendingResponse;
import io.headgate.dns.dnssec.SignedZone;
import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.steering.NetworkKey;
import io.headgate.dns.steering.PrefixTable;
import io.headgate.dns.steering.ProbeLog;
import io.headgate.dns.steering.ProbeName;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.CompressionPointers;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.wire.QueryParser;
import io.headgate.dns.zone.AnswerTemplateWriter;
import io.headgate.dns.zone.Zone;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the records of a DNS response from one zone's pre-rendered templates, by the algorithm of RFC 1034, section
 * 4.3.2. Reusable and allocation-free after construction; confined to one thread.
 */
final class AnswerComposer {
    static final int NO_ERROR = 0;
    static final int SERVER_FAILURE = 2;
    static final int NAME_ERROR = 3;

    /** YXDOMAIN: a DNAME's substitution gives a name of more than 255 octets. */
    private static final int NAME_TOO_LONG = 6;

    /** In place of an offset in the message: the answer is complete. */
    private static final int END = -1;

    /**
     * No alias is followed in a signed response of this size, so that compression pointers reach all names. A resolver
     * follows the rest itself.
     */
    private static final int MAX_SIGNED_CHAIN_OCTETS = 4_096;

    private static final int TYPE_DS = 43;
    private static final int TYPE_ANY = 255;

    /** Where the CNAMEs of an answer lead, in their order. */
    private final LookupName[] targets = new LookupName[Zone.MAX_ALIASES];

    // The DNAME records of an answer: their nodes, where they are in the output, and their number.
    private final int[] dnameNodes = new int[Zone.MAX_ALIASES];
    private final int[] dnameRecords = new int[Zone.MAX_ALIASES];
    private int dnames;

    /** The labels that a DNAME's substitution keeps, in the case that the message has them in. */
    private final byte[] prefix = new byte[DnsName.MAX_OCTETS];

    // What is being answered, from what.
    private @Nullable DnsSnapshot snapshot;
    private @Nullable QueryParser query;
    private @Nullable ClientAddress client;
    private long random;

    // Where it is written.
    private final ResponseSections response = new ResponseSections();
    private int apexAt;

    // What has been written.
    private int answers;
    private int authorities;
    private int additionals;
    private int rcode;
    private boolean authoritative;
    private QueryOutcome outcome = QueryOutcome.DROPPED;
    private int scope;

    /** Where a client is that a resolver asks for; has a meaning while its query is answered. */
    private final ClientAddress subnet = new ClientAddress();

    private int node;

    /** Null if queries are not recorded. */
    private final @Nullable RecentQueries recent;

    private long nowNanos;
    private long nowEpochSecond;
    private long serial;

    /** Null until a signed zone is queried. */
    private @Nullable DnssecWriter dnssecWriter;

    /** Null unless the query's zone is signed. */
    private @Nullable DnssecWriter dnssec;

    /** The challenges at or below the name that is being answered, or null. */
    private ChallengeRecords.@Nullable Owner challenges;

    /** The name of a delegation. */
    private final LookupName cutName = new LookupName();

    AnswerComposer(@Nullable RecentQueries recent) {
        this.recent = recent;
        Arrays.setAll(targets, _ -> new LookupName());
    }

    /** Says what will be answered; one call for each message. */
    void begin(
            DnsSnapshot snapshot,
            QueryParser query,
            ClientAddress client,
            long random,
            long nowNanos,
            long epochSecond) {
        this.nowNanos = nowNanos;
        nowEpochSecond = epochSecond;
        this.snapshot = snapshot;
        this.query = query;
        this.client = client;
        this.random = random;
    }

    /**
     * Writes the sections behind the question.
     *
     * @param slot of the query's zone
     * @param out whose octets from {@code message} on hold a header's room and the question
     * @param from behind the question
     * @param limit where the sections must end; what goes beyond is not written, and the outcome is {@code TRUNCATED}
     * @return where they end
     */
    int compose(int slot, byte[] out, int message, int from, int limit) {
        response.begin(out, message, from, limit);
        answers = 0;
        authorities = 0;
        additionals = 0;
        rcode = NO_ERROR;
        authoritative = true;
        outcome = QueryOutcome.ANSWER;
        scope = 0;
        dnames = 0;
        ZoneOverlays overlays = snapshot().overlays();
        serial = overlays.serial(slot);
        SignedZone signed = overlays.signed(slot);
        dnssec = signed != null && signed.keys().isAvailable() ? beginSigned(signed, overlays) : null;
        follow(snapshot(), query(), slot);
        if (!response.isTruncated()) {
            return response.at;
        }
        outcome = QueryOutcome.TRUNCATED;
        answers = 0;
        authorities = 0;
        additionals = 0;
        dnssec = null;
        return from;
    }

    private DnssecWriter beginSigned(SignedZone signed, ZoneOverlays overlays) {
        if (dnssecWriter == null) {
            dnssecWriter = new DnssecWriter(response);
        }
        dnssecWriter.begin(signed, overlays.cache(), query().dnssecOk(), nowEpochSecond);
        return dnssecWriter;
    }

    /** Returns the composed response, with {@code length} octets by now, if it lacks signatures; otherwise null. */
    @Nullable
    PendingResponse pending(int length) {
        return dnssec == null ? null : dnssec.pending(length);
    }

    /** Goes from the name asked for along its aliases to what there is to say. */
    private void follow(DnsSnapshot snapshot, QueryParser query, int slot) {
        Zone zone = Objects.requireNonNull(snapshot.zones().zone(slot));
        LookupName name = query.name;
        apexAt = QueryParser.HEADER_OCTETS + name.length() - zone.apexOctets();
        int ownerAt = QueryParser.HEADER_OCTETS;
        node = zone.find(name);
        int found = node;
        ChallengeRecords allChallenges = snapshot.overlays().challenges();
        for (int aliases = 0; ; aliases++) {
            challenges = allChallenges == null ? null : allChallenges.find(name);
            if (dnssec != null) {
                dnssec.answering(name, found, challenges == null && (aliases == 0 || dnames > 0));
            }
            if (challenges != null && answerChallenge(challenges, zone, found, name, ownerAt)) {
                return;
            }
            if (found == Zone.NONE) {
                negative(zone, QueryOutcome.NAME_ERROR, found, name, ownerAt);
                return;
            }
            if (recent != null) {
                recent.add(zone, found, name, nowNanos);
            }
            int flags = zone.flags(found);
            // The delegation's DS records, and only these, would be ours (RFC 4035, section 3.1.4.1).
            boolean ownDs = query.type() == TYPE_DS && zone.nameOctets(found) == name.length();
            if ((flags & Zone.CUT) != 0 && !ownDs) {
                referral(zone, found, /* ofQuestion= */ aliases == 0);
                return;
            }
            LookupName target = targets[aliases];
            int targetAt;
            if (zone.redirects(found, name)) {
                targetAt = redirect(zone, found, name, ownerAt, target);
            } else if ((flags & Zone.HOST) != 0 && answerHost(snapshot, slot, found, name, ownerAt)) {
                return;
            } else if ((flags & Zone.ALIAS) == 0 || asksForAlias()) {
                data(zone, found, name, ownerAt);
                return;
            } else {
                targetAt = alias(zone, found, ownerAt, target);
            }
            if (targetAt == END
                    || asksForAlias()
                    || aliases == Zone.MAX_ALIASES - 1
                    || (dnssec != null && response.at - response.message > MAX_SIGNED_CHAIN_OCTETS)
                    || !zone.contains(target)
                    || hasComeRound(query.name, aliases)) {
                return;
            }
            name = target;
            ownerAt = targetAt;
            found = zone.find(name);
            // Of a name in a child zone, this zone knows only the delegation, if it has one.
            if (snapshot.zones().find(name) != slot && (found == Zone.NONE || (zone.flags(found) & Zone.CUT) == 0)) {
                return;
            }
        }
    }

    /** Answers for a name at or above a DNS-01 challenge. Returns false if the zone's own answer applies. */
    private boolean answerChallenge(ChallengeRecords.Owner owner, Zone zone, int found, LookupName name, int ownerAt) {
        if (owner.count() > 0 && query().type() == DnsRecordType.TXT.code()) {
            appendChallenge(owner, zone, zone.has(name) ? found : Zone.NONE, ownerAt);
            return true;
        }
        // A resolver that has cached a wildcard's CNAME for this name would follow it in search of the TXT records.
        if (found == Zone.NONE || (owner.count() > 0 && (zone.flags(found) & Zone.ALIAS) != 0)) {
            negative(zone, QueryOutcome.NO_DATA, found, name, ownerAt);
            return true;
        }
        return false;
    }

    /** Appends the TXT records of the name's own node, if it has one, and those of the challenges. */
    private void appendChallenge(ChallengeRecords.Owner owner, Zone zone, int own, int ownerAt) {
        int from = response.at;
        int template = own == Zone.NONE ? Zone.NONE : zone.template(own, DnsRecordType.TXT.code());
        if (template != Zone.NONE && append(zone, template, ownerAt)) {
            answers += zone.records(template);
        }
        if (owner.write(response, from, ownerAt)) {
            answers += owner.count() + (dnssec == null ? 0 : dnssec.signChallenges(from, own));
        }
    }

    /** Returns whether an alias has the queried type itself. */
    private boolean asksForAlias() {
        int type = query().type();
        return type == DnsRecordType.CNAME.code() || type == TYPE_ANY || (type == DnssecTypes.NSEC && dnssec != null);
    }

    /** Appends a node's CNAME record. Returns where its target is in the message, or {@link #END}. */
    private int alias(Zone zone, int found, int ownerAt, LookupName target) {
        int template = zone.firstTemplate(found);
        int targetAt = response.at - response.message + AnswerTemplateWriter.DATA_OFFSET;
        if (!answer(zone, template, ownerAt)) {
            return END;
        }
        zone.readTarget(template, target);
        return targetAt;
    }

    /**
     * Appends a node's DNAME record, and the CNAME record that it implies for a name below it (RFC 6672, section 3.2).
     * Returns where the CNAME's target is in the message, or {@link #END}.
     *
     * @param nameAt where the name is in the message, possibly compressed
     */
    private int redirect(Zone zone, int found, LookupName name, int nameAt, LookupName target) {
        byte[] out = response.out;
        int message = response.message;
        int prefixOctets = name.length() - zone.nameOctets(found);
        int suffixAt = CompressionPointers.resolve(out, message, nameAt);
        for (int copied = 0; copied < prefixOctets; ) {
            int octets = 1 + out[message + suffixAt];
            System.arraycopy(out, message + suffixAt, prefix, copied, octets);
            copied += octets;
            suffixAt = CompressionPointers.resolve(out, message, suffixAt + octets);
        }
        int dname = appendDname(zone, found, suffixAt);
        if (dname == END) {
            return END;
        }
        if (!zone.substitute(found, name, target)) {
            rcode = NAME_TOO_LONG;
            return END;
        }
        int at = response.at;
        int data = at + AnswerTemplateWriter.DATA_OFFSET;
        int dataOctets = prefixOctets + 2;
        if (!response.reserve(AnswerTemplateWriter.DATA_OFFSET + dataOctets)) {
            return END;
        }
        // Class and time to live are those of the DNAME record.
        System.arraycopy(out, dname, out, at, AnswerTemplateWriter.DATA_OFFSET);
        CompressionPointers.set(out, at, nameAt);
        out[at + 3] = (byte) DnsRecordType.CNAME.code();
        response.setU16(data - 2, dataOctets);
        System.arraycopy(prefix, 0, out, data, prefixOctets);
        CompressionPointers.set(out, data + prefixOctets, dname - message + AnswerTemplateWriter.DATA_OFFSET);
        answers++;
        return data - message;
    }

    /**
     * Appends a node's DNAME record unless the answer has it already. Returns where the record is in the output, or
     * {@link #END}.
     */
    private int appendDname(Zone zone, int found, int ownerAt) {
        for (int i = 0; i < dnames; i++) {
            if (dnameNodes[i] == found) {
                return dnameRecords[i];
            }
        }
        int record = response.at;
        int template = zone.template(found, DnsRecordType.DNAME.code());
        if (!append(zone, template, ownerAt)) {
            return END;
        }
        answers += 1 + (dnssec == null ? 0 : dnssec.signOwnTemplate(record, template));
        dnameNodes[dnames] = found;
        dnameRecords[dnames++] = record;
        return record;
    }

    /** Whether the last alias leads to a name whose alias is in the answer already. */
    private boolean hasComeRound(LookupName question, int last) {
        LookupName target = targets[last];
        boolean known = target.isSameAs(question);
        for (int i = 0; i < last && !known; i++) {
            known = target.isSameAs(targets[i]);
        }
        return known;
    }

    private void data(Zone zone, int found, LookupName name, int ownerAt) {
        int type = query().type();
        int template = type == TYPE_ANY ? zone.firstTemplate(found) : zone.template(found, type);
        if (template != Zone.NONE) {
            answer(zone, template, ownerAt);
            return;
        }
        int keys = dnssec != null && found == zone.apexNode() ? dnssec.appendKeys(type, ownerAt) : 0;
        answers += keys;
        if (keys == 0) {
            negative(zone, QueryOutcome.NO_DATA, found, name, ownerAt);
        }
    }

    /** Appends an RRset of the name to the answer section. Returns whether it fits. */
    private boolean answer(Zone zone, int template, int ownerAt) {
        int from = response.at;
        if (append(zone, template, ownerAt)) {
            answers += zone.records(template) + (dnssec == null ? 0 : dnssec.signTemplate(from, template));
        }
        return !response.isTruncated();
    }

    /** Answers for a host if the question is about addresses; any others of the name stand in the zone. */
    private boolean answerHost(DnsSnapshot snapshot, int slot, int found, LookupName name, int ownerAt) {
        int type = query().type();
        if (type != DnsRecordType.A.code() && type != DnsRecordType.AAAA.code() && type != TYPE_ANY) {
            return false;
        }
        Zone zone = Objects.requireNonNull(snapshot.zones().zone(slot));
        RenderedHost host = snapshot.host(
                slot, zone.host(found), snapshot.isDivided() ? SiteStates.thousandthOf(subject(query(), client())) : 0);
        ProbeAnswers probes = host.probes();
        if (probes != null && ProbeName.matches(name.octets, 1, name.octets[0])) {
            host = Objects.requireNonNullElse(probe(probes, name), host);
        }
        if (type == TYPE_ANY) {
            // One set of records is enough (RFC 8482, section 4.1); an address is the likeliest to be of use.
            type = host.anyType();
        }
        SiteAnswers sites = host.answers(type);
        if (sites == null) {
            scope = 0; // whoever asks, and whatever is up
            negative(zone, QueryOutcome.NO_DATA, found, name, ownerAt);
            return true;
        }
        if (sites.haveFailed()) {
            rcode = SERVER_FAILURE;
            outcome = QueryOutcome.SERVER_FAILURE;
            return true;
        }
        PrefixTable table = sites.table();
        int cell = sites.draw(table == null ? 0 : nearest(table, query(), client()), random);
        int from = response.at;
        if (response.reserve(sites.octets(cell))) {
            int count = sites.records(cell);
            sites.write(cell, random, response.out, from);
            if (ownerAt != QueryParser.HEADER_OCTETS) {
                CompressionPointers.setOwners(response.out, from, /* skip= */ 0, count, ownerAt);
            }
            answers += count;
            answers += dnssec == null
                    ? 0
                    : dnssec.signAddresses(from, found, sites.cells().get(cell));
        }
        return true;
    }

    /** Records the query for a probe's name, and returns the answers of its site; null if that takes no clients. */
    private @Nullable RenderedHost probe(ProbeAnswers probes, LookupName name) {
        probes.log()
                .add(
                        NetworkKey.of(client(), /* width= */ 0),
                        ProbeName.nonce(name.octets, 1),
                        NetworkKey.of(subject(query(), client()), /* width= */ 0),
                        ProbeLog.UNMEASURED,
                        nowNanos);
        return probes.of(ProbeName.site(name.octets, 1));
    }

    /** Returns the network that the query tells, and limits the scope to it; or else the address it came from. */
    private ClientAddress subject(QueryParser query, ClientAddress client) {
        if (!isTold(query)) {
            return client;
        }
        if (query.subnetFamily() == 2) {
            subnet.setV6(query.subnetHigh(), query.subnetLow());
        } else {
            subnet.setV4((int) (query.subnetHigh() >>> 32));
        }
        scope = NetworkKey.length(subnet);
        return subnet;
    }

    private static boolean isTold(QueryParser query) {
        return query.hasSubnet() && query.subnetSource() > 0;
    }

    /**
     * The value for the client's network if the query tells it, else for the address it came from (RFC 7871, section
     * 7.2.1). A client that asks with an empty prefix wants no answer of its own, and gets the resolver's with scope 0.
     */
    private int nearest(PrefixTable table, QueryParser query, ClientAddress client) {
        boolean told = isTold(query);
        boolean v6 = told ? query.subnetFamily() == 2 : client.isV6();
        long high = told ? query.subnetHigh() : client.high();
        long low = told ? query.subnetLow() : client.low();
        if (v6) {
            int interval = table.find6(high, low);
            scope = told ? Math.max(scope, table.scope6(interval, high, low)) : 0;
            return table.value6(interval);
        }
        int bits = (int) (high >>> 32);
        int interval = table.find4(bits);
        scope = told ? Math.max(scope, table.scope4(interval, bits)) : 0;
        return table.value4(interval);
    }

    /** With DO, a missing name looks like one without records, unless the client knows better (RFC 9824). */
    private void negative(Zone zone, QueryOutcome kind, int found, LookupName name, int ownerAt) {
        DnssecWriter proof = dnssec != null && dnssec.wantsSignatures() ? dnssec : null;
        int type = query().type();
        if (kind == QueryOutcome.NAME_ERROR && (proof == null || query().compactAnswersOk())) {
            rcode = NAME_ERROR;
        } else if (dnssec != null && type == DnssecTypes.NSEC) {
            answers += dnssec.appendNsec(name, found, challenges, type, ownerAt);
            return;
        }
        int from = response.at;
        if (append(zone, zone.negative(), apexAt)) {
            authorities++;
            outcome = kind;
            if (proof != null) {
                authorities += proof.signOwnTemplate(from, zone.negative());
                authorities += proof.appendNsec(name, found, challenges, type, ownerAt);
            }
        }
    }

    /** @param ofQuestion whether the delegation's name is an end of the question; else it has to be written */
    private void referral(Zone zone, int cut, boolean ofQuestion) {
        int template = zone.template(cut, Zone.REFERRAL);
        int from = response.at;
        int cutAt;
        int servers = from;
        if (ofQuestion) {
            authoritative = false;
            outcome = QueryOutcome.REFERRAL;
            cutAt = apexAt + zone.apexOctets() - zone.nameOctets(cut);
            if (!append(zone, template, cutAt)) {
                return;
            }
        } else {
            int ownOctets = zone.nameOctets(cut) - zone.apexOctets() + (zone.isRoot() ? 1 : 2);
            if (!response.reserve(ownOctets + zone.bodyOctets(template) - 2)) {
                return;
            }
            byte[] out = response.out;
            int behind = from + zone.copyNameBeforeApex(cut, out, from);
            if (zone.isRoot()) {
                out[behind] = 0;
            } else {
                CompressionPointers.set(out, behind, apexAt);
            }
            cutAt = from - response.message;
            zone.write(template, out, response.message, from + ownOctets, /* skip= */ 2, cutAt, apexAt);
            servers += ownOctets - 2;
        }
        authorities += zone.records(template);
        additionals += zone.glue(template);
        if (dnssec != null && dnssec.wantsSignatures()) {
            int glue = servers;
            for (int i = 0; i < zone.records(template); i++) {
                glue = AnswerTemplateWriter.afterRecord(response.out, glue);
            }
            int glueOctets = response.setAside(glue);
            authorities += secureDelegation(dnssec, zone, cut, cutAt);
            response.restore(glue, glueOctets);
        }
    }

    /** Appends a delegation's signed DS records, or the proof that it has none. Returns the number of records. */
    private int secureDelegation(DnssecWriter writer, Zone zone, int cut, int cutAt) {
        int from = response.at;
        int template = zone.template(cut, TYPE_DS);
        if (template == Zone.NONE) {
            zone.readName(cut, cutName);
            return writer.appendNsec(cutName, cut, /* challenges= */ null, TYPE_DS, cutAt);
        }
        return append(zone, template, cutAt) ? zone.records(template) + writer.signOwnTemplate(from, template) : 0;
    }

    private boolean append(Zone zone, int template, int ownerAt) {
        int from = response.at;
        if (!response.reserve(zone.bodyOctets(template))) {
            return false;
        }
        zone.write(template, response.out, response.message, from, /* skip= */ 0, ownerAt, apexAt);
        if (serial != ZoneOverlays.NO_SERIAL && zone.type(template) == DnsRecordType.SOA.code()) {
            response.setU32(response.at - DnssecWriter.SOA_NUMBERS_OCTETS, (int) serial);
        }
        return true;
    }

    private DnsSnapshot snapshot() {
        return Objects.requireNonNull(snapshot, "begin comes first");
    }

    private QueryParser query() {
        return Objects.requireNonNull(query, "begin comes first");
    }

    private ClientAddress client() {
        return Objects.requireNonNull(client, "begin comes first");
    }

    int answers() {
        return answers;
    }

    int authorities() {
        return authorities;
    }

    /** Without the OPT record. */
    int additionals() {
        return additionals;
    }

    int rcode() {
        return rcode;
    }

    boolean isAuthoritative() {
        return authoritative;
    }

    QueryOutcome outcome() {
        return outcome;
    }

    /** For how long a prefix of the client's network the answer is the same. */
    int scope() {
        return scope;
    }

    /** The node that the question led to, or {@link Zone#NONE}. */
    int node() {
        return node;
    }
}
