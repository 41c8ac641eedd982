package io.headgate.gossip;

import org.jspecify.annotations.Nullable;

/**
 * The live nodes' observations of whether one subject is up: this node's own, and the counts of the others.
 *
 * @param own what this node has found; null for nothing
 * @param othersUp how many others have found it up
 * @param othersDown how many others have found it down
 */
public record HealthVotes(@Nullable Boolean own, int othersUp, int othersDown) {
    /** What this node has seen itself is what it would meet: it counts as much as two others. */
    private static final int OWN_WEIGHT = 2;

    /**
     * Whether most say that it is up, or if there are as many of both, this node; null if nobody has found anything.
     */
    public @Nullable Boolean isUp() {
        int up = othersUp + (own != null && own ? OWN_WEIGHT : 0);
        int down = othersDown + (own != null && !own ? OWN_WEIGHT : 0);
        if (up != down) {
            return up > down;
        }
        return (own != null || up == 0) ? own : Boolean.TRUE;
    }
}
