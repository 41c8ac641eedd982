package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SchemaDefinition;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.type.DataType;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the objects that a statement names, with PostgreSQL's errors. */
final class ObjectLookup {
    private static final Set<String> SYSTEM_SCHEMAS = Set.of(SchemaCatalog.SYSTEM, "information_schema");

    private final SchemaEdit edit;

    ObjectLookup(SchemaEdit edit) {
        this.edit = edit;
    }

    static SchemaStatement.ObjectKind kindOf(CatalogRelation relation) {
        return switch (relation) {
            case TableDefinition _, VirtualTable _ -> SchemaStatement.ObjectKind.TABLE;
            case ViewDefinition _ -> SchemaStatement.ObjectKind.VIEW;
            case IndexDefinition _ -> SchemaStatement.ObjectKind.INDEX;
            case SequenceDefinition _ -> SchemaStatement.ObjectKind.SEQUENCE;
        };
    }

    static String noun(SchemaStatement.ObjectKind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether the schema in a name exists, or else fails unless {@code ifExists}. */
    boolean hasSchema(QualifiedName name, boolean ifExists) {
        if (name.database() != null && !name.database().equals(SchemaCatalog.DATABASE)) {
            throw SqlException.unsupported("the cross-database reference " + name);
        }
        String schema = name.schema();
        return schema == null
                || schema.equals(SchemaCatalog.TEMPORARY)
                || schema(schema, ifExists).isPresent();
    }

    Optional<SchemaDefinition> schema(String name, boolean ifExists) {
        if (name.equals("pg_toast")) {
            throw SqlException.unsupported("schema pg_toast");
        }
        Optional<SchemaDefinition> found = edit.catalog().schema(name);
        if (found.isEmpty()) {
            edit.failUnless(ifExists, SqlState.INVALID_SCHEMA_NAME, "schema \"" + name + "\" does not exist");
        }
        return found;
    }

    static void requireUserSchema(String schema) {
        if (schema.equals(SchemaCatalog.HEADGATE)) {
            throw systemSchema(schema);
        }
        if (SYSTEM_SCHEMAS.contains(schema)) {
            throw SqlException.unsupported("a change to schema " + schema);
        }
    }

    private static SqlException systemSchema(String schema) {
        return new SqlException(
                SqlState.INSUFFICIENT_PRIVILEGE, "permission denied: schema " + schema + " belongs to the system");
    }

    /** Finds any relation, including a system table. */
    CatalogRelation readable(QualifiedName name) {
        return readable(name, /* ifExists= */ false).orElseThrow();
    }

    Optional<CatalogRelation> readable(QualifiedName name, boolean ifExists) {
        if (!hasSchema(name, ifExists)) {
            return Optional.empty();
        }
        Optional<CatalogRelation> found = edit.catalog().relation(name.schema(), name.name());
        if (found.isEmpty()) {
            edit.failUnless(ifExists, SqlState.UNDEFINED_TABLE, "relation \"" + name + "\" does not exist");
        }
        return found;
    }

    /** Finds a relation to change. As in {@code ALTER TABLE}, the kind {@code TABLE} accepts all. */
    Optional<CatalogRelation> relation(SchemaStatement.ObjectKind kind, QualifiedName name, boolean ifExists) {
        Optional<CatalogRelation> found = readable(name, ifExists);
        found.ifPresent(
                relation -> requireKind(relation, kind == SchemaStatement.ObjectKind.TABLE ? kindOf(relation) : kind));
        return found;
    }

    /** Fails unless a relation is of a kind and may be changed. */
    static void requireKind(CatalogRelation relation, SchemaStatement.ObjectKind kind) {
        if (relation instanceof VirtualTable table) {
            // PostgreSQL protects the tables of its catalog, but not the views.
            if (table.isSystemView() && SYSTEM_SCHEMAS.contains(table.schema())) {
                throw SqlException.unsupported("a change to system view " + table.name());
            }
            throw new SqlException(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied: \"" + relation.name() + "\" is a system table");
        }
        if (kindOf(relation) != kind) {
            String article = kind == SchemaStatement.ObjectKind.INDEX ? "an " : "a ";
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE, "\"" + relation.name() + "\" is not " + article + noun(kind));
        }
    }

    TableDefinition table(QualifiedName name) {
        return asTable(readable(name));
    }

    static TableDefinition asTable(CatalogRelation relation) {
        requireKind(relation, SchemaStatement.ObjectKind.TABLE);
        return (TableDefinition) relation;
    }

