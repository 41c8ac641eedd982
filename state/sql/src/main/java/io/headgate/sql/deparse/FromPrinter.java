package io.headgate.sql.deparse;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints a {@code FROM} clause. */
final class FromPrinter {
    private final QueryPrinter queries;
    private final QueryNotes notes;
    private final SourceNames names;
    private final IndentedSql text;
    private final StringBuilder out;
    private final QueryExprPrinter exprs;
    private final BindContext context;
    private final boolean isPretty;

    FromPrinter(
            QueryPrinter queries,
            QueryNotes notes,
            SourceNames names,
            IndentedSql text,
            QueryExprPrinter exprs,
            BindContext context,
            boolean isPretty) {
        this.queries = queries;
        this.notes = notes;
        this.names = names;
        this.text = text;
        this.exprs = exprs;
        this.context = context;
        this.isPretty = isPretty;
        out = text.out;
    }

    /** Chooses the names of the items, and returns them. They stay reserved until they are released. */
    List<String> declare(List<FromItem> items) {
        var declared = new ArrayList<String>();
        named(items).forEach(item -> declared.add(names.declare(source(item))));
        return declared;
    }

    void release(List<String> declared) {
        declared.forEach(names::release);
    }

    void print(List<FromItem> items) {
        for (int i = 0; i < items.size(); i++) {
            if (i == 0) {
                text.clause(2, " FROM ");
            } else {
                out.append(", ");
                text.wrap();
            }
            item(items.get(i), /* isHidden= */ false);
        }
    }

    /** Prints a locking clause once for each item that it applies to. */
    void locking(SqlQuery.Locking locking, List<FromItem> items) {
        for (FromItem item : named(items)) {
            if (item instanceof FromItem.Join) {
                // Its alias hides the names that the clause would list.
                throw new QueryPrinter.Unprintable();
            }
            QueryNotes.Source source = source(item);
            boolean isLocked = locking.tables().isEmpty()
                    ? source.relation() != null || item instanceof FromItem.Subquery
                    : locking.tables().stream().anyMatch(table -> table.name().equals(source.name()));
            if (isLocked) {
                text.clause(0, " FOR " + locking.strength().name().replace('_', ' ') + " OF ");
                out.append(Identifiers.quote(names.of(source)));
                if (locking.waitPolicy() != SqlQuery.LockWait.WAIT) {
                    out.append(' ').append(locking.waitPolicy().name().replace('_', ' '));
                }
            }
        }
    }

    /** Returns names in parentheses, or nothing for none. */
    static String nameList(List<String> list) {
        return list.isEmpty() ? "" : list.stream().map(Identifiers::quote).collect(Collectors.joining(", ", "(", ")"));
    }

    /** Prints an item. It is hidden if it is part of a join with an alias. */
    private void item(FromItem item, boolean isHidden) {
        switch (item) {
            case FromItem.Table table -> table(table, source(table), source(table));
            case FromItem.Subquery subquery -> {
                FromItem.Table table = isHidden ? wrappedTable(subquery) : null;
                if (table != null) {
                    table(table, source(table), source(subquery));
                    return;
                }
                out.append(subquery.lateral() ? "LATERAL (" : "(");
                queries.query(subquery.query(), QueryPrinter.ResultNames.OWN);
                out.append(')');
                alias(source(item), !subquery.alias().columns().isEmpty());
            }
            case FromItem.Functions functions -> functions(functions, QueryPrinter.required(notes.functions.get(item)));
            case FromItem.Join join -> join(join, isHidden || join.alias() != null);
        }
    }

    /**
     * Returns the table of a subquery that only lists all of its columns, or null. The stored text of a view has such a
     * subquery for each table that a join's alias hides.
     */
    private FromItem.@Nullable Table wrappedTable(FromItem.Subquery subquery) {
        if (!(subquery.query() instanceof SqlQuery.Select select
                && !subquery.lateral()
                && isProjection(select)
                && select.from().getFirst() instanceof FromItem.Table table
                && table.alias() == null)) {
            return null;
        }
        QueryNotes.Source source = source(table);
        List<QueryNotes.Column> all = source.columns().stream()
                .map(name -> new QueryNotes.Column(source, name, /* isWholeRow= */ false))
                .toList();
        var listed = new ArrayList<QueryNotes.@Nullable Origin>();
        QueryPrinter.required(notes.selectLists.get(select))
                .forEach(output -> listed.add(notes.origins.get(output.value())));
        return source.relation() != null && listed.equals(all) ? table : null;
    }

    private static boolean isProjection(SqlQuery.Select select) {
        return select.from().size() == 1
                && select.with() == null
                && !select.distinct()
                && select.distinctOn().isEmpty()
                && select.where() == null
                && select.groupBy().isEmpty()
                && select.having() == null
                && select.tail().equals(SqlQuery.Tail.NONE);
    }

