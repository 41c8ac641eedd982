package io.headgate.sql.pgcatalog;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.StoredSql;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.deparse.ExprLiterals;
import io.headgate.sql.deparse.ExprPrinter;
import io.headgate.sql.deparse.QueryPrinter;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints the definitions of objects as PostgreSQL does, for the session's search path. */
final class DefinitionPrinter {
    private final FunctionContext context;
    private final boolean isPretty;
    private final CatalogSnapshot snapshot;
    private final BindContext binding;

    DefinitionPrinter(FunctionContext context, boolean isPretty) {
        this.context = context;
        this.isPretty = isPretty;
        snapshot = CatalogSnapshot.of(context);
        binding = new BindContext(snapshot.catalog(), snapshot.functions(), context);
    }

    BindContext binding() {
        return binding;
    }

    /** Returns the expression that a node tree refers to; empty if its object has been dropped. */
    Optional<String> expression(NodeTree tree) {
        return snapshot.relation(tree.relation()).flatMap(relation -> switch (relation) {
            case IndexDefinition index
            when tree.kind() == NodeTree.Kind.KEYS ->
                Optional.of(index.keys().stream()
                        .filter(key -> key.column() == 0)
                        .map(key -> keyExpression(index, key, false))
                        .collect(Collectors.joining(", ")));
            case IndexDefinition index -> Optional.ofNullable(predicate(index));
            case TableDefinition table
            when tree.kind() == NodeTree.Kind.CHECK ->
                table.checks().stream()
                        .filter(check -> check.oid() == tree.member())
                        .findFirst()
                        .map(check -> condition(table, check));
            default ->
                relation.columns().stream()
                        .filter(column -> column.number() == tree.member())
                        .findFirst()
                        .map(column -> columnDefault(relation, column));
        });
    }

    /** Returns a column's default or generation expression. */
    @Nullable
    String columnDefault(CatalogRelation relation, ColumnDefinition column) {
        String sql = column.generatedSql() == null ? column.defaultSql() : column.generatedSql();
        if (sql == null || !(relation instanceof TableDefinition table)) {
            return sql;
        }
        return print(
                sql,
                table,
                column.generatedSql() == null ? TableExpressionKind.DEFAULT : TableExpressionKind.GENERATED,
                column.type(),
                column.modifier());
    }

    String condition(TableDefinition table, CheckConstraint check) {
        return print(check.sql(), table, TableExpressionKind.CHECK, Types.BOOL, ValueCodec.NO_MODIFIER);
    }

    String constraint(ListedConstraint constraint) {
        TableDefinition table = constraint.table();
        String deferral = (constraint.deferral().isDeferrable() ? " DEFERRABLE" : "")
                + (constraint.deferral() == Deferral.INITIALLY_DEFERRED ? " INITIALLY DEFERRED" : "");
        return switch (constraint) {
            case ListedConstraint.Check(var _, CheckConstraint check) ->
                "CHECK (" + condition(table, check) + ")" + (check.isNoInherit() ? " NO INHERIT" : "")
                        + (check.isValid() ? "" : " NOT VALID");
            case ListedConstraint.Key(var _, IndexDefinition index) ->
                (index.isPrimary()
                                ? "PRIMARY KEY "
                                : index.nullsNotDistinct() ? "UNIQUE NULLS NOT DISTINCT " : "UNIQUE ")
                        + columns(table, index.columnNumbers())
                        + included(table, index)
                        + deferral;
            case ListedConstraint.Foreign foreign ->
                foreignKey(foreign) + deferral + (foreign.key().isValid() ? "" : " NOT VALID");
        };
    }

    String index(IndexDefinition index) {
        TableDefinition table = snapshot.catalog().table(index.table());
        var sql = new StringBuilder(index.isUnique() ? "CREATE UNIQUE INDEX " : "CREATE INDEX ")
                .append(Identifiers.quote(index.name()))
                .append(" ON ")
                .append(
                        isPretty
                                ? snapshot.displayName(table)
                                : CatalogSnapshot.qualified(table.schema(), table.name()))
                .append(" USING ")
                .append(index.options().method())
                .append(index.keys().stream()
                        .map(key -> keyExpression(index, key, true) + keyOptions(index, key))
                        .collect(Collectors.joining(", ", " (", ")")))
                .append(included(table, index))
                .append(index.nullsNotDistinct() ? " NULLS NOT DISTINCT" : "");
        if (!index.options().parameters().isEmpty()) {
            sql.append(index.options().parameters().stream()
                    .map(DefinitionPrinter::parameter)
                    .collect(Collectors.joining(", ", " WITH (", ")")));
        }
        String predicate = predicate(index);
        return sql.append(predicate == null ? "" : " WHERE " + predicate).toString();
    }

    /** Returns a key or included column of an index, counted from 1; the empty string if there is none. */
    String indexColumn(IndexDefinition index, int number) {
        int keys = index.keys().size();
        if (number < 1 || number > keys + index.included().size()) {
            return "";
        }
        return number <= keys
                ? keyExpression(index, index.keys().get(number - 1), true)
                : Identifiers.quote(snapshot.catalog()
                        .table(index.table())
                        .column(index.included().get(number - keys - 1))
                        .name());
    }

    /** Returns a view's query in PostgreSQL's form, or as it was written if it cannot be printed that way. */
    String view(ViewDefinition view) {
        List<String> names = view.columns().stream().map(ColumnDefinition::name).toList();
        return orElse(Optional.<String>empty(), () -> QueryPrinter.print(view.querySql(), names, binding, isPretty))
                .map(text -> text + ";")
                .orElseGet(() -> writtenView(view, names));
    }

