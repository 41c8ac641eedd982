package io.headgate.sql.catalog;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that one session sees at one moment, and their resolution by name. A session keeps one instance while
 * nothing changes, so plans can be cached by it.
 */
public final class SchemaCatalog {
    public static final String PUBLIC = "public";
    public static final String SYSTEM = "pg_catalog";

    /** The schema of the system tables. It is not in the search path, but see {@link #queriedRelation}. */
    public static final String HEADGATE = "headgate";

    /** The name of the only database. */
    public static final String DATABASE = "headgate";

    /** The schema of the session's temporary objects. */
    public static final String TEMPORARY = "pg_temp";

    private static final List<SchemaDefinition> BUILT_IN = List.of(
            new SchemaDefinition(11, SYSTEM),
            new SchemaDefinition(13_000, "information_schema"),
            new SchemaDefinition(13_001, HEADGATE));

    private static final SchemaDefinition TEMPORARY_SCHEMA = new SchemaDefinition(13_002, TEMPORARY);

    /** The domains of {@code information_schema} without a constraint, which behave as their base types. */
    private static final Map<String, DataType> STANDARD_DOMAINS =
            Map.of("sql_identifier", Types.NAME, "character_data", Types.VARCHAR);

    private final StoredCatalog stored;
    private final StoredCatalog temporary;
    private final RelationIndex virtual;
    private final List<String> searchPath;
    private final List<String> lookupOrder;
    private final @Nullable Supplier<SqlException> storeFailure;

    /**
     * Creates the view of a session.
     *
     * @param searchPath the names in {@code search_path}, with {@code $user} replaced; they need not exist
     * @param storeFailure if the stored objects could not be read, the error for a name that may be one of them
     */
    public SchemaCatalog(
            StoredCatalog stored,
            StoredCatalog temporary,
            RelationIndex virtual,
            List<String> searchPath,
            @Nullable Supplier<SqlException> storeFailure) {
        this.stored = stored;
        this.temporary = temporary;
        this.virtual = virtual;
        this.searchPath = List.copyOf(searchPath);
        this.storeFailure = storeFailure;
        var order = new LinkedHashSet<String>();
        Stream.of(TEMPORARY, SYSTEM)
                .filter(schema -> !searchPath.contains(schema))
                .forEach(order::add);
        order.addAll(searchPath);
        lookupOrder = List.copyOf(order);
    }

    /** Returns a catalog with other objects and the same search path. */
    public SchemaCatalog with(StoredCatalog stored, StoredCatalog temporary) {
        return new SchemaCatalog(stored, temporary, virtual, searchPath, storeFailure);
    }

    public SchemaCatalog withSearchPath(List<String> searchPath) {
        return new SchemaCatalog(stored, temporary, virtual, searchPath, storeFailure);
    }

    public StoredCatalog stored() {
        return stored;
    }

    public StoredCatalog temporary() {
        return temporary;
    }

    /** Returns the schemas of the search path that exist, as {@code current_schemas(false)} does. */
    public List<String> searchPath() {
        return searchPath.stream()
                .distinct()
                .filter(name -> name.equals(TEMPORARY) || schema(name).isPresent())
                .toList();
    }

    /** Returns all schemas. The temporary one exists once the session has created an object in it. */
    public List<SchemaDefinition> schemas() {
        var all = new ArrayList<>(BUILT_IN);
        all.addAll(stored.schemas());
        if (temporary.nextId() > 1) {
            all.add(TEMPORARY_SCHEMA);
        }
        return all;
    }

    public Optional<SchemaDefinition> schema(String name) {
        return schemas().stream().filter(schema -> schema.name().equals(name)).findFirst();
    }

    /** Finds a relation in a schema, or else in the search path. */
    public Optional<CatalogRelation> relation(@Nullable String schema, String name) {
        return find(schema, name, /* fallback= */ null);
    }

    /**
     * Finds a relation for a query, which may also name a system table without its schema. Nothing else may, because an
     * application would then take a system table such as {@code events} for its own, and not create that.
     */
    public Optional<CatalogRelation> queriedRelation(@Nullable String schema, String name) {
        return find(schema, name, schema == null ? virtual.find(HEADGATE, name) : null);
    }

    private Optional<CatalogRelation> find(@Nullable String schema, String name, @Nullable CatalogRelation fallback) {
        for (String candidate : schema == null ? lookupOrder : List.of(schema)) {
            CatalogRelation found = virtual.find(candidate, name);
            if (found == null) {
                found = (candidate.equals(TEMPORARY) ? temporary : stored)
                        .index()
                        .find(candidate, name);
            }
            if (found != null) {
                return Optional.of(found);
            }
        }
        if (fallback == null
                && storeFailure != null
                && (schema == null || BUILT_IN.stream().noneMatch(s -> s.name().equals(schema)))) {
            throw storeFailure.get();
        }
        return Optional.ofNullable(fallback);
    }

