package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SchemaDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.type.DataType;
import java.util.List;
import java.util.stream.Stream;

/** Creates and renames schemas. */
final class SchemaChanges {
    private final SchemaEdit edit;

    SchemaChanges(SchemaEdit edit) {
        this.edit = edit;
    }

    void create(SchemaStatement.CreateSchema create) {
        if (isFree(create.name(), create.ifNotExists())) {
            var schema = new SchemaDefinition(ObjectIds.of(edit.newId(create.name())), create.name());
            edit.change(
                    schema.oid(),
                    catalog -> catalog.withSchemas(Stream.concat(catalog.schemas().stream(), Stream.of(schema))
                            .toList()));
        }
    }

    private boolean isFree(String name, boolean ifNotExists) {
        if (name.startsWith("pg_")) {
            throw new SqlException(SqlState.RESERVED_NAME, "unacceptable schema name \"" + name + "\"")
                    .withDetail("Names that start with pg_ belong to the system.");
        }
        boolean isFree = edit.catalog().schema(name).isEmpty();
        if (!isFree) {
            edit.failUnless(ifNotExists, SqlState.DUPLICATE_SCHEMA, "schema \"" + name + "\" already exists");
        }
        return isFree;
    }

    /** Moves the objects one by one, so that the stored texts can be bound after each step. */
    void rename(String from, String to) {
        SchemaDefinition schema = edit.lookup().schema(from, false).orElseThrow();
        ObjectLookup.requireUserSchema(from);
        requireCreated(schema);
        isFree(to, false);
        var renamed = new SchemaDefinition(schema.oid(), to);
        List<SchemaDefinition> before = edit.catalog().stored().schemas();
        edit.change(
                schema.oid(),
                catalog -> catalog.withSchemas(
                        Stream.concat(before.stream(), Stream.of(renamed)).toList()));
        for (DataType type : edit.catalog().enums()) {
            if (type.definition().schema().equals(from)) {
                new EnumChanges(edit).move(type, to, type.name());
            }
        }
        for (CatalogRelation relation : edit.catalog().stored().relations()) {
            if (relation.schema().equals(from)) {
                new Renaming(edit).move(relation.oid(), to, relation.name());
            }
        }
        edit.change(
                schema.oid(),
                catalog -> catalog.withSchemas(before.stream()
                        .map(each -> each.equals(schema) ? renamed : each)
                        .toList()));
    }

    void requireCreated(SchemaDefinition schema) {
        if (!edit.catalog().stored().schemas().contains(schema)) {
            if (!schema.name().equals(SchemaCatalog.SYSTEM) && !schema.name().equals(SchemaCatalog.HEADGATE)) {
                throw SqlException.unsupported("a change to schema " + schema.name());
            }
            throw new SqlException(
                    SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                    "schema " + schema.name() + " is required by the database system");
        }
    }
}
