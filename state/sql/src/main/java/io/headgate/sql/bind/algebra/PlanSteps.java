package io.headgate.sql.bind.algebra;

import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** Adds nodes to a plan, unless they would do nothing. */
public final class PlanSteps {
    private PlanSteps() {}

    public static LogicalPlan filter(LogicalPlan input, Expr condition) {
        return condition.equals(Expr.Constant.TRUE) ? input : new LogicalPlan.Filter(input, condition);
    }

    /** Adds variables to the outputs of the input. */
    public static LogicalPlan extend(LogicalPlan input, List<Assignment> added) {
        if (added.isEmpty()) {
            return input;
        }
        var assignments = new ArrayList<Assignment>();
        input.outputs().forEach(output -> assignments.add(Assignment.passing(output)));
        assignments.addAll(added);
        return new LogicalPlan.Project(input, assignments);
    }

    /**
     * Moves the set-returning calls of the assignments into nodes above the input, and puts their results in their
     * place. Calls advance together, except that one runs after the calls in its own arguments.
     */
    public static LogicalPlan expandSets(LogicalPlan input, List<Assignment> assignments) {
        var layers = new ArrayList<List<LogicalPlan.SetCall>>();
        var layerOfResult = new IdentityHashMap<Expr, Integer>();
        assignments.replaceAll(each -> ExprSearch.returnsSet(each.value())
                ? new Assignment(each.variable(), extractSets(each.value(), layers, layerOfResult))
                : each);
        LogicalPlan plan = input;
        for (List<LogicalPlan.SetCall> calls : layers) {
            plan = new LogicalPlan.ProjectSet(plan, calls, null);
        }
        return plan;
    }

    private static Expr extractSets(
            Expr expr, List<List<LogicalPlan.SetCall>> layers, Map<Expr, Integer> layerOfResult) {
        Expr rewritten = Exprs.mapOperands(expr, operand -> extractSets(operand, layers, layerOfResult));
        if (!(rewritten instanceof Expr.Call call && call.function().returnsSet())) {
            return rewritten;
        }
        int layer = layersNeeded(call, layerOfResult);
        if (layer == layers.size()) {
            layers.add(new ArrayList<>());
        }
        PlanVariable result = PlanVariable.of(call.function().name(), call);
        layers.get(layer).add(new LogicalPlan.SetCall(call, List.of(result), /* expandsRow= */ false));
        layerOfResult.put(result, layer);
        return result;
    }

    private static int layersNeeded(Expr expr, Map<Expr, Integer> layerOfResult) {
        int needed = layerOfResult.getOrDefault(expr, -1) + 1;
        for (Expr operand : Exprs.operands(expr)) {
            needed = Math.max(needed, layersNeeded(operand, layerOfResult));
        }
        return needed;
    }
}
