package io.headgate.sql.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An index. The primary key has no entries of its own: it is the order of the table's rows.
 *
 * @param table the oid of the table
 * @param included the numbers of the columns in {@code INCLUDE}, which are recorded but not stored in the index
 * @param storageId the number in the keys of its entries
 * @param keyFormat the version of the encoding of its keys
 * @param isReady false while the index is being built: it is then written, but not read
 */
public record IndexDefinition(
        int oid,
        String schema,
        String name,
        int table,
        Kind kind,
        List<IndexKey> keys,
        List<Integer> included,
        @Nullable String predicateSql,
        boolean nullsNotDistinct,
        Deferral deferral,
        Options options,
        int storageId,
        int keyFormat,
        boolean isReady)
        implements CatalogRelation {
    /** The guarantees that an index can give. */
    public enum Kind {
        PLAIN,
        UNIQUE_INDEX,
        UNIQUE_CONSTRAINT,
        PRIMARY_KEY
    }

    /** The access method and {@code reloptions} as declared. */
    public record Options(String method, List<String> parameters) {
        public static final Options DEFAULT = new Options("btree", List.of());

        public Options {
            parameters = List.copyOf(parameters);
        }
    }

    public IndexDefinition {
        keys = List.copyOf(keys);
        included = List.copyOf(included);
    }

    public boolean isPrimary() {
        return kind == Kind.PRIMARY_KEY;
    }

    public boolean isUnique() {
        return kind != Kind.PLAIN;
    }

    /** Returns whether a foreign key could use this index, so that a change of its columns is a change of a key. */
    public boolean isReferenceable() {
        return isUnique() && predicateSql == null && !columnNumbers().contains(0);
    }

    public boolean isConstraint() {
        return kind == Kind.UNIQUE_CONSTRAINT || kind == Kind.PRIMARY_KEY;
    }

    /** Returns false for a GIN or BRIN index, which is only recorded: queries give the same results without it. */
    public boolean hasEntries() {
        return !options.method().equals("gin") && !options.method().equals("brin");
    }

    /** Returns whether a scan may use this index. */
    public boolean isReadable() {
        return isReady && hasEntries();
    }

    /** Returns the column numbers of the keys, with 0 for an expression. */
    public List<Integer> columnNumbers() {
        return keys.stream().map(IndexKey::column).toList();
    }

    public IndexDefinition withName(String schema, String name) {
        return new IndexDefinition(
                oid,
                schema,
                name,
                table,
                kind,
                keys,
                included,
                predicateSql,
                nullsNotDistinct,
                deferral,
                options,
                storageId,
                keyFormat,
                isReady);
    }

    public IndexDefinition withKind(Kind kind, Deferral deferral) {
        return new IndexDefinition(
                oid,
                schema,
                name,
                table,
                kind,
                keys,
                included,
                predicateSql,
                nullsNotDistinct,
                deferral,
                options,
                storageId,
                keyFormat,
                isReady);
    }

    public IndexDefinition withKeys(List<IndexKey> keys, @Nullable String predicateSql) {
        return new IndexDefinition(
                oid,
                schema,
                name,
                table,
                kind,
                keys,
                included,
                predicateSql,
                nullsNotDistinct,
                deferral,
                options,
                storageId,
                keyFormat,
                isReady);
    }

    public IndexDefinition withOptions(Options options) {
        return new IndexDefinition(
                oid,
                schema,
                name,
                table,
                kind,
                keys,
                included,
                predicateSql,
                nullsNotDistinct,
                deferral,
                options,
                storageId,
                keyFormat,
                isReady);
    }

    public IndexDefinition withStorage(int storageId, int keyFormat, boolean isReady) {
        return new IndexDefinition(
                oid,
                schema,
                name,
                table,
                kind,
                keys,
                included,
                predicateSql,
                nullsNotDistinct,
                deferral,
                options,
                storageId,
                keyFormat,
                isReady);
    }
}
