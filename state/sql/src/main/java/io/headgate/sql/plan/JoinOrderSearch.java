package io.headgate.sql.plan;

import io.headgate.sql.execute.operator.JoinRule;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.plan.rewrite.Conjuncts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Orders the sides of adjacent inner joins into a left-deep tree: by dynamic programming over subsets for a few sides
 * (Selinger and others, 1979), and greedily for more. A set of sides is a bit mask.
 */
final class JoinOrderSearch {
    /** Dynamic programming considers n * 2^(n-1) steps, which is 192 here. */
    private static final int MAX_EXHAUSTIVE_SIDES = 6;

    private static final int MAX_SIDES = Long.SIZE - 1;

    private final PathFinder finder;
    private final PathDemand demand;
    private final List<JoinSide> sides = new ArrayList<>();
    private final List<Expr> conjuncts = new ArrayList<>();

    /** For each conjunct, the sides that it uses. */
    private final long[] conjunctSides;

    /** For each side, the sides that must come before it because it is lateral. */
    private final long[] prerequisites;

    JoinOrderSearch(PathFinder finder, LogicalPlan.Join join, PathDemand demand) {
        this.finder = finder;
        this.demand = demand;
        var plans = new ArrayDeque<LogicalPlan>();
        flatten(join, plans, 0);
        Set<PlanVariable> used = finder.facts().variables(conjuncts);
        plans.forEach(plan -> used.addAll(finder.facts().variables(plan)));
        PathDemand ofSide = demand.whole().plus(used);
        Set<PlanVariable> outputs = new HashSet<>(join.outputs());
        for (LogicalPlan plan : plans) {
            boolean isLateral = finder.facts().variables(plan).stream().anyMatch(outputs::contains);
            sides.add(new JoinSide(finder, plan, isLateral ? ofSide.correlated(true) : ofSide));
        }
        prerequisites =
                sides.stream().mapToLong(side -> sidesOf(side.outerVariables())).toArray();
        conjunctSides = conjuncts.stream()
                .mapToLong(each -> {
                    long mask = sidesOf(finder.facts().variables(each));
                    return Long.bitCount(mask) < 2 ? all() : mask;
                })
                .toArray();
    }

    /** Collects the sides from right to left. {@code reserved} counts the sides that callers will still add. */
    private void flatten(LogicalPlan plan, Deque<LogicalPlan> plans, int reserved) {
        if (plan instanceof LogicalPlan.Join(var kind, var left, var right, var condition)
                && kind == LogicalPlan.Join.Kind.INNER
                && plans.size() + reserved + 2 <= MAX_SIDES) {
            flatten(right, plans, reserved + 1);
            flatten(left, plans, reserved);
            conjuncts.addAll(Conjuncts.of(condition));
        } else {
            plans.addFirst(plan);
        }
    }

    private long sidesOf(Set<PlanVariable> variables) {
        long mask = 0;
        for (int i = 0; i < sides.size(); i++) {
            if (variables.stream().anyMatch(sides.get(i)::has)) {
                mask |= 1L << i;
            }
        }
        return mask;
    }

    private long all() {
        return -1L >>> (Long.SIZE - sides.size());
    }

    PlanPath cheapest() {
        PlanPath best = sides.size() <= MAX_EXHAUSTIVE_SIDES ? exhaustive() : greedy();
        for (int first = 0; first < sides.size(); first++) {
            JoinSide side = sides.get(first);
            PlanPath ordered = prerequisites[first] == 0 && side.owns(demand.order())
                    ? side.ordered(demand.order(), demand.limit())
                    : null;
            if (ordered != null) {
                best = demand.cheaper(best, extendGreedily(ordered, first, demand));
            }
        }
        return best;
    }

    private PlanPath exhaustive() {
        @Nullable PlanPath[] best = new PlanPath[1 << sides.size()];
        PathDemand whole = demand.whole();
        for (int joined = 0; joined < best.length; joined++) {
            PlanPath path = best[joined];
            for (int next = 0; next < sides.size(); next++) {
                if ((joined == 0 || path != null) && canAdd(joined, next)) {
                    PlanPath extended = path == null ? sides.get(next).path() : extend(path, joined, next, whole);
                    best[joined | 1 << next] = whole.cheaper(best[joined | 1 << next], extended);
                }
            }
        }
        return Objects.requireNonNull(best[best.length - 1]);
    }

    private PlanPath greedy() {
        int first = IntStream.range(0, sides.size())
                .filter(side -> canAdd(0, side))
                .boxed()
                .min(Comparator.comparingDouble(side -> sides.get(side).path().rows()))
                .orElseThrow();
        return extendGreedily(sides.get(first).path(), first, demand.whole());
    }

    /** Adds the side that leaves the fewest rows, preferring one that a conjunct connects, until all are joined. */
    private PlanPath extendGreedily(PlanPath start, int first, PathDemand wanted) {
        PlanPath path = start;
        for (long joined = 1L << first; joined != all(); ) {
            long done = joined;
            List<Integer> candidates = IntStream.range(0, sides.size())
                    .filter(side -> canAdd(done, side))
                    .boxed()
                    .toList();
            List<Integer> connected = candidates.stream()
                    .filter(side -> !conjunctsFor(done, side).isEmpty())
                    .toList();
            PlanPath best = null;
            for (int side : connected.isEmpty() ? candidates : connected) {
                PlanPath extended = extend(path, done, side, wanted);
                if (best == null || extended.rows() < best.rows()) {
                    best = extended;
                    joined = done | 1L << side;
                }
            }
            path = Objects.requireNonNull(best);
        }
        return path;
    }

    private boolean canAdd(long joined, int side) {
        return (joined & 1L << side) == 0 && (prerequisites[side] & ~joined) == 0;
    }

    private List<Expr> conjunctsFor(long joined, int side) {
        var applicable = new ArrayList<Expr>();
        for (int i = 0; i < conjunctSides.length; i++) {
            if ((conjunctSides[i] & ~joined) == 1L << side) {
                applicable.add(conjuncts.get(i));
            }
        }
        return applicable;
    }

    private PlanPath extend(PlanPath path, long joined, int side, PathDemand wanted) {
        finder.context().values().checkCancelled();
        var step = new JoinStep(finder, JoinRule.Result.MATCHES, path, sides.get(side), conjunctsFor(joined, side));
        boolean isLateral = prerequisites[side] != 0;
        PlanPath best = step.cheapest(wanted, isLateral);
        PlanPath merge = Long.bitCount(joined) == 1 && !isLateral
                ? step.merge(sides.get(Long.numberOfTrailingZeros(joined)))
                : null;
        return merge == null ? best : wanted.cheaper(best, merge);
    }
}
