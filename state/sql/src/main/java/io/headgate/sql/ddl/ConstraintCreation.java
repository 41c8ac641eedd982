package io.headgate.sql.ddl;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.StoredSql;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CastSignature;
import io.headgate.sql.storage.ForeignKeyChecks;
import io.headgate.sql.storage.QueryContext;
import io.headgate.sql.storage.RowExpression;
import io.headgate.sql.storage.TableScans;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Adds constraints to one table, and checks its rows against them. */
final class ConstraintCreation {
    private static final Comparator<IndexCreation.Draft> PRIMARY_FIRST =
            Comparator.comparing(key -> key.kind() != IndexDefinition.Kind.PRIMARY_KEY);

    private final SchemaEdit edit;
    private final int oid;

    /** A new table has no rows, so {@code NOT VALID} means nothing for it. */
    private final boolean isNewTable;

    ConstraintCreation(SchemaEdit edit, int table, boolean isNewTable) {
        this.edit = edit;
        this.oid = table;
        this.isNewTable = isNewTable;
    }

    /**
     * Adds the checks, then the primary key, then the unique constraints.
     *
     * @param groups the constraints of a new table, or of each action of {@code ALTER TABLE}; a group gets no key twice
     */
    void addChecksAndKeys(List<List<TableElement.Constraint>> groups, boolean mayBeOnline) {
        var drafts = new ArrayList<IndexCreation.Draft>();
        for (List<TableElement.Constraint> group : groups) {
            var keys = new ArrayList<IndexCreation.Draft>();
            for (TableElement.Constraint constraint : group) {
                if (constraint.rule() instanceof TableElement.Check check) {
                    addCheck(constraint, check);
                } else if (constraint.rule() instanceof TableElement.Key key) {
                    if (key.existingIndex() != null) {
                        adoptIndex(constraint, key, key.existingIndex());
                    } else {
                        keys.add(draft(constraint, key));
                    }
                }
            }
            if (keys.stream()
                            .filter(key -> key.kind() == IndexDefinition.Kind.PRIMARY_KEY)
                            .count()
                    > 1) {
                throw IndexCreation.secondPrimaryKey(edit.table(oid));
            }
            keys.sort(PRIMARY_FIRST);
            drafts.addAll(withoutRepetitions(keys));
        }
        drafts.sort(PRIMARY_FIRST);
        drafts.forEach(key -> new IndexCreation(edit).add(edit.table(oid), key, mayBeOnline));
    }

    private static List<IndexCreation.Draft> withoutRepetitions(List<IndexCreation.Draft> keys) {
        var result = new LinkedHashMap<List<Object>, IndexCreation.Draft>();
        for (IndexCreation.Draft key : keys) {
            result.merge(
                    List.of(key.keys(), key.included(), key.deferral(), key.nullsNotDistinct()),
                    key,
                    (first, _) -> first.name() == null ? first.withName(key.name()) : first);
        }
        return List.copyOf(result.values());
    }

    private IndexCreation.Draft draft(TableElement.Constraint constraint, TableElement.Key key) {
        TableDefinition table = edit.table(oid);
        List<Integer> columns = ObjectLookup.columnNumbers(table, key.columns());
        if (Set.copyOf(columns).size() < columns.size()) {
            throw new SqlException(SqlState.DUPLICATE_COLUMN, "a column appears twice in a key")
                    .at(constraint.position());
        }
        return new IndexCreation.Draft(
                constraint.name(),
                kind(key),
                columns.stream()
                        .map(number -> IndexKey.of(table.column(number)))
                        .toList(),
                ObjectLookup.columnNumbers(table, key.include()),
                null,
                key.nullsNotDistinct(),
                deferral(constraint),
                new IndexDefinition.Options("btree", StorageParameters.BTREE.set(List.of(), key.options())));
    }

    private static IndexDefinition.Kind kind(TableElement.Key key) {
        return key.primary() ? IndexDefinition.Kind.PRIMARY_KEY : IndexDefinition.Kind.UNIQUE_CONSTRAINT;
    }

    private static Deferral deferral(TableElement.Constraint constraint) {
        return Deferral.of(constraint.deferrable(), constraint.initiallyDeferred());
    }

