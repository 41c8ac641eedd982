package io.headgate.balance;

/**
 * Implements {@link BalancingPolicy.Maglev} consistent hashing. The table contains every endpoint that has a weight,
 * usable or not. A key whose endpoint is unusable goes to the first usable one in a sequence that depends only on its
 * slot: {@value #PROBES} more table lookups with the mixed slot number, then all endpoints in configured order, from a
 * start that also depends on the slot. So an endpoint that goes down moves only its own keys, evenly over the others,
 * and they return when it does. The sequence depends on the slot and not on the key so that the whole mapping can be
 * exported slot by slot, as the kernel needs it.
 */
final class MaglevChooser implements EndpointChooser {
    /** With half the endpoints down, 1 key in 512 needs more. */
    private static final int PROBES = 8;

    private final MaglevTable table;

    /** Pool index by backend number of the table. */
    private final int[] backends;

    MaglevChooser(MaglevTable table, int[] backends) {
        this.table = table;
        this.backends = backends;
    }

    @Override
    public int choose(EndpointTier tier, long hash, long randomBits, TriedEndpoints tried, long nowNanos) {
        int slot = tier.slotOf(backends[table.at(hash)]);
        if (slot >= 0 && !tier.blocked(slot, tried)) {
            return slot;
        }
        return probe(tier, hash, tried);
    }

    private int probe(EndpointTier tier, long hash, TriedEndpoints tried) {
        long key = table.slotOf(hash);
        for (int i = 0; i < PROBES; i++) {
            key = KeyHash.mix(key);
            int slot = tier.slotOf(backends[table.at(key)]);
            if (slot >= 0 && !tier.blocked(slot, tried)) {
                return slot;
            }
        }
        int backend = (int) Math.unsignedMultiplyHigh(KeyHash.mix(key), backends.length);
        for (int i = 0; i < backends.length; i++) {
            int slot = tier.slotOf(backends[backend]);
            if (slot >= 0 && !tier.blocked(slot, tried)) {
                return slot;
            }
            if (++backend == backends.length) {
                backend = 0;
            }
        }
        return -1;
    }
}
