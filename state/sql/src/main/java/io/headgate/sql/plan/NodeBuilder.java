package io.headgate.sql.plan;

import io.headgate.sql.deparse.ExprPrinter;
import io.headgate.sql.execute.PlanNode;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.plan.rewrite.Conjuncts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Collects the inputs, subqueries and details of one {@link PlanNode} while its operator is built. */
final class NodeBuilder {
    private final PlanScope scope;
    private final PlanPath path;
    private final List<PlanNode> children = new ArrayList<>();
    private final List<PlanNode.Detail> details = new ArrayList<>();
    private boolean isVolatile;

    NodeBuilder(PlanScope scope, PlanPath path) {
        this.scope = scope;
        this.path = path;
    }

    PlanScope scope() {
        return scope;
    }

    CompiledPlan input(PlanPath input) {
        return input(input, scope);
    }

    CompiledPlan input(PlanPath input, PlanScope inputScope) {
        CompiledPlan built = input.build(inputScope);
        children.add(built.node());
        return built;
    }

    Evaluator compile(Expr expr, RowLayout layout) {
        isVolatile = isVolatile || scope.finder().facts().isVolatile(expr);
        return new ExpressionCompiler(scope, layout, children::add).compile(expr);
    }

    Evaluator[] compile(List<? extends Expr> exprs, RowLayout layout) {
        var evaluators = new Evaluator[exprs.size()];
        for (int i = 0; i < evaluators.length; i++) {
            evaluators[i] = compile(exprs.get(i), layout);
        }
        return evaluators;
    }

    /** Compiles a conjunction, and shows it in {@code EXPLAIN}. */
    Evaluator condition(String name, List<Expr> conjuncts, RowLayout layout) {
        showCondition(name, conjuncts);
        return compile(Conjuncts.and(ConjunctOrder.sorted(conjuncts)), layout);
    }

    void showCondition(String name, List<Expr> conjuncts) {
        if (!conjuncts.isEmpty()) {
            show(name, List.of(Conjuncts.and(conjuncts)));
        }
    }

    void show(String name, List<? extends Expr> exprs) {
        if (!exprs.isEmpty()) {
            details.add(new PlanNode.Detail(
                    name,
                    context -> exprs.stream()
                            .map(expr -> ExprPrinter.print(expr, context))
                            .collect(Collectors.joining(", "))));
        }
    }

    CompiledPlan finish(String label, Operator operator, RowLayout layout) {
        var node = new PlanNode(operator, label, List.copyOf(details), List.copyOf(children), path.cost(), path.rows());
        // In batches, the calls of nextval and the like in different operators would be in another order.
        return new CompiledPlan(isVolatile ? node.rowByRow() : node, layout);
    }

    /** Finishes a node that {@code EXPLAIN} leaves out. */
    CompiledPlan finishHidden(Operator operator, RowLayout layout) {
        return finish("", operator, layout);
    }
}
