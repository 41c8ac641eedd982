package io.headgate.balance;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Implements {@link BalancingPolicy.RoundRobin}: smooth weighted round robin, scheduled earliest deadline first.
 *
 * <p>Source: the Webster/Sainte-Laguë divisor method used as a schedule; Envoy's EDF scheduler is a relative. The
 * {@code k}-th turn (from 0) of an endpoint with weight {@code w} is due at {@code (2k + 1) / 2w}, the middle of the
 * {@code k}-th of {@code w} equal parts of the cycle. The earliest goes first; ties go round by position.
 *
 * <p>Exact: turns 0 to {@code w - 1} are due within the first cycle and all others later, so a cycle gives every
 * endpoint its weight, whatever the rounding, since {@code (2k + 1) / 2w} is never near a whole number. The naive ways:
 * serving each endpoint's turns in a row sends bursts; nginx's algorithm is as smooth but looks at every endpoint per
 * pick, while a heap costs {@code O(log n)}. Worked number: weights 5, 1, 1 give a a a b c a a.
 *
 * <p>Turns are scheduled in batches, so that taking one is a single atomic addition and all threads follow one order.
 * Usually a batch is the whole cycle and repeats. Otherwise the threads that find it used up compute the next one.
 *
 * <p>An endpoint that is blocked when its turn comes loses the turn, and does not catch up in a burst later.
 */
final class RoundRobinChooser implements EndpointChooser {
    /** The turns that one pick may lose before it scans: a heavy blocked endpoint has many turns to lose. */
    private static final int LOST_TURNS = 16;

    /** The turns of a batch, unless the cycle is shorter or the tier is larger. */
    private static final int BATCH_TURNS = 1024;

    private static final class Batch {
        private final int[] slots;

        /** By slot: the turns in this and all earlier batches. */
        private final long[] turns;

        private final AtomicLong taken = new AtomicLong();

        Batch(int[] slots, long[] turns) {
            this.slots = slots;
            this.turns = turns;
        }
    }

    /** By slot: the position behind the endpoint that was served last; decides ties. */
    private final int[] rank;

    private final boolean repeats;
    private final AtomicReference<Batch> batch;

    /** The slot that the last scan found. Read and written by any thread. */
    private volatile int scanned = -1;

    /** @param last the pool index of the endpoint behind which the first cycle starts */
    RoundRobinChooser(EndpointTier tier, int poolSize, int last) {
        rank = new int[tier.size()];
        long total = 0;
        int divisor = 0;
        for (int slot = 0; slot < rank.length; slot++) {
            rank[slot] = Math.floorMod(tier.index(slot) - last - 1, poolSize);
            total += tier.weight(slot);
            divisor = greatestCommonDivisor(tier.weight(slot), divisor);
        }
        long cycle = total / divisor;
        int length = (int) Math.min(cycle, Math.max(BATCH_TURNS, rank.length));
        repeats = length == cycle;
        batch = new AtomicReference<>(schedule(tier, new long[rank.length], length));
    }

    private static int greatestCommonDivisor(int a, int b) {
        return b == 0 ? a : greatestCommonDivisor(b, a % b);
    }

    /** Schedules the next {@code length} turns, and adds them to {@code turns}. */
    private Batch schedule(EndpointTier tier, long[] turns, int length) {
        PriorityQueue<Integer> due = new PriorityQueue<>(
                Comparator.<Integer>comparingDouble(slot -> (2 * turns[slot] + 1) / (2.0 * tier.weight(slot)))
                        .thenComparingInt(slot -> rank[slot]));
        for (int slot = 0; slot < rank.length; slot++) {
            due.add(slot);
        }
        int[] slots = new int[length];
        for (int i = 0; i < length; i++) {
            Integer slot = due.remove();
            slots[i] = slot;
            turns[slot]++;
            due.add(slot);
        }
        return new Batch(slots, turns);
    }

    @Override
    public int choose(EndpointTier tier, long hash, long randomBits, TriedEndpoints tried, long nowNanos) {
        if (rank.length == 1) {
            return tier.scan(0, tried);
        }
        for (int i = Math.min(rank.length, LOST_TURNS); i > 0; i--) {
            int slot = takeTurn(tier);
            if (!tier.blocked(slot, tried)) {
                return slot;
            }
        }
        int slot = tier.scan((scanned + 1) % rank.length, tried);
        if (slot >= 0) {
            scanned = slot;
        }
        return slot;
    }

    private int takeTurn(EndpointTier tier) {
        while (true) {
            Batch current = batch.get();
            long turn = current.taken.getAndIncrement();
            if (repeats || turn < current.slots.length) {
                return current.slots[(int) (turn % current.slots.length)];
            }
            batch.compareAndSet(current, schedule(tier, current.turns.clone(), current.slots.length));
        }
    }

    /** Returns the slot that had the last turn, or -1 before the first. */
    int lastSlot() {
        Batch current = batch.get();
        long taken = current.taken.get();
        return taken == 0 ? -1 : current.slots[(int) ((taken - 1) % current.slots.length)];
    }
}
