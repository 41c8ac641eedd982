package io.headgate.sql.catalog;

import io.headgate.sql.type.DataType;

/**
 * A sequence, without its current value.
 *
 * @param storageId the number in the key of its value; changes with {@code RESTART}
 * @param ownerTable the oid of the table in {@code OWNED BY}, or 0
 * @param ownerColumn the number of that table's column
 */
public record SequenceDefinition(
        int oid, String schema, String name, int storageId, Options options, int ownerTable, int ownerColumn)
        implements CatalogRelation {
    /** The options that determine the numbers. */
    public record Options(
            DataType type, long start, long increment, long min, long max, long cache, boolean isCycling) {}

    public SequenceDefinition withName(String schema, String name) {
        return new SequenceDefinition(oid, schema, name, storageId, options, ownerTable, ownerColumn);
    }

    public SequenceDefinition withOptions(int storageId, Options options) {
        return new SequenceDefinition(oid, schema, name, storageId, options, ownerTable, ownerColumn);
    }

    public SequenceDefinition withOwner(int ownerTable, int ownerColumn) {
        return new SequenceDefinition(oid, schema, name, storageId, options, ownerTable, ownerColumn);
    }
}
