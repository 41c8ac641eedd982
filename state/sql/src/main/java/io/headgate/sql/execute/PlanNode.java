package io.headgate.sql.execute;

import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.OperatorProfile;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.execute.runtime.RowTransformer;
import io.headgate.sql.value.ValueContext;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An operator with its description for {@code EXPLAIN}.
 *
 * @param label empty for a node that is shown as part of its first child, such as a projection
 * @param details lines such as {@code Filter: ...}, which are printed only when they are wanted
 * @param children the inputs and subqueries
 */
public record PlanNode(
        Operator operator, String label, List<Detail> details, List<PlanNode> children, double cost, double rows)
        implements Operator {
    /** A property of a node. */
    public record Detail(String name, Function<ValueContext, String> value) {}

    @Override
    public RowSource open(Execution execution) {
        OperatorProfile profile = execution.profile(operator);
        RowSource source = operator.open(execution);
        return profile == null ? source : profile.count(source);
    }

    /** Returns a node that runs this one and discards its rows, for a change without {@code RETURNING}. */
    public PlanNode withoutRows() {
        Operator drain = execution -> {
            RowReader.forEach(this, execution, _ -> {});
            return RowSource.EMPTY;
        };
        return new PlanNode(drain, "", List.of(), List.of(this), cost, 0);
    }

    /** Returns a node that computes each row of this one only when it is requested. */
    public PlanNode rowByRow() {
        Operator single = execution -> new RowTransformer(open(execution)) {
            @Override
            protected int transform(@Nullable Object[][] batch, int count) {
                return count;
            }

            @Override
            public int fill(@Nullable Object[][] batch, int max) {
                return super.fill(batch, 1);
            }
        };
        return new PlanNode(single, "", List.of(), List.of(this), cost, rows);
    }

    /** Appends this node and its children, with the counters of a run if that was profiled. */
    void describe(List<String> lines, int depth, Execution execution) {
        if (label.isEmpty()) {
            children.getFirst().describe(lines, depth, execution);
            children.stream().skip(1).forEach(child -> child.describe(lines, depth + 1, execution));
            return;
        }
        String margin = "      ".repeat(Math.max(0, depth - 1)) + (depth == 0 ? "" : "  ->  ");
        String line = margin + label + "  (cost=" + Math.round(cost) + " rows=" + Math.round(rows) + ")";
        OperatorProfile profile = execution.profile(operator);
        if (profile != null) {
            line += profile.loops() == 0
                    ? " (never executed)"
                    : " (actual rows=" + Math.round((double) profile.rows() / profile.loops()) + " loops="
                            + profile.loops() + ")";
        }
        lines.add(line);
        String indent = " ".repeat(margin.length() + 2);
        details.forEach(detail ->
                lines.add(indent + detail.name() + ": " + detail.value().apply(execution.context())));
        if (profile != null && profile.removedRows() > 0) {
            lines.add(indent + "Rows Removed by Filter: " + profile.removedRows());
        }
        children.forEach(child -> child.describe(lines, depth + 1, execution));
    }
}
