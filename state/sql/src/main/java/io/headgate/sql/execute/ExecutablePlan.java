package io.headgate.sql.execute;

import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.storage.QueryContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A planned statement. Immutable, and valid for all values of its parameters until the catalog changes.
 *
 * @param shape of the result
 * @param runsEagerly whether it writes or locks, and so runs to its end before the first row is returned
 */
public record ExecutablePlan(PlanNode root, RowShape shape, int slotCount, boolean runsEagerly) {
    public QueryExecution start(QueryContext context, int snapshot, @Nullable Object[] parameters) {
        return new QueryExecution(this, new Execution(context, snapshot, parameters, slotCount));
    }

    /** Returns the lines of {@code EXPLAIN}. */
    public List<String> explain(QueryContext context) {
        return describe(Execution.ofExpression(context, 0));
    }

    /** Runs the statement, discards its rows, and returns the lines of {@code EXPLAIN ANALYZE}. */
    public List<String> explainAnalyze(QueryContext context, int snapshot, @Nullable Object[] parameters) {
        var execution = new Execution(context, snapshot, parameters, slotCount);
        execution.startProfiling();
        try (var run = new QueryExecution(this, execution)) {
            @Nullable Object[][] rows = new Object[RowSource.BATCH_SIZE][];
            while (run.fetch(rows, rows.length) > 0) {
                context.checkCancelled();
            }
        }
        return describe(execution);
    }

    private List<String> describe(Execution execution) {
        var lines = new ArrayList<String>();
        root.describe(lines, 0, execution);
        return lines;
    }
}
