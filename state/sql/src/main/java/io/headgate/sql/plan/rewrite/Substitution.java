package io.headgate.sql.plan.rewrite;

import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Replaces variables with expressions, also where subqueries refer to them. */
public record Substitution(Map<PlanVariable, ? extends Expr> values) {
    /** Returns the substitution of each variable by the one at the same place in another list. */
    public static Substitution renaming(List<PlanVariable> from, List<PlanVariable> to) {
        var values = new HashMap<PlanVariable, Expr>();
        for (int i = 0; i < from.size(); i++) {
            values.put(from.get(i), to.get(i));
        }
        return new Substitution(values);
    }

    public static Substitution of(List<Assignment> assignments) {
        var values = new HashMap<PlanVariable, Expr>();
        assignments.forEach(each -> values.put(each.variable(), each.value()));
        return new Substitution(values);
    }

    public Expr apply(Expr expr) {
        if (expr instanceof PlanVariable variable) {
            Expr value = values.get(variable);
            return value == null ? variable : value;
        }
        return expr instanceof Expr.Subquery query
                ? new Expr.Subquery(
                        query.kind(), apply(query.plan()), apply(query.test()), query.type(), query.modifier())
                : Exprs.mapOperands(expr, this::apply);
    }

    private LogicalPlan apply(LogicalPlan plan) {
        return Plans.map(plan, this::apply, this::apply);
    }
}