    Optional<DataType> type(QualifiedName name, boolean ifExists) {
        if (!hasSchema(name, ifExists)) {
            return Optional.empty();
        }
        Optional<DataType> found = edit.catalog().type(name.schema(), name.name());
        if (found.isEmpty()) {
            edit.failUnless(ifExists, SqlState.UNDEFINED_OBJECT, "type \"" + name + "\" does not exist");
        }
        return found;
    }

    DataType enumType(QualifiedName name) {
        DataType type = type(name, false).orElseThrow();
        if (!type.isEnum()) {
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, type + " is not an enum");
        }
        return type;
    }

    /** Finds a type to rename or move. */
    DataType movableType(QualifiedName name) {
        if (type(name, false).filter(type -> type.oid() < ObjectIds.FIRST).isPresent()) {
            throw SqlException.unsupported("a change to the built-in type " + name);
        }
        return enumType(name);
    }

    Optional<Integer> oid(SchemaStatement.ObjectKind kind, QualifiedName name, boolean ifExists) {
        return switch (kind) {
            case SCHEMA -> schema(name.name(), ifExists).map(SchemaDefinition::oid);
            case TYPE -> type(name, ifExists).map(DataType::oid);
            case TABLE, VIEW, INDEX, SEQUENCE -> relation(kind, name, ifExists).map(CatalogRelation::oid);
        };
    }

    static ColumnDefinition column(CatalogRelation relation, String name) {
        return relation.column(name).orElseThrow(() -> {
            if (ObjectNaming.isSystemColumn(name) && relation instanceof TableDefinition) {
                return SqlException.unsupported("the use of system column \"" + name + "\"");
            }
            return new SqlException(SqlState.UNDEFINED_COLUMN, missingColumn(relation, name));
        });
    }

    static String missingColumn(CatalogRelation relation, String name) {
        return "column \"" + name + "\" of relation \"" + relation.name() + "\" does not exist";
    }

    static List<Integer> columnNumbers(CatalogRelation relation, List<String> names) {
        return names.stream().map(name -> column(relation, name).number()).toList();
    }

    /** Returns the oids of a table's constraints by name. That of a key is its index's. */
    static Map<String, Integer> constraints(TableDefinition table) {
        var oids = new HashMap<String, Integer>();
        table.checks().forEach(check -> oids.put(check.name(), check.oid()));
        table.foreignKeys().forEach(key -> oids.put(key.name(), key.oid()));
        table.indexes().stream()
                .filter(IndexDefinition::isConstraint)
                .forEach(index -> oids.put(index.name(), index.oid()));
        return oids;
    }

    /** Returns the relation in which a statement names a constraint as a table. A view has no constraints. */
    static TableDefinition ownerOfConstraint(CatalogRelation relation, String constraint) {
        if (relation instanceof ViewDefinition) {
            throw new SqlException(SqlState.UNDEFINED_OBJECT, missingConstraint(relation, constraint));
        }
        return asTable(relation);
    }

    private static String missingConstraint(CatalogRelation relation, String name) {
        return "constraint \"" + name + "\" of relation \"" + relation.name() + "\" does not exist";
    }

    Optional<Integer> constraint(TableDefinition table, String name, boolean ifExists) {
        Optional<Integer> found = Optional.ofNullable(constraints(table).get(name));
        if (found.isEmpty()) {
            edit.failUnless(ifExists, SqlState.UNDEFINED_OBJECT, missingConstraint(table, name));
        }
        return found;
    }

    /** Returns the schema in which a relation is created. */
    String creationSchema(QualifiedName name, boolean isTemporary) {
        String schema = targetSchema(name, isTemporary);
        if (schema.equals(SchemaCatalog.SYSTEM)) {
            throw systemSchema(schema);
        }
        requireUserSchema(schema);
        return schema;
    }

    /** Returns the schema that the name of a new object denotes, which may belong to the system. */
    String targetSchema(QualifiedName name, boolean isTemporary) {
        hasSchema(name, false);
        String schema = name.schema();
        if (isTemporary) {
            if (schema != null && !schema.equals(SchemaCatalog.TEMPORARY)) {
                throw new SqlException(
                                SqlState.INVALID_TABLE_DEFINITION,
                                "cannot create temporary relation in non-temporary schema")
                        .at(name.position());
            }
            return SchemaCatalog.TEMPORARY;
        }
        if (schema == null) {
            schema = edit.catalog().searchPath().stream()
                    .findFirst()
                    .orElseThrow(() -> new SqlException(
                                    SqlState.INVALID_SCHEMA_NAME, "no schema has been selected to create in")
                            .at(name.position()));
        }
        return schema;
    }
}
