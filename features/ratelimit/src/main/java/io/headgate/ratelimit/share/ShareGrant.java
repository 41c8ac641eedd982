package io.headgate.ratelimit.share;

import static java.util.Objects.requireNonNullElse;

import io.headgate.base.Json;
import io.headgate.store.Bytes;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The shares of the global rate limits that one node has been granted, in their stored form. Only the holder of the
 * leader lease writes them. Immutable.
 *
 * <p>A node adopts a grant when it receives it, which may be late, and then confirms the version. Until then it may use
 * earlier grants. The record includes their upper bound, so that a new divider accounts for them too.
 *
 * @param version 1 for the first grant, increased with each change
 * @param lease the node's lease for which {@code limits} are valid; under any other, only their floors are
 * @param limits the shares by limit name
 * @param before the maximum of the shares granted since the last confirmed version, which the node may use until it
 *     confirms this one. Limits and keys whose new share is at least as large are omitted; see {@link
 *     LimitShare#beyond}.
 * @param deliveries by limit; older releases do not write them
 * @param knowsYieldedKeys false if a divider of an older release wrote this grant
 */
public record ShareGrant(
        long version,
        long lease,
        SortedMap<String, LimitShare> limits,
        SortedMap<String, LimitShare> before,
        SortedMap<String, ShareDelivery> deliveries,
        Boolean knowsYieldedKeys) {
    /** The state of a node before its first grant. */
    public static final ShareGrant NOTHING = new ShareGrant(
            0, 0, Collections.emptySortedMap(), Collections.emptySortedMap(), Collections.emptySortedMap(), true);

    public ShareGrant {
        limits = Collections.unmodifiableSortedMap(new TreeMap<>(limits));
        before = Collections.unmodifiableSortedMap(new TreeMap<>(before));
        deliveries = requireNonNullElse(deliveries, Collections.emptySortedMap());
        knowsYieldedKeys = requireNonNullElse(knowsYieldedKeys, false);
    }

    static ShareGrant of(Bytes value) {
        return Json.read(value.toArray(), ShareGrant.class);
    }

    Bytes value() {
        return Bytes.of(Json.line(this));
    }

    public LimitShare limit(String name) {
        return limits.getOrDefault(name, LimitShare.NOTHING);
    }

    public ShareDelivery delivery(String name) {
        return deliveries.getOrDefault(name, ShareDelivery.NONE);
    }

    /**
     * Returns the largest share of a limit that the node may be using.
     *
     * @param confirmed the version that it has confirmed
     * @param with its current lease; 0 for none
     */
    LimitShare inUse(String name, long confirmed, long with) {
        LimitShare given = limit(name);
        LimitShare most = confirmed >= version ? given : given.including(before.getOrDefault(name, LimitShare.NOTHING));
        return with != 0 && with == lease ? most : most.withoutLease();
    }

    /**
     * Returns whether this grant may hand back parts that the node has yielded, and that other nodes still use. An
     * older divider assumes that the node has never given them up. Under a new lease, it grants only free parts.
     */
    boolean overlooksYieldedKeysOf(ShareGrant adopted) {
        return !knowsYieldedKeys
                && lease == adopted.lease
                && adopted.limits.values().stream()
                        .anyMatch(share -> !share.yielded().isEmpty());
    }

    /**
     * Returns whether an older divider has numbered this grant from a restored backup. A node ignores such a version,
     * and that divider takes the node's higher one for a confirmation.
     */
    boolean isNumberedBehind(ShareGrant adopted) {
        return !knowsYieldedKeys && version <= adopted.version && !equals(adopted);
    }

    /** Returns the next version, which records the earlier shares that the node may still be using. */
    ShareGrant followedBy(
            SortedMap<String, LimitShare> next, SortedMap<String, ShareDelivery> delivered, long confirmed, long with) {
        var names = new TreeSet<>(limits.keySet());
        names.addAll(before.keySet());
        SortedMap<String, LimitShare> still = new TreeMap<>();
        for (String name : names) {
            LimitShare used = inUse(name, confirmed, with);
            LimitShare given = next.getOrDefault(name, LimitShare.NOTHING);
            if (!given.most(used).equals(given)) {
                still.put(name, used.beyond(given));
            }
        }
        // A node ignores versions up to its own, which the store may have lost.
        return new ShareGrant(Math.max(version, confirmed) + 1, with, next, still, delivered, true);
    }
}
