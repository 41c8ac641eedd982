package io.headgate.sql.logical;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A tree of relational operators. */
public sealed interface LogicalPlan {
    /** The input of a {@code SELECT} without {@code FROM}. */
    LogicalPlan SINGLE_ROW = new Values(List.of(), List.of(List.of()));

    List<PlanVariable> outputs();

    /** A node with one input, whose outputs it passes on unless it overrides {@link #outputs}. */
    sealed interface Unary extends LogicalPlan {
        LogicalPlan input();

        @Override
        default List<PlanVariable> outputs() {
            return input().outputs();
        }
    }

    /**
     * All rows of a stored or virtual table. Views are expanded by the binder.
     *
     * @param columns one for each of the table's columns
     * @param rowId the key of the row, for a statement that changes or locks it; its type is {@code bytea}
     */
    record Scan(
            CatalogRelation table,
            String alias,
            List<PlanVariable> columns,
            @Nullable PlanVariable rowId) implements LogicalPlan {
        @Override
        public List<PlanVariable> outputs() {
            return rowId == null ? columns : concat(columns, List.of(rowId));
        }
    }

    /** {@code VALUES}. */
    record Values(List<PlanVariable> outputs, List<List<Expr>> rows) implements LogicalPlan {}

    /** The rows for which a condition is true. */
    record Filter(LogicalPlan input, Expr condition) implements Unary {}

    /** Computes exactly the assigned variables, in order. They do not see each other. */
    record Project(LogicalPlan input, List<Assignment> assignments) implements Unary {
        @Override
        public List<PlanVariable> outputs() {
            return assignments.stream().map(Assignment::variable).toList();
        }
    }

    /**
     * Adds the results of set-returning calls to each input row. The calls advance together, and the shorter ones are
     * padded with nulls. Functions in {@code FROM} have {@link #SINGLE_ROW} as their input.
     */
    record ProjectSet(
            LogicalPlan input,
            List<SetCall> calls,
            @Nullable PlanVariable ordinality) implements Unary {
        @Override
        public List<PlanVariable> outputs() {
            var outputs = new ArrayList<>(input.outputs());
            calls.forEach(call -> outputs.addAll(call.outputs()));
            return ordinality == null ? outputs : concat(outputs, List.of(ordinality));
        }
    }

    /**
     * A member of a {@link ProjectSet}.
     *
     * @param value a set-returning {@link Expr.Call}, or any other expression as a set of one
     * @param expandsRow whether the outputs are the fields of each value, rather than the value
     */
    record SetCall(Expr value, List<PlanVariable> outputs, boolean expandsRow) {}

    /** A join, whose right side may use variables of its left side. The binder swaps the sides of a right join. */
    record Join(Join.Kind kind, LogicalPlan left, LogicalPlan right, Expr condition) implements LogicalPlan {
        /** The kinds of joins. Only the planner creates semi and anti joins. */
        public enum Kind {
            INNER,
            LEFT,
            FULL,
            SEMI,
            ANTI
        }

        @Override
        public List<PlanVariable> outputs() {
            return kind == Join.Kind.SEMI || kind == Join.Kind.ANTI
                    ? left.outputs()
                    : concat(left.outputs(), right.outputs());
        }
    }

    /**
     * Groups rows.
     *
     * @param keys define new variables, which are null in the rows of grouping sets without them
     * @param groupingSets indexes into {@code keys}: one set with all of them for a plain {@code GROUP BY}, and one
     *     empty set without it
     * @param setIndex the {@code integer} index of a row's grouping set, from which {@code GROUPING} is computed
     */
    record Aggregate(
            LogicalPlan input,
            List<Assignment> keys,
            List<List<Integer>> groupingSets,
            List<AggregateCall> calls,
            @Nullable PlanVariable setIndex)
            implements Unary {
        @Override
        public List<PlanVariable> outputs() {
            List<PlanVariable> outputs = concat(
                    keys.stream().map(Assignment::variable).toList(),
                    calls.stream().map(AggregateCall::result).toList());
            return setIndex == null ? outputs : concat(outputs, List.of(setIndex));
        }
    }

