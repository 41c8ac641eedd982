package io.headgate.sql.plan.rewrite;

import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.logical.SortKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Moves each condition as close to the scans as it can go. On the way it turns outer joins whose padded rows would be
 * rejected into inner joins, and {@code EXISTS} and {@code IN} into semi and anti joins. Volatile conditions stay where
 * they are. It does not descend into subqueries, which are rewritten when they are planned.
 */
public final class PredicatePushdown {
    /** Nested views could otherwise double the size of a condition at every level. */
    private static final int MAX_SUBSTITUTED_NODES = 500;

    /** The nodes that one statement may copy: a long condition on a long union would take the product of both. */
    private static final int MAX_COPIED_NODES = 1 << 20;

    /** Each subquery that becomes a join adds a level to the plan, and so stack frames. */
    private static final int MAX_UNNESTED = 64;

    private final PlanFacts facts;
    private long copiedNodes;

    public PredicatePushdown(PlanFacts facts) {
        this.facts = facts;
    }

    /** Returns a plan for the rows of another one that satisfy some conjuncts, none of which is volatile. */
    public LogicalPlan push(LogicalPlan plan, List<Expr> conjuncts) {
        var pending = new ArrayList<>(conjuncts);
        LogicalPlan pushed = switch (plan) {
            case LogicalPlan.Filter filter -> filter(filter, pending);
            case LogicalPlan.Join join -> join(join, pending);
            case LogicalPlan.Project project -> below(plan, substitute(pending, project.assignments(), plan));
            case LogicalPlan.Aggregate aggregate
            when aggregate.groupingSets().size() == 1 && !aggregate.keys().isEmpty() ->
                below(plan, substitute(pending, aggregate.keys(), plan));
            case LogicalPlan.Sort _ -> below(plan, Conjuncts.extract(pending, _ -> true));
            case LogicalPlan.Lock lock -> {
                List<Expr> all = Conjuncts.extract(pending, _ -> true);
                yield new LogicalPlan.Lock(push(lock.input(), all), lock.targets(), Rechecks.of(lock, all));
            }
            case LogicalPlan.Distinct distinct -> below(plan, onlyOn(pending, distinct.keys(), plan));
            case LogicalPlan.ProjectSet set ->
                below(plan, onlyOn(pending, set.input().outputs(), plan));
            case LogicalPlan.Window window ->
                below(
                        plan,
                        onlyOn(
                                pending,
                                window.partition().stream().map(SortKey::value).toList(),
                                plan));
            case LogicalPlan.With with ->
                new LogicalPlan.With(
                        with.tables().stream()
                                .map(table -> new LogicalPlan.CommonTable(
                                        table.handle(), push(table.plan(), List.of()), table.isMaterialized()))
                                .toList(),
                        push(with.input(), Conjuncts.extract(pending, _ -> true)));
            // Below EXCEPT, a conjunct could fail on the very rows that the query excludes.
            case LogicalPlan.SetOperation operation
            when operation.kind() != LogicalPlan.SetOperation.Kind.EXCEPT -> setOperation(operation, pending);
            default -> below(plan, List.of());
        };
        return settle(pushed, pending);
    }

    private LogicalPlan below(LogicalPlan plan, List<Expr> conjuncts) {
        return Plans.map(plan, input -> push(input, conjuncts), UnaryOperator.identity());
    }

    private LogicalPlan filter(LogicalPlan.Filter filter, List<Expr> pending) {
        var own = new ArrayList<>(Conjuncts.of(filter.condition()));
        List<Expr> fixed = Conjuncts.extract(own, each -> each instanceof Expr.Constant || facts.isVolatile(each));
        own.addAll(Conjuncts.extract(pending, _ -> true));
        return Conjuncts.filter(push(filter.input(), own), fixed);
    }

