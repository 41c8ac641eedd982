package io.headgate.sql.catalog;

import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.type.DataType;

/**
 * A sequence, without its current value.
 *
 * @param storageId the number in the key of its value; changes with {@code RESTART}
 * @param first the first value under this storage id
 * @param ownerTable the oid of the table in {@code OWNED BY}, or 0
 * @param ownerColumn the number of that table's column
 */
public record SequenceDefinition(
        int oid,
        String schema,
        String name,
        int storageId,
        long first,
        Options options,
        int ownerTable,
        int ownerColumn)
        implements CatalogRelation {
    /** The options that determine the numbers. */
    public record Options(
            DataType type, long start, long increment, long min, long max, long cache, boolean isCycling) {}

    /** Returns the greatest value of an integer type. */
    public static long highest(DataType type) {
        return Long.MAX_VALUE >> (Long.SIZE - Byte.SIZE * type.definition().length());
    }

    public static long lowest(DataType type) {
        return ~highest(type);
    }

    /** Returns the default of a {@code serial} column with this sequence. */
    public String nextvalSql() {
        return "nextval(" + Identifiers.quoteLiteral(qualifiedName()) + "::regclass)";
    }

    public SequenceDefinition withName(String schema, String name) {
        return new SequenceDefinition(oid, schema, name, storageId, first, options, ownerTable, ownerColumn);
    }

    public SequenceDefinition withOptions(Options options) {
        return new SequenceDefinition(oid, schema, name, storageId, first, options, ownerTable, ownerColumn);
    }

    public SequenceDefinition restarted(int storageId, long first) {
        return new SequenceDefinition(oid, schema, name, storageId, first, options, ownerTable, ownerColumn);
    }

    public SequenceDefinition withOwner(int ownerTable, int ownerColumn) {
        return new SequenceDefinition(oid, schema, name, storageId, first, options, ownerTable, ownerColumn);
    }
}
