package io.headgate.dns;

import static io.headgate.dns.zone.AnswerTemplateWriter.TTL_OFFSET;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.zone.AliasChain;
import io.headgate.dns.zone.AnswerTemplateWriter;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The TXT records of ACME's DNS-01 challenges (RFC 8555, section 8.4). They are served beside the zones, so that a
 * challenge recompiles none. Immutable; read by any thread.
 *
 * <p>They differ from records in a zone in one way: the names above a challenge do not hide a wildcard. By RFC 4592,
 * {@code _acme-challenge.shop.example.com} would make {@code shop.example.com} an empty non-terminal that {@code
 * *.example.com} no longer matches, and the site would have no address during each renewal. Here such a name keeps its
 * answers, and only NXDOMAIN becomes NODATA, because resolvers would otherwise not look below it (RFC 8020).
 */
final class ChallengeRecords {
    /** Short, so that a CA's resolver does not answer the next attempt with the value of the last one. */
    static final int TTL_SECONDS = 1;

    /** The longest string of a TXT record. A challenge's value has 43 characters. */
    private static final int MAX_VALUE_OCTETS = 255;

    private static final short CLASS_IN = 1;

    /** A name that has challenge records, or is above one that has. */
    static final class Owner {
        private final LookupName name;
        private final int count;

        /** The records in wire format, each with a compression pointer as its owner. */
        private final byte[] records;

        private Owner(DnsName name, Set<String> values) {
            this.name = lookup(name);
            count = values.size();
            var wire = ByteBuffer.allocate(values.stream()
                    .mapToInt(value -> AnswerTemplateWriter.DATA_OFFSET + 1 + value.length())
                    .sum());
            for (String value : values) {
                if (value.length() > MAX_VALUE_OCTETS) {
                    throw new IllegalArgumentException(
                            name + ": " + value.length() + " characters (expected: at most " + MAX_VALUE_OCTETS + ")");
                }
                wire.putShort((short) 0)
                        .putShort((short) DnsRecordType.TXT.code())
                        .putShort(CLASS_IN)
                        .putInt(TTL_SECONDS)
                        .putShort((short) (1 + value.length()))
                        .put((byte) value.length())
                        .put(value.getBytes(US_ASCII));
            }
            records = wire.array();
        }

        /** Returns the number of records; 0 for a name above a challenge. */
        int count() {
            return count;
        }

        /**
         * Appends the records to those of the zone from an index on, which get the same TTL: the records of a set must
         * not differ in it (RFC 2181, section 5.2). Returns whether they fit.
         *
         * @param ownerAt the offset of the name in the message
         */
        boolean write(ResponseSections response, int from, int ownerAt) {
            for (int record = from; record < response.at; ) {
                response.setU32(record + TTL_OFFSET, TTL_SECONDS);
                record = AnswerTemplateWriter.afterRecord(response.out, record);
            }
            return response.append(records, count, ownerAt);
        }
    }

    /** Open addressing, at most half full. */
    private final @Nullable Owner[] slots;

    private ChallengeRecords(Map<DnsName, Set<String>> values) {
        slots = new @Nullable Owner[Integer.highestOneBit(values.size()) * 4];
        values.forEach((name, its) -> {
            var owner = new Owner(name, its);
            int slot = owner.name.hash(0) & (slots.length - 1);
            while (slots[slot] != null) {
                slot = (slot + 1) & (slots.length - 1);
            }
            slots[slot] = owner;
        });
    }

    /**
     * Places each value where a resolver will look for it: at the end of the name's aliases within the zones.
     *
     * @return null if none of the names ends in the zones
     */
    static @Nullable ChallengeRecords of(Map<DnsName, ? extends Collection<String>> challenges, ZoneSet zones) {
        Map<DnsName, Set<String>> values = new HashMap<>();
        challenges.forEach((name, its) -> {
            DnsName owner = AliasChain.end(name, alias -> zoneOf(alias, zones));
            if (owner != null) {
                values.computeIfAbsent(owner, _ -> new LinkedHashSet<>()).addAll(its);
                for (DnsName above = owner; !above.isRoot(); above = above.parent()) {
                    values.putIfAbsent(above.parent(), new LinkedHashSet<>());
                }
            }
        });
        return values.isEmpty() ? null : new ChallengeRecords(values);
    }

    private static @Nullable Zone zoneOf(LookupName name, ZoneSet zones) {
        int slot = zones.find(name);
        return slot == ZoneSet.NONE ? null : zones.zone(slot);
    }

    private static LookupName lookup(DnsName name) {
        var lookup = new LookupName();
        lookup.read(name.toWire(), 0, name.length());
        return lookup;
    }

    /** Returns null if no challenge is at or below the name. Does not allocate. */
    @Nullable
    Owner find(LookupName name) {
        int mask = slots.length - 1;
        for (int slot = name.hash(0) & mask; ; slot = (slot + 1) & mask) {
            Owner owner = slots[slot];
            if (owner == null || owner.name.isSameAs(name)) {
                return owner;
            }
        }
    }
}
