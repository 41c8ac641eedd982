package io.headgate.dns;

import io.headgate.dns.dnssec.NextName;
import io.headgate.dns.dnssec.PendingResponse;
import io.headgate.dns.dnssec.SignatureCache;
import io.headgate.dns.dnssec.SignatureSlot;
import io.headgate.dns.dnssec.SignatureTable;
import io.headgate.dns.dnssec.Signatures;
import io.headgate.dns.dnssec.SignedZone;
import io.headgate.dns.dnssec.TypeBitmap;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.zone.AnswerTemplateWriter;
import io.headgate.dns.zone.Zone;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Appends the DNSSEC records of a response from a signed zone: signatures, keys, and the NSEC record of a compact
 * denial (RFC 9824). Leaves a gap for signatures that have not been made yet, and allocates only then. Reusable;
 * confined to one thread.
 */
final class DnssecWriter {
    /** The fields of an SOA record from its serial number on. */
    static final int SOA_NUMBERS_OCTETS = 20;

    /** The key in the cache of an RRset that its own octets identify. */
    private static final int NO_TEMPLATE = 0;

    private static final int CLASS_IN = 1;

    private final ResponseSections response;
    private final TypeBitmap types = new TypeBitmap();
    private final byte[] next = new byte[DnsName.MAX_OCTETS];
    private final List<PendingResponse.Gap> gaps = new ArrayList<>();

    private @Nullable SignedZone signed;
    private @Nullable SignatureCache cache;
    private boolean wantsSignatures;
    private long nowEpochSecond;
    private boolean isUrgent;

    /** The name that is being answered if the zone has no node for it; otherwise null. */
    private @Nullable LookupName synthesized;

    private boolean isMadeUp;

    DnssecWriter(ResponseSections response) {
        this.response = response;
    }

    /** @param wantsSignatures whether the query has the DO bit */
    void begin(SignedZone signed, SignatureCache cache, boolean wantsSignatures, long nowEpochSecond) {
        this.signed = signed;
        this.cache = cache;
        this.wantsSignatures = wantsSignatures;
        this.nowEpochSecond = nowEpochSecond;
        isUrgent = true;
        gaps.clear();
    }

    /**
     * Sets the owner of the following records, unless their methods take a node.
     *
     * @param found the node that it is answered from, or {@link Zone#NONE}
     * @param isClientsChoice whether a client can vary the name at will, unlike a CNAME's target or a challenge
     */
    void answering(LookupName name, int found, boolean isClientsChoice) {
        Zone zone = signed().zone();
        synthesized = found == Zone.NONE || (zone.isWildcard(found) && !zone.has(name)) ? name : null;
        isMadeUp = isClientsChoice;
    }

    boolean wantsSignatures() {
        return wantsSignatures;
    }

    // Each of the following methods signs the RRset from an offset to the end of the response, if the client wants
    // that. It returns the number of RRSIG records, which has no meaning if the response has become truncated.

    /** Signs the name's RRset from a template. */
    int signTemplate(int from, int template) {
        return signTemplate(from, template, synthesized);
    }

    /** Signs an RRset from a template whose owner is its node: an SOA, DNAME or DS record. */
    int signOwnTemplate(int from, int template) {
        return signTemplate(from, template, /* name= */ null);
    }

    private int signTemplate(int from, int template, @Nullable LookupName name) {
        // The serial number may differ from the template's.
        int variant = signed().zone().type(template) == DnsRecordType.SOA.code() ? SOA_NUMBERS_OCTETS : 0;
        int to = response.at;
        return sign(from, signed().table(), template, Zone.NONE, name, response.out, to - variant, to);
    }

    /** Signs the addresses of a host, which {@code cell} has in a fixed order. */
    int signAddresses(int from, int node, byte[] cell) {
        return signVariant(from, node, synthesized, cell, 0, cell.length);
    }

    /** Signs TXT records that include challenges. */
    int signChallenges(int from, int found) {
        return signVariant(from, found, synthesized, response.out, from, response.at);
    }

    private int signVariant(int from, int node, @Nullable LookupName name, byte[] variant, int start, int end) {
        return sign(from, signed().table(), name == null ? node : NO_TEMPLATE, node, name, variant, start, end);
    }

    private int sign(
            int from,
            SignatureTable table,
            int key,
            int node,
            @Nullable LookupName name,
            byte[] variant,
            int start,
            int end) {
        if (!wantsSignatures) {
            return 0;
        }
        byte[] out = response.out;
        int at = response.at;
        int type = (out[from + 2] & 0xFF) << 8 | (out[from + 3] & 0xFF);
        if (!response.reserve(signed().signatureOctets(type))) {
            return 0;
        }
        SignatureCache shared = Objects.requireNonNull(cache);
        Signatures found = name == null
                ? table.find(key, variant, start, end, nowEpochSecond)
                : shared.find(table, key, name, variant, start, end, nowEpochSecond);
        if (found == null) {
            SignatureSlot slot = name == null
                    ? table.slot(key, variant, start, end, signed().maxVariants(node))
                    : shared.slot(table, key, name, variant, start, end);
            gaps.add(new PendingResponse.Gap(from - response.message, at - response.message, slot));
            isUrgent &= name == null || !isMadeUp;
            Arrays.fill(out, at, response.at, (byte) 0);
        } else {
            found.write(out, at, from);
        }
        return signed().keys().signers(type).size();
    }