    private String writtenView(ViewDefinition view, List<String> names) {
        return " "
                + orElse(view.querySql(), () -> {
                    StoredSql query = StoredSql.ofQuery(view.querySql(), binding);
                    if (names.isEmpty()
                            || names.equals(query.columns().stream()
                                    .map(DataType.Field::name)
                                    .toList())) {
                        return query.forDisplay();
                    }
                    String list = names.stream().map(Identifiers::quote).collect(Collectors.joining(", "));
                    return "SELECT " + list + " FROM (" + query.forDisplay() + ") " + Identifiers.quote(view.name())
                            + " (" + list + ")";
                })
                + ";";
    }

    /** Returns a view's query after binding, which knows the objects that it uses. */
    Optional<StoredSql> analyze(ViewDefinition view) {
        return orElse(Optional.empty(), () -> Optional.of(StoredSql.ofQuery(view.querySql(), binding)));
    }

    Optional<StoredSql> analyze(String sql, TableDefinition table, TableExpressionKind kind, DataType type) {
        return orElse(
                Optional.empty(),
                () -> Optional.of(StoredSql.ofExpression(sql, table, kind, type, ValueCodec.NO_MODIFIER, binding)));
    }

    /** Returns the numbers of the columns that a check constraint reads. */
    List<Integer> checkedColumns(ListedConstraint.Check check) {
        return analyze(check.check().sql(), check.table(), TableExpressionKind.CHECK, Types.BOOL)
                .map(sql -> List.copyOf(sql.columnNumbers(check.table().oid())))
                .orElse(List.of());
    }

    static String action(TableElement.Action action) {
        return action.name().replace('_', ' ');
    }

    private String foreignKey(ListedConstraint.Foreign foreign) {
        ForeignKeyConstraint key = foreign.key();
        return "FOREIGN KEY " + columns(foreign.table(), key.columns()) + " REFERENCES "
                + snapshot.displayName(foreign.parent()) + columns(foreign.parent(), key.parentColumns())
                + (key.isMatchFull() ? " MATCH FULL" : "")
                + (key.onUpdate() == TableElement.Action.NO_ACTION ? "" : " ON UPDATE " + action(key.onUpdate()))
                + (key.onDelete() == TableElement.Action.NO_ACTION ? "" : " ON DELETE " + action(key.onDelete()))
                + (key.onDeleteColumns().isEmpty() ? "" : " " + columns(foreign.table(), key.onDeleteColumns()));
    }

    private @Nullable String predicate(IndexDefinition index) {
        String sql = index.predicateSql();
        return sql == null
                ? null
                : print(
                        sql,
                        snapshot.catalog().table(index.table()),
                        TableExpressionKind.INDEX_PREDICATE,
                        Types.BOOL,
                        ValueCodec.NO_MODIFIER);
    }

    private String keyExpression(IndexDefinition index, IndexKey key, boolean isInDefinition) {
        TableDefinition table = snapshot.catalog().table(index.table());
        String sql = key.expressionSql();
        if (sql == null) {
            return Identifiers.quote(table.column(key.column()).name());
        }
        return orElse("(" + sql + ")", () -> {
            var notes = new QueryNotes();
            Expr bound = bind(sql, table, TableExpressionKind.INDEX_KEY, null, ValueCodec.NO_MODIFIER, notes);
            String text = ExprPrinter.print(bound, notes, context, isPretty);
            return isInDefinition && !ExprPrinter.looksLikeCall(bound) ? "(" + text + ")" : text;
        });
    }

    private static String keyOptions(IndexDefinition index, IndexKey key) {
        boolean namesClass = key.operatorClass() != null
                && CatalogFacts.operatorClass(index, key)
                        .filter(CatalogFacts::isDefault)
                        .isEmpty();
        return (namesClass ? " " + key.operatorClass() : "")
                + (key.isDescending() ? " DESC" : "")
                + (key.nullsFirst() == key.isDescending() ? "" : key.nullsFirst() ? " NULLS FIRST" : " NULLS LAST");
    }

    private static String parameter(String assignment) {
        int start = assignment.indexOf('=') + 1;
        String value = assignment.substring(start);
        return assignment.substring(0, start)
                + (Identifiers.quote(value).equals(value) ? value : ExprLiterals.quoted(value));
    }

    private static String included(TableDefinition table, IndexDefinition index) {
        return index.included().isEmpty() ? "" : " INCLUDE " + columns(table, index.included());
    }

    private static String columns(TableDefinition table, List<Integer> numbers) {
        return numbers.stream()
                .map(number -> Identifiers.quote(table.column(number).name()))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private String print(String sql, TableDefinition table, TableExpressionKind kind, DataType type, int modifier) {
        var notes = new QueryNotes();
        return orElse(
                sql, () -> ExprPrinter.print(bind(sql, table, kind, type, modifier, notes), notes, context, isPretty));
    }

    private Expr bind(
            String sql,
            TableDefinition table,
            TableExpressionKind kind,
            @Nullable DataType type,
            int modifier,
            QueryNotes notes) {
        return Binder.tableExpression(SqlParser.expression(sql), table, kind, type, modifier, binding, notes)
                .expression();
    }

    /** Text in storage format 1 may not bind. Its object must still be described, so that it can be repaired. */
    private static <T> T orElse(T fallback, Supplier<T> attempt) {
        try {
            return attempt.get();
        } catch (SqlException e) {
            boolean isInText =
                    Stream.of("0A", "22", "3F", "42").anyMatch(e.state().code()::startsWith);
            if (!isInText) {
                throw e;
            }
            return fallback;
        }
    }
}
