package io.headgate.sql.syntax.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that reads or writes rows. One that writes occurs only at the top level or in a {@link With}. */
public sealed interface SqlQuery extends ParsedStatement {
    /** Returns the statement's {@code WITH} clause. */
    @Nullable
    With with();

    /** {@code SELECT}. {@code TABLE t} is {@code SELECT * FROM t}; {@code SELECT INTO} is a {@code CREATE TABLE AS}. */
    record Select(
            @Nullable With with,
            boolean distinct,
            List<SqlExpression> distinctOn,
            List<Target> targets,
            List<FromItem> from,
            @Nullable SqlExpression where,
            List<GroupingElement> groupBy,
            boolean groupByDistinct,
            @Nullable SqlExpression having,
            List<NamedWindow> windows,
            Tail tail)
            implements SqlQuery {}

    record Values(@Nullable With with, List<List<SqlExpression>> rows, Tail tail) implements SqlQuery {}

    /**
     * A chain of set operations, applied from left to right: {@code ((first op a) op b) ...}. PostgreSQL resolves
     * column types pairwise in that order. The recursive term of a recursive query is the last branch.
     */
    record SetOperation(@Nullable With with, SqlQuery first, List<Branch> branches, Tail tail) implements SqlQuery {}

    record Branch(SetOperator operator, boolean all, SqlQuery query) {}

    enum SetOperator {
        UNION,
        INTERSECT,
        EXCEPT
    }

    /** {@code INSERT}, whose source is null for {@code DEFAULT VALUES}. */
    record Insert(
            @Nullable With with,
            FromItem.Table table,
            List<TargetColumn> columns,
            Overriding overriding,
            @Nullable SqlQuery source,
            @Nullable OnConflict onConflict,
            List<Target> returning)
            implements SqlQuery {}

    record Update(
            @Nullable With with,
            FromItem.Table table,
            List<Assignment> assignments,
            List<FromItem> from,
            @Nullable SqlExpression where,
            List<Target> returning)
            implements SqlQuery {}

    record Delete(
            @Nullable With with,
            FromItem.Table table,
            List<FromItem> using,
            @Nullable SqlExpression where,
            List<Target> returning)
            implements SqlQuery {}

    /** {@code MERGE}. */
    record Merge(
            @Nullable With with, FromItem.Table table, FromItem source, SqlExpression on, List<MergeClause> clauses)
            implements SqlQuery {}

    /**
     * {@code WHEN [NOT] MATCHED}.
     *
     * @param action an {@link Insert} of one row, or an {@link Update} or {@link Delete} without other tables or a
     *     condition, on the merge's table; null for {@code DO NOTHING}
     */
    record MergeClause(
            boolean matched,
            @Nullable SqlExpression condition,
            @Nullable SqlQuery action) {}

    record With(boolean recursive, List<CommonTable> tables) {}

    /** A common table expression. {@code materialized} is null unless {@code [NOT] MATERIALIZED} is written. */
    record CommonTable(
            String name,
            List<String> columns,
            @Nullable Boolean materialized,
            SqlQuery query,
            @Nullable Search search,
            @Nullable Cycle cycle,
            int position) {}

    /** {@code SEARCH DEPTH FIRST BY columns SET sequence}, or {@code BREADTH}. */
    record Search(boolean breadthFirst, List<String> columns, String sequence) {}

    /** {@code CYCLE columns SET mark TO marked DEFAULT unmarked USING path}. The values default to true and false. */
    record Cycle(List<String> columns, String mark, SqlExpression marked, SqlExpression unmarked, String path) {}

    /** An item of a select list or of {@code RETURNING}, with the offset after its expression. */
    record Target(SqlExpression expression, @Nullable String alias, int end) {}

    record NamedWindow(String name, WindowSpecification window) {}

    /** An item of {@code GROUP BY}. {@code (a, b)} is a {@link Key} with a row constructor that is not explicit. */
    sealed interface GroupingElement {
        record Key(SqlExpression expression) implements GroupingElement {}

        /** {@code ()}. */
        record Empty() implements GroupingElement {}

        record Rollup(List<SqlExpression> keys) implements GroupingElement {}

        record Cube(List<SqlExpression> keys) implements GroupingElement {}

        record Sets(List<GroupingElement> elements) implements GroupingElement {}
    }

    /** The clauses that may follow any query that reads. {@code LIMIT ALL} is {@code LIMIT NULL}. */
    record Tail(
            List<SortItem> orderBy,
            @Nullable SqlExpression limit,
            @Nullable SqlExpression offset,
            boolean withTies,
            List<Locking> locking) {
        public static final Tail NONE = new Tail(List.of(), null, null, false, List.of());
    }

    record Locking(LockStrength strength, List<QualifiedName> tables, LockWait waitPolicy) {}

    /** The strengths of row locks, weakest first. */
    enum LockStrength {
        KEY_SHARE,
        SHARE,
        NO_KEY_UPDATE,
        UPDATE
    }

    enum LockWait {
        WAIT,
        SKIP_LOCKED,
        NOWAIT
    }

    /** A column that is assigned, or a part of it as in {@code SET a[1] = 0}. */
    record TargetColumn(String name, List<SqlExpression.Step> steps, int position) {}

    /** {@code a = value}, or if {@code multiple} then {@code (a, b) = value}, where any expression parses. */
    record Assignment(List<TargetColumn> columns, boolean multiple, SqlExpression value) {}

    enum Overriding {
        NONE,
        SYSTEM_VALUE,
        USER_VALUE
    }

    /** {@code ON CONFLICT}, which is {@code DO NOTHING} if it has no assignments. */
    record OnConflict(
            List<IndexElement> keys,
            @Nullable SqlExpression indexPredicate,
            @Nullable String constraint,
            List<Assignment> assignments,
            @Nullable SqlExpression where,
            int position) {}
}
