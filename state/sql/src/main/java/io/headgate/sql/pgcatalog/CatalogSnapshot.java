package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SchemaDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.function.SupportFunctions;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.TypeName;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ObjectNames;
import io.headgate.sql.value.ValueContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that a statement sees, and the user that it runs as. Resolves the names of {@code regclass} and its
 * relatives. Confined to the session's thread.
 */
public final class CatalogSnapshot implements ObjectNames {
    static final String DATABASE_OWNER = "pg_database_owner";

    private final SchemaCatalog catalog;
    private final FunctionTable functions;
    private final String user;
    private final boolean mayWrite;

    // By oid, and null until first used. Clients look up one of these for each row of a catalog.
    private @Nullable Map<Integer, ListedConstraint> constraintsByOid;
    private @Nullable Map<Integer, FunctionSignature> functionsByOid;

    /**
     * Creates a snapshot.
     *
     * @param mayWrite whether the user has more privileges than to read
     */
    public CatalogSnapshot(SchemaCatalog catalog, FunctionTable functions, String user, boolean mayWrite) {
        this.catalog = catalog;
        this.functions = functions;
        this.user = user;
        this.mayWrite = mayWrite;
    }

    public SchemaCatalog catalog() {
        return catalog;
    }

    FunctionTable functions() {
        return functions;
    }

    String user() {
        return user;
    }

    boolean mayWrite() {
        return mayWrite;
    }

    static CatalogSnapshot of(ValueContext context) {
        return (CatalogSnapshot) context.objectNames();
    }

    @Override
    public long oid(Kind kind, String name) {
        return switch (kind) {
            case RELATION -> relation(name).oid();
            case TYPE -> type(SqlParser.typeName(name)).oid();
            case SCHEMA -> schemaOid(simpleName(name));
            case ROLE -> roleOid(simpleName(name));
            case FUNCTION -> function(name);
            case FUNCTION_WITH_PARAMETERS -> functionWithParameters(name);
        };
    }

    @Override
    public Optional<String> name(Kind kind, long oid) {
        return switch (kind) {
            case RELATION -> relation(oid).map(this::displayName);
            case TYPE -> type(oid).map(this::displayName);
            case SCHEMA -> schema(oid).map(schema -> Identifiers.quote(schema.name()));
            case ROLE -> roleName(oid).map(Identifiers::quote);
            case FUNCTION ->
                function(oid)
                        .map(function ->
                                (functions.functions(function.name()).size() > 1 ? SchemaCatalog.SYSTEM + "." : "")
                                        + Identifiers.quote(function.name()))
                        .or(() -> Optional.ofNullable(SupportFunctions.NAMES.get((int) oid)));
            case FUNCTION_WITH_PARAMETERS ->
                function(oid)
                        .map(function -> function.parameters().stream()
                                .map(DataType::toString)
                                .collect(Collectors.joining(",", Identifiers.quote(function.name()) + "(", ")")));
        };
    }

    Optional<CatalogRelation> relation(long oid) {
        return catalog.relation((int) oid);
    }

    Optional<ViewDefinition> viewOfRule(long oid) {
        return relation(oid - (ObjectIds.BLOCK - 1))
                .filter(ViewDefinition.class::isInstance)
                .map(ViewDefinition.class::cast);
    }

    Optional<DataType> type(long oid) {
        return catalog.type((int) oid);
    }

    Optional<SchemaDefinition> schema(long oid) {
        return catalog.schemas().stream().filter(schema -> schema.oid() == oid).findFirst();
    }

    Optional<FunctionSignature> function(long oid) {
        if (functionsByOid == null) {
            functionsByOid = functions.allFunctions().collect(Collectors.toMap(FunctionSignature::oid, each -> each));
        }
        return Optional.ofNullable(functionsByOid.get((int) oid));
    }

    Optional<ListedConstraint> constraint(long oid) {
        if (constraintsByOid == null) {
            constraintsByOid = ListedConstraint.of(catalog.relations(), catalog).stream()
                    .collect(Collectors.toMap(ListedConstraint::oid, each -> each, (first, _) -> first));
        }
        return Optional.ofNullable(constraintsByOid.get((int) oid));
    }

    Optional<String> roleName(long oid) {
        return oid == CatalogOids.OWNER
                ? Optional.of(user)
                : Optional.of(DATABASE_OWNER).filter(_ -> oid == CatalogOids.DATABASE_OWNER);
    }

    int roleOid(String name) {
        if (!name.equals(user) && !name.equals(DATABASE_OWNER)) {
            throw missing(SqlState.UNDEFINED_OBJECT, "role", name);
        }
        return name.equals(user) ? CatalogOids.OWNER : CatalogOids.DATABASE_OWNER;
    }

