package io.headgate.ratelimit.share;

import io.headgate.ratelimit.share.ShareDivider.Node;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits how often the divider writes grants. A grant is always written whole, so the large ones also share a budget,
 * which bounds the load on the store while keys come and go. Sans-I/O; confined to one thread.
 */
final class GrantPacer {
    /** The minimum interval between two grants to one node. */
    private static final long PACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The cost of one listed key. The budget amounts to about 500 kB a second. */
    private static final long NANOS_PER_PART = TimeUnit.SECONDS.toNanos(1) / 12_000;

    /** The cost of one yielded key. For these, the budget amounts to about 2 MB a second. */
    private static final long NANOS_PER_YIELDED_KEY = NANOS_PER_PART / 16;

    /** The budget that may be spent in advance, so that an isolated change is not delayed. */
    private static final long CREDIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<String, Long> grantedNanos = new HashMap<>();

    /** The time at which the budget has paid for all grants; null before the first. */
    private @Nullable Long paidNanos;

    boolean isDue(String name, Node node, Map<String, LimitShare> shares, long nowNanos) {
        Long last = grantedNanos.get(name);
        return (last == null || nowNanos - last >= PACE_NANOS)
                && (!node.hasValidShare()
                        || costNanos(shares.values()) == 0
                        || debtNanos(nowNanos) <= CREDIT_NANOS
                        || changesDefaults(node.given(), shares));
    }

    /** A new node or limit serves no client until such grants are written, so they do not wait for the budget. */
    private static boolean changesDefaults(ShareGrant given, Map<String, LimitShare> shares) {
        return shares.entrySet().stream().anyMatch(entry -> {
            LimitShare last = given.limits().get(entry.getKey());
            LimitShare next = entry.getValue();
            return last == null
                    || !last.floor().equals(next.floor())
                    || !last.rest().equals(next.rest());
        });
    }

    void granted(String name, Node node, Collection<LimitShare> shares, long nowNanos) {
        // A node's first version is empty while others hold its part, so the second one must not wait.
        if (node.hasValidShare()) {
            grantedNanos.put(name, nowNanos);
            paidNanos = nowNanos + debtNanos(nowNanos) + costNanos(shares);
        }
    }

    void retain(Set<String> names) {
        grantedNanos.keySet().retainAll(names);
    }

    private long debtNanos(long nowNanos) {
        return paidNanos == null ? 0 : Math.max(0, paidNanos - nowNanos);
    }

    /** Returns the time until a set may change again. That rewrites all grants, and may take half of the budget. */
    static long batchNanos(YieldedKeys yielded, int nodes) {
        return Math.max(PACE_NANOS, 2 * NANOS_PER_YIELDED_KEY * yielded.size() * nodes);
    }

    private static long costNanos(Collection<LimitShare> shares) {
        return shares.stream()
                .mapToLong(share -> NANOS_PER_PART * Math.max(0, share.keys().size() - NegotiatedKeys.MIN_KEYS)
                        + NANOS_PER_YIELDED_KEY * share.yielded().size())
                .sum();
    }
}
