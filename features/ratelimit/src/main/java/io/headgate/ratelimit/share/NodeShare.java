package io.headgate.ratelimit.share;

import io.headgate.ratelimit.share.ShareDivider.Node;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * The divider's view of one node's share of one limit. Immutable.
 *
 * @param last its last granted share, under any lease; nothing if the node is absent
 * @param inUse the most that it may be using
 * @param wanted its demand, by key
 */
record NodeShare(
        String name,
        Node node,
        LimitShare last,
        LimitShare inUse,
        SortedMap<String, Long> wanted,
        ShareActivity activity) {
    /** A key is hot at a node that is asked for this many times an equal part. */
    private static final int HOT_FACTOR = 4;

    static NodeShare of(String name, Node node, String limit) {
        return new NodeShare(
                name,
                node,
                node.isThere() ? node.given().limit(limit) : LimitShare.NOTHING,
                node.inUse(limit),
                node.demand().wanted(limit),
                node.demand().activity(limit));
    }

    /** Returns the last granted share, or nothing if it was granted under another lease. */
    LimitShare current() {
        return node.hasValidShare() ? last : LimitShare.NOTHING;
    }

    /** Returns whether the node has no default part, and none to be restored after an outage. */
    boolean isWaitingForShare() {
        return (node.isReturning() ? last : current()).rest().equals(ShareFraction.NONE);
    }

    boolean lists(String key) {
        return inUse.keys().containsKey(key) || last.keys().containsKey(key);
    }

    boolean needsMoreThanDefault(String key) {
        return wanted.getOrDefault(key, 0L)
                > inUse.floor().rate() + inUse.rest().rate();
    }

    /**
     * A run of requests is required, because a single one can exceed an equal part of a slow limit many times. The
     * node's own part is no measure, because it has none after a restart.
     */
    boolean isHot(String key, long presentNodes) {
        return activity.busy().contains(key)
                && wanted.getOrDefault(key, 0L) > HOT_FACTOR * ShareFraction.WHOLE / Math.max(1, presentNodes);
    }

    /** Returns whether the node runs an older release, and so has to list the keys that the others yield. */
    boolean ignoresYieldedKeys() {
        return node.isThere() && !node.demand().knowsYieldedKeys();
    }

    /** Returns whether both views have the same effect on a key that neither lists or wants. */
    boolean hasSameDefaults(NodeShare other) {
        return node.lease() == other.node.lease()
                && node.hasValidShare() == other.node.hasValidShare()
                && last.rest().equals(other.last.rest())
                && ignoresYieldedKeys() == other.ignoresYieldedKeys()
                && last.yielded().equals(other.last.yielded())
                && inUse.yielded().equals(other.inUse.yielded())
                && inUse.rest().equals(other.inUse.rest())
                && inUse.floor().equals(other.inUse.floor());
    }

    /** Returns the keys whose part or demand differs between the views. */
    Set<String> changedKeys(NodeShare other) {
        Set<String> changed = new HashSet<>();
        addDifferences(last.keys(), other.last.keys(), changed);
        addDifferences(inUse.keys(), other.inUse.keys(), changed);
        addDifferences(wanted, other.wanted, changed);
        for (String key : wanted.keySet()) {
            if (activity.busy().contains(key) != other.activity.busy().contains(key)
                    || activity.quiet().contains(key) != other.activity.quiet().contains(key)) {
                changed.add(key);
            }
        }
        return changed;
    }

    private static <V> void addDifferences(Map<String, V> one, Map<String, V> other, Set<String> changed) {
        if (one.equals(other)) {
            return;
        }
        Map<String, V> unmatched = new HashMap<>(other);
        one.forEach((key, value) -> {
            if (!value.equals(unmatched.remove(key))) {
                changed.add(key);
            }
        });
        changed.addAll(unmatched.keySet());
    }
}
