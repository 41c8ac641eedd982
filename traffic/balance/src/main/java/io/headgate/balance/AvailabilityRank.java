package io.headgate.balance;

/** Ranks an endpoint that takes new work by its health: available, in doubt or down, best first. */
enum AvailabilityRank {
    /** It is healthy, and requests do not fail there. */
    AVAILABLE,
    /** Requests failed there although its checks pass, or there is no verdict yet. */
    IN_DOUBT,
    /** Its checks fail. */
    DOWN;

    /**
     * The worst rank that is used, so that the few of the best one are not overrun: as far down as it takes to have
     * enough, and to the last if there never are.
     *
     * @param available how many have that rank, and likewise {@code inDoubt}
     * @param known how many there usually are
     * @param enoughPercent share of {@code known} that is enough; one always is if that is 0
     */
    static AvailabilityRank reach(int available, int inDoubt, int known, int enoughPercent) {
        long enough = Math.max(1, Math.ceilDiv((long) known * enoughPercent, 100));
        if (available >= enough) {
            return AVAILABLE;
        }
        return available + inDoubt >= enough ? IN_DOUBT : DOWN;
    }
}
