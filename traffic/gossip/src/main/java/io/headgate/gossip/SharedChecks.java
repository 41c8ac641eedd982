package io.headgate.gossip;

import io.headgate.gossip.Gossip.Input;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/**
 * Decides which subjects a node checks, and which of its results it publishes by {@link Gossip}. Sans-I/O; confined to
 * the owner of the gossip, which passes the returned inputs on to it.
 *
 * <p>A node checks the subjects that are assigned to it, and those on which no peer has voted. It publishes only the
 * former. Otherwise each node would send its result to every other node whenever a subject is new or has lost its
 * checkers.
 *
 * <p>A node that is starting or isolated is assigned nearly all subjects, and would send them to each peer that
 * appears. In a large fleet, it publishes nothing until it reaches enough nodes. The missing nodes may be gone for
 * good, so a small group also publishes once its size is steady.
 */
public final class SharedChecks {
    /** Checks are reassigned when the membership has been stable for this long, or after the maximum delay. */
    private static final int STABLE_TICKS = 2;

    private static final int MAX_DELAY_TICKS = 20;

    /** The interval between reassignments while the set of subjects without votes may be changing. */
    private static final int REVIEW_TICKS = 50;

    /** A node publishes while it is assigned at most this multiple of its share in the complete fleet. */
    private static final int MAX_SHARE_FACTOR = 8;

    /** A node also publishes while its checks multiplied by the nodes are at most this many: about 1 MB to send. */
    private static final int SMALL_FLEET_FINDINGS = 30_000;

    /** A group is steady when its size has stayed within a factor of two for this long. */
    private static final int STEADY_TICKS = 100;

    private final String self;
    private final Gossip gossip;

    /** This node's results, whether published or not. */
    private Map<String, Boolean> results = new HashMap<>();

    private int checkCount;
    private boolean isPublishing = true;

    /** Whether this node checks subjects that are assigned to others. */
    private boolean checksForOthers;

    /** The value of {@link Gossip#abandonedCount} at the last reassignment. */
    private long abandonedCount;

    private CheckerAssignment assignment;

    /** The nodes of {@link #assignment}. */
    private SortedSet<String> nodes;

    /** The present nodes at the last tick. */
    private SortedSet<String> lastPresent;

    /** The number of present nodes when {@link #steadyTicks} was 0. */
    private int groupSize;

    private long steadyTicks;
    private long stableTicks;
    private long outdatedTicks;
    private long ticksSinceReassignment;

    public SharedChecks(String self, Gossip gossip) {
        this.self = self;
        this.gossip = gossip;
        nodes = gossip.present();
        lastPresent = nodes;
        assignment = new CheckerAssignment(self, nodes);
    }

    /**
     * Follows the membership. Must be called after each tick of the gossip.
     *
     * @return whether the owner has to call {@link #checks} for each subject again, and then {@link #checking}
     */
    public boolean tick() {
        SortedSet<String> present = gossip.present();
        stableTicks = present.equals(lastPresent) ? stableTicks + 1 : 0;
        lastPresent = present;
        followGroupSize(present.size());
        outdatedTicks = present.equals(nodes) ? 0 : outdatedTicks + 1;
        ticksSinceReassignment++;
        boolean needsReview = checksForOthers || abandonedCount != gossip.abandonedCount();
        boolean isDue = outdatedTicks > 0
                ? stableTicks >= STABLE_TICKS || outdatedTicks >= MAX_DELAY_TICKS
                : needsReview && ticksSinceReassignment >= REVIEW_TICKS;
        if (!isDue && isPublishing == mayPublish()) {
            return false;
        }
        nodes = present;
        assignment = new CheckerAssignment(self, present);
        isPublishing = mayPublish();
        checksForOthers = false;
        abandonedCount = gossip.abandonedCount();
        outdatedTicks = 0;
        ticksSinceReassignment = 0;
        return true;
    }

    private void followGroupSize(int size) {
        if (size > 1 && size <= 2 * groupSize && groupSize <= 2 * size) {
            steadyTicks++;
        } else {
            groupSize = size;
            steadyTicks = 0;
        }
    }

    /** Returns the nodes among which the checks are divided. */
    public SortedSet<String> nodes() {
        return nodes;
    }

    /** Returns whether this node must check a subject. */
    public boolean checks(String subject) {
        if (assignment.includes(subject)) {
            return true;
        }
        boolean isUnknown = gossip.opinion(subject, /* ownResult= */ null).isUp() == null;
        checksForOthers |= isUnknown;
        return isUnknown;
    }

    /** Sets the subjects that this node checks from now on, and forgets its results for all others. */
    public List<Input> checking(Set<String> subjects) {
        checkCount = subjects.size();
        isPublishing = mayPublish();
        Map<String, Boolean> kept = new HashMap<>();
        Set<String> withdrawn = new HashSet<>();
        List<Input> inputs = new ArrayList<>();
        results.forEach((subject, isUp) -> {
            boolean isChecked = subjects.contains(subject);
            if (isChecked) {
                kept.put(subject, isUp);
            }
            if (isChecked && publishes(subject)) {
                inputs.add(new Input.Found(subject, isUp));
            } else if (isPublished(subject)) {
                withdrawn.add(subject);
            }
        });
        results = kept;
        inputs.add(new Input.Withdrawn(withdrawn));
        return inputs;
    }

    /** Records a result of this node's check. */
    public List<Input> report(String subject, boolean isUp) {
        results.put(subject, isUp);
        return isPublished(subject) || publishes(subject) ? List.of(new Input.Found(subject, isUp)) : List.of();
    }

    /** Returns this node's result for a subject, and the votes of the present peers. */
    public HealthVotes votes(String subject) {
        return gossip.opinion(subject, results.get(subject));
    }

    private boolean isPublished(String subject) {
        return gossip.found(self, subject) != null;
    }

    private boolean publishes(String subject) {
        return isPublishing && assignment.includes(subject);
    }

    private boolean mayPublish() {
        return steadyTicks >= STEADY_TICKS
                || nodes.size() * MAX_SHARE_FACTOR >= gossip.nodeCount()
                || (long) checkCount * gossip.nodeCount() <= SMALL_FLEET_FINDINGS;
    }
}