    /** Appends the apex's DNSKEY, CDS or CDNSKEY records. Returns the number of records; 0 if the type has none. */
    int appendKeys(int type, int ownerAt) {
        List<SignedZone.KeyRecords> all = signed().keyRecords();
        for (int i = 0; i < all.size(); i++) {
            SignedZone.KeyRecords keys = all.get(i);
            if (keys.set().type() == type) {
                int from = response.at;
                int count = keys.set().data().size();
                return response.append(keys.rendered(), count, ownerAt)
                        ? count + sign(from, signed().keyTable(), type, Zone.NONE, /* name= */ null, next, 0, 0)
                        : count;
            }
        }
        return 0;
    }

    /**
     * Appends the name's NSEC record, and returns the number of records. It lists the types that the name has for any
     * client, because resolvers deny the others from their caches (RFC 8198).
     *
     * @param found the name's node, delegation or wildcard; {@link Zone#NONE} if the zone has none of these
     * @param challenges null unless there are challenges at or below the name
     * @param absentType a type that is left out, because this response denies it
     */
    int appendNsec(
            LookupName name, int found, ChallengeRecords.@Nullable Owner challenges, int absentType, int ownerAt) {
        Zone zone = signed().zone();
        boolean hasChallenges = challenges != null && challenges.count() > 0;
        int flags = found == Zone.NONE ? 0 : zone.flags(found);
        types.clear();
        // A challenge hides the CNAME record of a wildcard.
        if (found != Zone.NONE && !(hasChallenges && (flags & Zone.ALIAS) != 0)) {
            addTypes(zone, found, absentType);
        }
        if (hasChallenges && (flags & Zone.CUT) == 0) {
            types.add(DnsRecordType.TXT.code());
        }
        types.add(DnssecTypes.RRSIG);
        types.add(DnssecTypes.NSEC);
        if (found == Zone.NONE && challenges == null) {
            types.add(DnssecTypes.NXNAME);
        }
        int nextOctets = NextName.write(name, zone.apexOctets(), (flags & Zone.CUT) != 0, next, 0);
        int dataOctets = nextOctets + types.octets();
        int from = response.at;
        if (!response.reserve(AnswerTemplateWriter.DATA_OFFSET + dataOctets)) {
            return 0;
        }
        int ttlSeconds = zone.ttlSeconds(zone.negative()); // RFC 9077
        response.setU16(from, 0xC000 | ownerAt);
        response.setU16(from + 2, DnssecTypes.NSEC);
        response.setU16(from + 4, CLASS_IN);
        response.setU32(from + AnswerTemplateWriter.TTL_OFFSET, ttlSeconds);
        int data = from + AnswerTemplateWriter.DATA_OFFSET;
        response.setU16(data - 2, dataOctets);
        System.arraycopy(next, 0, response.out, data, nextOctets);
        types.write(response.out, data + nextOctets);
        return 1 + signVariant(from, found, synthesized, response.out, from + 2, response.at);
    }

    private void addTypes(Zone zone, int node, int absentType) {
        int template = zone.firstTemplate(node);
        for (int left = zone.templateCount(node); left > 0; left--) {
            int type = zone.type(template);
            types.add(type == Zone.REFERRAL ? DnsRecordType.NS.code() : type);
            template = zone.nextTemplate(template);
        }
        if ((zone.flags(node) & Zone.HOST) != 0) {
            addAddressType(zone, node, DnsRecordType.A, absentType);
            addAddressType(zone, node, DnsRecordType.AAAA, absentType);
        }
        List<SignedZone.KeyRecords> keys = signed().keyRecords();
        for (int i = 0; node == zone.apexNode() && i < keys.size(); i++) {
            types.add(keys.get(i).set().type());
        }
    }

    private void addAddressType(Zone zone, int node, DnsRecordType type, int absentType) {
        if (type.code() != absentType && signed().hostHas(zone.host(node), type)) {
            types.add(type.code());
        }
    }

    /** Returns null if the response has all its signatures. */
    @Nullable
    PendingResponse pending(int length) {
        if (gaps.isEmpty()) {
            return null;
        }
        byte[] message = Arrays.copyOfRange(response.out, response.message, response.message + length);
        return new PendingResponse(message, signed(), gaps, isUrgent);
    }

    private SignedZone signed() {
        return Objects.requireNonNull(signed, "begin comes first");
    }
}
