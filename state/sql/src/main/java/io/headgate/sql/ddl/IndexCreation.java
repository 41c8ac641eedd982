package io.headgate.sql.ddl;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.storage.IndexBuilder;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.IndexElement;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates indexes, including those of primary keys and unique constraints. */
final class IndexCreation {

    private final SchemaEdit edit;

    /** An index without its identity and storage. The name is null if it is to be generated. */
    record Draft(
            @Nullable String name,
            IndexDefinition.Kind kind,
            List<IndexKey> keys,
            List<Integer> included,
            @Nullable String predicateSql,
            boolean nullsNotDistinct,
            Deferral deferral,
            IndexDefinition.Options options) {
        Draft withName(@Nullable String name) {
            return new Draft(name, kind, keys, included, predicateSql, nullsNotDistinct, deferral, options);
        }
    }

    IndexCreation(SchemaEdit edit) {
        this.edit = edit;
    }

    void create(SchemaStatement.CreateIndex create) {
        if (create.concurrently()) {
            edit.requireNoBlock("CREATE INDEX CONCURRENTLY");
        }
        TableDefinition table = edit.lookup().table(create.table());
        edit.requireNoPendingChecks(table, "CREATE INDEX");
        IndexMethod method = IndexMethod.named(create.method());
        method.checkFeatures(create);
        String predicate = create.predicate() == null
                ? null
                : edit.bind(create.predicate(), table, TableExpressionKind.INDEX_PREDICATE, null)
                        .qualified();
        var draft = new Draft(
                create.name(),
                create.unique() ? IndexDefinition.Kind.UNIQUE_INDEX : IndexDefinition.Kind.PLAIN,
                create.keys().stream()
                        .map(element -> key(table, element, method))
                        .toList(),
                ObjectLookup.columnNumbers(table, create.include()),
                predicate,
                create.nullsNotDistinct(),
                Deferral.NOT_DEFERRABLE,
                new IndexDefinition.Options(create.method(), method.parameters().set(List.of(), create.options())));
        if (create.name() == null
                || edit.naming().isRelationFree(table.schema(), create.name(), create.ifNotExists())) {
            add(table, draft, /* mayBeOnline= */ true);
        }
    }

    private IndexKey key(TableDefinition table, IndexElement element, IndexMethod method) {
        Expr bound = bind(element.key().expression(), table, TableExpressionKind.INDEX_KEY);
        SqlExpression source = element.key().expression();
        DataType type = source instanceof SqlExpression.StringLiteral || source instanceof SqlExpression.NullLiteral
                ? Types.UNKNOWN
                : bound.type();
        ColumnCreation.checkCollation(element.collation(), type);
        String operatorClass = method.operatorClass(
                element.operatorClass() == null ? null : element.operatorClass().name(), type);
        int column = columnNumber(table, bound);
        String sql = null;
        if (column == 0) {
            ColumnCreation.requireNoPseudoType(new DataType.Field("expr", type));
            sql = edit.bind(element.key(), table, TableExpressionKind.INDEX_KEY, null)
                    .qualified();
        }
        return new IndexKey(
                column,
                sql,
                column == 0 ? type : table.column(column).type(),
                element.descending(),
                element.nullsFirst(),
                operatorClass);
    }

    private Expr bind(SqlExpression expression, TableDefinition table, TableExpressionKind kind) {
        return Binder.tableExpression(expression, table, kind, null, ValueCodec.NO_MODIFIER, edit.binding())
                .expression();
    }

    /** Returns the number of the column that a key consists of, or 0 for any other expression. */
    private static int columnNumber(TableDefinition table, Expr key) {
        return key instanceof PlanVariable variable
                ? table.column(variable.name()).map(ColumnDefinition::number).orElse(0)
                : 0;
    }

