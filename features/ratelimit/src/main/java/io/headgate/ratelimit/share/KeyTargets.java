package io.headgate.ratelimit.share;

import static io.headgate.ratelimit.share.ShareFraction.WHOLE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Computes the max-min fair parts of one negotiated key for the nodes that it involves. The current parts stay unless a
 * node with unmet demand would gain noticeably. Sans-I/O; used once.
 */
final class KeyTargets {
    /** The smallest gain for which shares are moved to a node. */
    private static final long MIN_GAIN = WHOLE / 200;

    /** The most nodes among which a key stays divided while its clients pause at some of them. */
    private static final int MAX_RETAINED = 8;

    private final String key;
    private final ShareLayout layout;
    private final List<NodeShare> nodes;
    private final int[] positions;
    private final long token;
    private final boolean involvesAllNodes;

    /** @param positions the position of each of these nodes in the layout */
    KeyTargets(String key, ShareLayout layout, List<NodeShare> nodes, int[] positions, boolean involvesAllNodes) {
        this.key = key;
        this.layout = layout;
        this.nodes = nodes;
        this.positions = positions;
        this.involvesAllNodes = involvesAllNodes;
        token = layout.limit().token(key);
    }

    List<ShareFraction> defaults() {
        return Arrays.stream(positions).mapToObj(layout.defaults()::get).toList();
    }

    List<ShareFraction> byDemand() {
        List<ShareFraction> current =
                nodes.stream().map(node -> node.current().leased(key)).toList();
        return involvesAllNodes
                ? divide(layout.leased(key), layout.floor(key), demands(), current)
                : divideReserve(
                        current.stream().map(part -> part.minus(layout.base())).toList());
    }

    /** Gives the whole reserve to the nodes that the key's clients use, so that no other grant follows their load. */
    private List<ShareFraction> divideReserve(List<ShareFraction> current) {
        long[] demands = demands();
        ShareFraction reserve = layout.reserve(key);
        int[] users = IntStream.range(0, demands.length)
                .filter(i -> demands[i] > 0 || isRecentUser(i, current.get(i)))
                .toArray();
        if (users.length > Math.clamp(reserve.burst() / token / 3, 1, MAX_RETAINED)) {
            users = Arrays.stream(users).filter(i -> demands[i] > 0).toArray();
        }
        if (users.length == 0) {
            return defaults();
        }
        List<ShareFraction> parts = divide(
                reserve,
                layout.floor(key).plus(layout.base()),
                Arrays.stream(users).mapToLong(i -> Math.max(1, demands[i])).toArray(),
                Arrays.stream(users).mapToObj(current::get).toList());
        var targets = new ArrayList<>(Collections.nCopies(nodes.size(), layout.base()));
        for (int i = 0; i < users.length; i++) {
            targets.set(users[i], layout.base().plus(parts.get(i)));
        }
        return targets;
    }

    private boolean isRecentUser(int node, ShareFraction part) {
        return part.burst() >= token && nodes.get(node).current().keys().containsKey(key);
    }

    /** A node at which a key has gone quiet yields its part at once if the key is busy elsewhere. */
    private long[] demands() {
        boolean isBusy = nodes.stream().anyMatch(node -> node.activity().busy().contains(key));
        return nodes.stream()
                .mapToLong(node -> isBusy && node.activity().quiet().contains(key)
                        ? 0
                        : node.wanted().getOrDefault(key, 0L))
                .toArray();
    }

    /** @param kept the part that each node has in addition to its part of {@code whole} */
    private List<ShareFraction> divide(
            ShareFraction whole, ShareFraction kept, long[] demands, List<ShareFraction> current) {
        long[] wanted = Arrays.stream(demands)
                .map(demand -> Math.max(0, Math.min(demand, WHOLE) - kept.rate()))
                .toArray();
        long[] rates = ShareRebalancer.fair(whole.rate(), wanted);
        boolean hasTokenForEach =
                Arrays.stream(demands).filter(demand -> demand > 0).count() * token <= whole.burst();
        boolean isSettled = fits(current, whole);
        for (int i = 0; i < rates.length && isSettled; i++) {
            ShareFraction part = current.get(i);
            long gain = Math.min(rates[i], wanted[i]) - part.rate();
            boolean lacksToken = hasTokenForEach && demands[i] > 0 && kept.burst() + part.burst() < token;
            // In a large fleet, a node's whole demand may be less than the minimum gain.
            isSettled = gain < MIN_GAIN && gain <= kept.rate() + part.rate() && !lacksToken;
        }
        if (isSettled) {
            return current;
        }
        // The rate that a node keeps needs room in the bucket too, but only at a node that uses it.
        long[] used = IntStream.range(0, rates.length)
                .mapToLong(i -> rates[i] + (demands[i] > 0 ? kept.rate() : 0))
                .toArray();
        return ShareFraction.zip(rates, ShareRebalancer.bursts(whole.burst(), used, demands, token));
    }

    /** Returns whether the parts leave room for the floor of a new node, and leave little of a reserve unassigned. */
    private boolean fits(List<ShareFraction> parts, ShareFraction whole) {
        ShareFraction sum = ShareFraction.sum(parts);
        return whole.covers(sum) && (involvesAllNodes || whole.dividedBy(50).covers(whole.minus(sum)));
    }
}
