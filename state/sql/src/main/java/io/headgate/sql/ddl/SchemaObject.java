package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SchemaDefinition;
import io.headgate.sql.catalog.TableDefinition;

/** An object that can be dropped, or depend on another. */
sealed interface SchemaObject {
    /** A table, view, sequence or index. The index of a key stands for its constraint too. */
    record Relation(int oid) implements SchemaObject {}

    record Column(int table, int number) implements SchemaObject {}

    record Default(int table, int number) implements SchemaObject {}

    /** A check or foreign key. */
    record Constraint(int table, int oid) implements SchemaObject {}

    record Type(int oid) implements SchemaObject {}

    record Schema(SchemaDefinition definition) implements SchemaObject {}

    /** Returns the object for any constraint of a table. */
    static SchemaObject constraint(TableDefinition table, int oid) {
        return table.indexes().stream().anyMatch(index -> index.oid() == oid)
                ? new Relation(oid)
                : new Constraint(table.oid(), oid);
    }

    /** Returns the object as PostgreSQL's messages name it. */
    default String describe(SchemaCatalog catalog) {
        return switch (this) {
            case Relation(int oid) -> {
                CatalogRelation relation = catalog.relation(oid).orElseThrow();
                yield ObjectLookup.noun(ObjectLookup.kindOf(relation)) + " " + catalog.displayName(relation);
            }
            case Column(int table, int number) ->
                "column " + catalog.table(table).column(number).name() + " of " + new Relation(table).describe(catalog);
            case Default(int table, int number) -> "default value for " + new Column(table, number).describe(catalog);
            case Constraint(int table, int oid) ->
                ObjectLookup.constraints(catalog.table(table)).entrySet().stream()
                        .filter(constraint -> constraint.getValue() == oid)
                        .map(constraint ->
                                "constraint " + constraint.getKey() + " on " + new Relation(table).describe(catalog))
                        .findFirst()
                        .orElseThrow();
            case Type(int oid) -> "type " + catalog.type(oid).orElseThrow();
            case Schema(var definition) -> "schema " + definition.name();
        };
    }
}
