package io.headgate.sql.bind;

import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.TypeName;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueCodec;
import java.util.List;
import java.util.Set;

/** Resolves the names of relations, types and schemas, with PostgreSQL's errors. */
final class CatalogNames {
    /** The domains of {@code information_schema} that differ from their base types. */
    private static final Set<String> UNSUPPORTED_DOMAINS = Set.of("cardinal_number", "time_stamp", "yes_or_no");

    private CatalogNames() {}

    static CatalogRelation relation(QualifiedName name, SchemaCatalog catalog) {
        checkDatabase(name);
        return catalog.queriedRelation(name.schema(), name.name())
                .orElseThrow(
                        () -> new SqlException(SqlState.UNDEFINED_TABLE, "relation \"" + name + "\" does not exist")
                                .at(name.position()));
    }

    static DataType.Field type(TypeName name, SchemaCatalog catalog) {
        checkSchema(name.name(), catalog);
        if ("information_schema".equals(name.name().schema())
                && UNSUPPORTED_DOMAINS.contains(name.name().name())) {
            throw SqlException.unsupported("the domain " + name.name()).at(name.position());
        }
        try {
            DataType type = catalog.type(name.name().schema(), name.name().name())
                    .filter(found -> !name.array() || found.hasArray())
                    .map(CastBuilder::requireSupported)
                    .orElseThrow(() -> new SqlException(
                            SqlState.UNDEFINED_OBJECT,
                            "type \"" + name.name() + (name.array() ? "[]" : "") + "\" does not exist"));
            int modifier = name.modifiers().isEmpty() ? ValueCodec.NO_MODIFIER : modifier(type, name.modifiers());
            DataType named = name.array() ? type.array() : type;
            return new DataType.Field(named.name(), named, modifier);
        } catch (SqlException e) {
            throw e.at(name.position());
        }
    }

    /** Returns whether a name can be that of a built-in function, operator or collation. */
    static boolean isInSystemSchema(QualifiedName name, SchemaCatalog catalog) {
        checkSchema(name, catalog);
        return name.schema() == null || name.schema().equals(SchemaCatalog.SYSTEM);
    }

    private static int modifier(DataType type, List<Integer> numbers) {
        return (type.isArray() ? type.element() : type)
                .codec()
                .encodeModifier(numbers)
                .orElseThrow(() -> new SqlException(
                        SqlState.SYNTAX_ERROR, "type modifier is not allowed for type \"" + type.name() + "\""));
    }

    private static void checkSchema(QualifiedName name, SchemaCatalog catalog) {
        checkDatabase(name);
        String schema = name.schema();
        if (schema != null
                && !schema.equals(SchemaCatalog.SYSTEM)
                && catalog.schema(schema).isEmpty()
                && !schema.equals(SchemaCatalog.TEMPORARY)) {
            throw new SqlException(SqlState.INVALID_SCHEMA_NAME, "schema \"" + schema + "\" does not exist")
                    .at(name.position());
        }
    }

    static void checkDatabase(QualifiedName name) {
        if (name.database() != null && !name.database().equals(SchemaCatalog.DATABASE)) {
            throw SqlException.unsupported("the cross-database reference " + name)
                    .at(name.position());
        }
    }
}
