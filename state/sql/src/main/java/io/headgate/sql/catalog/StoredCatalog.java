package io.headgate.sql.catalog;

import io.headgate.sql.type.DataType;
import io.headgate.sql.value.SqlLocale;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The objects that statements created: either those in the store, or the temporary ones of a session. */
public final class StoredCatalog {
    /** A database in which nothing has been created. */
    public static final StoredCatalog INITIAL = blank(List.of(new SchemaDefinition(2200, SchemaCatalog.PUBLIC)));

    /** The temporary objects of a new session. */
    public static final StoredCatalog EMPTY = blank(List.of());

    private final SqlLocale locale;
    private final int nextId;
    private final List<SchemaDefinition> schemas;
    private final List<DataType> enums;
    private final List<CatalogRelation> relations;
    private final Map<CommentTarget, String> comments;
    private final Map<Integer, TableStatistics> statistics;
    private final RelationIndex index;
    private final Map<Integer, List<Reference>> references = new HashMap<>();

    /** A foreign key with the table that has it. */
    public record Reference(TableDefinition child, ForeignKeyConstraint key) {}

    /**
     * Creates a catalog.
     *
     * @param nextId the number of the next object; none is used twice
     * @param relations tables, views and sequences, in the order of creation
     * @param statistics by the oid of the table
     */
    public StoredCatalog(
            SqlLocale locale,
            int nextId,
            List<SchemaDefinition> schemas,
            List<DataType> enums,
            List<CatalogRelation> relations,
            Map<CommentTarget, String> comments,
            Map<Integer, TableStatistics> statistics) {
        this.locale = locale;
        this.nextId = nextId;
        this.schemas = List.copyOf(schemas);
        this.enums = List.copyOf(enums);
        this.relations = List.copyOf(relations);
        this.comments = Collections.unmodifiableMap(new TreeMap<>(comments));
        this.statistics = Collections.unmodifiableMap(new TreeMap<>(statistics));
        index = new RelationIndex(relations);
        for (TableDefinition table : all(TableDefinition.class)) {
            for (ForeignKeyConstraint key : table.foreignKeys()) {
                references.computeIfAbsent(key.parent(), _ -> new ArrayList<>()).add(new Reference(table, key));
            }
        }
        references
                .values()
                .forEach(keys -> keys.sort(
                        Comparator.comparingInt(reference -> reference.key().oid())));
    }

    private static StoredCatalog blank(List<SchemaDefinition> schemas) {
        return new StoredCatalog(SqlLocale.C, 1, schemas, List.of(), List.of(), Map.of(), Map.of());
    }

    /** Returns the locale of the database. It has no meaning in a catalog of temporary objects. */
    public SqlLocale locale() {
        return locale;
    }

    public int nextId() {
        return nextId;
    }

    public List<SchemaDefinition> schemas() {
        return schemas;
    }

    public List<DataType> enums() {
        return enums;
    }

    /** Returns the tables, views and sequences. */
    public List<CatalogRelation> relations() {
        return relations;
    }

    /** Returns the relations of one kind. */
    public <T extends CatalogRelation> List<T> all(Class<T> kind) {
        return index.all().stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public Optional<CatalogRelation> relation(int oid) {
        return Optional.ofNullable(index.find(oid));
    }

    public Map<CommentTarget, String> comments() {
        return comments;
    }

    public Map<Integer, TableStatistics> statistics() {
        return statistics;
    }

    /** Returns the foreign keys that reference a table, in the order of creation. */
    public List<Reference> references(int table) {
        return Collections.unmodifiableList(references.getOrDefault(table, List.of()));
    }

    RelationIndex index() {
        return index;
    }

    public StoredCatalog withLocale(SqlLocale locale) {
        return new StoredCatalog(locale, nextId, schemas, enums, relations, comments, statistics);
    }

    public StoredCatalog withNextId(int nextId) {
        return new StoredCatalog(locale, nextId, schemas, enums, relations, comments, statistics);
    }

    public StoredCatalog withSchemas(List<SchemaDefinition> schemas) {
        return new StoredCatalog(locale, nextId, schemas, enums, relations, comments, statistics);
    }

    public StoredCatalog withEnums(List<DataType> enums) {
        return new StoredCatalog(locale, nextId, schemas, enums, relations, comments, statistics);
    }

    public StoredCatalog withRelations(List<CatalogRelation> relations) {
        return new StoredCatalog(locale, nextId, schemas, enums, relations, comments, statistics);
    }

    /** Returns the catalog with a table, view or sequence in place of the one with its oid, or else added. */
    public StoredCatalog with(CatalogRelation relation) {
        var all = new ArrayList<>(relations);
        if (index.find(relation.oid()) == null) {
            all.add(relation);
        } else {
            all.replaceAll(old -> old.oid() == relation.oid() ? relation : old);
        }
        return withRelations(all);
    }

    public StoredCatalog withComments(Map<CommentTarget, String> comments) {
        return new StoredCatalog(locale, nextId, schemas, enums, relations, comments, statistics);
    }

    public StoredCatalog withStatistics(Map<Integer, TableStatistics> statistics) {
        return new StoredCatalog(locale, nextId, schemas, enums, relations, comments, statistics);
    }
}
