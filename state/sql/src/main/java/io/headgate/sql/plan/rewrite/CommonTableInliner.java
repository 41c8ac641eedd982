package io.headgate.sql.plan.rewrite;

import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Replaces the only scan of a common table expression with its plan, so that conditions can move into it, and removes
 * those that are never read.
 */
public final class CommonTableInliner {
    private final PlanFacts facts;
    private final Map<PlanVariable, Integer> scans = new HashMap<>();
    private final Map<PlanVariable, LogicalPlan> inlined = new HashMap<>();

    private CommonTableInliner(PlanFacts facts) {
        this.facts = facts;
    }

    public static LogicalPlan apply(LogicalPlan plan, PlanFacts facts) {
        var inliner = new CommonTableInliner(facts);
        return inliner.count(plan) ? inliner.inline(plan) : plan;
    }

    /** Counts the scans, and returns whether there is any {@code WITH}. */
    private boolean count(LogicalPlan plan) {
        if (plan instanceof LogicalPlan.CommonTableScan scan) {
            scans.merge(scan.handle(), 1, Integer::sum);
        }
        boolean hasWith = plan instanceof LogicalPlan.With;
        for (LogicalPlan input : Plans.inputs(plan)) {
            hasWith |= count(input);
        }
        for (Expr expr : Plans.expressions(plan)) {
            hasWith |= count(expr);
        }
        return hasWith;
    }

    private boolean count(Expr expr) {
        boolean hasWith = expr instanceof Expr.Subquery query && count(query.plan());
        for (Expr operand : Exprs.operands(expr)) {
            hasWith |= count(operand);
        }
        return hasWith;
    }

    private LogicalPlan inline(LogicalPlan plan) {
        if (plan instanceof LogicalPlan.With with) {
            return inlineTables(with);
        }
        if (plan instanceof LogicalPlan.CommonTableScan scan && inlined.containsKey(scan.handle())) {
            LogicalPlan source = inlined.get(scan.handle());
            List<PlanVariable> values = source.outputs();
            return new LogicalPlan.Project(
                    source,
                    IntStream.range(0, scan.outputs().size())
                            .mapToObj(i -> new Assignment(scan.outputs().get(i), values.get(i)))
                            .toList());
        }
        return Plans.map(plan, this::inline, this::inline);
    }

    private Expr inline(Expr expr) {
        return expr instanceof Expr.Subquery query
                ? new Expr.Subquery(
                        query.kind(), inline(query.plan()), inline(query.test()), query.type(), query.modifier())
                : Exprs.mapOperands(expr, this::inline);
    }

    private LogicalPlan inlineTables(LogicalPlan.With with) {
        var kept = new ArrayList<LogicalPlan.CommonTable>();
        for (LogicalPlan.CommonTable table : with.tables()) {
            int count = scans.getOrDefault(table.handle(), 0);
            if (count == 0 && !writes(table.plan())) {
                continue;
            }
            LogicalPlan plan = inline(table.plan());
            if (count == 1 && !table.isMaterialized() && !facts.isVolatile(plan) && !isRecursive(plan)) {
                inlined.put(table.handle(), plan);
            } else {
                kept.add(new LogicalPlan.CommonTable(table.handle(), plan, table.isMaterialized()));
            }
        }
        LogicalPlan input = inline(with.input());
        return kept.isEmpty() ? input : new LogicalPlan.With(kept, input);
    }

    private static boolean isRecursive(LogicalPlan plan) {
        return plan instanceof LogicalPlan.RecursiveUnion
                || (plan instanceof LogicalPlan.Unary unary && isRecursive(unary.input()));
    }

    /** Returns whether a plan is that of {@code INSERT}, {@code UPDATE} or {@code DELETE}. */
    public static boolean writes(LogicalPlan plan) {
        return plan instanceof LogicalPlan.Modify || (plan instanceof LogicalPlan.Unary unary && writes(unary.input()));
    }
}
