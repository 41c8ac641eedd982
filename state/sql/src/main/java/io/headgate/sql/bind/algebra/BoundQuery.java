package io.headgate.sql.bind.algebra;

import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.List;

/**
 * A query's plan and result columns.
 *
 * <p>The values of the columns are the outputs of the plan, in order. The exception is a query that is bound for
 * {@code INSERT} or a set operation: there, a literal or parameter without a type is left to the consumer, and is not
 * part of the plan.
 */
public record BoundQuery(LogicalPlan plan, List<Output> outputs) {
    /** A result column. */
    public record Output(String name, Expr value) {}

    public static BoundQuery of(LogicalPlan plan, List<String> names, List<PlanVariable> variables) {
        var outputs = new ArrayList<Output>();
        for (int i = 0; i < names.size(); i++) {
            outputs.add(new Output(names.get(i), variables.get(i)));
        }
        return new BoundQuery(plan, outputs);
    }

    public List<String> names() {
        return outputs.stream().map(Output::name).toList();
    }

    public List<Expr> values() {
        return outputs.stream().map(Output::value).toList();
    }

    public List<DataType.Field> fields() {
        return outputs.stream()
                .map(output -> new DataType.Field(
                        output.name(),
                        output.value().type(),
                        output.value().modifier(),
                        ImplicitCollation.isC(output.value())))
                .toList();
    }

    /** Returns the query with other values, which are computed from the present ones. */
    public BoundQuery projecting(List<Expr> values) {
        if (values.equals(values()) && values.stream().allMatch(PlanVariable.class::isInstance)) {
            return this;
        }
        return project(plan, names(), values);
    }

    public static BoundQuery project(LogicalPlan input, List<String> names, List<Expr> values) {
        var assignments = new ArrayList<Assignment>();
        for (int i = 0; i < values.size(); i++) {
            assignments.add(new Assignment(PlanVariable.of(names.get(i), values.get(i)), values.get(i)));
        }
        var plan = new LogicalPlan.Project(input, assignments);
        return of(plan, names, plan.outputs());
    }
}
