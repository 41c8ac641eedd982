package io.headgate.sql.plan;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.execute.operator.BasicOperators;
import io.headgate.sql.execute.operator.DistinctOperator;
import io.headgate.sql.execute.operator.JoinRule;
import io.headgate.sql.execute.operator.LimitOperator;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.plan.rewrite.Conjuncts;
import io.headgate.sql.plan.rewrite.ConstantFolder;
import io.headgate.sql.plan.rewrite.PlanFacts;
import io.headgate.sql.plan.rewrite.PredicatePushdown;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the cheapest path for each node of a logical plan. It holds the state of one planning run. */
final class PathFinder {
    /** The rows assumed for a {@code LIMIT} whose value is a parameter. */
    private static final double UNKNOWN_LIMIT = 20;

    /** The runs assumed for a correlated subquery. */
    private static final double SUBQUERY_RUNS = 100;

    /** The most rows of which a correlated subquery builds a hash table. Beyond them, it scans for each outer row. */
    private static final double MAX_LOOKUP_ROWS = 200_000;

    private final BindContext context;
    private final PlanFacts facts = new PlanFacts();
    private final PredicatePushdown pushdown = new PredicatePushdown(facts);
    private final ConstantFolder folder = new ConstantFolder(facts, this::evaluate);
    private final RowEstimator estimator;

    PathFinder(BindContext context) {
        this.context = context;
        estimator = new RowEstimator(context.catalog());
    }

    BindContext context() {
        return context;
    }

    PlanFacts facts() {
        return facts;
    }

    PredicatePushdown pushdown() {
        return pushdown;
    }

    RowEstimator estimator() {
        return estimator;
    }

    LogicalPlan fold(LogicalPlan plan) {
        return folder.fold(plan);
    }

    Expr fold(Expr expr) {
        return folder.fold(expr);
    }

    LogicalPlan rewrite(LogicalPlan plan) {
        return pushdown.push(plan, List.of());
    }

    private @Nullable Object evaluate(Expr constant) {
        PlanScope scope = PlanScope.root(this);
        Evaluator evaluator = new ExpressionCompiler(scope, RowLayout.EMPTY, _ -> {}).compile(constant);
        var folding = new FoldingContext(context.values());
        Object value = Execution.ofExpression(folding, scope.slotCount()).evaluate(evaluator);
        if (value != null) {
            folding.reserve(constant.type().codec().heapBytes(value));
        }
        return value;
    }

    PlanPath path(LogicalPlan plan, PathDemand demand) {
        context.values().checkCancelled();
        return switch (plan) {
            case LogicalPlan.Scan scan -> new ScanPlanner(this, scan, List.of(), demand).cheapest();
            case LogicalPlan.Filter filter -> filter(filter, demand);
            case LogicalPlan.Values values -> new ProjectionPlanner(this).values(values);
            case LogicalPlan.Project project -> new ProjectionPlanner(this).project(project, demand);
            case LogicalPlan.ProjectSet set -> new ProjectionPlanner(this).projectSet(set, demand);
            case LogicalPlan.Join join ->
                join.kind() == LogicalPlan.Join.Kind.INNER
                        ? new JoinOrderSearch(this, join, demand).cheapest()
                        : new OuterJoinPlanner(this, join, demand).cheapest();
            case LogicalPlan.Aggregate aggregate -> new AggregatePlanner(this, aggregate, demand).cheapest();
            case LogicalPlan.Window window -> new SortPlanner(this).window(window, demand);
            case LogicalPlan.Sort sort -> new SortPlanner(this).sort(sort, demand);
            case LogicalPlan.Distinct(var input, var keys) ->
                distinct(path(input, demand.plus(keys).limited(Double.POSITIVE_INFINITY)), keys);
            case LogicalPlan.Limit(var input, var offset, var count, var ties) -> {
                double rows = rowCount(offset, 0) + rowCount(count, Double.POSITIVE_INFINITY);
                yield limit(path(input, demand.whole().plus(ties).limited(rows)), offset, count, ties);
            }
            case LogicalPlan.SetOperation operation -> new CompoundPlanner(this).setOperation(operation, demand);
            case LogicalPlan.With with -> new CompoundPlanner(this).with(with, demand);
            case LogicalPlan.CommonTableScan scan -> new CompoundPlanner(this).scan(scan);
            case LogicalPlan.RecursiveUnion union -> new CompoundPlanner(this).recursion(union, demand);
            case LogicalPlan.Lock lock -> new LockPlanner(this).lock(lock, demand);
            case LogicalPlan.Modify modify -> new ModifyPlanner(this).modify(modify, demand);
        };
    }

    private PlanPath filter(LogicalPlan.Filter filter, PathDemand demand) {
        Set<PlanVariable> local = new HashSet<>(filter.outputs());
        Predicate<Expr> isLocal = each -> facts.uses(each, local::contains);
        var conjuncts = new ArrayList<>(Conjuncts.of(filter.condition()));
        List<Expr> once = Conjuncts.extract(conjuncts, each -> !isLocal.test(each) && !facts.isVolatile(each));

        PlanPath path;
        if (filter.input() instanceof LogicalPlan.Scan scan) {
            path = new ScanPlanner(this, scan, conjuncts, demand).cheapest();
            PlanPath lookup = demand.isCorrelated() ? hashLookup(scan, conjuncts, local, demand) : null;
            path = lookup == null ? path : demand.cheaper(path, lookup);
        } else {
            PlanPath input = path(filter.input(), demand.plus(facts.variables(conjuncts)));
            path = filter(input, conjuncts, input.rows() * estimator.selectivity(conjuncts, isLocal));
        }
        return once.isEmpty()
                ? path
                : path.then(
                        path.rows(),
                        0,
                        (node, rows) -> node.finish(
                                "Result",
                                BasicOperators.gate(
                                        rows.node(), node.condition("One-Time Filter", once, RowLayout.EMPTY)),
                                rows.layout()));
    }

