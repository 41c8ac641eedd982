package io.headgate.dns;

import io.headgate.dns.dnssec.PendingResponse;
import io.headgate.dns.dnssec.SignedZone;
import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.ExtendedDnsError;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.QueryParser;
import io.headgate.dns.zone.ZoneSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Answers DNS queries: takes the octets of a query and writes those of the response. Sans-I/O; confined to one thread,
 * and allocation-free after construction unless a signature is missing.
 *
 * <p>{@link #begin} once for a batch of messages, then {@link #respondUdp} or {@link #respondTcp} for each. A
 * response from a signed zone may be incomplete, so check {@link #pending} before sending it.
 */
public final class DnsResponder {
    /** Room that a response over TCP needs, without the two octets of its length. */
    public static final int TCP_OCTETS = QueryParser.MAX_MESSAGE_OCTETS;

    private static final int TYPE_TKEY = 249;
    private static final int TYPE_MAILB = 253;
    private static final int TYPE_MAILA = 254;
    private static final int CLASS_IN = 1;
    private static final int CLASS_ANY = 255;

    private static final int RCODE_FORMAT_ERROR = 1;
    private static final int RCODE_NOT_IMPLEMENTED = 4;
    private static final int RCODE_REFUSED = 5;
    private static final int RCODE_BAD_VERSION = 16;

    private static final int FLAG_AUTHORITATIVE = 0x0400;
    private static final int FLAG_TRUNCATED = 0x0200;
    private static final int DNSSEC_OK = 0x8000;
    private static final int COMPACT_ANSWERS_OK = 0x4000;

    private final ResponderSettings settings;
    private final int maxUdpOctets;
    private final byte[] nameServer;
    private final @Nullable ServerCookies cookies;
    private final @Nullable ResponseRateLimiter limiter;
    private final QueryParser query = new QueryParser();
    private final AnswerComposer composer;
    private final @Nullable RecentQueries recent;

    private @Nullable DnsSnapshot snapshot;
    private long nowNanos;
    private long nowEpochSecond;

    private byte[] in = new byte[0];
    private byte[] out = in;
    private int message;
    private int at;

    /** Where the OPT record begins at the latest. */
    private int limit;

    private int rcode;
    private int flags;
    private long subject;
    private boolean validCookie;
    private int ednsFlags;

    /** Whether the response has the composer's records. */
    private boolean isComposed;

    /** Whether the last message is a well-formed query. */
    private boolean isQuestion;

    private @Nullable ExtendedDnsError error;
    private QueryOutcome outcome = QueryOutcome.DROPPED;

    /**
     * Makes a responder.
     *
     * @param secret 16 random octets, which the accounts of the rate limit are found by
     */
    public DnsResponder(ResponderSettings settings, OctetString secret) {
        this(settings, secret, /* recent= */ null);
    }

    /** Makes a responder that records the names that it answers in {@code recent}, unless that is null. */
    public DnsResponder(ResponderSettings settings, OctetString secret, @Nullable RecentQueries recent) {
        this(settings, limiter(settings, secret), recent);
    }

    private DnsResponder(
            ResponderSettings settings, @Nullable ResponseRateLimiter limiter, @Nullable RecentQueries recent) {
        this.recent = recent;
        composer = new AnswerComposer(recent);
        this.settings = settings;
        this.limiter = limiter;
        maxUdpOctets = settings.maxUdpOctets();
        nameServer = settings.nameServer().toByteArray();
        DnsCookieSecrets secrets = settings.cookies();
        cookies = secrets == null ? null : new ServerCookies(secrets);
    }

    private static @Nullable ResponseRateLimiter limiter(ResponderSettings settings, OctetString secret) {
        if (secret.length() != SipHash.KEY_OCTETS) {
            throw new IllegalArgumentException(
                    "secret: " + secret.length() + " octets (expected: " + SipHash.KEY_OCTETS + ")");
        }
        ResponseRateLimit limits = settings.rateLimit();
        return limits == null ? null : new ResponseRateLimiter(limits, secret.toByteArray());
    }

    /** Returns a responder for another thread, whose responses count towards the same rate limit. */
    public DnsResponder fork() {
        return new DnsResponder(settings, limiter == null ? null : new ResponseRateLimiter(limiter), recent);
    }

    public ResponderSettings settings() {
        return settings;
    }

    /**
     * Begins a batch.
     *
     * @param snapshot what to answer from
     * @param nowNanos monotonic, not earlier than in the call before; the rate limit counts by it
     * @param nowEpochSecond the time of day, which cookies carry and by which signatures age
     */
    public void begin(DnsSnapshot snapshot, long nowNanos, long nowEpochSecond) {
        this.snapshot = snapshot;
        this.nowNanos = nowNanos;
        this.nowEpochSecond = nowEpochSecond;
    }

    /**
     * Answers a datagram. Octets outside those given are not looked at; {@code response} must not overlap them.
     *
     * @param bytes holds the message from {@code from} (inclusive) to {@code to} (exclusive); any octets are fine
     * @param random 64 random bits, by which sites are drawn and limited responses slip
     * @param response has room for {@link ResponderSettings#maxUdpOctets()} octets from {@code start} on
     * @return octets of the response, 0 if there is none to send
     */
    public int respondUdp(
            byte[] bytes, int from, int to, ClientAddress client, long random, byte[] response, int start) {
        int length = respond(bytes, from, to, client, random, response, start, /* tcp= */ false);
        if (length == 0 || limiter == null || validCookie || limiter.tryTake(client, subject, nowNanos)) {
            return length;
        }
        if (!limiter.slips(random)) {
            outcome = QueryOutcome.LIMITED;
            isComposed = false;
            return 0;
        }
        return truncate(client);
    }

    /**
     * Answers a message that came over TCP, without the two octets of its length. As {@link #respondUdp}, but that
     * responses are whole and no rate limit holds.
     *
     * @param response has room for {@link #TCP_OCTETS} octets from {@code start} on
     * @return octets of the response, 0 if the connection is to be closed instead
     */
    public int respondTcp(
            byte[] bytes, int from, int to, ClientAddress client, long random, byte[] response, int start) {
        return respond(bytes, from, to, client, random, response, start, /* tcp= */ true);
    }

    /** What became of the last message. */
    public QueryOutcome outcome() {
        return outcome;
    }

    /**
     * Returns whether the last query requests a zone transfer or has a TSIG record. Its response refuses the first and
     * ignores the second, so a server with transfers has to replace it.
     */
    public boolean isFromSecondary() {
        return isQuestion && (query.hasTsig() || isTransfer(query.type()));
    }

    /** Records that the caller has replaced the last response by a complete one with this outcome. */
    public void replaced(QueryOutcome replacement) {
        outcome = replacement;
        isComposed = false;
    }

    private static boolean isTransfer(int type) {
        return type == QueryParser.TYPE_AXFR || type == QueryParser.TYPE_IXFR;
    }

    /** Returns a copy of the last response if that lacks signatures, and must be completed to be sent; else null. */
    public @Nullable PendingResponse pending() {
        return isComposed ? composer.pending(at - message) : null;
    }

    /** Replaces a {@link #pending} response by SERVFAIL, and returns its length. */
    public int rejectPending(ClientAddress client) {
        flags &= ~FLAG_AUTHORITATIVE;
        rcode = AnswerComposer.SERVER_FAILURE;
        outcome = QueryOutcome.SERVER_FAILURE;
        error = ExtendedDnsError.OVERLOADED;
        return withoutRecords(client);
    }

    private int respond(
            byte[] bytes,
            int from,
            int to,
            ClientAddress client,
            long random,
            byte[] response,
            int start,
            boolean tcp) {
        DnsSnapshot served = Objects.requireNonNull(snapshot, "begin comes first");
        Objects.checkFromToIndex(from, to, bytes.length);
        Objects.checkFromIndexSize(start, tcp ? TCP_OCTETS : maxUdpOctets, response.length);
        isComposed = false;
        outcome = QueryOutcome.DROPPED;
        QueryParser.Verdict verdict = query.read(bytes, from, to);
        isQuestion = verdict == QueryParser.Verdict.ASKS;
        if (verdict == QueryParser.Verdict.DROP) {
            return 0;
        }
        in = bytes;
        out = response;
        message = start;
        flags = query.responseFlags();
        ednsFlags = query.dnssecOk() ? DNSSEC_OK : 0;
        subject = 0;
        error = null;
        int question = query.questionOctets();
        out[start] = bytes[from];
        out[start + 1] = bytes[from + 1];
        System.arraycopy(
                bytes,
                from + QueryParser.HEADER_OCTETS,
                out,
                start + QueryParser.HEADER_OCTETS,
                question - QueryParser.HEADER_OCTETS);
        at = start + question;
        limit = start + (tcp ? TCP_OCTETS : Math.min(query.udpOctets(), maxUdpOctets)) - optOctets();
        validCookie = cookies != null
                && query.hasCookie()
                && cookies.isValid(in, query.cookieAt(), query.cookieOctets(), client, nowEpochSecond);
        switch (verdict) {
            case ASKS -> answer(served, client, random);
            case ASKS_COOKIE -> empty(AnswerComposer.NO_ERROR, QueryOutcome.COOKIE);
            case NOT_IMPLEMENTED -> notSupported(RCODE_NOT_IMPLEMENTED, QueryOutcome.NOT_IMPLEMENTED);
            case BAD_VERSION -> empty(RCODE_BAD_VERSION, QueryOutcome.BAD_VERSION);
            case FORMAT_ERROR, DROP -> empty(RCODE_FORMAT_ERROR, QueryOutcome.FORMAT_ERROR);
        }
        if (query.hasEdns()) {
            writeOpt(client);
        }
        return at - message;
    }

    private void answer(DnsSnapshot served, ClientAddress client, long random) {
        int type = query.type();
        int ofClass = query.questionClass();
        ZoneSet zones = served.zones();
        int slot = type == DnsRecordType.DS.code() ? zones.findForDs(query.name) : zones.find(query.name);
        if (type == QueryParser.TYPE_OPT) {
            empty(RCODE_FORMAT_ERROR, QueryOutcome.FORMAT_ERROR);
        } else if (type == TYPE_TKEY || type == QueryParser.TYPE_TSIG || type == TYPE_MAILB || type == TYPE_MAILA) {
            notSupported(RCODE_NOT_IMPLEMENTED, QueryOutcome.NOT_IMPLEMENTED);
        } else if (slot == ZoneSet.NONE) {
            error = ExtendedDnsError.NOT_AUTHORITATIVE;
            empty(RCODE_REFUSED, QueryOutcome.REFUSED);
        } else if (isTransfer(type) || (ofClass != CLASS_IN && ofClass != CLASS_ANY)) {
            notSupported(RCODE_REFUSED, QueryOutcome.REFUSED);
        } else if (admit(served.overlays().signed(slot), type)) {
            composer.begin(served, query, client, random, nowNanos, nowEpochSecond);
            isComposed = true;
            at = composer.compose(slot, out, message, at, limit);
            outcome = composer.outcome();
            rcode = composer.rcode();
            flags |= composer.isAuthoritative() ? FLAG_AUTHORITATIVE : 0;
            flags |= outcome == QueryOutcome.TRUNCATED ? FLAG_TRUNCATED : 0;
            error = outcome == QueryOutcome.SERVER_FAILURE ? ExtendedDnsError.NO_SITE : null;
            writeHead(composer.answers(), composer.authorities(), composer.additionals());
            int hash = Objects.requireNonNull(zones.zone(slot)).apexHash();
            subject = (long) hash << 32 | (composer.node() & 0xFFFF_FFFFL);
        }
    }

    /** Returns whether the query is to be answered from the zone, and otherwise responds. Null: an unsigned zone. */
    private boolean admit(@Nullable SignedZone signed, int type) {
        if (signed == null) {
            return true;
        }
        ednsFlags |= query.compactAnswersOk() ? COMPACT_ANSWERS_OK : 0;
        if (type == DnssecTypes.NXNAME) {
            error = ExtendedDnsError.INVALID_TYPE;
            empty(RCODE_FORMAT_ERROR, QueryOutcome.FORMAT_ERROR);
        } else if (type == DnssecTypes.RRSIG) {
            // Signatures alone cannot be validated, and would need every RRset of the name to be signed.
            notSupported(RCODE_REFUSED, QueryOutcome.REFUSED);
        } else if (query.dnssecOk() && !signed.keys().isAvailable()) {
            error = ExtendedDnsError.NO_KEYS;
            empty(AnswerComposer.SERVER_FAILURE, QueryOutcome.SERVER_FAILURE);
        } else {
            return true;
        }
        return false;
    }

    private void notSupported(int code, QueryOutcome what) {
        error = ExtendedDnsError.NOT_SUPPORTED;
        empty(code, what);
    }

    /** Nothing behind the question. Responses of this kind share the account 0 of the rate limit. */
    private void empty(int code, QueryOutcome what) {
        rcode = code;
        outcome = what;
        writeHead(0, 0, 0);
    }

    private void writeHead(int answers, int authorities, int additionals) {
        u16(message + 2, flags | (rcode & 0xF));
        u16(message + 4, query.hasQuestion() ? 1 : 0);
        u16(message + 6, answers);
        u16(message + 8, authorities);
        u16(message + 10, additionals + (query.hasEdns() ? 1 : 0));
    }

    /** Octets of the OPT record that the response ends with, without an extended error. */
    private int optOctets() {
        if (!query.hasEdns()) {
            return 0;
        }
        return QueryParser.OPT_OCTETS
                + nameServerOctets()
                + (query.hasSubnet() ? 4 + 4 + subnetOctets() : 0)
                + (cookies != null && query.hasCookie() ? 4 + ServerCookies.OCTETS : 0);
    }

    private int nameServerOctets() {
        return query.asksNameServer() && nameServer.length > 0 ? 4 + nameServer.length : 0;
    }

    private int subnetOctets() {
        return (query.subnetSource() + 7) / 8;
    }

    private void writeOpt(ClientAddress client) {
        out[at] = 0;
        u16(at + 1, QueryParser.TYPE_OPT);
        u16(at + 3, maxUdpOctets);
        out[at + 5] = (byte) (rcode >>> 4);
        out[at + 6] = 0;
        u16(at + 7, ednsFlags);
        int lengthAt = at + 9;
        at += QueryParser.OPT_OCTETS;
        if (query.hasSubnet()) {
            writeSubnet();
        }
        if (cookies != null && query.hasCookie()) {
            u16(at, QueryParser.OPTION_COOKIE);
            u16(at + 2, ServerCookies.OCTETS);
            cookies.write(in, query.cookieAt(), client, nowEpochSecond, out, at + 4);
            at += 4 + ServerCookies.OCTETS;
        }
        if (nameServerOctets() > 0) {
            u16(at, QueryParser.OPTION_NAME_SERVER);
            u16(at + 2, nameServer.length);
            System.arraycopy(nameServer, 0, out, at + 4, nameServer.length);
            at += nameServerOctets();
        }
        // Behind records of an alias there may be no room for it.
        if (error != null && at + error.octets() <= limit + optOctets()) {
            error.write(out, at);
            at += error.octets();
        }
        u16(lengthAt, at - lengthAt - 2);
    }

    /**
     * What was asked, with the scope of the answer; errors and what does not depend on the client hold for everyone.
     */
    private void writeSubnet() {
        int octets = subnetOctets();
        u16(at, QueryParser.OPTION_CLIENT_SUBNET);
        u16(at + 2, 4 + octets);
        u16(at + 4, query.subnetFamily());
        out[at + 6] = (byte) query.subnetSource();
        out[at + 7] = (byte) (outcome == QueryOutcome.ANSWER || outcome == QueryOutcome.NO_DATA ? composer.scope() : 0);
        for (int i = 0; i < octets; i++) {
            long half = i < 8 ? query.subnetHigh() : query.subnetLow();
            out[at + 8 + i] = (byte) (half >>> (56 - 8 * (i % 8)));
        }
        at += 8 + octets;
    }

    /** Leaves header, question and EDNS: with the cookie in it the client is not limited next time. */
    private int truncate(ClientAddress client) {
        flags |= FLAG_TRUNCATED;
        outcome = QueryOutcome.SLIPPED;
        error = null;
        return withoutRecords(client);
    }

    private int withoutRecords(ClientAddress client) {
        at = message + query.questionOctets();
        isComposed = false;
        writeHead(0, 0, 0);
        if (query.hasEdns()) {
            writeOpt(client);
        }
        return at - message;
    }

    private void u16(int to, int value) {
        out[to] = (byte) (value >>> 8);
        out[to + 1] = (byte) value;
    }
}
