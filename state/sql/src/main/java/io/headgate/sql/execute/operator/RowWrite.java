package io.headgate.sql.execute.operator;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Rows;
import io.headgate.sql.storage.StoredRow;
import io.headgate.sql.storage.TableWriter;
import io.headgate.store.Bytes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The change that a {@link ModifyOperator} makes for one input row. */
@FunctionalInterface
public interface RowWrite {
    /** Returns the row that was inserted, updated or deleted; null if nothing was. */
    @Nullable
    Object @Nullable [] apply(@Nullable Object[] input, TableWriter writer, Execution execution);

    /**
     * The action of {@code ON CONFLICT DO UPDATE}. Its expressions get the existing row followed by the proposed one,
     * and {@code newRow} also gets the shared values after those.
     */
    record ConflictAction(Evaluator condition, List<Evaluator> shared, List<Evaluator> newRow) {}

    static RowWrite insert(Evaluator[] row) {
        return (input, writer, execution) -> writer.insert(Evaluator.all(row, input, execution));
    }

    /** Returns an insert with {@code ON CONFLICT}, which does nothing on a conflict if there is no action. */
    static RowWrite upsert(Evaluator[] row, List<IndexDefinition> arbiters, @Nullable ConflictAction action) {
        return (input, writer, execution) -> {
            @Nullable Object[] proposed = writer.propose(Evaluator.all(row, input, execution));
            StoredRow existing = writer.findConflict(proposed, arbiters, /* locksRow= */ action != null);
            if (existing == null) {
                return writer.insert(proposed);
            }
            return action == null ? null : resolve(existing, proposed, action, writer, execution);
        };
    }

    private static @Nullable Object @Nullable [] resolve(
            StoredRow existing,
            @Nullable Object[] proposed,
            ConflictAction action,
            TableWriter writer,
            Execution execution) {
        if (existing.isChangedByThisCommand()) {
            throw new SqlException(
                            SqlState.CARDINALITY_VIOLATION,
                            "ON CONFLICT DO UPDATE command cannot affect row a second time")
                    .withHint("Remove the duplicates from the proposed rows.");
        }
        @Nullable Object[] both = Rows.concat(existing.values(), proposed);
        if (!action.condition().test(both, execution)) {
            writer.leaveUnchanged(existing.id());
            return null;
        }
        both = Rows.concat(both, Evaluator.all(action.shared().toArray(Evaluator[]::new), both, execution));
        return writer.update(
                existing.id(),
                existing.values(),
                Evaluator.all(action.newRow().toArray(Evaluator[]::new), both, execution));
    }

    static RowWrite update(Evaluator rowId, Evaluator[] oldRow, Evaluator[] newRow) {
        return (input, writer, execution) -> writer.update(
                key(rowId, input, execution),
                Evaluator.all(oldRow, input, execution),
                Evaluator.all(newRow, input, execution));
    }

    static RowWrite delete(Evaluator rowId, Evaluator[] oldRow) {
        return (input, writer, execution) -> {
            @Nullable Object[] deleted = Evaluator.all(oldRow, input, execution);
            return writer.delete(key(rowId, input, execution), deleted) ? deleted : null;
        };
    }

    private static Bytes key(Evaluator rowId, @Nullable Object[] input, Execution execution) {
        return Bytes.wrap((byte[]) Objects.requireNonNull(rowId.evaluate(input, execution)));
    }
}