    /** Plans a scan in a correlated subquery as a probe of a hash table that is built once; null if it cannot be. */
    private @Nullable PlanPath hashLookup(
            LogicalPlan.Scan scan, List<Expr> conjuncts, Set<PlanVariable> local, PathDemand demand) {
        Predicate<Expr> isOwn = each -> local.containsAll(facts.variables(each));
        double keyCost = conjuncts.stream()
                .filter(EquiKeys::isEquality)
                .filter(isOwn.negate())
                .mapToDouble(ConjunctOrder::cost)
                .min()
                .orElse(0);
        var correlated = new ArrayList<>(conjuncts);
        // Building the table must not evaluate a conjunct that a scan would evaluate only on the rows with the key.
        List<Expr> later =
                Conjuncts.extract(correlated, each -> ConjunctOrder.cost(each) > keyCost || facts.isVolatile(each));
        List<Expr> own = Conjuncts.extract(correlated, isOwn);
        var table = new JoinSide(
                this,
                Conjuncts.filter(scan, own),
                demand.whole().plus(facts.variables(conjuncts)).correlated(false));
        var step = new JoinStep(this, JoinRule.Result.MATCHES, path(LogicalPlan.SINGLE_ROW, demand), table, correlated);
        if (step.keys().isEmpty() || table.path().rows() > MAX_LOOKUP_ROWS) {
            return null;
        }
        PlanPath hash = step.hash();
        double cost = hash.cost() / SUBQUERY_RUNS + hash.rows();
        return filter(new PlanPath(hash.rows(), 0, cost, /* isOrdered= */ false, hash.builder()), later, hash.rows());
    }

    PlanPath filter(PlanPath input, List<Expr> conjuncts, double resultRows) {
        return conjuncts.isEmpty()
                ? input
                : input.then(
                        resultRows,
                        Costs.OPERATOR_ROW,
                        (node, rows) -> node.finish(
                                "Filter",
                                BasicOperators.filter(rows.node(), node.condition("Filter", conjuncts, rows.layout())),
                                rows.layout()));
    }

    PlanPath distinct(PlanPath input, List<? extends Expr> keys) {
        return input.then(estimator.groups(keys, input.rows()), Costs.HASH_PROBE, (node, rows) -> {
            var shape = new RowShape(keys.stream().map(Expr::type).toList());
            return node.finish(
                    "Unique",
                    new DistinctOperator(rows.node(), List.of(node.compile(keys, rows.layout())), shape),
                    rows.layout());
        });
    }

    PlanPath limit(PlanPath input, Expr offset, Expr count, List<PlanVariable> ties) {
        double rows = Math.min(input.rows(), rowCount(count, input.rows()));
        double cost =
                PathDemand.of(List.of()).limited(rowCount(offset, 0) + rows).price(input);
        return new PlanPath(
                rows,
                input.startupCost(),
                cost,
                /* isOrdered= */ false,
                node -> {
                    CompiledPlan all = node.input(input);
                    List<SortKey> keys = ties.stream()
                            .map(key -> new SortKey(key, false, false))
                            .toList();
                    var operator = new LimitOperator(
                            all.node(),
                            node.compile(offset, RowLayout.EMPTY),
                            node.compile(count, RowLayout.EMPTY),
                            ties.isEmpty() ? null : SortPlanner.order(keys, all.layout()));
                    return node.finish("Limit", operator, all.layout());
                });
    }

    private static double rowCount(Expr count, double ifNull) {
        if (count instanceof Expr.Constant constant) {
            return constant.value() instanceof Long rows ? Math.max(0, rows) : ifNull;
        }
        return UNKNOWN_LIMIT;
    }

    /** Returns the rows of several paths, each of which has exactly as many columns as there are outputs. */
    PlanPath append(List<PlanPath> inputs, List<PlanVariable> outputs) {
        double rows = inputs.stream().mapToDouble(PlanPath::rows).sum();
        double cost = inputs.stream().mapToDouble(PlanPath::cost).sum();
        return new PlanPath(
                rows,
                inputs.getFirst().startupCost(),
                cost,
                /* isOrdered= */ false,
                node -> {
                    List<Operator> operators = inputs.stream()
                            .<Operator>map(input -> node.input(input).node())
                            .toList();
                    return node.finish("Append", BasicOperators.append(operators), RowLayout.of(outputs));
                });
    }

    /** Returns a path whose rows have exactly some columns, in their order. */
    PlanPath arranged(LogicalPlan plan, List<PlanVariable> columns, PathDemand demand) {
        return arranged(path(plan, demand), columns);
    }

    PlanPath arranged(PlanPath input, List<PlanVariable> columns) {
        return input.then(
                input.rows(),
                0,
                (node, rows) -> rows.layout().isExactly(columns)
                        ? rows
                        : node.finishHidden(
                                BasicOperators.project(rows.node(), node.compile(columns, rows.layout())),
                                RowLayout.of(columns)));
    }
}
