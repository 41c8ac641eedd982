package io.headgate.sql.catalog;

import io.headgate.sql.syntax.tree.SchemaStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * A table.
 *
 * @param storageId the number in the keys of its rows; changes when the table is rewritten or truncated
 * @param nextColumn the number of the next column; none is used twice
 * @param indexes in the order of creation, including the primary key
 */
public record TableDefinition(
        int oid,
        String schema,
        String name,
        int storageId,
        List<ColumnDefinition> columns,
        int nextColumn,
        List<IndexDefinition> indexes,
        List<CheckConstraint> checks,
        List<ForeignKeyConstraint> foreignKeys,
        Options options)
        implements CatalogRelation {
    /**
     * The properties that do not affect how rows are stored.
     *
     * @param parameters {@code reloptions}, each as {@code name=value}
     */
    public record Options(boolean isUnlogged, SchemaStatement.OnCommit onCommit, List<String> parameters) {
        public static final Options DEFAULT = new Options(false, SchemaStatement.OnCommit.UNSPECIFIED, List.of());

        public Options {
            parameters = List.copyOf(parameters);
        }
    }

    public TableDefinition {
        columns = List.copyOf(columns);
        indexes = List.copyOf(indexes);
        checks = List.copyOf(checks);
        foreignKeys = List.copyOf(foreignKeys);
    }

    public Optional<IndexDefinition> primaryKey() {
        return indexes.stream().filter(IndexDefinition::isPrimary).findFirst();
    }

    /** Returns the table with another name. Its indexes move to the schema with it. */
    public TableDefinition withName(String schema, String name) {
        List<IndexDefinition> moved = indexes.stream()
                .map(index -> index.withName(schema, index.name()))
                .toList();
        return new TableDefinition(
                oid, schema, name, storageId, columns, nextColumn, moved, checks, foreignKeys, options);
    }

    public TableDefinition withStorageId(int storageId) {
        return new TableDefinition(
                oid, schema, name, storageId, columns, nextColumn, indexes, checks, foreignKeys, options);
    }

    public TableDefinition withColumns(List<ColumnDefinition> columns) {
        int next =
                Math.max(nextColumn, columns.isEmpty() ? 1 : columns.getLast().number() + 1);
        return new TableDefinition(oid, schema, name, storageId, columns, next, indexes, checks, foreignKeys, options);
    }

    /** Returns the table with the column in place of the one with its number, or else appended. */
    public TableDefinition with(ColumnDefinition column) {
        return withColumns(replaced(columns, column, ColumnDefinition::number));
    }

    public TableDefinition withIndexes(List<IndexDefinition> indexes) {
        return new TableDefinition(
                oid, schema, name, storageId, columns, nextColumn, indexes, checks, foreignKeys, options);
    }

    public TableDefinition with(IndexDefinition index) {
        return withIndexes(replaced(indexes, index, IndexDefinition::oid));
    }

    public TableDefinition withChecks(List<CheckConstraint> checks) {
        return new TableDefinition(
                oid, schema, name, storageId, columns, nextColumn, indexes, checks, foreignKeys, options);
    }

    public TableDefinition with(CheckConstraint check) {
        return withChecks(replaced(checks, check, CheckConstraint::oid));
    }

    public TableDefinition withForeignKeys(List<ForeignKeyConstraint> foreignKeys) {
        return new TableDefinition(
                oid, schema, name, storageId, columns, nextColumn, indexes, checks, foreignKeys, options);
    }

    public TableDefinition with(ForeignKeyConstraint key) {
        return withForeignKeys(replaced(foreignKeys, key, ForeignKeyConstraint::oid));
    }

    public TableDefinition withOptions(Options options) {
        return new TableDefinition(
                oid, schema, name, storageId, columns, nextColumn, indexes, checks, foreignKeys, options);
    }

    private static <T> List<T> replaced(List<T> items, T item, ToIntFunction<T> id) {
        var result = new ArrayList<>(items);
        result.replaceAll(old -> id.applyAsInt(old) == id.applyAsInt(item) ? item : old);
        if (!result.contains(item)) {
            result.add(item);
        }
        return result;
    }
}
