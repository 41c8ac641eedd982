package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.QueryContext;
import io.headgate.sql.storage.RowExpression;
import io.headgate.sql.storage.TableScans;
import io.headgate.sql.storage.TableWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Copies the rows of a table to new storage under a changed definition, as a bulk load. */
final class TableRewrite {
    private final SchemaEdit edit;

    TableRewrite(SchemaEdit edit) {
        this.edit = edit;
    }

    /**
     * Makes {@code after} the table's definition. Its foreign keys and invalid checks are not checked.
     *
     * @param computed the new values of columns by number, as functions of the old row; other columns keep theirs
     */
    void rewrite(TableDefinition before, TableDefinition after, Map<Integer, RowExpression> computed) {
        QueryContext context = edit.context();
        if (TableScans.isEmpty(context, before) && after.indexes().stream().allMatch(IndexDefinition::isReady)) {
            edit.put(withoutMissingValues(after));
            return;
        }
        TableDefinition target = withNewStorage(after);
        edit.put(target);
        List<RowExpression> sources = target.columns().stream()
                .map(column -> Objects.requireNonNullElseGet(computed.get(column.number()), () -> copy(before, column)))
                .toList();
        TableDefinition checked = target.withForeignKeys(List.of())
                .withChecks(target.checks().stream()
                        .filter(CheckConstraint::isValid)
                        .toList());
        try (TableWriter writer = TableWriter.openForBulkLoad(context, checked)) {
            TableScans.forEachRow(context, before, old -> {
                @Nullable Object[] row = new Object[sources.size()];
                for (int i = 0; i < row.length; i++) {
                    row[i] = sources.get(i).evaluate(old, context);
                }
                writer.insert(row);
            });
        }
    }

    private static RowExpression copy(TableDefinition before, ColumnDefinition column) {
        if (column.number() >= before.nextColumn()) {
            return (_, _) -> null;
        }
        int position = before.position(column.number());
        return (row, _) -> row[position];
    }

    /** Returns a table without rows, whose keys have the latest format. */
    TableDefinition withNewStorage(TableDefinition table) {
        int format = edit.transaction().keyFormat(table.isTemporary());
        List<IndexDefinition> indexes = table.indexes().stream()
                .map(index -> index.withStorage(edit.newId(table.schema()), format, true))
                .toList();
        return withoutMissingValues(table)
                .withStorageId(edit.newId(table.schema()))
                .withIndexes(indexes);
    }

    private static TableDefinition withoutMissingValues(TableDefinition table) {
        return table.withColumns(
                table.columns().stream().map(column -> column.withMissing(null)).toList());
    }
}
