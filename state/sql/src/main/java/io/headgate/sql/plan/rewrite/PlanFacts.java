package io.headgate.sql.plan.rewrite;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.logical.RowChange;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds the free variables and the volatility of expressions and plans. It remembers results, for one planning run. */
public final class PlanFacts {
    private final IdentityHashMap<Object, Set<PlanVariable>> free = new IdentityHashMap<>();
    private final IdentityHashMap<LogicalPlan, Boolean> volatilePlans = new IdentityHashMap<>();
    private final Map<PlanVariable, SqlException> failures = new HashMap<>();

    void recordFailure(PlanVariable column, SqlException failure) {
        failures.put(column, failure);
    }

    /** Returns the error that evaluating the constant parts of a projection's column has raised, or null. */
    public @Nullable SqlException failure(PlanVariable column) {
        return failures.get(column);
    }

    /** Returns the variables that an expression uses and does not bind itself, in a repeatable order. */
    public Set<PlanVariable> variables(Expr expr) {
        return remembered(expr, () -> {
            var found = new LinkedHashSet<PlanVariable>();
            collect(expr, found);
            return found;
        });
    }

    public Set<PlanVariable> variables(List<? extends Expr> exprs) {
        var found = new LinkedHashSet<PlanVariable>();
        exprs.forEach(expr -> collect(expr, found));
        return found;
    }

    /** Returns the outer variables of a plan, including the handles of common table expressions defined outside it. */
    public Set<PlanVariable> variables(LogicalPlan plan) {
        return remembered(plan, () -> {
            Set<PlanVariable> found = variables(Plans.expressions(plan));
            List<LogicalPlan> inputs = Plans.inputs(plan);
            for (LogicalPlan input : inputs) {
                found.addAll(variables(input));
            }
            if (plan instanceof LogicalPlan.CommonTableScan scan) {
                found.add(scan.handle());
            }
            if (!found.isEmpty()) {
                inputs.forEach(input -> input.outputs().forEach(found::remove));
                definedWithin(plan).forEach(found::remove);
            }
            return found;
        });
    }

    private Set<PlanVariable> remembered(Object node, Supplier<Set<PlanVariable>> finder) {
        Set<PlanVariable> found = free.get(node);
        if (found == null) {
            found = Collections.unmodifiableSet(finder.get());
            free.put(node, found);
        }
        return found;
    }

    private void collect(Expr expr, Set<PlanVariable> found) {
        if (expr instanceof PlanVariable variable) {
            found.add(variable);
            return;
        }
        for (Expr operand : Exprs.operands(expr)) {
            collect(operand, found);
        }
        switch (expr) {
            case Expr.Let let -> found.remove(let.variable());
            case Expr.ArrayMap map -> found.remove(map.element());
            case Expr.Subquery subquery -> {
                subquery.plan().outputs().forEach(found::remove);
                found.addAll(variables(subquery.plan()));
            }
            default -> {}
        }
    }

    private static List<PlanVariable> definedWithin(LogicalPlan plan) {
        var defined = new ArrayList<PlanVariable>();
        switch (plan) {
            case LogicalPlan.With with -> with.tables().forEach(table -> defined.add(table.handle()));
            case LogicalPlan.RecursiveUnion union -> defined.add(union.workingTable());
            case LogicalPlan.Aggregate aggregate -> defined.addAll(aggregate.outputs());
            case LogicalPlan.Modify modify
            when modify.change() instanceof RowChange.Insert insert -> {
                RowChange.ConflictUpdate update =
                        insert.onConflict() == null ? null : insert.onConflict().update();
                if (update != null) {
                    defined.addAll(update.existing());
                    defined.addAll(update.excluded());
                    update.shared().forEach(shared -> defined.add(shared.variable()));
                }
            }
            case LogicalPlan.Modify modify
            when modify.change() instanceof RowChange.Merge merge ->
                merge.actions().forEach(action -> action.shared().forEach(shared -> defined.add(shared.variable())));
            default -> {}
        }
        return defined;
    }

    /** Returns whether an expression uses one of some variables. */
    public boolean uses(Expr expr, Predicate<PlanVariable> variables) {
        for (PlanVariable variable : variables(expr)) {
            if (variables.test(variable)) {
                return true;
            }
        }
        return false;
    }

    public boolean isVolatile(Expr expr) {
        return Exprs.contains(
                expr,
                each -> volatility(each) == FunctionSignature.Volatility.VOLATILE
                        || (each instanceof Expr.Subquery subquery && isVolatile(subquery.plan())));
    }

    /** Returns whether it matters how often a plan runs, because it writes, locks or calls a volatile function. */
    public boolean isVolatile(LogicalPlan plan) {
        Boolean known = volatilePlans.get(plan);
        if (known == null) {
            known = plan instanceof LogicalPlan.Modify || plan instanceof LogicalPlan.Lock;
            for (Expr expr : Plans.expressions(plan)) {
                known = known || isVolatile(expr);
            }
            for (LogicalPlan input : Plans.inputs(plan)) {
                known = known || isVolatile(input);
            }
            volatilePlans.put(plan, known);
        }
        return known;
    }

    /** Returns the volatility of one node, without its operands. */
    static FunctionSignature.Volatility volatility(Expr expr) {
        return switch (expr) {
            case Expr.Call call -> call.function().volatility();
            case Expr.IsDistinct distinct -> volatility(distinct.equality());
            case Expr.ArrayTest test -> volatility(test.comparison());
            case Expr.RowComparison rows ->
                Collections.max(
                        rows.fields().stream().map(PlanFacts::volatility).toList());
            case Expr.Cast cast
            when cast.method() == Expr.Cast.Method.TEXT_FORMAT ->
                hasFixedFormat(cast.type()) && hasFixedFormat(cast.operand().type())
                        ? FunctionSignature.Volatility.IMMUTABLE
                        : FunctionSignature.Volatility.STABLE;
            case Expr.Parameter _, Expr.Subquery _ -> FunctionSignature.Volatility.STABLE;
            default -> FunctionSignature.Volatility.IMMUTABLE;
        };
    }

    private static boolean hasFixedFormat(DataType type) {
        return type.category() == 'S'
                || List.of(
                                Types.INT2,
                                Types.INT4,
                                Types.INT8,
                                Types.NUMERIC,
                                Types.BOOL,
                                Types.UUID,
                                Types.JSON,
                                Types.JSONB)
                        .contains(type);
    }

    public static boolean hasSubquery(Expr expr) {
        return Exprs.contains(expr, Expr.Subquery.class::isInstance);
    }
}
