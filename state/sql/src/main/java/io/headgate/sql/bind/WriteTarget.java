package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.CheckOption;
import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The relation that a modification names: a table, or an automatically updatable view, which is one that selects from
 * a single table or from another such view. A change to the view is a change to the table beneath it.
 */
final class WriteTarget {
    /**
     * The relation's columns, and the condition for its rows, in terms of a row of the table.
     *
     * @param hasSubquery whether a column of this view or of one beneath it contains a subquery
     * @param checks the tests of {@code WITH CHECK OPTION}, from the innermost view outwards
     */
    record Projection(List<Expr> columns, Expr condition, boolean hasSubquery, List<Expr> checks) {}

    private final QueryLevel level;
    private final CatalogRelation relation;
    private final TableDefinition table;

    /** The position in the table of each column of the relation; -1 for one that a view computes. */
    private final List<Integer> positions;

    private final boolean hasSubquery;

    WriteTarget(QueryLevel level, CatalogRelation relation) {
        this.level = level;
        this.relation = relation;
        table = baseTable(relation);
        if (isView()) {
            List<PlanVariable> row = FromEntry.variables(table);
            Projection projection = project(row);
            positions = projection.columns().stream()
                    .map(column -> column instanceof PlanVariable variable ? row.indexOf(variable) : -1)
                    .toList();
            hasSubquery = projection.hasSubquery();
        } else {
            positions = IntStream.range(0, table.columns().size()).boxed().toList();
            hasSubquery = false;
        }
    }

    private TableDefinition baseTable(CatalogRelation named) {
        return switch (named) {
            case TableDefinition stored -> stored;
            case ViewDefinition view ->
                level.statement().expand(view, query -> baseTable(relationIn(simpleSelect(view, query))));
            case VirtualTable _ ->
                throw new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for table " + named.name())
                        .withDetail("System tables are read-only.");
            default ->
                throw isView()
                        ? notUpdatable(relation)
                        : new SqlException(
                                SqlState.WRONG_OBJECT_TYPE, "cannot change sequence \"" + named.name() + "\"");
        };
    }

    private static SqlQuery.Select simpleSelect(ViewDefinition view, SqlQuery query) {
        if (query instanceof SqlQuery.Select select
                && !view.columns().isEmpty()
                && select.with() == null
                && !select.distinct()
                && select.distinctOn().isEmpty()
                && select.groupBy().isEmpty()
                && select.having() == null
                && select.tail().limit() == null
                && select.tail().offset() == null
                && select.from().size() == 1
                && select.from().getFirst() instanceof FromItem.Table) {
            return select;
        }
        throw notUpdatable(view);
    }

    private CatalogRelation relationIn(SqlQuery.Select select) {
        return FromBinder.relation((FromItem.Table) select.from().getFirst(), level.statement());
    }

    private static SqlException notUpdatable(CatalogRelation view) {
        return new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "cannot change view \"" + view.name() + "\"")
                .withDetail("An updatable view selects columns of one table or view, without WITH, DISTINCT, LIMIT,"
                        + " grouping or window functions.");
    }

    CatalogRelation relation() {
        return relation;
    }

    TableDefinition table() {
        return table;
    }

    boolean isView() {
        return relation instanceof ViewDefinition;
    }

    boolean hasSubquery() {
        return hasSubquery;
    }

    /** Returns the relation's columns that can be assigned. */
    List<ColumnDefinition> assignableColumns() {
        return IntStream.range(0, positions.size())
                .filter(i -> positions.get(i) >= 0)
                .mapToObj(relation.columns()::get)
                .toList();
    }

    void requireAssignableColumn() {
        if (isView() && assignableColumns().isEmpty()) {
            throw notUpdatable(relation);
        }
    }

    /** Returns an assigned column under the name that it has in the table. */
    SqlQuery.TargetColumn inTable(SqlQuery.TargetColumn column) {
        if (!isView()) {
            return column;
        }
        String subject = "column \"" + column.name() + "\" of relation \"" + relation.name() + "\"";
        ColumnDefinition named = relation.column(column.name())
                .orElseThrow(() ->
                        new SqlException(SqlState.UNDEFINED_COLUMN, subject + " does not exist").at(column.position()));
        int position = positions.get(relation.columns().indexOf(named));
        if (position < 0) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "cannot assign to " + subject + ", which is computed");
        }
        return new SqlQuery.TargetColumn(table.columns().get(position).name(), column.steps(), column.position());
    }

    Projection project(List<PlanVariable> row) {
        return project(relation, row, /* isChecked= */ false);
    }

    /** Returns the tests that a new row must pass. */
    List<Expr> checks(List<PlanVariable> row) {
        return isView() ? project(row).checks() : List.of();
    }

    /** Projects a relation, which {@code isChecked} if a view above it has a cascaded check option. */
    private Projection project(CatalogRelation named, List<PlanVariable> row, boolean isChecked) {
        return named instanceof ViewDefinition view
                ? level.statement().expand(view, query -> project(view, (SqlQuery.Select) query, row, isChecked))
                : new Projection(List.copyOf(row), Expr.Constant.TRUE, /* hasSubquery= */ false, List.of());
    }

    private Projection project(ViewDefinition view, SqlQuery.Select select, List<PlanVariable> row, boolean isChecked) {
        boolean cascades = isChecked || hasCheckOption(view, "cascaded");
        CatalogRelation source = relationIn(select);
        Projection below = project(source, row, cascades);
        QueryLevel inner = level.isolatedChild();
        FromItem.Alias alias = ((FromItem.Table) select.from().getFirst()).alias();
        FromEntry entry = FromEntry.ofRelation(inner, source, alias, below.columns());
        row.forEach(variable -> level.statement().origins().put(variable, entry));
        inner.scope().replace(List.of(FromScope.Item.of(entry)));
        inner.windows().declare(select.windows());
        var list = new SelectList(inner);
        list.bind(select.targets(), Clause.SELECT_LIST);
        list.typeLiterals();
        Expr where = inner.condition(select.where(), Clause.WHERE);
        if (inner.aggregation().hasCalls() || inner.windows().hasCalls() || inner.setReturningCalls() > 0) {
            throw notUpdatable(view);
        }
        List<Expr> columns = list.outputs().stream()
                .limit(view.columns().size())
                .map(BoundQuery.Output::value)
                .toList();
        if (source instanceof ViewDefinition) {
            columns.forEach(WriteTarget::checkSize);
        }
        var checks = new ArrayList<>(below.checks());
        if (cascades || hasCheckOption(view, "local")) {
            checks.add(CheckOption.require(where, view.name()));
        }
        return new Projection(
                columns,
                below.condition().equals(Expr.Constant.TRUE) ? where : new Expr.And(List.of(below.condition(), where)),
                below.hasSubquery() || columns.stream().anyMatch(ExprSearch::hasSubquery),
                checks);
    }

    private static boolean hasCheckOption(ViewDefinition view, String scope) {
        return view.parameters().stream().anyMatch(("check_option=" + scope)::equalsIgnoreCase);
    }

    /** Each view repeats the expressions of the one beneath it, so a stack of views can multiply their size. */
    private static void checkSize(Expr column) {
        int[] nodes = {0};
        if (ExprSearch.anywhere(column, _ -> ++nodes[0] > SqlLimits.MAX_TREE_HEIGHT)) {
            throw new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "a column of the changed view is too complex");
        }
    }
}
