package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.storage.QueryContext;
import io.headgate.sql.storage.StorageSizes;
import io.headgate.sql.storage.format.StorageId;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The functions that return sizes: the bytes of the keys and values in the store, without their history. Only tables
 * and their indexes have any, and a primary key is part of its table.
 */
final class SizeFunctions {
    private SizeFunctions() {}

    static void register(FunctionTableBuilder table) {
        ofRelation(table, "pg_table_size", SizeFunctions::own);
        ofRelation(table, "pg_indexes_size", SizeFunctions::indexes);
        ofRelation(
                table,
                "pg_total_relation_size",
                (arguments, relation) -> own(arguments, relation) + indexes(arguments, relation));
        CatalogFunctions.define(table, "pg_relation_size", arguments -> {
            // Oid 0 is every table's reltoastrelid, where PostgreSQL would have a relation with a size.
            if (arguments.int8(0) == 0) {
                throw SqlException.unsupported("the size of a TOAST table");
            }
            return size(arguments, SizeFunctions::fork);
        });
        CatalogFunctions.define(table, "pg_database_size", arguments -> {
            Object database = arguments.value(0);
            if (PgCatalog.DATABASE.equals(database)
                    || Long.valueOf(CatalogOids.DATABASE).equals(database)) {
                return all(arguments);
            }
            if (database instanceof String name) {
                throw CatalogSnapshot.missing(SqlState.INVALID_CATALOG_NAME, "database", name);
            }
            return null;
        });
        CatalogFunctions.define(table, "pg_tablespace_size", arguments -> switch (arguments.value(0)) {
            case String name when name.equals("pg_default") -> all(arguments);
            case String name -> throw CatalogSnapshot.missing(SqlState.UNDEFINED_OBJECT, "tablespace", name);
            case Long oid when oid == CatalogOids.DEFAULT_TABLESPACE -> all(arguments);
            case null, default -> null;
        });
    }

    private static void ofRelation(
            FunctionTableBuilder table, String name, ToLongBiFunction<FunctionArguments, CatalogRelation> size) {
        CatalogFunctions.define(table, name, arguments -> size(arguments, size));
    }

    /** Returns null if the first argument is the oid of no relation. */
    private static @Nullable Long size(
            FunctionArguments arguments, ToLongBiFunction<FunctionArguments, CatalogRelation> size) {
        return CatalogSnapshot.of(arguments.context())
                .relation(arguments.int8(0))
                .map(relation -> size.applyAsLong(arguments, relation))
                .orElse(null);
    }

    private static long fork(FunctionArguments arguments, CatalogRelation relation) {
        return switch (arguments.size() == 1 ? "main" : arguments.text(1)) {
            case "main" -> own(arguments, relation);
            case "fsm", "vm", "init" -> 0;
            default ->
                throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "invalid fork name \"" + arguments.text(1) + "\" (expected: main, fsm, vm or init)");
        };
    }

    private static long own(FunctionArguments arguments, CatalogRelation relation) {
        var context = (QueryContext) arguments.context();
        return switch (relation) {
            case TableDefinition table -> StorageSizes.bytes(context, StorageId.of(table));
            case IndexDefinition index when !index.isPrimary() -> StorageSizes.bytes(context, StorageId.of(index));
            default -> 0;
        };
    }

    private static long indexes(FunctionArguments arguments, CatalogRelation relation) {
        return relation instanceof TableDefinition table
                ? table.indexes().stream()
                        .mapToLong(index -> own(arguments, index))
                        .sum()
                : 0;
    }

    private static long all(FunctionArguments arguments) {
        return CatalogSnapshot.of(arguments.context()).catalog().relations().stream()
                .mapToLong(relation -> own(arguments, relation))
                .sum();
    }
}