    int schemaOid(String name) {
        return catalog.schema(name)
                .orElseThrow(() -> missing(SqlState.INVALID_SCHEMA_NAME, "schema", name))
                .oid();
    }

    CatalogRelation relation(String text) {
        QualifiedName name = Identifiers.qualifiedName(text);
        return catalog.relation(schemaOf(name), name.name())
                .orElseThrow(() -> missing(SqlState.UNDEFINED_TABLE, "relation", name.toString()));
    }

    /** Returns a relation's name in SQL syntax, qualified if the search path does not find it. */
    String displayName(CatalogRelation relation) {
        return catalog.isVisible(relation)
                ? Identifiers.quote(relation.name())
                : qualified(relation.schema(), relation.name());
    }

    String displayName(DataType type) {
        if (type.oid() < ObjectIds.FIRST) {
            return type.toString();
        }
        if (type.isArray()) {
            return displayName(type.element()) + "[]";
        }
        return isVisible(type)
                ? Identifiers.quote(type.name())
                : qualified(type.definition().schema(), type.name());
    }

    boolean isVisible(DataType type) {
        return catalog.type(null, type.name()).filter(type::isSame).isPresent();
    }

    static String qualified(String schema, String name) {
        return Identifiers.quote(schema) + "." + Identifiers.quote(name);
    }

    static SqlException missing(SqlState state, String kind, String name) {
        return new SqlException(state, kind + " \"" + name + "\" does not exist");
    }

    private DataType type(TypeName name) {
        DataType type = catalog.type(schemaOf(name.name()), name.name().name())
                .orElseThrow(() ->
                        missing(SqlState.UNDEFINED_OBJECT, "type", name.name().toString()));
        if (!name.modifiers().isEmpty()) {
            // The modifier is not part of the result, but must be valid.
            int _ = (type.isArray() ? type.element() : type)
                    .codec()
                    .encodeModifier(name.modifiers())
                    .orElseThrow(() ->
                            new SqlException(SqlState.SYNTAX_ERROR, "type modifier is not allowed for type " + type));
        }
        if (name.array() && !type.hasArray()) {
            throw missing(SqlState.UNDEFINED_OBJECT, "type", name.name() + "[]");
        }
        return name.array() ? type.array() : type;
    }

    private long function(String text) {
        QualifiedName name = Identifiers.qualifiedName(text);
        List<Integer> found = Stream.concat(
                        overloads(name).stream().map(FunctionSignature::oid),
                        SupportFunctions.NAMES.entrySet().stream()
                                .filter(entry ->
                                        isSystem(name) && entry.getValue().equals(name.name()))
                                .map(Map.Entry::getKey))
                .toList();
        if (found.size() > 1) {
            throw new SqlException(SqlState.AMBIGUOUS_FUNCTION, "more than one function named \"" + text + "\"");
        }
        return found.stream().findFirst().orElseThrow(() -> missing(SqlState.UNDEFINED_FUNCTION, "function", text));
    }

    private long functionWithParameters(String text) {
        int open = text.indexOf('(');
        if (open < 0 || !text.stripTrailing().endsWith(")")) {
            throw SqlException.invalidInput("regprocedure", text);
        }
        List<DataType> parameters = SqlParser.typeNames(text.substring(open + 1, text.lastIndexOf(')'))).stream()
                .map(this::type)
                .toList();
        return overloads(Identifiers.qualifiedName(text.substring(0, open))).stream()
                .filter(function -> function.parameters().equals(parameters))
                .findFirst()
                .orElseThrow(() -> missing(SqlState.UNDEFINED_FUNCTION, "function", text))
                .oid();
    }

    private List<FunctionSignature> overloads(QualifiedName name) {
        return isSystem(name) ? functions.functions(name.name()) : List.of();
    }

    private boolean isSystem(QualifiedName name) {
        String schema = schemaOf(name);
        return schema == null || schema.equals(SchemaCatalog.SYSTEM);
    }

    /** Returns the schema that a name has, after checking that it exists. */
    private @Nullable String schemaOf(QualifiedName name) {
        if (name.database() != null && !name.database().equals(PgCatalog.DATABASE)) {
            throw SqlException.unsupported("a reference to another database");
        }
        if (name.schema() != null && !name.schema().equals(SchemaCatalog.TEMPORARY)) {
            schemaOid(name.schema());
        }
        return name.schema();
    }

    private static String simpleName(String text) {
        QualifiedName name = Identifiers.qualifiedName(text);
        if (name.schema() != null) {
            throw new SqlException(SqlState.INVALID_NAME, "invalid name syntax");
        }
        return name.name();
    }
}
