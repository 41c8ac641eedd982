package io.headgate.dns;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.zone.Zone;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * The time of the last query for each name and zone of a server, in a table of fixed size that is indexed by hash.
 * Names that share a slot share their time, so a name may seem more recently queried than it was, but never less.
 * Thread-safe.
 *
 * <p>A query counts for the owners of the records that answer it: a wildcard, a delegation, or each name in a chain of
 * aliases. Queries for random names therefore do not fill the table. All workers share it, and write a slot about once
 * per second, so that its cache line usually stays shared.
 */
public final class RecentQueries {
    private static final int SLOTS = 1 << 15;

    /** A tick is 1.07 s. */
    private static final int TICK_SHIFT = 30;

    // These set the slots of a wildcard and of a zone apart from that of the name.
    private static final int WILDCARD = 0x2A2A;
    private static final int ZONE = 0x5555;

    /** The tick of each slot's last query; 0 for none. */
    private final AtomicIntegerArray ticks = new AtomicIntegerArray(SLOTS);

    private final long startNanos;

    /** @param nowNanos monotonic, and not later than any query */
    public RecentQueries(long nowNanos) {
        startNanos = nowNanos;
    }

    private int tick(long nowNanos) {
        return (int) ((nowNanos - startNanos) >> TICK_SHIFT) + 1;
    }

    /** Notes that a node of a zone answers a name. Allocation-free. */
    void add(Zone zone, int node, LookupName name, long nowNanos) {
        boolean isWildcard = zone.isWildcard(node);
        // The owner is a suffix of the name, except for the two octets of a wildcard's first label.
        int suffixOctets = zone.nameOctets(node) - (isWildcard ? 2 : 0);
        int label = 0;
        while (name.length() - name.start(label) > suffixOctets) {
            label++;
        }
        int tick = tick(nowNanos);
        set(name.hash(label) ^ (isWildcard ? WILDCARD : 0), tick);
        set(zone.apexHash() ^ ZONE, tick);
    }

    private void set(int hash, int tick) {
        int slot = hash & (SLOTS - 1);
        if (ticks.getOpaque(slot) < tick) {
            ticks.setOpaque(slot, tick);
        }
    }

    /** Returns the seconds since the records of an owner were last queried; empty if they never were. */
    public OptionalLong secondsSinceName(DnsName owner, long nowNanos) {
        byte[] wire = owner.toWire();
        var name = new LookupName();
        name.read(wire, 0, wire.length);
        return secondsSince(owner.isWildcard() ? name.hash(1) ^ WILDCARD : name.hash(0), nowNanos);
    }

    /** Like {@link #secondsSinceName}, for any name that exists in a zone. */
    public OptionalLong secondsSinceZone(DnsName apex, long nowNanos) {
        return secondsSince(apex.hashCode() ^ ZONE, nowNanos);
    }

    private OptionalLong secondsSince(int hash, long nowNanos) {
        int last = ticks.get(hash & (SLOTS - 1));
        return last == 0
                ? OptionalLong.empty()
                : OptionalLong.of((Math.max(0L, tick(nowNanos) - last) << TICK_SHIFT) / 1_000_000_000);
    }
}