    /** Extracts the conjuncts that use no output of a plan except some. */
    private List<Expr> onlyOn(List<Expr> pending, List<? extends Expr> allowed, LogicalPlan plan) {
        if (pending.isEmpty()) {
            return List.of();
        }
        var others = new HashSet<Expr>(plan.outputs());
        allowed.stream().filter(PlanVariable.class::isInstance).forEach(others::remove);
        return Conjuncts.extract(pending, each -> !facts.uses(each, others::contains));
    }

    /** Extracts the conjuncts that can be expressed on the inputs of some assignments, and returns them so. */
    private List<Expr> substitute(List<Expr> pending, List<Assignment> assignments, LogicalPlan plan) {
        if (pending.isEmpty()) {
            return List.of();
        }
        List<Assignment> movable = assignments.stream()
                .filter(each -> !PlanFacts.hasSubquery(each.value())
                        && !facts.isVolatile(each.value())
                        && facts.failure(each.variable()) == null)
                .toList();
        var substitution = Substitution.of(movable);
        var moved = new ArrayList<Expr>();
        for (Expr conjunct :
                onlyOn(pending, movable.stream().map(Assignment::variable).toList(), plan)) {
            int size = size(conjunct);
            Expr substituted = mayCopy(size) ? substitution.apply(conjunct) : null;
            if (substituted != null && size(substituted) <= Math.max(size, MAX_SUBSTITUTED_NODES)) {
                moved.addAll(Conjuncts.of(substituted));
            } else {
                pending.add(conjunct);
            }
        }
        return Collections.unmodifiableList(moved);
    }

    private boolean mayCopy(long nodes) {
        boolean fits = copiedNodes + nodes <= MAX_COPIED_NODES;
        copiedNodes += fits ? nodes : 0;
        return fits;
    }

    private static int size(Expr expr) {
        int size = 1;
        for (Expr operand : Exprs.operands(expr)) {
            size += size(operand);
        }
        if (expr instanceof Expr.Subquery query) {
            size += size(query.plan());
        }
        return size;
    }

    private static int size(LogicalPlan plan) {
        return Plans.expressions(plan).stream()
                        .mapToInt(PredicatePushdown::size)
                        .sum()
                + Plans.inputs(plan).stream().mapToInt(PredicatePushdown::size).sum();
    }

    private LogicalPlan setOperation(LogicalPlan.SetOperation operation, List<Expr> pending) {
        List<Expr> moved = Conjuncts.extract(
                pending,
                each -> !PlanFacts.hasSubquery(each)
                        && mayCopy((long) size(each) * operation.inputs().size()));
        return Plans.map(
                operation,
                input -> push(
                        input, Exprs.map(moved, Substitution.renaming(operation.outputs(), input.outputs())::apply)),
                UnaryOperator.identity());
    }

    private LogicalPlan join(LogicalPlan.Join original, List<Expr> pending) {
        LogicalPlan.Join join = withoutUselessPadding(original, pending);
        Set<PlanVariable> left = new HashSet<>(join.left().outputs());
        Set<PlanVariable> right = new HashSet<>(join.right().outputs());
        Predicate<Expr> fitsLeft = each -> !facts.uses(each, right::contains);
        Predicate<Expr> fitsRight = each -> !facts.uses(each, left::contains);
        var on = new ArrayList<>(Conjuncts.of(join.condition()));
        List<Expr> fixed = Conjuncts.extract(on, facts::isVolatile);
        List<Expr> toLeft = new ArrayList<>();
        List<Expr> toRight = List.of();
        if (join.kind() == LogicalPlan.Join.Kind.INNER) {
            on.addAll(Conjuncts.extract(pending, _ -> true));
            toLeft.addAll(Conjuncts.extract(on, fitsLeft));
            toRight = Conjuncts.extract(on, fitsRight);
            pending.addAll(Conjuncts.extract(on, each -> unnestable(each) != null));
        } else if (join.kind() != LogicalPlan.Join.Kind.FULL) {
            toLeft.addAll(Conjuncts.extract(pending, fitsLeft));
            toRight = Conjuncts.extract(on, fitsRight);
        }
        on.addAll(fixed);
        return new LogicalPlan.Join(
                join.kind(), push(join.left(), toLeft), push(join.right(), toRight), Conjuncts.and(on));
    }

