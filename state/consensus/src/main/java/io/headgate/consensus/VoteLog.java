package io.headgate.consensus;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory log of votes after the compaction point. It is a ring buffer indexed by slot, so the normal case needs
 * no search and no copying. Confined to its {@link Paxos} state machine.
 */
final class VoteLog {
    private static final int MIN_SLOTS = 64;

    /** Indexed by the low bits of the slot. The length is a power of two. */
    private @Nullable Vote[] ring = new Vote[MIN_SLOTS];

    private long compactedThrough;

    /** The last slot with a vote; {@link #compactedThrough} if there is none. */
    private long last;

    /** All slots after the compaction point and up to this one hold entries that can be read. */
    private long intactThrough;

    /** No entry up to this slot has commands in memory. */
    private long evictedThrough;

    /** A start reads no entry up to this slot. At most {@link #evictedThrough}. */
    private long checkpointedThrough;

    /** The weight of the entries after {@link #checkpointedThrough}, evicted or not: a start reads them all. */
    private long bytes;

    VoteLog(long compactedThrough) {
        this.compactedThrough = compactedThrough;
        last = compactedThrough;
        intactThrough = compactedThrough;
    }

    long compactedThrough() {
        return compactedThrough;
    }

    long last() {
        return last;
    }

    long intactThrough() {
        return intactThrough;
    }

    /** Returns the number of slots from the compaction point to the last vote. */
    long slots() {
        return last - compactedThrough;
    }

    long bytes() {
        return bytes;
    }

    /** The vote in a slot after the compaction point, null if there is none. */
    @Nullable
    Vote get(long slot) {
        return slot > last ? null : ring[index(slot)];
    }

    /** Returns the entry in a slot, or throws if the slot has no readable entry. */
    LogEntry entry(long slot) {
        if (slot > compactedThrough && get(slot) instanceof LogEntry entry) {
            return entry;
        }
        throw new IllegalStateException(
                "slot " + slot + ": no entry (expected: one in " + (compactedThrough + 1) + ".." + intactThrough + ")");
    }

    /** Stores a vote, replacing any previous vote in its slot. */
    void set(Vote vote) {
        long slot = vote.slot();
        if (slot <= compactedThrough) {
            throw new IllegalStateException("slot " + slot + " (expected: after " + compactedThrough + ")");
        }
        if (slot - compactedThrough > ring.length) {
            grow(slot - compactedThrough);
        }
        if (slot <= last) {
            bytes -= weight(ring[index(slot)]);
        }
        ring[index(slot)] = vote;
        bytes += weight(vote);
        last = Math.max(last, slot);
        if (vote instanceof FaultyVote) {
            intactThrough = Math.min(intactThrough, slot - 1);
        }
        advanceIntact();
    }

    /** Discards the votes, from a slot on, whose ballot is lower than {@code below}. */
    void dropDead(long from, Ballot below) {
        for (long slot = Math.max(from, compactedThrough + 1); slot <= last; slot++) {
            Vote vote = ring[index(slot)];
            if (vote != null && below.isAbove(vote.ballot())) {
                clear(slot);
                intactThrough = Math.min(intactThrough, slot - 1);
            }
        }
        while (last > compactedThrough && ring[index(last)] == null) {
            last--;
        }
    }

    /** Discards all votes through a slot, which may be beyond the last vote. */
    void compact(long through) {
        for (long slot = compactedThrough + 1; slot <= Math.min(through, last); slot++) {
            clear(slot);
        }
        compactedThrough = Math.max(compactedThrough, through);
        last = Math.max(last, compactedThrough);
        intactThrough = Math.max(intactThrough, compactedThrough);
        advanceIntact();
    }

    /** Evicts the commands of the chosen entries through a slot. Memberships stay, because the protocol reads them. */
    void evict(long through) {
        for (long slot = Math.max(evictedThrough, compactedThrough) + 1; slot <= through; slot++) {
            LogEntry entry = entry(slot);
            if (entry.kind() == EntryKind.COMMANDS) {
                ring[index(slot)] = new LogEntry(
                        slot, entry.ballot(), entry.kind(), entry.payload().evicted());
            }
        }
        evictedThrough = Math.max(evictedThrough, through);
    }

    /** Fills an empty log with evicted entries that a checkpoint covers. */
    void retain(List<LogEntry> entries) {
        evictedThrough = compactedThrough + entries.size();
        checkpointedThrough = evictedThrough;
        entries.forEach(this::set);
    }

    /** Stops counting the evicted entries up to a slot. */
    void checkpointed(long through) {
        long end = Math.min(through, evictedThrough);
        for (long slot = Math.max(checkpointedThrough, compactedThrough) + 1; slot <= end; slot++) {
            bytes -= weight(ring[index(slot)]);
        }
        checkpointedThrough = Math.max(checkpointedThrough, end);
    }

    /** The first slot whose entry cannot be read, 0 if there is none. */
    long firstFaulty() {
        for (long slot = intactThrough + 1; slot <= last; slot++) {
            if (ring[index(slot)] instanceof FaultyVote) {
                return slot;
            }
        }
        return 0;
    }

    private void clear(long slot) {
        bytes -= weight(ring[index(slot)]);
        ring[index(slot)] = null;
    }

    private void advanceIntact() {
        while (intactThrough < last && ring[index(intactThrough + 1)] instanceof LogEntry) {
            intactThrough++;
        }
    }

    private void grow(long slots) {
        int length = ring.length;
        while (length < slots) {
            length *= 2;
        }
        @Nullable Vote[] larger = new Vote[length];
        for (long slot = compactedThrough + 1; slot <= last; slot++) {
            larger[(int) (slot & (length - 1))] = ring[index(slot)];
        }
        ring = larger;
    }

    private int index(long slot) {
        return (int) (slot & (ring.length - 1));
    }

    private int weight(@Nullable Vote vote) {
        return vote instanceof LogEntry entry && entry.slot() > checkpointedThrough ? entry.weightBytes() : 0;
    }
}
