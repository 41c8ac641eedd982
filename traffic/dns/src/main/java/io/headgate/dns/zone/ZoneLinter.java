package io.headgate.dns.zone;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.wire.QueryParser;
import io.headgate.dns.wire.WireBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds records in valid DNS zones whose targets do not resolve. Such records are almost certainly mistakes, and only a
 * client would notice them.
 *
 * <p>What is looked at are the records as clients get them, so it does not matter what a zone was read from. What is in
 * none of the zones is taken to be there. Linear in the names of a zone. Confined to one thread.
 */
public final class ZoneLinter {
    /** So many of a zone are told; more nobody reads. */
    static final int MAX_FINDINGS = 1_000;

    /** The types of records that lead to another name, and where in their data it stands. */
    private static final Map<DnsRecordType, Integer> LEADING = new EnumMap<>(Map.of(
            DnsRecordType.NS, 0,
            DnsRecordType.CNAME, 0,
            DnsRecordType.PTR, 0,
            DnsRecordType.MX, 2,
            DnsRecordType.SRV, 6,
            DnsRecordType.HTTPS, 2,
            DnsRecordType.SVCB, 2));

    private static final int POINTER = 0xC000;

    /** Of the label {@code *} with its length. */
    private static final int WILDCARD_OCTETS = 2;

    /** What is wrong with where a record leads. */
    public enum Kind {
        /** Aliases that follow one another without an end. */
        ENDLESS,
        /** Nothing is there, or not what the record needs. */
        MISSING,
        /** Only the name server itself could say its address. */
        WITHOUT_GLUE,
        /**
         * The name is whole, and would be in the zone if it were not. For authors who can have taken it for a name
         * below the zone; whoever has written its last dot cannot.
         */
        WHOLE
    }

    /**
     * A record that leads nowhere.
     *
     * @param owner whose record it is
     * @param target where it leads
     * @param message what is wrong and what is expected
     */
    public record Finding(DnsName owner, DnsRecordType type, DnsName target, Kind kind, String message) {}

    /** A name's place among all zones. */
    private record Place(Zone zone, int node) {
        int flags() {
            return zone.flags(node);
        }
    }

    private final ZoneSet zones;
    private final LookupName lookup = new LookupName();

    /** An answer with the records that are looked at. */
    private final byte[] message = new byte[QueryParser.MAX_MESSAGE_OCTETS];

    private List<Finding> findings = new ArrayList<>();

    /** @param zones all that are served together */
    public ZoneLinter(ZoneSet zones) {
        this.zones = zones;
    }

    /** What is to be said of one of the zones, in no order; at most 1,000 findings. */
    public List<Finding> of(Zone zone) {
        findings = new ArrayList<>();
        zone.forEachNode(node -> {
            if ((zone.flags(node) & Zone.OCCLUDED) != 0) {
                return;
            }
            if ((zone.flags(node) & Zone.CUT) != 0) {
                look(new Place(zone, node), DnsRecordType.NS, zone.template(node, Zone.REFERRAL));
                return;
            }
            for (DnsRecordType type : LEADING.keySet()) {
                int template = zone.template(node, type.code());
                if (template != Zone.NONE) {
                    look(new Place(zone, node), type, template);
                }
            }
        });
        return findings;
    }

    /** Answers a question for the name with the template, and looks at where its records lead. */
    private void look(Place place, DnsRecordType type, int template) {
        if (findings.size() >= MAX_FINDINGS) {
            return;
        }
        Zone zone = place.zone();
        byte[] apex = zone.apex().toWire();
        int apexAt =
                QueryParser.HEADER_OCTETS + zone.copyNameBeforeApex(place.node(), message, QueryParser.HEADER_OCTETS);
        System.arraycopy(apex, 0, message, apexAt, apex.length);
        int at = apexAt + apex.length;
        zone.write(template, message, /* message= */ 0, at, /* skip= */ 0, QueryParser.HEADER_OCTETS, apexAt);

        DnsName owner = name(QueryParser.HEADER_OCTETS);
        var targets = new ArrayList<DnsName>();
        Set<DnsName> glue = zone.glue(template) == 0 ? Set.of() : new HashSet<>();
        for (int record = 0; record < zone.records(template) + zone.glue(template); record++) {
            int behindOwner = behindName(at);
            int data = behindOwner + 10;
            if (record < zone.records(template)) {
                targets.add(name(data + LEADING.getOrDefault(type, 0)));
            } else {
                glue.add(name(at));
            }
            at = data + u16(behindOwner + 8);
        }
        targets.forEach(target -> judge(place, owner, type, target, glue));
    }

    private DnsName name(int from) {
        var name = new WireBuffer(DnsName.MAX_OCTETS);
        int at = from;
        while (message[at] != 0) {
            if (message[at] < 0) {
                at = u16(at) - POINTER;
            } else {
                name.bytes(message, at, 1 + message[at]);
                at += 1 + message[at];
            }
        }
        name.u8(0);
        return DnsName.ofWire(name.toByteArray(), 0, name.length());
    }

    private int behindName(int from) {
        int at = from;
        while (message[at] > 0) {
            at += 1 + message[at];
        }
        return message[at] == 0 ? at + 1 : at + 2;
    }

    private int u16(int at) {
        return (message[at] & 0xFF) << 8 | (message[at + 1] & 0xFF);
    }

