package io.headgate.sql.catalog;

import io.headgate.sql.syntax.tree.TableElement;
import java.util.List;
import java.util.Optional;

/**
 * A foreign key. Columns are given by number.
 *
 * @param parent the oid of the referenced table
 * @param onDeleteColumns the list in {@code ON DELETE SET NULL (a)}; empty for all columns
 * @param isValid false while older rows may violate it
 */
public record ForeignKeyConstraint(
        int oid,
        String name,
        List<Integer> columns,
        int parent,
        List<Integer> parentColumns,
        boolean isMatchFull,
        TableElement.Action onDelete,
        List<Integer> onDeleteColumns,
        TableElement.Action onUpdate,
        Deferral deferral,
        boolean isValid) {
    public ForeignKeyConstraint {
        columns = List.copyOf(columns);
        parentColumns = List.copyOf(parentColumns);
        onDeleteColumns = List.copyOf(onDeleteColumns);
    }

    public ForeignKeyConstraint with(String name, Deferral deferral, boolean isValid) {
        return new ForeignKeyConstraint(
                oid,
                name,
                columns,
                parent,
                parentColumns,
                isMatchFull,
                onDelete,
                onDeleteColumns,
                onUpdate,
                deferral,
                isValid);
    }

    /** Returns the index of the referenced table that makes the referenced columns unique. */
    public Optional<IndexDefinition> parentIndex(TableDefinition parentTable) {
        return parentTable.indexes().stream()
                .filter(index -> index.isUnique() && index.isReady() && index.predicateSql() == null)
                .filter(index -> !index.deferral().isDeferrable())
                .filter(index -> index.keys().size() == parentColumns.size())
                .filter(index -> index.columnNumbers().containsAll(parentColumns))
                .findFirst();
    }
}