    public Optional<CatalogRelation> relation(int oid) {
        return owner(oid).relation(oid).or(() -> Optional.ofNullable(virtual.find(oid)));
    }

    /** Returns the table with an oid, which must exist. */
    public TableDefinition table(int oid) {
        return (TableDefinition) relation(oid).orElseThrow();
    }

    /** Returns all relations, including indexes and virtual tables. */
    public List<CatalogRelation> relations() {
        return Stream.of(virtual, stored.index(), temporary.index())
                .flatMap(index -> index.all().stream())
                .toList();
    }

    /** Returns whether the search path finds a relation by its name alone. */
    public boolean isVisible(CatalogRelation relation) {
        return is(relation(null, relation.name()), relation);
    }

    /** Returns whether a query finds a relation by its name alone. */
    public boolean isVisibleToQueries(CatalogRelation relation) {
        return is(queriedRelation(null, relation.name()), relation);
    }

    private static boolean is(Optional<CatalogRelation> found, CatalogRelation relation) {
        return found.isPresent() && found.get().oid() == relation.oid();
    }

    /** Returns the name in SQL syntax, qualified if the search path does not find it. */
    public String displayName(CatalogRelation relation) {
        return isVisible(relation) ? Identifiers.quote(relation.name()) : relation.qualifiedName();
    }

    /** Returns the enum types. */
    public List<DataType> enums() {
        return Stream.concat(stored.enums().stream(), temporary.enums().stream())
                .toList();
    }

    /** Finds a built-in, enum, row or array type by its {@code typname}, in a schema or else in the search path. */
    public Optional<DataType> type(@Nullable String schema, String name) {
        for (String candidate : schema == null ? lookupOrder : List.of(schema)) {
            Optional<DataType> found = typeIn(candidate, name);
            if (found.isEmpty() && name.startsWith("_")) {
                found = typeIn(candidate, name.substring(1))
                        .filter(DataType::hasArray)
                        .map(DataType::array);
            }
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<DataType> typeIn(String schema, String name) {
        if (schema.equals("information_schema") && STANDARD_DOMAINS.containsKey(name)) {
            return Optional.of(STANDARD_DOMAINS.get(name));
        }
        Optional<DataType> builtIn = schema.equals(SYSTEM) ? Types.byName(name) : Optional.empty();
        StoredCatalog owner = schema.equals(TEMPORARY) ? temporary : stored;
        return builtIn.or(() -> owner.enums().stream()
                        .filter(type -> type.name().equals(name)
                                && type.definition().schema().equals(schema))
                        .findFirst())
                .or(() -> Optional.ofNullable(owner.index().find(schema, name))
                        .or(() -> Optional.ofNullable(virtual.find(schema, name)))
                        .filter(SchemaCatalog::hasRowType)
                        .map(this::rowType));
    }

    public Optional<DataType> type(int oid) {
        if (oid < ObjectIds.FIRST) {
            return Types.byOid(oid);
        }
        int object = oid - oid % ObjectIds.BLOCK;
        return owner(oid).enums().stream()
                .filter(type -> type.oid() == object)
                .findFirst()
                .or(() -> relation(object).filter(SchemaCatalog::hasRowType).map(this::rowType))
                .map(type -> oid == ObjectIds.arrayType(object) ? type.array() : type)
                .filter(type -> type.oid() == oid);
    }

    private static boolean hasRowType(CatalogRelation relation) {
        return !(relation instanceof IndexDefinition || relation instanceof SequenceDefinition);
    }

    /** Returns the composite type of a table or view. That of a virtual table is {@code record}. */
    public DataType rowType(CatalogRelation relation) {
        List<DataType.Field> fields = relation.columns().stream()
                .map(column ->
                        new DataType.Field(column.name(), column.type(), column.modifier(), column.isCollatedC()))
                .toList();
        if (relation instanceof VirtualTable) {
            return DataType.record(fields);
        }
        int oid = relation.oid();
        return DataType.composite(
                ObjectIds.rowType(oid),
                ObjectIds.arrayType(oid),
                relation.schema(),
                relation.name(),
                displayName(relation),
                fields);
    }

    /** Returns the foreign keys that reference a table. */
    public List<StoredCatalog.Reference> references(TableDefinition table) {
        return owner(table.oid()).references(table.oid());
    }

    /** Returns the comment on an object, or on its column with a number above 0. */
    public Optional<String> comment(int oid, int column) {
        return Optional.ofNullable(owner(oid).comments().get(new CommentTarget(oid, column)));
    }

    public Map<CommentTarget, String> comments() {
        var all = new TreeMap<>(stored.comments());
        all.putAll(temporary.comments());
        return all;
    }

    public Optional<TableStatistics> statistics(TableDefinition table) {
        return Optional.ofNullable(owner(table.oid()).statistics().get(table.oid()));
    }

    private StoredCatalog owner(int oid) {
        return oid >= ObjectIds.FIRST_TEMPORARY ? temporary : stored;
    }
}
