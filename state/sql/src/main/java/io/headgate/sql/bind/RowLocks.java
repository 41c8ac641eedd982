package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The locking clauses that apply to a query: its own, and those of the queries in whose {@code FROM} it is. */
record RowLocks(List<SqlQuery.Locking> clauses) {
    static final RowLocks NONE = new RowLocks(List.of());

    RowLocks and(List<SqlQuery.Locking> others) {
        return others.isEmpty()
                ? this
                : new RowLocks(Stream.concat(clauses.stream(), others.stream()).toList());
    }

    /** Returns the locks on an item of {@code FROM}, which apply to all tables inside it. */
    RowLocks on(String name) {
        return new RowLocks(clauses.stream()
                .filter(clause -> clause.tables().isEmpty()
                        || clause.tables().stream()
                                .anyMatch(table -> table.name().equals(name)))
                .map(clause -> new SqlQuery.Locking(clause.strength(), List.of(), clause.waitPolicy()))
                .toList());
    }

    boolean isEmpty() {
        return clauses.isEmpty();
    }

    /** Returns the lock on a table to which these clauses apply. The strongest mode and wait policy win. */
    LogicalPlan.LockTarget on(LogicalPlan.Scan scan) {
        RowLockMode mode = switch (Collections.max(
                clauses.stream().map(SqlQuery.Locking::strength).toList())) {
            case KEY_SHARE -> RowLockMode.KEY_SHARE;
            case SHARE -> RowLockMode.SHARE;
            case NO_KEY_UPDATE -> RowLockMode.NO_KEY_UPDATE;
            case UPDATE -> RowLockMode.UPDATE;
        };
        SqlQuery.LockWait waitPolicy = Collections.max(
                clauses.stream().map(SqlQuery.Locking::waitPolicy).toList());
        return new LogicalPlan.LockTarget(scan, mode, waitPolicy, /* isOptional= */ false, List.of());
    }

    /** Locks the rows of a scan that a statement is about to change. */
    static LogicalPlan forChange(LogicalPlan input, LogicalPlan.Scan scan, RowLockMode mode, boolean isOptional) {
        return lock(input, new LogicalPlan.LockTarget(scan, mode, SqlQuery.LockWait.WAIT, isOptional, List.of()));
    }

    /** Like {@link #forChange}, for an update with one expression for each column. */
    static LogicalPlan forUpdate(LogicalPlan input, LogicalPlan.Scan scan, SetClause set) {
        var table = (TableDefinition) scan.table();
        var newKeys = new ArrayList<Assignment>();
        for (int i = 0; i < scan.columns().size() && set.shared().isEmpty(); i++) {
            ColumnDefinition column = table.columns().get(i);
            Expr value = set.newRow().get(i);
            // The value is evaluated twice. The writer upgrades the lock in the cases that are left out here.
            if (!value.equals(scan.columns().get(i))
                    && column.generatedSql() == null
                    && table.indexes().stream()
                            .anyMatch(index -> index.isReferenceable()
                                    && index.columnNumbers().contains(column.number()))
                    && !ExprSearch.hasSubquery(value)
                    && !ExprSearch.isVolatile(value)) {
                newKeys.add(new Assignment(scan.columns().get(i), value));
            }
        }
        return lock(
                input,
                new LogicalPlan.LockTarget(
                        scan, RowLockMode.WRITE, SqlQuery.LockWait.WAIT, /* isOptional= */ false, newKeys));
    }

    private static LogicalPlan lock(LogicalPlan input, LogicalPlan.LockTarget target) {
        return new LogicalPlan.Lock(input, List.of(target), /* recheck= */ null);
    }

    /** Returns the names after {@code OF}. */
    List<QualifiedName> namedTables() {
        return clauses.stream().flatMap(clause -> clause.tables().stream()).toList();
    }

    /** Fails if there is any lock. */
    void reject(String construct) {
        if (!isEmpty()) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "FOR " + clauses.getFirst().strength().name().replace('_', ' ') + " is not allowed with "
                            + construct);
        }
    }
}
