package io.headgate.dns.zone;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.LookupName;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The zones of a DNS server. A name belongs to the zone with the longest apex that contains it. Immutable; read by any
 * thread. Changing one zone creates a new set without recompiling the others.
 */
public final class ZoneSet {
    public static final int NONE = -1;

    private final List<Zone> all;

    /** Open addressing, at most half full. */
    private final @Nullable Zone[] slots;

    /** The number of labels of the longest apex, {@link #NONE} without zones. */
    private final int mostLabels;

    private ZoneSet(Collection<Zone> zones) {
        all = List.copyOf(zones);
        slots = new @Nullable Zone[Integer.highestOneBit(Math.max(all.size(), 1)) * 4];
        int most = NONE;
        for (Zone zone : all) {
            int slot = zone.apex().hashCode() & (slots.length - 1);
            while (slots[slot] != null) {
                slot = (slot + 1) & (slots.length - 1);
            }
            slots[slot] = zone;
            most = Math.max(most, zone.apexLabels());
        }
        mostLabels = most;
    }

    /**
     * Puts zones together.
     *
     * @throws IllegalArgumentException if two have the same apex
     */
    public static ZoneSet of(Collection<Zone> zones) {
        var apexes = new HashSet<DnsName>();
        for (Zone zone : zones) {
            if (!apexes.add(zone.apex())) {
                throw new IllegalArgumentException("zone " + zone.apex() + ": defined twice");
            }
        }
        return new ZoneSet(zones);
    }

    /** The zones. */
    public List<Zone> zones() {
        return all;
    }

    /** The slot of the zone that a name is in, or {@link #NONE}. */
    public int find(LookupName name) {
        return find(name, 0);
    }

    /**
     * As {@link #find}, for a DS query. The DS records of a zone's apex belong to the parent (RFC 4035, section
     * 3.1.4.1), so the closest zone above it answers if this set has one. As in BIND and Knot, that holds even if
     * that zone does not delegate the name.
     */
    public int findForDs(LookupName name) {
        int above = find(name, 1);
        return above == NONE ? find(name, 0) : above;
    }

    private int find(LookupName name, int firstLabel) {
        int mask = slots.length - 1;
        for (int label = Math.max(name.labels() - mostLabels, firstLabel); label <= name.labels(); label++) {
            int slot = name.hash(label) & mask;
            for (Zone zone = slots[slot]; zone != null; zone = slots[slot]) {
                if (zone.isApex(name, label)) {
                    return slot;
                }
                slot = (slot + 1) & mask;
            }
        }
        return NONE;
    }

    public int slots() {
        return slots.length;
    }

    public @Nullable Zone zone(int slot) {
        return slots[slot];
    }
}