    private static LogicalPlan.Join withoutUselessPadding(LogicalPlan.Join join, List<Expr> conjuncts) {
        boolean isFull = join.kind() == LogicalPlan.Join.Kind.FULL;
        if (conjuncts.isEmpty() || !(isFull || join.kind() == LogicalPlan.Join.Kind.LEFT)) {
            return join;
        }
        boolean padsLeft = isFull && !rejectsPadding(conjuncts, join.left());
        boolean padsRight = !rejectsPadding(conjuncts, join.right());
        if (padsLeft) {
            return padsRight
                    ? join
                    : new LogicalPlan.Join(LogicalPlan.Join.Kind.LEFT, join.right(), join.left(), join.condition());
        }
        var kind = padsRight ? LogicalPlan.Join.Kind.LEFT : LogicalPlan.Join.Kind.INNER;
        return new LogicalPlan.Join(kind, join.left(), join.right(), join.condition());
    }

    private static boolean rejectsPadding(List<Expr> conjuncts, LogicalPlan side) {
        Set<PlanVariable> padded = new HashSet<>(side.outputs());
        return Conjuncts.rejectsNulls(
                Conjuncts.and(conjuncts), each -> each instanceof PlanVariable variable && padded.contains(variable));
    }

    /** Applies the conjuncts that cannot move further. */
    private LogicalPlan settle(LogicalPlan plan, List<Expr> conjuncts) {
        if (conjuncts.isEmpty()) {
            return plan;
        }
        Set<PlanVariable> outputs = new HashSet<>(plan.outputs());
        Predicate<Expr> isJoin = each -> unnestable(each) != null && facts.uses(each, outputs::contains);
        List<Expr> joined = conjuncts.stream().filter(isJoin).count() > MAX_UNNESTED
                ? List.of()
                : Conjuncts.extract(conjuncts, isJoin);
        LogicalPlan result = Conjuncts.filter(plan, conjuncts);
        for (Expr conjunct : joined) {
            result = unnest(result, conjunct, outputs);
        }
        return result;
    }

    private static Expr.@Nullable Subquery unnestable(Expr conjunct) {
        return switch (conjunct) {
            case Expr.Not(Expr.Subquery query) when query.kind() == Expr.Subquery.Kind.EXISTS -> query;
            case Expr.Subquery query
            when query.kind() == Expr.Subquery.Kind.EXISTS || query.kind() == Expr.Subquery.Kind.ANY -> query;
            default -> null;
        };
    }

    private LogicalPlan unnest(LogicalPlan outer, Expr conjunct, Set<PlanVariable> outputs) {
        Expr.Subquery query = Objects.requireNonNull(unnestable(conjunct));
        var on = new ArrayList<>(Conjuncts.of(query.test()));
        LogicalPlan inner = query.plan();
        if (inner instanceof LogicalPlan.Filter(var input, var condition)) {
            on.addAll(Conjuncts.of(condition));
            inner = input;
        }
        inner = push(inner, Conjuncts.extract(on, each -> !facts.uses(each, outputs::contains)));
        if (conjunct instanceof Expr.Not) {
            return new LogicalPlan.Join(LogicalPlan.Join.Kind.ANTI, outer, inner, Conjuncts.and(on));
        }
        Set<PlanVariable> innerOutputs = new HashSet<>(inner.outputs());
        List<Expr> onOuter = Conjuncts.extract(on, each -> !facts.uses(each, innerOutputs::contains));
        return new LogicalPlan.Join(
                LogicalPlan.Join.Kind.SEMI, onOuter.isEmpty() ? outer : push(outer, onOuter), inner, Conjuncts.and(on));
    }
}
