package io.headgate.limit;

/**
 * Decides by priority which requests are admitted when a limit is too small for all of them. Immutable.
 *
 * <p>Requests have a rank: 0 is the most important. Each rank leaves a tenth of the limit free for each rank above it
 * that is in use, so whoever is more important finds room although others would fill the limit. Nothing is lost by
 * that: what an important request takes of the free part, the next unimportant one does not get. A queue that serves
 * the important first would need no free part, but it only decides about those that may wait.
 *
 * <p>So a flood of important requests would leave nothing to the others. Therefore each rank below the first has a
 * least share, up to which it competes like the first.
 *
 * <p>Worked number: of 100 at a time, with ranks 1 and 3 in use and a least share of 5%, rank 1 may have all 100.
 * Rank 3 is let through while fewer than 90 are there, and in any case while it has fewer than 5 of them and one is
 * free.
 *
 * @param ranks those in use: bit {@code 1 << rank} is set
 * @param leastShare of a limit, {@code 0..1}; 0: important requests may displace the others for as long as they come
 */
public record PriorityPolicy(int ranks, double leastShare) {
    /** How many ranks there are. */
    public static final int RANKS = 4;

    /** All requests are alike. */
    public static final PriorityPolicy NONE = new PriorityPolicy(0, 0);

    /** Each rank leaves one part of so many for each above it: enough for those that come while others are answered. */
    private static final int PARTS = 10;

    public PriorityPolicy {
        if (ranks < 0 || ranks >= 1 << RANKS) {
            throw new IllegalArgumentException("ranks: " + ranks + " (expected: a bit for each of " + RANKS + ")");
        }
        if (!(leastShare >= 0 && leastShare <= 1)) {
            throw new IllegalArgumentException("leastShare: " + leastShare + " (expected: 0..1)");
        }
    }

    /** How many ranks above one are in use. */
    private int above(int rank) {
        return Integer.bitCount(ranks & ((1 << rank) - 1));
    }

    /** The part of a limit that a rank leaves free, {@code 0..0.3}. */
    public double leftFree(int rank) {
        return (double) above(rank) / PARTS;
    }

    /** How many of {@code most} there may be already with the next one of a rank; at least 1. */
    int most(int rank, int most) {
        return Math.max(1, most - Math.ceilDiv(above(rank) * most, PARTS));
    }

    /** How many of {@code most} a rank may have whoever else comes. */
    int least(int rank, int most) {
        return above(rank) == 0 ? 0 : (int) Math.ceil(leastShare * most);
    }
}
