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
import io.headgate.sql.storage.format.StoredKind;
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
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates indexes, including those of primary keys and unique constraints. */
final class IndexCreation {
    private static final Set<String> OTHER_METHODS = Set.of("gist", "spgist", "brin");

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
            IndexDefinition.Options options) {}

    IndexCreation(SchemaEdit edit) {
        this.edit = edit;
    }

    void create(SchemaStatement.CreateIndex create) {
        if (create.concurrently()) {
            edit.requireNoBlock("CREATE INDEX CONCURRENTLY");
        }
        TableDefinition table = edit.lookup().table(create.table());
        edit.requireNoPendingChecks(table, "CREATE INDEX");
        checkMethod(create);
        String predicate = create.predicate() == null
                ? null
                : edit.bind(create.predicate(), table, TableExpressionKind.INDEX_PREDICATE, null)
                        .qualified();
        var draft = new Draft(
                create.name(),
                create.unique() ? IndexDefinition.Kind.UNIQUE_INDEX : IndexDefinition.Kind.PLAIN,
                create.keys().stream()
                        .map(element -> key(table, element, create.method()))
                        .toList(),
                ObjectLookup.columnNumbers(table, create.include()),
                predicate,
                create.nullsNotDistinct(),
                Deferral.NOT_DEFERRABLE,
                new IndexDefinition.Options(create.method(), StorageParameters.INDEX.set(List.of(), create.options())));
        if (create.name() == null
                || edit.naming().isRelationFree(table.schema(), create.name(), create.ifNotExists())) {
            add(table, draft, /* mayBeOnline= */ true);
        }
    }

    private static void checkMethod(SchemaStatement.CreateIndex create) {
        String method = create.method();
        if (OTHER_METHODS.contains(method)) {
            throw SqlException.unsupported("index access method \"" + method + "\"");
        }
        if (method.equals("btree")) {
            return;
        }
        if (!method.equals("hash") && !method.equals("gin")) {
            throw new SqlException(SqlState.UNDEFINED_OBJECT, "access method \"" + method + "\" does not exist");
        }
        if (create.unique()
                || !create.include().isEmpty()
                || create.keys().stream().anyMatch(IndexElement::explicitOrder)) {
            throw SqlException.unsupported("UNIQUE, INCLUDE or an order with access method \"" + method + "\"");
        }
        if (method.equals("hash") ? create.keys().size() > 1 : !create.options().isEmpty()) {
            throw SqlException.unsupported(
                    method.equals("hash") ? "a hash index on several columns" : "a parameter of a GIN index");
        }
    }

    private IndexKey key(TableDefinition table, IndexElement element, String method) {
        Expr bound = Binder.tableExpression(
                        element.key().expression(),
                        table,
                        TableExpressionKind.INDEX_KEY,
                        null,
                        ValueCodec.NO_MODIFIER,
                        edit.binding())
                .expression();
        if (element.key().expression() instanceof SqlExpression.StringLiteral) {
            throw noOperatorClass(Types.UNKNOWN);
        }
        ColumnCreation.checkCollation(element.collation(), bound.type());
        String declared =
                element.operatorClass() == null ? null : element.operatorClass().name();
        String operatorClass =
                method.equals("gin") ? ginOperatorClass(declared, bound.type()) : operatorClass(declared, bound.type());
        ColumnDefinition column = bound instanceof PlanVariable variable
                ? table.column(variable.name()).orElse(null)
                : null;
        if (column != null) {
            return new IndexKey(
                    column.number(), null, column.type(), element.descending(), element.nullsFirst(), operatorClass);
        }
        ColumnCreation.requireNoPseudoType(new DataType.Field("expr", bound.type()));
        String sql = edit.bind(element.key(), table, TableExpressionKind.INDEX_KEY, null)
                .qualified();
        return new IndexKey(0, sql, bound.type(), element.descending(), element.nullsFirst(), operatorClass);
    }

    /** Returns an operator class unless it is the type's default. In locale C, all classes of a type order alike. */
    private static @Nullable String operatorClass(@Nullable String name, DataType type) {
        if (name == null) {
            return null;
        }
        String typeName = name.replaceFirst("(_pattern)?_ops$", "");
        boolean isTextClass = Set.of("text", "varchar").contains(typeName);
        boolean isText = type.isSame(Types.TEXT) || type.isSame(Types.VARCHAR);
        if (name.endsWith("_pattern_ops")
                ? (isTextClass && isText) || (typeName.equals("bpchar") && type.isSame(Types.BPCHAR))
                : name.equals("varchar_ops") && isText) {
            return name;
        }
        if (name.equals((isText ? "text" : type.name()) + "_ops")) {
            return null;
        }
        throw SqlException.unsupported("operator class \"" + name + "\" for type " + type);
    }

    private static @Nullable String ginOperatorClass(@Nullable String name, DataType type) {
        if (!type.isArray() && !type.isSame(Types.JSONB)) {
            throw SqlException.unsupported("a GIN index on type " + type);
        }
        if (name == null || name.equals(type.isArray() ? "array_ops" : "jsonb_ops")) {
            return null;
        }
        if (type.isArray() || !name.equals("jsonb_path_ops")) {
            throw SqlException.unsupported("operator class \"" + name + "\" for type " + type);
        }
        return name;
    }

    /** Adds an index to a table and builds it. Returns its oid. */
    int add(TableDefinition table, Draft draft, boolean mayBeOnline) {
        if (draft.keys().size() + draft.included().size() > SqlLimits.MAX_INDEX_KEYS) {
            throw new SqlException(
                    SqlState.TOO_MANY_COLUMNS,
                    "cannot use more than " + SqlLimits.MAX_INDEX_KEYS + " columns in an index");
        }
        draft.keys().forEach(key -> requireOrdered(key.type()));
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

    static void requireOrdered(DataType type) {
        if (StoredKind.of(type) == StoredKind.JSON || !type.codec().isOrdered()) {
            throw noOperatorClass(type);
        }
    }

    private static SqlException noOperatorClass(DataType type) {
        return new SqlException(
                SqlState.UNDEFINED_OBJECT,
                "data type " + type + " has no default operator class for access method \"btree\"");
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
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "multiple primary keys for table \"" + table.name() + "\" are not allowed");
        }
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
