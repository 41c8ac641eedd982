package io.headgate.ratelimit.share;

import static io.headgate.ratelimit.share.ShareFraction.WHOLE;
import static io.headgate.ratelimit.share.ShareFraction.sum;

import io.headgate.ratelimit.share.ShareDivider.Limit;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * One division of one global rate limit: computes the next share of every node. Sans-I/O; used once.
 *
 * <p>Of each key, a node has a floor, which it keeps without a lease, and a default part of the rest; see {@link
 * ShareLayout}. A negotiated part replaces the default part for keys of which some node wants more. So a client that
 * uses one node of 50 gets its whole limit there, and not a fiftieth.
 *
 * <p>A key is divided among the nodes that it involves. The parts of all other nodes count as in use, and do not
 * grow: a node whose default part grows, or whose {@link YieldedKeys} change, is involved in every key that it is not
 * going to yield.
 */
public final class DivisionRound {
    /** The fraction of the rate reserved for all floors together. */
    public static final long FLOOR_RATE = WHOLE / 25;

    /** The largest fraction of the burst that floors of one request each may reserve. */
    private static final long FLOOR_BURST = WHOLE / 4;

    private final Limit limit;
    private final NegotiatedKeys keys;
    private final List<NodeShare> nodes;
    private final ReturningNodes returning;
    private final List<ShareFraction> floorsInUse;
    private final ShareFraction reserved;
    private final ShareLayout layout;

    /** The sums of the default parts in use, by the keys to which they do not apply. Most nodes have the same set. */
    private final Map<YieldedKeys, Total> defaultsInUse = new HashMap<>();

    /** The next negotiated parts of the nodes for which they change, by position. */
    private final Map<Integer, SortedMap<String, ShareFraction>> changed = new HashMap<>();

    /** A sum of parts, which is not capped at the whole. */
    private record Total(long rate, long burst) {
        Total plus(Total other) {
            return new Total(rate + other.rate, burst + other.burst);
        }
    }

    DivisionRound(Limit limit, NegotiatedKeys keys, ReturningNodes returning) {
        this.limit = limit;
        this.keys = keys;
        this.returning = returning;
        nodes = keys.nodes();
        floorsInUse = nodes.stream().map(node -> node.inUse().floor()).toList();
        for (NodeShare node : nodes) {
            ShareFraction rest = node.inUse().rest();
            defaultsInUse.merge(node.inUse().yielded(), new Total(rest.rate(), rest.burst()), Total::plus);
        }
        long slots = slots(nodes.size());
        ShareFraction floor = limit.token() * slots <= FLOOR_BURST
                ? new ShareFraction(FLOOR_RATE / slots, limit.token())
                : ShareFraction.NONE;
        // The burst is reserved only for existing nodes, so that a negotiated key can have all of the rest.
        reserved = new ShareFraction(floor.rate() * slots, floor.burst() * nodes.size());
        ShareFraction leased = leftBy(reserved.most(sum(floorsInUse)));
        layout = keys.layOut(limit, floor, leased, returning.isRecovering());
    }

    /** Returns the number of floors to reserve. It changes when the number of nodes doubles, not with each new node. */
    static long slots(int nodes) {
        return Math.max(4, Long.highestOneBit(2L * nodes - 1));
    }

    /** Returns the node that a process belongs to. A handover has two: {@code NODE} and {@code NODE@PID}. */
    static String machine(String name) {
        int at = name.indexOf('@');
        return at < 0 ? name : name.substring(0, at);
    }

    /** Returns whether a node's default part is about to grow, and it has no tokens for that. */
    boolean needsLevelling() {
        return IntStream.range(0, nodes.size())
                .anyMatch(i -> nodes.get(i).node().isThere()
                        && layout.defaults().get(i).burst()
                                > nodes.get(i).inUse().rest().burst()
                        && !nodes.get(i).activity().hasSavings());
    }

