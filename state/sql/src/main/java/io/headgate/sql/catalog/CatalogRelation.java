package io.headgate.sql.catalog;

import io.headgate.sql.syntax.Identifiers;
import java.util.List;
import java.util.Optional;

/** An object that {@code pg_class} lists. The relations of a schema have distinct names. */
public sealed interface CatalogRelation
        permits TableDefinition, ViewDefinition, SequenceDefinition, IndexDefinition, VirtualTable {
    int oid();

    String schema();

    String name();

    /** Returns the columns of a table or view, without dropped ones; empty for an index or a sequence. */
    default List<ColumnDefinition> columns() {
        return List.of();
    }

    default Optional<ColumnDefinition> column(String name) {
        for (ColumnDefinition column : columns()) {
            if (column.name().equals(name)) {
                return Optional.of(column);
            }
        }
        return Optional.empty();
    }

    /** Returns the column with a number, which must exist. */
    default ColumnDefinition column(int number) {
        return columns().get(position(number));
    }

    /** Returns the place in {@link #columns} of the column with a number, which must exist. */
    default int position(int number) {
        List<ColumnDefinition> columns = columns();
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).number() == number) {
                return i;
            }
        }
        throw new IllegalArgumentException(name() + " has no column " + number);
    }

    default boolean isTemporary() {
        return schema().equals(SchemaCatalog.TEMPORARY);
    }

    /** Returns the schema and name in SQL syntax. */
    default String qualifiedName() {
        return Identifiers.quote(schema()) + "." + Identifiers.quote(name());
    }
}
