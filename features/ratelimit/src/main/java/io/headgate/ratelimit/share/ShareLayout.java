package io.headgate.ratelimit.share;

import static io.headgate.ratelimit.share.ShareFraction.WHOLE;

import io.headgate.ratelimit.share.ShareDivider.Limit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The target for each node's default part of a limit: its leased part of every key that is not negotiated. Immutable.
 *
 * <p>Equal parts serve the most clients without negotiation. But a negotiated key has to be taken from every node that
 * has a large default part, so 1,000 keys on 500 nodes would take 500,000 entries in the grants. A <i>concentrated</i>
 * layout gives nearly everything to four holders, and only a base to the other nodes. A key then involves the holders
 * and the nodes that its clients use. This layout is chosen if an equal part is less than a token, and so serves no
 * client, or if a large fleet negotiates many keys.
 *
 * <p>The reserve is with nodes, and not with the divider, so that its tokens are refilled, saved and moved like all
 * others, and survive a change of the divider. A layout only sets targets: the bound does not depend on it.
 *
 * @param floor the target for each node's floor
 * @param leased the part of a key that the floors leave
 * @param base the part of every key that each node keeps in a concentrated layout
 * @param holders the positions of the nodes that split the remainder
 * @param defaults by position
 * @param isRecovering see {@link ReturningNodes#isRecovering}
 */
record ShareLayout(
        Limit limit,
        ShareFraction floor,
        ShareFraction leased,
        ShareFraction base,
        BitSet holders,
        List<ShareFraction> defaults,
        boolean isConcentrated,
        boolean isRecovering) {
    /** More holders lose fewer tokens with a node, but each lists every negotiated key. */
    private static final int HOLDERS = 4;

    /** Up to this many nodes always have equal parts. */
    private static final int SMALL_FLEET = 2 * HOLDERS;

    /** Up to this many nodes can all list 1,000 keys. */
    private static final int MEDIUM_FLEET = 64;

    /** The sum of all bases. Together with the floors, it leaves 95% of the rate to negotiate. */
    private static final long BASES = WHOLE / 100;

    /** The largest part of the burst that is spent on one token for each node. */
    private static final long MAX_BASE_TOKENS = WHOLE / 8 * 7;

    /** @param keys the number of keys that are negotiated or wait for it */
    static ShareLayout of(
            Limit limit,
            List<NodeShare> nodes,
            ShareFraction floor,
            ShareFraction leased,
            int keys,
            boolean isRecovering,
            @Nullable ShareLayout previous) {
        // The two processes of a handover split their node's part, so that the other nodes keep theirs.
        Map<String, Long> processes = nodes.stream()
                .filter(node -> node.node().isThere())
                .collect(Collectors.groupingBy(node -> DivisionRound.machine(node.name()), Collectors.counting()));
        boolean isConcentrated = shouldConcentrate(
                limit,
                isRecovering ? nodes.size() : processes.size(),
                keys,
                previous != null && previous.isConcentrated);
        Set<String> holding = isConcentrated ? chooseHolders(limit, processes.keySet()) : processes.keySet();
        ShareFraction base = isConcentrated
                ? base(limit, floor, nodes.size()).atMost(leased.dividedBy(nodes.size()))
                : ShareFraction.NONE;
        ShareFraction reserve = leased.minus(base.times(nodes.size()));
        var holders = new BitSet();
        List<ShareFraction> defaults = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            String machine = DivisionRound.machine(nodes.get(i).name());
            holders.set(i, nodes.get(i).node().isThere() && holding.contains(machine));
            defaults.add(
                    holders.get(i)
                            ? base.plus(reserve.dividedBy(holding.size() * processes.getOrDefault(machine, 1L)))
                            : base);
        }
        return new ShareLayout(limit, floor, leased, base, holders, defaults, isConcentrated, isRecovering);
    }

    /** The thresholds for the way back are lower, because each switch rewrites all grants. */
    private static boolean shouldConcentrate(Limit limit, int nodes, int keys, boolean isConcentrated) {
        if (nodes > SMALL_FLEET && nodes > limit.quotas().largestBurst()) {
            return true;
        }
        return isConcentrated
                ? nodes > MEDIUM_FLEET - SMALL_FLEET && keys > NegotiatedKeys.MIN_KEYS / 2
                : nodes > MEDIUM_FLEET && keys > NegotiatedKeys.MIN_KEYS;
    }

    /** Uses rendezvous hashing, so that a restarted holder gets back the part for which it has saved tokens. */
    private static Set<String> chooseHolders(Limit limit, Set<String> machines) {
        long seed = (long) limit.name().hashCode() << Integer.SIZE;
        return machines.stream()
                .sorted(Comparator.<String>comparingLong(name -> (seed ^ name.hashCode()) * 0x9e3779b97f4a7c15L)
                        .thenComparing(Comparator.naturalOrder()))
                .limit(HOLDERS)
                .collect(Collectors.toSet());
    }

    /** If the burst has no token for each node, the base is the smallest share that shows a node that it is known. */
    private static ShareFraction base(Limit limit, ShareFraction floor, int nodes) {
        long part = BASES / DivisionRound.slots(nodes);
        return limit.token() * nodes > MAX_BASE_TOKENS
                ? new ShareFraction(1, 0)
                : new ShareFraction(part, Math.max(part, limit.token() - floor.burst()));
    }

    /** Returns the part of a key that all leases together may grant. */
    ShareFraction leased(String key) {
        return limit.hasFloor(key) ? leased : new ShareFraction(WHOLE, WHOLE);
    }

    ShareFraction floor(String key) {
        return limit.hasFloor(key) ? floor : ShareFraction.NONE;
    }

    /** Returns the part of a key that the bases leave. */
    ShareFraction reserve(String key) {
        return leased(key).minus(base.times(defaults.size()));
    }

    /** Returns whether all nodes list a key. An override with a very small burst needs their bases too. */
    boolean involvesAllNodes(String key) {
        return !isConcentrated || (base.burst() > 0 && reserve(key).burst() < HOLDERS * limit.token(key));
    }
}