    /** @param room the number of negotiated keys that the other limits leave for this one */
    List<LimitShare> shares(int room, long nowNanos) {
        keys.admit(layout, room, nowNanos);
        List<ShareFraction> floors = floors();
        List<ShareFraction> rest = defaults();
        var involvedIfYielded = new BitSet();
        var involvedOtherwise = new BitSet();
        for (int i = 0; i < nodes.size(); i++) {
            LimitShare used = nodes.get(i).inUse();
            boolean mayGrow = !used.rest().covers(rest.get(i))
                    || (!used.yielded().isEmpty() && !used.yielded().equals(yielded(i)));
            involvedIfYielded.set(i, nodes.get(i).ignoresYieldedKeys());
            involvedOtherwise.set(i, layout.holders().get(i) || mayGrow);
        }
        for (NegotiatedKeys.Key key : keys.unsettled()) {
            boolean isYielded = keys.yielded().contains(key.text());
            divide(key, key.nodesWith(isYielded ? involvedIfYielded : involvedOtherwise), rest);
        }
        return IntStream.range(0, nodes.size())
                .mapToObj(i -> share(i, floors.get(i), rest.get(i)))
                .toList();
    }

    /** Withholds a rate that still lacks its burst, because a starting node would take it for its share. */
    private List<ShareFraction> defaults() {
        List<ShareFraction> next = stepLeased(nodes, layout.leased(), LimitShare::rest, layout.defaults());
        return IntStream.range(0, nodes.size())
                .mapToObj(i -> next.get(i).burst() == 0
                                && layout.defaults().get(i).burst() > 0
                                && nodes.get(i).isWaitingForShare()
                        ? ShareFraction.NONE
                        : next.get(i))
                .toList();
    }

    private YieldedKeys yielded(int position) {
        return nodes.get(position).node().demand().knowsYieldedKeys() ? keys.yielded() : YieldedKeys.NONE;
    }

    private LimitShare share(int position, ShareFraction floor, ShareFraction rest) {
        LimitShare current = nodes.get(position).current();
        return changed.containsKey(position)
                        || !floor.equals(current.floor())
                        || !rest.equals(current.rest())
                        || !yielded(position).equals(current.yielded())
                ? new LimitShare(floor, rest, changed.getOrDefault(position, current.keys()), yielded(position))
                : current;
    }

    private List<ShareFraction> floors() {
        boolean isGrowing = nodes.stream()
                .anyMatch(node -> node.node().isThere() && !node.inUse().floor().covers(layout.floor()));
        return step(
                nodes,
                isGrowing ? reserved.atMost(leftBy(leasedInUse())) : reserved,
                floorsInUse,
                Collections.nCopies(nodes.size(), layout.floor()));
    }

    /** Returns the largest total of leased parts in use, over all keys that have floors. */
    private ShareFraction leasedInUse() {
        ShareFraction most = sum(nodes.stream().map(node -> node.inUse().rest()).toList());
        for (NegotiatedKeys.Key key : keys.negotiated()) {
            if (limit.hasFloor(key.text())) {
                List<NodeShare> involved = at(key.nodesWith(new BitSet()));
                ShareFraction inside = sum(involved.stream()
                        .map(node -> node.inUse().leased(key.text()))
                        .toList());
                most = most.most(sum(List.of(inside, inUseOutside(key.text(), involved))));
            }
        }
        return most;
    }

    /** Returns the part of a key that all other nodes may be using. None of them lists it. */
    private ShareFraction inUseOutside(String key, List<NodeShare> involved) {
        long rate = 0;
        long burst = 0;
        for (var group : defaultsInUse.entrySet()) {
            if (!group.getKey().contains(key)) {
                rate += group.getValue().rate;
                burst += group.getValue().burst;
            }
        }
        for (NodeShare node : involved) {
            ShareFraction counted = node.inUse().unlisted(key);
            rate -= counted.rate();
            burst -= counted.burst();
        }
        return new ShareFraction(Math.min(WHOLE, rate), Math.min(WHOLE, burst));
    }