    /** Returns an index for the new column types of a table, or fails if its definition does not fit them. */
    IndexDefinition rebound(TableDefinition table, IndexDefinition index) {
        if (index.predicateSql() != null) {
            bind(SqlParser.expression(index.predicateSql()), table, TableExpressionKind.INDEX_PREDICATE);
        }
        IndexMethod method = IndexMethod.named(index.options().method());
        var keys = new ArrayList<IndexKey>();
        for (IndexKey key : index.keys()) {
            String sql = key.expressionSql();
            Expr bound = sql == null ? null : bind(SqlParser.expression(sql), table, TableExpressionKind.INDEX_KEY);
            int column = bound == null ? key.column() : columnNumber(table, bound);
            DataType type = bound == null ? table.column(column).type() : bound.type();
            keys.add(new IndexKey(
                    column,
                    column == 0 ? sql : null,
                    type,
                    key.isDescending(),
                    key.nullsFirst(),
                    method.operatorClass(key.operatorClass(), type)));
        }
        return index.withKeys(keys, index.predicateSql());
    }

    /** Adds an index to a table and builds it. Returns its oid. */
    int add(TableDefinition table, Draft draft, boolean mayBeOnline) {
        if (draft.keys().size() + draft.included().size() > SqlLimits.MAX_INDEX_KEYS) {
            throw new SqlException(
                    SqlState.TOO_MANY_COLUMNS,
                    "cannot use more than " + SqlLimits.MAX_INDEX_KEYS + " columns in an index");
        }
        IndexMethod method = IndexMethod.named(draft.options().method());
        draft.keys().forEach(key -> method.operatorClass(key.operatorClass(), key.type()));
        String name = name(table, draft);
        int id = edit.newId(table.schema());
        var index = new IndexDefinition(
                ObjectIds.of(id),
                table.schema(),
                name,
                table.oid(),
                draft.kind(),
                draft.keys(),
                draft.included(),
                draft.predicateSql(),
                draft.nullsNotDistinct(),
                draft.deferral(),
                draft.options(),
                id,
                edit.transaction().keyFormat(table.isTemporary()),
                true);
        if (index.isPrimary()) {
            makePrimary(table, index);
        } else {
            edit.put(index);
            if (index.hasEntries()) {
                edit.put(IndexBuilder.build(
                        edit.context(),
                        index,
                        mayBeOnline && !edit.transaction().isInBlock()));
            }
        }
        return index.oid();
    }

    private String name(TableDefinition table, Draft draft) {
        var parts = new ArrayList<String>();
        for (IndexKey key : draft.keys()) {
            String sql = key.expressionSql();
            parts.add(
                    sql == null
                            ? table.column(key.column()).name()
                            : Binder.columnName(SqlParser.expression(sql)).replace("?column?", "expr"));
        }
        draft.included().forEach(number -> parts.add(table.column(number).name()));
        List<String> columns = ObjectNaming.distinct(parts);
        return switch (draft.kind()) {
            case PRIMARY_KEY -> {
                requireNoPrimaryKey(table);
                yield edit.naming().constraintName(draft.name(), table, List.of(), "pkey", true);
            }
            case UNIQUE_CONSTRAINT -> edit.naming().constraintName(draft.name(), table, columns, "key", true);
            case PLAIN, UNIQUE_INDEX ->
                draft.name() != null ? draft.name() : edit.naming().relationName(table, columns, "idx");
        };
    }

    static void requireNoPrimaryKey(TableDefinition table) {
        if (table.primaryKey().isPresent()) {
            throw secondPrimaryKey(table);
        }
    }

    static SqlException secondPrimaryKey(TableDefinition table) {
        return new SqlException(
                SqlState.INVALID_TABLE_DEFINITION,
                "multiple primary keys for table \"" + table.name() + "\" are not allowed");
    }

    /** Moves the rows of a table under a new primary key. */
    void makePrimary(TableDefinition table, IndexDefinition index) {
        if (index.deferral().isDeferrable()) {
            throw SqlException.unsupported("a deferrable primary key");
        }
        TableDefinition keyed = table.with(index);
        for (int number : index.columnNumbers()) {
            keyed = keyed.with(keyed.column(number).withNotNull(true));
        }
        new TableRewrite(edit).rewrite(table, keyed, Map.of());
    }
}