    /** Sorts by partition and order, and adds the results of the calls. */
    record Window(LogicalPlan input, List<SortKey> partition, List<SortKey> order, List<WindowCall> calls)
            implements Unary {
        @Override
        public List<PlanVariable> outputs() {
            return concat(
                    input.outputs(), calls.stream().map(WindowCall::result).toList());
        }
    }

    /** Sorts. The keys are evaluated once for each row. */
    record Sort(LogicalPlan input, List<SortKey> keys) implements Unary {}

    /** Keeps the first row for each value of the keys, in the order of the input. */
    record Distinct(LogicalPlan input, List<PlanVariable> keys) implements Unary {}

    /**
     * {@code OFFSET} and {@code LIMIT}, as {@code bigint} expressions whose value is null for none.
     *
     * @param ties the sort keys for {@code WITH TIES}, otherwise empty
     */
    record Limit(LogicalPlan input, Expr offset, Expr count, List<PlanVariable> ties) implements Unary {}

    /** A set operation on inputs whose outputs have the types of {@code outputs}. Only a union has more than two. */
    record SetOperation(SetOperation.Kind kind, boolean isAll, List<LogicalPlan> inputs, List<PlanVariable> outputs)
            implements LogicalPlan {
        /** The set operators. */
        public enum Kind {
            UNION,
            INTERSECT,
            EXCEPT
        }
    }

    /** Makes common table expressions available to the input, and each to those after it. */
    record With(List<CommonTable> tables, LogicalPlan input) implements Unary {}

    /**
     * A common table expression. One that writes runs to its end, whether or not it is read.
     *
     * @param handle identifies it in a {@link CommonTableScan}; its type is {@code void}
     * @param isMaterialized whether the statement says {@code MATERIALIZED}
     */
    record CommonTable(PlanVariable handle, LogicalPlan plan, boolean isMaterialized) {}

    /** The rows of a common table expression, or of the working table of a {@link RecursiveUnion}. */
    record CommonTableScan(PlanVariable handle, List<PlanVariable> outputs) implements LogicalPlan {}

    /** The body of a recursive common table expression. {@code step} scans {@code workingTable}. */
    record RecursiveUnion(
            LogicalPlan initial, LogicalPlan step, PlanVariable workingTable, boolean isAll, List<PlanVariable> outputs)
            implements LogicalPlan {}

    /**
     * Locks the rows of some tables, for a locking clause or a change. It belongs above the sort, and below the limit.
     *
     * @param recheck the steps of the input that depend on those rows; null until the planner has derived them
     */
    record Lock(
            LogicalPlan input,
            List<LockTarget> targets,
            @Nullable List<RecheckStep> recheck) implements Unary {}

    /**
     * A table whose rows are locked.
     *
     * @param isOptional whether a row that has been deleted continues as nulls, as the target of {@code MERGE} does
     * @param newKeys the new values of unique columns in an update. A row in which one differs is locked as for a
     *     deletion at once: an upgrade would deadlock with a holder of {@code KEY SHARE} that updates the row.
     */
    record LockTarget(
            Scan scan, RowLockMode mode, SqlQuery.LockWait waitPolicy, boolean isOptional, List<Assignment> newKeys) {
        public TableDefinition table() {
            return (TableDefinition) scan.table();
        }

        public PlanVariable rowId() {
            return Objects.requireNonNull(scan.rowId());
        }
    }

    /**
     * Changes a table, once for each input row. {@code RETURNING} is a {@link Project} above it.
     *
     * @param stored one variable for each column: the row as it was inserted, updated or deleted
     */
    record Modify(LogicalPlan input, TableDefinition table, RowChange change, List<PlanVariable> stored)
            implements Unary {
        @Override
        public List<PlanVariable> outputs() {
            return concat(input.outputs(), stored);
        }
    }

    private static List<PlanVariable> concat(List<PlanVariable> first, List<PlanVariable> second) {
        var both = new ArrayList<>(first);
        both.addAll(second);
        return both;
    }
}
