package io.headgate.sql.execute.operator;

import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.execute.runtime.RowTransformer;
import io.headgate.sql.storage.RowLocker;
import io.headgate.sql.storage.StoredRow;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.DataType;
import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Locks the stored rows that each input row comes from. At {@code READ COMMITTED}, if another transaction has updated
 * one, it puts in the new values and evaluates the parts of the query that depend on those that differ.
 */
public record LockOperator(Operator input, List<LockOperator.Target> targets, List<LockOperator.Step> steps)
        implements Operator {
    /** The position of a column that the rows do not have. */
    public static final int ABSENT = -1;

    /** A locked table, with the positions of its row's key and of each of its columns. */
    public record Target(
            TableDefinition table,
            RowLockMode mode,
            SqlQuery.LockWait waitPolicy,
            boolean isOptional,
            int rowId,
            List<Integer> columns,
            List<NewKey> newKeys) {
        RowLockMode modeOf(@Nullable Object[] row, Execution execution) {
            for (NewKey key : newKeys) {
                Object before = row[key.position()];
                Object after = key.value().evaluate(row, execution);
                if ((before == null || after == null)
                        ? (before == null) != (after == null)
                        : key.type().codec().compare(before, after) != 0) {
                    return RowLockMode.DELETE;
                }
            }
            return mode;
        }
    }

    /** The position of a unique column, and the value that an update gives it. */
    public record NewKey(int position, DataType type, Evaluator value) {}

    /** The kinds of {@link io.headgate.sql.logical.RecheckStep}. */
    public enum Action {
        TEST,
        COMPUTE,
        PAD
    }

    /** A compiled step, with the positions that it reads and those that it may set. */
    public record Step(Action action, Evaluator evaluator, List<Integer> inputs, List<Integer> outputs) {}

    @Override
    public RowSource open(Execution execution) {
        RowLocker locker = execution.query().transaction().rows();
        if (targets.getFirst().mode().isChange() && !locker.isReadCommitted()) {
            // A concurrent update fails the statement, so its writer can lock all rows at the end.
            return input.open(execution);
        }
        return new RowTransformer(input.open(execution)) {
            @Override
            protected int transform(@Nullable Object[][] rows, int count) {
                List<RowLocker.Outcome> batch =
                        targets.size() == 1 ? lock(targets.getFirst(), rows, 0, count, execution) : List.of();
                int kept = 0;
                for (int i = 0; i < count; i++) {
                    @Nullable Object[] row = current(rows, i, batch, execution);
                    if (row != null) {
                        rows[kept++] = row;
                    }
                }
                return kept;
            }

            @Override
            protected boolean passesLimit() {
                return false;
            }
        };
    }

    /** Locks one table's part of some rows, with one call for each run of rows that need the same mode. */
    private static List<RowLocker.Outcome> lock(
            Target target, @Nullable Object[][] rows, int from, int to, Execution execution) {
        var outcomes = new ArrayList<RowLocker.Outcome>(to - from);
        int start = from;
        RowLockMode mode = target.modeOf(rows[from], execution);
        for (int i = from + 1; i < to; i++) {
            RowLockMode next = target.modeOf(rows[i], execution);
            if (next != mode) {
                outcomes.addAll(lock(target, mode, rows, start, i, execution));
                start = i;
                mode = next;
            }
        }
        outcomes.addAll(lock(target, mode, rows, start, to, execution));
        return outcomes;
    }

    /** A null key is of an outer join's padding. */
    private static List<RowLocker.Outcome> lock(
            Target target, RowLockMode mode, @Nullable Object[][] rows, int from, int to, Execution execution) {
        var ids = new ArrayList<Bytes>(to - from);
        for (int i = from; i < to; i++) {
            if (rows[i][target.rowId()] instanceof byte[] key) {
                ids.add(Bytes.wrap(key));
            }
        }
        Iterator<RowLocker.Outcome> locked = execution
                .query()
                .transaction()
                .rows()
                .lock(target.table(), ids, mode, target.waitPolicy(), execution.snapshot())
                .iterator();
        var outcomes = new ArrayList<RowLocker.Outcome>(to - from);
        for (int i = from; i < to; i++) {
            outcomes.add(rows[i][target.rowId()] == null ? RowLocker.Outcome.CURRENT : locked.next());
        }
        return outcomes;
    }

    /** Returns a row with the current values of its tables, or null if it no longer belongs to the result. */
    private @Nullable Object @Nullable [] current(
            @Nullable Object[][] rows, int index, List<RowLocker.Outcome> batch, Execution execution) {
        @Nullable Object[] read = rows[index];
        @Nullable Object[] row = null;
        for (Target target : targets) {
            RowLocker.Outcome outcome = batch.isEmpty()
                    ? lock(target, rows, index, index + 1, execution).getFirst()
                    : batch.get(index);
            if (outcome instanceof RowLocker.Outcome.Skipped
                    || (outcome instanceof RowLocker.Outcome.Deleted && !target.isOptional())) {
                return null;
            }
            if (!(outcome instanceof RowLocker.Outcome.Current)) {
                row = row == null ? read.clone() : row;
                replace(target, outcome instanceof RowLocker.Outcome.Updated(var stored) ? stored : null, row);
            }
        }
        if (row == null) {
            return read;
        }
        Target first = targets.getFirst();
        Object id = row[first.rowId()];
        @Nullable Object[] result = recheck(read, row, execution);
        if (first.mode().isChange() && id instanceof byte[] key && (result == null || result[first.rowId()] == null)) {
            execution.query().transaction().rows().leaveUnchanged(first.table(), Bytes.wrap(key));
        }
        return result;
    }

    private static void replace(Target target, @Nullable StoredRow stored, @Nullable Object[] row) {
        row[target.rowId()] = stored == null ? null : stored.id().toArray();
        for (int i = 0; i < target.columns().size(); i++) {
            int position = target.columns().get(i);
            if (position != ABSENT) {
                row[position] = stored == null ? null : stored.values()[i];
            }
        }
    }

    /** A step whose inputs are the same is left out, so a subquery that locks a job does not lock a second one. */
    private @Nullable Object @Nullable [] recheck(
            @Nullable Object[] read, @Nullable Object[] row, Execution execution) {
        for (Step step : steps) {
            if (step.inputs().stream().allMatch(position -> Objects.deepEquals(read[position], row[position]))) {
                continue;
            }
            Object value = step.evaluator().evaluate(row, execution);
            if (step.action() == Action.COMPUTE) {
                step.outputs().forEach(position -> row[position] = value);
            } else if (!Objects.equals(value, true)) {
                if (step.action() == Action.TEST) {
                    return null;
                }
                step.outputs().forEach(position -> row[position] = null);
            }
        }
        return row;
    }
}
