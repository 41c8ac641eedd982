package io.headgate.ratelimit.share;

import static java.util.Objects.requireNonNullElse;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * One node's share of one global rate limit. Each key of the limit, such as each client, has its own bucket on each
 * node, and the share sets that bucket's size and rate. Immutable.
 *
 * @param floor the part of every key that the node keeps without a lease
 * @param rest the leased part of each key that is not in {@code keys} or {@code yielded}, in addition to the floor
 * @param keys the leased parts of the negotiated keys, in addition to the floor
 * @param yielded the keys that have only the floor, unless they are in {@code keys}; older releases ignore them
 */
public record LimitShare(
        ShareFraction floor, ShareFraction rest, SortedMap<String, ShareFraction> keys, YieldedKeys yielded) {
    static final LimitShare NOTHING =
            new LimitShare(ShareFraction.NONE, ShareFraction.NONE, Collections.emptySortedMap());

    public LimitShare {
        keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
        yielded = requireNonNullElse(yielded, YieldedKeys.NONE);
    }

    /** Creates a share that yields no keys. */
    public LimitShare(ShareFraction floor, ShareFraction rest, SortedMap<String, ShareFraction> keys) {
        this(floor, rest, keys, YieldedKeys.NONE);
    }

    /** Returns the leased part of a key, without the floor. */
    public ShareFraction leased(String key) {
        return keys.getOrDefault(key, unlisted(key));
    }

    /** Returns the leased part that a key has without an entry in {@link #keys}. */
    ShareFraction unlisted(String key) {
        return yielded.contains(key) ? ShareFraction.NONE : rest;
    }

    LongStream negotiatedKeys() {
        return LongStream.concat(
                keys.keySet().stream().mapToLong(GlobalLimit::key).filter(key -> !yielded.contains(key)),
                yielded.keys());
    }

    /** Returns the share that remains after the lease expires. */
    LimitShare withoutLease() {
        return new LimitShare(floor, ShareFraction.NONE, Collections.emptySortedMap());
    }

    LimitShare withoutFloor() {
        return new LimitShare(ShareFraction.NONE, rest, keys, yielded);
    }

    /**
     * Omits the parts that {@code next} covers. The result is only for {@link #including}: its set holds the keys that
     * {@code next} newly yields, because a second whole set would double the size of the grant.
     */
    LimitShare beyond(LimitShare next) {
        if (!next.rest.covers(rest) || !next.yielded.equals(yielded)) {
            return new LimitShare(floor, rest, keys, next.yielded.without(yielded));
        }
        SortedMap<String, ShareFraction> larger = new TreeMap<>(most(next).keys);
        larger.entrySet().removeIf(entry -> next.leased(entry.getKey()).covers(entry.getValue()));
        return new LimitShare(floor, ShareFraction.NONE, larger);
    }

    /** Returns a bound for this share and an earlier one, of which {@link #beyond} has left {@code excess}. */
    LimitShare including(LimitShare excess) {
        return most(new LimitShare(excess.floor, excess.rest, excess.keys, yielded.without(excess.yielded)));
    }

    /** Returns a bound for a node that may be using either share. It is exact if both yield the same keys. */
    LimitShare most(LimitShare other) {
        SortedMap<String, ShareFraction> most = new TreeMap<>(keys);
        most.replaceAll((key, part) -> part.most(other.leased(key)));
        other.keys.forEach((key, part) -> most.put(key, part.most(leased(key))));
        boolean staysYielded = other.rest.equals(ShareFraction.NONE) || other.yielded.equals(yielded);
        return new LimitShare(
                floor.most(other.floor),
                rest.most(other.rest),
                most,
                staysYielded ? yielded : yielded.intersection(other.yielded));
    }
}