    /** Makes a unique index the index of a constraint, for {@code USING INDEX}. */
    private void adoptIndex(TableElement.Constraint constraint, TableElement.Key key, String indexName) {
        if (isNewTable || constraint.deferrable()) {
            throw SqlException.unsupported("USING INDEX in CREATE TABLE or for a deferrable constraint");
        }
        TableDefinition table = edit.table(oid);
        CatalogRelation found = edit.catalog()
                .relation(table.schema(), indexName)
                .orElseThrow(() ->
                        new SqlException(SqlState.UNDEFINED_OBJECT, "index \"" + indexName + "\" does not exist"));
        ObjectLookup.requireKind(found, SchemaStatement.ObjectKind.INDEX);
        var index = (IndexDefinition) found;
        if (index.isConstraint() || index.table() != oid || !index.isReady()) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "index \"" + indexName + "\" has a constraint, is not ready, or is not on table \"" + table.name()
                            + "\"");
        }
        if (!index.isUnique()
                || index.predicateSql() != null
                || index.keys().stream()
                        .anyMatch(
                                part -> part.column() == 0 || !part.equals(IndexKey.of(table.column(part.column()))))) {
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE,
                    "\"" + indexName + "\" is not a unique index on plain columns of all rows");
        }
        String name = Objects.requireNonNullElse(constraint.name(), indexName);
        if (!name.equals(indexName)) {
            edit.naming().requireRelationFree(table.schema(), name);
            edit.notice("ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \"" + indexName + "\" to \"" + name
                    + "\"");
        }
        ObjectNaming.requireConstraintFree(table, name);
        IndexDefinition adopted = index.withName(table.schema(), name).withKind(kind(key), Deferral.NOT_DEFERRABLE);
        if (key.primary()) {
            IndexCreation.requireNoPrimaryKey(table);
            new IndexCreation(edit).makePrimary(table, adopted);
        } else {
            edit.put(adopted);
        }
    }

    private void addCheck(TableElement.Constraint constraint, TableElement.Check rule) {
        TableDefinition table = edit.table(oid);
        StoredSql condition = edit.bind(rule.condition(), table, TableExpressionKind.CHECK, null);
        List<String> columns = condition.columnNumbers(oid).stream()
                .map(number -> table.column(number).name())
                .toList();
        String name = edit.naming()
                .constraintName(constraint.name(), table, columns.size() == 1 ? columns : List.of(), "check", false);
        var check = new CheckConstraint(
                ObjectIds.of(edit.newId(table.schema())),
                name,
                condition.qualified(),
                isNewTable || !constraint.notValid(),
                rule.noInherit());
        edit.put(table.with(check));
        if (check.isValid() && !isNewTable) {
            validate(check);
        }
    }

    void validate(CheckConstraint check) {
        TableDefinition table = edit.table(oid);
        QueryContext context = edit.context();
        RowExpression condition = context.expressions().compile(table, check.sql(), Types.BOOL, ValueCodec.NO_MODIFIER);
        TableScans.forEachRow(context, table, row -> {
            if (Objects.equals(condition.evaluate(row, context), false)) {
                throw new SqlException(
                                SqlState.CHECK_VIOLATION,
                                "check constraint \"" + check.name() + "\" of relation \"" + table.name()
                                        + "\" is violated by some row")
                        .withSubject(new SqlException.Subject(table.schema(), table.name(), null, check.name()));
            }
        });
    }

    void addForeignKeys(List<TableElement.Constraint> constraints) {
        for (TableElement.Constraint constraint : constraints) {
            if (constraint.rule() instanceof TableElement.References references) {
                addForeignKey(constraint, references);
            }
        }
    }

    private void addForeignKey(TableElement.Constraint constraint, TableElement.References rule) {
        TableDefinition table = edit.table(oid);
        String name = edit.naming().constraintName(constraint.name(), table, rule.columns(), "fkey", false);
        TableDefinition parent = edit.lookup().table(rule.table());
        if (parent.isTemporary() != table.isTemporary()
                || (parent.options().isUnlogged() && !table.options().isUnlogged())) {
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "table \"" + table.name() + "\" cannot reference \"" + parent.name()
                            + "\", whose persistence differs");
        }
        if (parent.options().onCommit() == SchemaStatement.OnCommit.DELETE_ROWS
                && table.options().onCommit() != SchemaStatement.OnCommit.DELETE_ROWS) {
            throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "unsupported ON COMMIT and foreign key combination");
        }
        List<Integer> columns = ObjectLookup.columnNumbers(table, rule.columns());
        List<Integer> onDeleteColumns = ObjectLookup.columnNumbers(table, rule.onDeleteColumns());
        if (!columns.containsAll(onDeleteColumns)) {
            throw new SqlException(
                    SqlState.INVALID_COLUMN_REFERENCE,
                    "the columns of an ON DELETE SET action must be part of the foreign key");
        }
        var key = new ForeignKeyConstraint(
                ObjectIds.of(edit.newId(table.schema())),
                name,
                columns,
                parent.oid(),
                referencedColumns(parent, rule),
                rule.matchFull(),
                rule.onDelete(),
                onDeleteColumns,
                rule.onUpdate(),
                deferral(constraint),
                isNewTable || !constraint.notValid());
        requireUniqueParent(key, parent);
        checkColumns(table, key, parent);
        edit.put(table.with(key));
        if (key.isValid() && !isNewTable) {
            new ForeignKeyChecks(edit.context(), edit.table(oid), key).checkAllRows();
        }
    }

    private static List<Integer> referencedColumns(TableDefinition parent, TableElement.References rule) {
        if (!rule.referencedColumns().isEmpty()) {
            return ObjectLookup.columnNumbers(parent, rule.referencedColumns());
        }
        return parent.primaryKey()
                .orElseThrow(() -> new SqlException(
                        SqlState.UNDEFINED_OBJECT,
                        "there is no primary key for referenced table \"" + parent.name() + "\""))
                .columnNumbers();
    }

    private static void requireUniqueParent(ForeignKeyConstraint key, TableDefinition parent) {
        Set<Integer> columns = Set.copyOf(key.parentColumns());
        if (columns.size() == key.parentColumns().size()
                && key.parentIndex(parent).isPresent()) {
            return;
        }
        if (parent.indexes().stream()
                .anyMatch(index -> index.deferral().isDeferrable()
                        && Set.copyOf(index.columnNumbers()).equals(columns))) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "cannot use a deferrable unique constraint for referenced table \"" + parent.name() + "\"");
        }
        throw new SqlException(
                SqlState.INVALID_FOREIGN_KEY,
                "there is no unique constraint matching given keys for referenced table \"" + parent.name() + "\"");
    }

    /** Checks that the columns of a foreign key can be compared, and changed by its actions. */
    void checkColumns(TableDefinition table, ForeignKeyConstraint key, TableDefinition parent) {
        if (key.columns().size() != key.parentColumns().size()) {
            throw new SqlException(
                    SqlState.INVALID_FOREIGN_KEY,
                    "number of referencing and referenced columns for foreign key disagree");
        }
        Set<TableElement.Action> setting = Set.of(TableElement.Action.SET_NULL, TableElement.Action.SET_DEFAULT);
        boolean setsColumns = setting.contains(key.onDelete())
                || setting.contains(key.onUpdate())
                || key.onUpdate() == TableElement.Action.CASCADE;
        for (int i = 0; i < key.columns().size(); i++) {
            ColumnDefinition column = table.column(key.columns().get(i));
            ColumnDefinition referenced = parent.column(key.parentColumns().get(i));
            if (setsColumns && column.generatedSql() != null) {
                throw new SqlException(
                        SqlState.SYNTAX_ERROR,
                        "a foreign key action cannot set generated column \"" + column.name() + "\"");
            }
            if (!isComparable(column.type(), referenced.type())) {
                throw new SqlException(
                                SqlState.DATATYPE_MISMATCH,
                                "foreign key constraint \"" + key.name() + "\" cannot be implemented")
                        .withDetail("Key columns \"" + column.name() + "\" and \"" + referenced.name()
                                + "\" are of incompatible types: " + column.type() + " and " + referenced.type() + ".");
            }
        }
    }

    private boolean isComparable(DataType referencing, DataType referenced) {
        if (referencing.isSame(referenced)) {
            return true;
        }
        boolean isOneFamily = Stream.of(
                        Set.of(Types.INT2, Types.INT4, Types.INT8),
                        Set.of(Types.FLOAT4, Types.FLOAT8),
                        Set.of(Types.DATE, Types.TIMESTAMP, Types.TIMESTAMPTZ))
                .anyMatch(family -> family.contains(referencing) && family.contains(referenced));
        return isOneFamily
                || (!referenced.isArray()
                        && Binder.canCast(referencing, referenced, CastSignature.Context.IMPLICIT, edit.binding()));
    }
}
