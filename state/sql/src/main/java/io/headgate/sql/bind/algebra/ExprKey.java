package io.headgate.sql.bind.algebra;

import io.headgate.sql.logical.AggregateCall;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The structure of an expression, for finding one that means the same: in {@code GROUP BY}, {@code ORDER BY} or an
 * index. It ignores how calls and casts were written, and numbers the variables that the expression defines itself.
 */
public record ExprKey(List<Object> tokens) {
    public static ExprKey of(Expr expr, ValueContext context) {
        var walk = new Walk(context);
        walk.add(expr);
        return new ExprKey(walk.tokens);
    }

    private static final class Walk {
        private final ValueContext context;
        private final List<Object> tokens = new ArrayList<>();
        private final Map<PlanVariable, Integer> locals = new HashMap<>();

        Walk(ValueContext context) {
            this.context = context;
        }

        void add(Expr expr) {
            context.checkCancelled();
            List<Expr> operands = Exprs.operands(expr);
            Collections.addAll(tokens, expr.getClass(), expr.type().oid(), expr.modifier(), operands.size());
            switch (expr) {
                case PlanVariable variable ->
                    tokens.add(locals.containsKey(variable) ? locals.get(variable) : variable);
                case Expr.Constant(var type, int _, var value) ->
                    tokens.add(value == null ? List.of() : comparable(type, value));
                case Expr.Call call ->
                    Collections.addAll(
                            tokens,
                            call.function().oid(),
                            call.types().isVariadicArray(),
                            call.types().isCollatedC());
                case Expr.Cast cast -> tokens.add(cast.method());
                case Expr.IsDistinct test ->
                    tokens.add(test.equality().function().oid());
                case Expr.ArrayTest test ->
                    Collections.addAll(
                            tokens,
                            test.comparison().function().oid(),
                            test.isAll(),
                            test.comparison().types().isCollatedC());
                case Expr.RowComparison comparison -> tokens.add(comparison.operator());
                case Expr.Let let -> define(let.variable());
                case Expr.ArrayMap map -> define(map.element());
                case Expr.FieldOf field -> tokens.add(field.index());
                case Expr.Subquery subquery -> {
                    tokens.add(subquery.kind());
                    add(subquery.plan());
                }
                case Expr.RowOf _, Expr.ArrayOf _, Expr.Case _, Expr.Coalesce _ -> {}
                // The node without its operands compares the remaining properties.
                default -> tokens.add(Exprs.mapOperands(expr, _ -> Expr.Constant.TRUE));
            }
            operands.forEach(this::add);
        }

        /** The text tells 1.0 from 1.00, which compare as equal. That of a float may be rounded. */
        private Object comparable(DataType type, Object value) {
            return value instanceof Number ? value : type.codec().format(value, context);
        }

        private void add(LogicalPlan plan) {
            List<LogicalPlan> inputs = Plans.inputs(plan);
            List<Expr> exprs = Plans.expressions(plan);
            Collections.addAll(tokens, plan.getClass(), inputs.size(), exprs.size());
            inputs.forEach(this::add);
            plan.outputs().forEach(this::define);
            exprs.forEach(this::add);
            switch (plan) {
                case LogicalPlan.Scan scan -> tokens.add(scan.table().oid());
                case LogicalPlan.Values values -> tokens.add(values.rows().size());
                case LogicalPlan.Join join -> tokens.add(join.kind());
                case LogicalPlan.Sort sort -> addDirections(sort.keys());
                case LogicalPlan.Distinct distinct -> distinct.keys().forEach(this::add);
                case LogicalPlan.Limit limit -> tokens.add(limit.ties().size());
                case LogicalPlan.SetOperation operation ->
                    Collections.addAll(tokens, operation.kind(), operation.isAll());
                case LogicalPlan.CommonTableScan scan -> tokens.add(scan.handle());
                case LogicalPlan.Aggregate aggregate -> {
                    tokens.add(aggregate.groupingSets());
                    for (AggregateCall call : aggregate.calls()) {
                        Collections.addAll(tokens, call.call().function().oid(), call.isDistinct());
                        addDirections(call.order());
                    }
                }
                case LogicalPlan.Filter _, LogicalPlan.Project _, LogicalPlan.ProjectSet _ -> {}
                // A subquery with any other node is equal only to itself.
                default -> tokens.add(plan.outputs());
            }
        }

        private void addDirections(List<SortKey> keys) {
            keys.forEach(key -> Collections.addAll(tokens, key.isDescending(), key.nullsFirst()));
        }

        private void define(PlanVariable variable) {
            locals.putIfAbsent(variable, locals.size());
        }
    }
}
