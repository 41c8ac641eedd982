package io.headgate.sql.execute.operator;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Rows;
import io.headgate.sql.storage.TableWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the first action of a {@code MERGE} whose condition holds for a row.
 *
 * @param rowId null for a source row that matches no row of the table
 */
public record MergeWrite(Evaluator rowId, List<Action> actions) implements RowWrite {
    /**
     * A {@code WHEN} clause.
     *
     * @param shared values that are appended to the row that {@code write} gets
     * @param write null for {@code DO NOTHING}
     */
    public record Action(
            boolean isMatched,
            Evaluator condition,
            List<Evaluator> shared,
            @Nullable RowWrite write) {}

    @Override
    public @Nullable Object @Nullable [] apply(@Nullable Object[] input, TableWriter writer, Execution execution) {
        boolean isMatched = rowId.evaluate(input, execution) != null;
        for (Action action : actions) {
            execution.checkCancelled();
            if (action.isMatched() == isMatched && action.condition().test(input, execution)) {
                return apply(action, input, writer, execution);
            }
        }
        return null;
    }

    private static @Nullable Object @Nullable [] apply(
            Action action, @Nullable Object[] input, TableWriter writer, Execution execution) {
        if (action.write() == null) {
            return null;
        }
        @Nullable Object[] shared = Evaluator.all(action.shared().toArray(Evaluator[]::new), input, execution);
        @Nullable Object[] stored = action.write().apply(Rows.concat(input, shared), writer, execution);
        if (stored == null) {
            throw new SqlException(SqlState.CARDINALITY_VIOLATION, "MERGE command cannot affect row a second time")
                    .withHint("Let at most one source row match each row of the table.");
        }
        return stored;
    }
}
