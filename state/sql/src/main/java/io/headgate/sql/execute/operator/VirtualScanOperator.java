package io.headgate.sql.execute.operator;

import io.headgate.sql.catalog.ColumnBounds;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowProducer;
import io.headgate.sql.execute.runtime.RowSource;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads all columns of a virtual table. */
public record VirtualScanOperator(VirtualTable table, List<Bounds> bounds) implements Operator {
    /** The expressions for one {@link ColumnBounds}. */
    public record Bounds(
            String column,
            @Nullable Evaluator lowest,
            @Nullable Evaluator highest) {}

    @Override
    public RowSource open(Execution execution) {
        List<ColumnBounds> values = bounds.stream()
                .map(each -> new ColumnBounds(
                        each.column(), value(each.lowest(), execution), value(each.highest(), execution)))
                .toList();
        Iterator<@Nullable Object[]> rows = table.rows(execution.context(), values);
        return new RowProducer(execution) {
            @Override
            protected @Nullable Object @Nullable [] next() {
                return rows.hasNext() ? rows.next() : null;
            }
        };
    }

    private static @Nullable Object value(@Nullable Evaluator evaluator, Execution execution) {
        return evaluator == null ? null : execution.evaluate(evaluator);
    }
}