    /** Prints a table under the name and with the column names of {@code source}. */
    private void table(FromItem.Table table, QueryNotes.Source own, QueryNotes.Source source) {
        CatalogRelation relation = own.relation();
        boolean hasColumnAliases =
                table.alias() != null && !table.alias().columns().isEmpty();
        if (relation == null) {
            out.append(Identifiers.quote(table.name().name()));
        } else {
            // A common table of that name would capture the bare name.
            boolean isShadowed = notes.commonTableNames.contains(relation.name());
            out.append(isShadowed ? relation.qualifiedName() : context.catalog().displayName(relation));
            hasColumnAliases = !source.columns()
                    .equals(relation.columns().stream()
                            .map(ColumnDefinition::name)
                            .toList());
        }
        if (table.alias() != null
                || hasColumnAliases
                || source.hasDuplicates()
                || !names.of(source).equals(own.name())) {
            alias(source, hasColumnAliases);
        }
    }

    private void functions(FromItem.Functions item, QueryNotes.Functions bound) {
        List<LogicalPlan.SetCall> calls = bound.calls();
        boolean hasDefinitions = calls.stream().anyMatch(FromPrinter::hasDefinitions);
        boolean definesColumns = hasDefinitions && calls.size() == 1 && !item.ordinality();
        out.append(bound.isLateral() ? "LATERAL " : "");
        if (calls.size() == 1 && hasDefinitions == definesColumns) {
            exprs.function(calls.getFirst().value());
        } else if (!hasDefinitions
                && calls.stream()
                        .allMatch(call -> call.value() instanceof Expr.Call each
                                && each.function().name().equals("unnest"))) {
            exprs.enclosed(
                    "UNNEST(",
                    calls,
                    call -> exprs.item(((Expr.Call) call.value()).arguments().getFirst()));
        } else {
            exprs.enclosed("ROWS FROM(", calls, call -> {
                exprs.function(call.value());
                if (hasDefinitions(call)) {
                    definitions(" AS (", call);
                }
            });
        }
        out.append(item.ordinality() ? " WITH ORDINALITY" : "");
        alias(source(item), !definesColumns);
        if (definesColumns) {
            definitions("(", calls.getFirst());
        }
    }

    private static boolean hasDefinitions(LogicalPlan.SetCall call) {
        return call.value() instanceof Expr.Call function
                && function.type().isSame(Types.RECORD)
                && function.function().outputs().isEmpty();
    }

    private void definitions(String opening, LogicalPlan.SetCall call) {
        exprs.enclosed(
                opening,
                call.outputs(),
                column -> out.append(Identifiers.quote(column.name()))
                        .append(' ')
                        .append(ExprLiterals.typeName(column.type(), column.modifier(), context.values())));
    }

    private void alias(QueryNotes.Source source, boolean listsColumns) {
        out.append(' ')
                .append(Identifiers.quote(names.of(source)))
                .append(listsColumns || source.hasDuplicates() ? nameList(source.columns()) : "");
    }

    private void join(FromItem.Join join, boolean hidesSides) {
        if (join.natural()) {
            throw new QueryPrinter.Unprintable();
        }
        FromItem.Alias alias = join.alias();
        boolean isEnclosed = !isPretty || alias != null;
        out.append(isEnclosed ? "(" : "");
        item(join.left(), hidesSides);
        boolean isCross = join.on() == null && join.using().isEmpty();
        text.clause(
                4,
                isCross
                        ? " CROSS JOIN "
                        : join.kind() == FromItem.JoinKind.INNER ? " JOIN " : " " + join.kind() + " JOIN ");
        boolean enclosesRight = isPretty && join.right() instanceof FromItem.Join right && right.alias() == null;
        out.append(enclosesRight ? "(" : "");
        item(join.right(), hidesSides);
        out.append(enclosesRight ? ")" : "");
        if (join.on() != null) {
            out.append(isPretty ? " ON " : " ON (");
            exprs.noted(join.on());
            out.append(isPretty ? "" : ")");
        } else if (!isCross) {
            out.append(" USING ").append(nameList(join.using()));
            out.append(join.usingAlias() == null ? "" : " AS " + Identifiers.quote(join.usingAlias()));
        }
        out.append(isEnclosed ? ")" : "");
        if (alias != null) {
            alias(source(join), !alias.columns().isEmpty());
        }
    }

    private QueryNotes.Source source(FromItem item) {
        return QueryPrinter.required(notes.sources.get(item));
    }

    /** Returns the items that have a name, each join after its sides. */
    private static List<FromItem> named(List<FromItem> items) {
        var named = new ArrayList<FromItem>();
        for (FromItem item : items) {
            if (item instanceof FromItem.Join join) {
                named.addAll(named(List.of(join.left(), join.right())));
            }
            if (!(item instanceof FromItem.Join join) || join.alias() != null) {
                named.add(item);
            }
        }
        return named;
    }
}
