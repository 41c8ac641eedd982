package io.headgate.dns.transfer;

import io.headgate.dns.dnssec.RecordSigner;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.wire.RecordSet;
import io.headgate.dns.wire.WireBuffer;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneRecords;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The names of a compiled zone in canonical order (RFC 4034, section 6.1), and a digest of its records that does not
 * depend on the order in which they were written. Immutable. It takes four bytes for each name, plus the glue, and
 * some seconds to build for a million names.
 */
final class CanonicalZone {
    private final Zone zone;
    private final int[] nodes;

    /** The addresses at and below delegations, which the compiled zone keeps only in its referrals. */
    private final Map<DnsName, List<RecordSet>> glue = new HashMap<>();

    private final byte[] digest;

    CanonicalZone(Zone zone) {
        this.zone = zone;
        nodes = IntStream.iterate(zone.firstNode(), node -> node != Zone.NONE, zone::nextNode)
                .boxed()
                .sorted(new NodeOrder(zone))
                .mapToInt(Integer::intValue)
                .toArray();
        var records = new ZoneRecords(zone);
        for (int node : nodes) {
            if ((zone.flags(node) & Zone.CUT) != 0 && zone.template(node, Zone.REFERRAL) != Zone.NONE) {
                records.read(node, zone.template(node, Zone.REFERRAL)).stream()
                        .skip(1)
                        .forEach(this::addGlue);
            }
        }
        MessageDigest sha256 = sha256();
        for (int node : nodes) {
            update(sha256, sets(node, records));
        }
        digest = sha256.digest();
    }

    private void addGlue(RecordSet set) {
        if (isDelegated(set.owner())) {
            List<RecordSet> sets = glue.computeIfAbsent(set.owner(), _ -> new ArrayList<>(2));
            if (sets.stream().noneMatch(other -> other.type() == set.type())) {
                sets.add(set);
            }
        }
    }

    /** Returns whether a name is at or below a delegation. */
    boolean isDelegated(DnsName name) {
        int node = zone.find(lookup(name));
        return node != Zone.NONE && (zone.flags(node) & Zone.CUT) != 0;
    }

    static LookupName lookup(DnsName name) {
        var lookup = new LookupName();
        lookup.read(name.toWire(), 0, name.length());
        return lookup;
    }

    Zone zone() {
        return zone;
    }

    int size() {
        return nodes.length;
    }

    int node(int index) {
        return nodes[index];
    }

    /** Returns the RRsets that a node owns, in a new list. */
    List<RecordSet> sets(int node, ZoneRecords records) {
        List<RecordSet> sets = new ArrayList<>(2);
        int template = zone.firstTemplate(node);
        for (int left = zone.templateCount(node); left > 0; left--) {
            sets.add(records.read(node, template).getFirst());
            template = zone.nextTemplate(template);
        }
        if (!glue.isEmpty()) {
            sets.addAll(glue.getOrDefault(zone.name(node), List.of()));
        }
        return sets;
    }

    RecordSet soa() {
        int apex = zone.apexNode();
        return new ZoneRecords(zone)
                .read(apex, zone.template(apex, DnsRecordType.SOA.code()))
                .getFirst();
    }

    /** Returns a digest that has been fed these records. */
    MessageDigest beginDigest() {
        MessageDigest sha256 = sha256();
        sha256.update(digest);
        return sha256;
    }

    static void update(MessageDigest digest, Collection<RecordSet> sets) {
        var canonical = new WireBuffer(128);
        sets.stream()
                .sorted(Comparator.comparingInt(RecordSet::type))
                .forEachOrdered(set -> RecordSigner.appendCanonical(set, canonical));
        digest.update(canonical.array(), 0, canonical.length());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The order of {@link DnsName#compareTo}, without its allocations. A zone keeps its names in lower case. */
    private static final class NodeOrder implements Comparator<Integer> {
        private final Zone zone;
        private final byte[] left = new byte[DnsName.MAX_OCTETS];
        private final byte[] right = new byte[DnsName.MAX_OCTETS];
        private final int[] leftStarts = new int[DnsName.MAX_OCTETS];
        private final int[] rightStarts = new int[DnsName.MAX_OCTETS];

        NodeOrder(Zone zone) {
            this.zone = zone;
        }

        @Override
        public int compare(Integer first, Integer second) {
            int leftLabels = read(first, left, leftStarts);
            int rightLabels = read(second, right, rightStarts);
            while (leftLabels > 0 && rightLabels > 0) {
                int l = leftStarts[--leftLabels];
                int r = rightStarts[--rightLabels];
                int order = Arrays.compareUnsigned(left, l + 1, l + 1 + left[l], right, r + 1, r + 1 + right[r]);
                if (order != 0) {
                    return order;
                }
            }
            return leftLabels - rightLabels;
        }

        private int read(int node, byte[] name, int[] starts) {
            int labels = 0;
            for (int at = 0, end = zone.copyNameBeforeApex(node, name, 0); at < end; at += 1 + name[at]) {
                starts[labels++] = at;
            }
            return labels;
        }
    }
}