    private void judge(Place place, DnsName owner, DnsRecordType type, DnsName written, Set<DnsName> glue) {
        DnsName target = type == DnsRecordType.HTTPS && written.isRoot() ? owner : written;
        if (target.isRoot()) {
            return; // it says that there is no such service
        }
        Zone zone = zoneOf(target);
        if (zone == null) {
            takenForBelow(place.zone(), owner, type, target);
            return;
        }
        int node = zone.find(lookup);
        if (node != Zone.NONE && zone.redirects(node, lookup)) {
            return; // resolvers follow the DNAME
        }
        boolean isDelegation = type == DnsRecordType.NS && (place.flags() & Zone.CUT) != 0;
        if (isDelegation && zone == place.zone() && target.isWithin(owner)) {
            if (!glue.contains(target)) {
                found(
                        owner,
                        type,
                        written,
                        Kind.WITHOUT_GLUE,
                        target + " has no glue record, so resolvers cannot reach " + owner
                                + " at all. Add an A or AAAA record for " + target);
            }
        } else if (type == DnsRecordType.CNAME || type == DnsRecordType.PTR) {
            if (node == Zone.NONE || isEmpty(zone, node)) {
                String what = node == Zone.NONE ? " does not exist" : " has no records";
                found(owner, type, written, Kind.MISSING, target + what + ". Add records for it, or correct the name.");
            } else if (type == DnsRecordType.CNAME) {
                follow(place, owner, target, new Place(zone, node));
            }
        } else if (node == Zone.NONE || !leadsToAddress(zone, node)) {
            found(owner, type, written, Kind.MISSING, target + " has no address in the zone. Add an A or AAAA record.");
        }
    }

    /** The zone that a name belongs to; leaves the name in {@link #lookup}. */
    private @Nullable Zone zoneOf(DnsName name) {
        lookup.read(name.toWire(), 0, name.length());
        return zoneOfLookup();
    }

    private @Nullable Zone zoneOfLookup() {
        int slot = zones.find(lookup);
        return slot == ZoneSet.NONE ? null : zones.zone(slot);
    }

    private static boolean isEmpty(Zone zone, int node) {
        return (zone.flags(node) & Zone.HOST) == 0 && zone.firstTemplate(node) == Zone.NONE;
    }

    /** Whether clients are told an address, another name, or another server to ask. */
    private static boolean leadsToAddress(Zone zone, int node) {
        return (zone.flags(node) & (Zone.HOST | Zone.CUT | Zone.ALIAS)) != 0
                || zone.template(node, DnsRecordType.A.code()) != Zone.NONE
                || zone.template(node, DnsRecordType.AAAA.code()) != Zone.NONE;
    }

    /** Follows an alias to its end. A circle is told at each alias that is part of it, and at no other. */
    private void follow(Place place, DnsName owner, DnsName target, Place first) {
        var followed = new HashSet<Place>();
        for (Place next = first; next != null && (next.flags() & Zone.ALIAS) != 0; next = next(next)) {
            if (next.equals(place)) {
                found(
                        owner,
                        DnsRecordType.CNAME,
                        target,
                        Kind.ENDLESS,
                        "CNAME loop: " + target + " leads back to " + owner);
                return;
            }
            if (!followed.add(next)) {
                return;
            }
            if (followed.size() == Zone.MAX_ALIASES) {
                found(
                        owner,
                        DnsRecordType.CNAME,
                        target,
                        Kind.ENDLESS,
                        "the CNAME chain is longer than " + Zone.MAX_ALIASES
                                + " aliases. Shorten it, or resolvers will give up.");
                return;
            }
        }
    }

    private @Nullable Place next(Place alias) {
        alias.zone().readTarget(alias.zone().firstTemplate(alias.node()), lookup);
        Zone zone = zoneOfLookup();
        int node = zone == null ? Zone.NONE : zone.find(lookup);
        return zone == null || node == Zone.NONE ? null : new Place(zone, node);
    }

    /** Tells of a name in nobody's zone if there is one like it below this zone. */
    private void takenForBelow(Zone zone, DnsName owner, DnsRecordType type, DnsName target) {
        if (target.length() + zone.apexOctets() > DnsName.MAX_OCTETS) {
            return;
        }
        DnsName below = target.under(zone.apex());
        lookup.read(below.toWire(), 0, below.length());
        int node = zone.find(lookup);
        boolean isOfDelegation = type == DnsRecordType.NS && !owner.equals(zone.apex()) && below.isWithin(owner);
        if (isOfDelegation || (node != Zone.NONE && isMeant(zone, node, below))) {
            found(
                    owner,
                    type,
                    target,
                    Kind.WHOLE,
                    target + " contains a dot, so it is treated as fully qualified. Write " + below
                            + " for the name in this zone, or " + target + " with the trailing dot to confirm.");
        }
    }

    /**
     * Whether the node has the very name, or is a wildcard for some names; one for all of the zone would fit any name.
     */
    private static boolean isMeant(Zone zone, int node, DnsName name) {
        int octets = zone.nameOctets(node);
        boolean isOfSome = (zone.flags(node) & Zone.CUT) == 0 && octets > zone.apexOctets() + WILDCARD_OCTETS;
        return octets == name.length() || isOfSome;
    }

    private void found(DnsName owner, DnsRecordType type, DnsName target, Kind kind, String message) {
        findings.add(new Finding(owner, type, target, kind, message));
    }
}
