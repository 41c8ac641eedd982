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

/**
 * The target for each node's default part of a limit: its leased part of every key that is not negotiated. Immutable.
 *
 * <p>Nodes have equal parts, unless these would be less than a token and so serve no client. A <i>concentrated</i>
 * layout then gives everything to four holders, and a negotiated key involves only them and the nodes that its clients
 * use. The layout never depends on the demand, so no client can change the default parts of another.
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

    /** The smallest share that shows a node that it is known. */
    private static final ShareFraction BASE = new ShareFraction(1, 0);

    static ShareLayout of(
            Limit limit, List<NodeShare> nodes, ShareFraction floor, ShareFraction leased, boolean isRecovering) {
        // The two processes of a handover split their node's part, so that the other nodes keep theirs.
        Map<String, Long> processes = nodes.stream()
                .filter(node -> node.node().isThere())
                .collect(Collectors.groupingBy(node -> DivisionRound.machine(node.name()), Collectors.counting()));
        // The grants of absent nodes are no evidence: they may date from a larger fleet.
        boolean wasConcentrated =
                nodes.stream().anyMatch(node -> node.last().rest().equals(BASE));
        int count = isRecovering && wasConcentrated ? nodes.size() : processes.size();
        boolean isConcentrated = count > SMALL_FLEET && count > limit.quotas().largestBurst();
        Set<String> holding = isConcentrated ? chooseHolders(limit, processes.keySet()) : processes.keySet();
        ShareFraction base = isConcentrated ? BASE : ShareFraction.NONE;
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

    /** Uses rendezvous hashing, so that a restarted holder gets back the part for which it has saved tokens. */
    private static Set<String> chooseHolders(Limit limit, Set<String> machines) {
        long seed = (long) limit.name().hashCode() << Integer.SIZE;
        return machines.stream()
                .sorted(Comparator.<String>comparingLong(name -> (seed ^ name.hashCode()) * 0x9e3779b97f4a7c15L)
                        .thenComparing(Comparator.naturalOrder()))
                .limit(HOLDERS)
                .collect(Collectors.toSet());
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
}
