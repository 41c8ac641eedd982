package io.headgate.dns.migration;

import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.OutgoingQuery;
import io.headgate.dns.wire.RdataFormatter;
import io.headgate.dns.wire.RdataNames;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The part of a response on which two correct servers for one zone agree. It omits the order of records, the case of
 * names, optional authority and additional records, and the SOA serial. Of a chain of aliases it keeps the first link:
 * servers differ in how far they follow one, and each target in the zone is queried by itself.
 *
 * @param rcode 0 unless the kind is {@link Kind#ERROR}
 */
record ComparableAnswer(Kind kind, int rcode, Set<Entry> records) {
    enum Kind {
        RECORDS,
        /** A CNAME or DNAME record in place of the requested type. */
        ALIAS,
        REFERRAL,
        NODATA,
        NXDOMAIN,
        NOT_AUTHORITATIVE,
        ERROR
    }

    record Entry(DnsName owner, int type, int ttlSeconds, OctetString data) {
        static Entry of(MessageRecord record) {
            byte[] data = RdataNames.canonical(record.type(), record.data());
            if (record.type() == DnsRecordType.SOA.code() && data.length > 20) {
                Arrays.fill(data, data.length - 20, data.length - 16, (byte) 0);
            }
            return new Entry(record.owner(), record.type(), Math.max(0, record.ttlSeconds()), OctetString.of(data));
        }

        @Override
        public String toString() {
            return ttlSeconds + " " + RdataFormatter.format(type, data);
        }
    }

    static ComparableAnswer of(OutgoingQuery query, DnsMessage response) {
        DnsName name = query.name();
        Set<Entry> redirections = select(
                response.answers(),
                record -> record.type() == DnsRecordType.DNAME.code()
                        && name.isWithin(record.owner())
                        && !name.equals(record.owner()));
        Set<Entry> aliases =
                redirections.isEmpty() ? select(response.answers(), name, DnsRecordType.CNAME.code()) : redirections;
        Set<Entry> records = aliases.isEmpty() ? select(response.answers(), name, query.type()) : aliases;
        if (!records.isEmpty()) {
            Kind kind = aliases.isEmpty() ? Kind.RECORDS : Kind.ALIAS;
            // Some servers clear AA if the alias leads to a referral.
            return response.isAuthoritative() || kind == Kind.ALIAS
                    ? new ComparableAnswer(kind, 0, records)
                    : empty(Kind.NOT_AUTHORITATIVE);
        }
        if (response.rcode() != ResponseCodes.NOERROR && response.rcode() != ResponseCodes.NXDOMAIN) {
            return new ComparableAnswer(Kind.ERROR, response.rcode(), Set.of());
        }
        if (response.isAuthoritative()) {
            return empty(response.rcode() == ResponseCodes.NXDOMAIN ? Kind.NXDOMAIN : Kind.NODATA);
        }
        return referral(response);
    }

    /** Only the glue below the delegation is required (RFC 9471). */
    private static ComparableAnswer referral(DnsMessage response) {
        Set<Entry> records = select(response.authorities(), record -> record.type() == DnsRecordType.NS.code());
        if (records.isEmpty()) {
            return empty(Kind.NOT_AUTHORITATIVE);
        }
        DnsName cut = records.iterator().next().owner();
        records.addAll(select(
                response.additionals(),
                record -> isAddress(record.type()) && record.owner().isWithin(cut)));
        return new ComparableAnswer(Kind.REFERRAL, 0, records);
    }

    static boolean isAddress(int type) {
        return type == DnsRecordType.A.code() || type == DnsRecordType.AAAA.code();
    }

    private static ComparableAnswer empty(Kind kind) {
        return new ComparableAnswer(kind, 0, Set.of());
    }

    private static Set<Entry> select(List<MessageRecord> records, DnsName owner, int type) {
        return select(records, record -> record.type() == type && record.owner().equals(owner));
    }

    private static Set<Entry> select(List<MessageRecord> records, Predicate<MessageRecord> wanted) {
        return records.stream().filter(wanted).map(Entry::of).collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns the delegated name if this is a referral. */
    @Nullable
    DnsName delegation() {
        return records.stream()
                .filter(record -> kind == Kind.REFERRAL && record.type == DnsRecordType.NS.code())
                .map(Entry::owner)
                .findAny()
                .orElse(null);
    }

    /** Returns text such as {@code 300 A 192.0.2.1, 300 A 192.0.2.2} or {@code NXDOMAIN}. */
    @Override
    public String toString() {
        String listed = records.stream().map(Entry::toString).sorted().collect(Collectors.joining(", "));
        return switch (kind) {
            case RECORDS, ALIAS -> listed;
            case REFERRAL -> "referral: " + listed;
            case NODATA -> "no records";
            case NXDOMAIN -> "NXDOMAIN";
            case NOT_AUTHORITATIVE -> "not authoritative";
            case ERROR -> ResponseCodes.name(rcode);
        };
    }
}
