package io.headgate.ratelimit.share;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * One node's share of one global rate limit. Each key of the limit, such as each client, has its own bucket on each
 * node, and the share sets that bucket's size and rate. Immutable.
 *
 * @param floor the part of every key that the node keeps without a lease
 * @param rest the leased part of each key that is not in {@code keys}, in addition to the floor
 * @param keys the leased parts of the negotiated keys, in addition to the floor
 */
public record LimitShare(ShareFraction floor, ShareFraction rest, SortedMap<String, ShareFraction> keys) {
    static final LimitShare NOTHING =
            new LimitShare(ShareFraction.NONE, ShareFraction.NONE, Collections.emptySortedMap());

    public LimitShare {
        keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    }

    /** Returns the leased part of a key, without the floor. */
    public ShareFraction leased(String key) {
        return keys.getOrDefault(key, rest);
    }

    LongStream negotiatedKeys() {
        return keys.keySet().stream().mapToLong(GlobalLimit::key);
    }

    /** Returns the share that remains after the lease expires. */
    LimitShare withoutLease() {
        return new LimitShare(floor, ShareFraction.NONE, Collections.emptySortedMap());
    }

    LimitShare withoutFloor() {
        return new LimitShare(ShareFraction.NONE, rest, keys);
    }

    /** Omits the parts that {@code next} covers. The maximum of the result and {@code next} still covers this share. */
    LimitShare beyond(LimitShare next) {
        if (!next.rest.covers(rest)) {
            return this;
        }
        SortedMap<String, ShareFraction> larger = new TreeMap<>(most(next).keys);
        larger.entrySet().removeIf(entry -> next.leased(entry.getKey()).covers(entry.getValue()));
        return new LimitShare(floor, ShareFraction.NONE, larger);
    }

    /** Returns the maximum of each part, which bounds a node that may be using either share. */
    LimitShare most(LimitShare other) {
        SortedMap<String, ShareFraction> most = new TreeMap<>(keys);
        most.replaceAll((key, part) -> part.most(other.leased(key)));
        other.keys.forEach((key, part) -> most.put(key, part.most(leased(key))));
        return new LimitShare(floor.most(other.floor), rest.most(other.rest), most);
    }
}