    private void divide(NegotiatedKeys.Key key, int[] positions, List<ShareFraction> rest) {
        String text = key.text();
        List<NodeShare> involved = at(positions);
        boolean involvesAll = !layout.isConcentrated() && !keys.yielded().contains(text);
        var targets = new KeyTargets(text, layout, involved, positions, involvesAll);
        // The bases of absent nodes stay free, or each would have to list every key when it returns.
        ShareFraction outside =
                inUseOutside(key.text(), involved).most(layout.base().times(nodes.size() - involved.size()));
        List<ShareFraction> parts = stepLeased(
                involved,
                layout.leased(text).minus(outside),
                share -> share.leased(text),
                key.hasCooledDown() ? targets.defaults() : targets.byDemand());

        boolean isSettled = true;
        for (int i = 0; i < positions.length; i++) {
            NodeShare node = involved.get(i);
            ShareFraction before = node.current().keys().get(text);
            // A node measures the admitted requests only of the keys that it lists.
            boolean isMeasured = !key.hasCooledDown()
                    && (involvesAll || (before != null && node.wanted().containsKey(text)));
            ShareFraction unlisted = yielded(positions[i]).contains(text) ? ShareFraction.NONE : rest.get(positions[i]);
            ShareFraction after = isMeasured || !parts.get(i).equals(unlisted) ? parts.get(i) : null;
            if (!Objects.equals(before, after)) {
                changed.computeIfAbsent(
                                positions[i], _ -> new TreeMap<>(node.current().keys()))
                        .compute(text, (_, _) -> after);
                isSettled = false;
            }
            isSettled = isSettled && !node.node().isReturning();
        }
        if (isSettled) {
            key.settle();
        }
    }

    private List<NodeShare> at(int[] positions) {
        return Arrays.stream(positions).mapToObj(nodes::get).toList();
    }

    /** Moves one leased part of each share towards its target, by the rules of {@link ReturningNodes}. */
    private List<ShareFraction> stepLeased(
            List<NodeShare> among,
            ShareFraction whole,
            Function<LimitShare, ShareFraction> part,
            List<ShareFraction> fair) {
        List<ShareFraction> used =
                among.stream().map(NodeShare::inUse).map(part).toList();
        if (!limit.away().outlastsLease()) {
            return step(among, whole, used, fair);
        }
        List<ShareFraction> last = among.stream().map(NodeShare::last).map(part).toList();
        List<ShareFraction> targets = layout.isRecovering() && canRestore(among, whole, last) ? last : fair;
        List<ShareFraction> next = step(among, whole, used, targets);
        for (int i = 0; i < among.size(); i++) {
            NodeShare node = among.get(i);
            ShareFraction target = targets.get(i);
            returning.offer(node.name(), next.get(i), node.node().isAhead() ? target : target.atMost(last.get(i)));
        }
        return next;
    }

    /** Returns whether every connected node has had a share of this limit, and their last parts fit together. */
    private static boolean canRestore(List<NodeShare> among, ShareFraction whole, List<ShareFraction> last) {
        return last.stream().mapToLong(ShareFraction::rate).sum() <= whole.rate()
                && among.stream()
                        .allMatch(node ->
                                !node.node().isThere() || node.last().rest().rate() > 0);
    }

    /** Absent nodes get no increase, because they would not receive it. */
    private static List<ShareFraction> step(
            List<NodeShare> among, ShareFraction whole, List<ShareFraction> used, List<ShareFraction> targets) {
        List<ShareFraction> reachable = IntStream.range(0, among.size())
                .mapToObj(i -> (among.get(i).node().isThere() ? targets : used).get(i))
                .toList();
        if (reachable.equals(used)) {
            return used;
        }
        return ShareFraction.zip(
                step(ShareFraction::rate, whole, used, reachable), step(ShareFraction::burst, whole, used, reachable));
    }

    private static long[] step(
            ToLongFunction<ShareFraction> quantity,
            ShareFraction whole,
            List<ShareFraction> used,
            List<ShareFraction> targets) {
        return ShareRebalancer.step(
                quantity.applyAsLong(whole),
                used.stream().mapToLong(quantity).toArray(),
                targets.stream().mapToLong(quantity).toArray());
    }

    private static ShareFraction leftBy(ShareFraction part) {
        return new ShareFraction(WHOLE - part.rate(), WHOLE - part.burst());
    }
}
