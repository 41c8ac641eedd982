package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.CommentTarget;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SchemaDefinition;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.type.DataType;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Drops objects together with those that depend on them. */
final class Dropping {
    private final SchemaEdit edit;

    Dropping(SchemaEdit edit) {
        this.edit = edit;
    }

    void drop(SchemaStatement.Drop drop) {
        if (drop.concurrently()) {
            edit.requireNoBlock("DROP INDEX CONCURRENTLY");
            if (drop.cascade() || drop.names().size() > 1) {
                throw SqlException.unsupported("DROP INDEX CONCURRENTLY with CASCADE or several indexes");
            }
        }
        remove(drop.names().stream().flatMap(name -> find(drop, name).stream()).toList(), drop.cascade());
    }

    /** Reports that an object does not exist, unless its name is that of a built-in object or of another kind. */
    void skip(SchemaStatement.AbsentKind kind, QualifiedName name) {
        if (!edit.lookup().hasSchema(name, /* ifExists= */ true)) {
            return;
        }
        boolean isInCatalog = name.schema() == null || name.schema().equals(SchemaCatalog.SYSTEM);
        boolean isTaken = switch (kind) {
            case TRIGGER, POLICY -> false;
            case FUNCTION, PROCEDURE -> isInCatalog && edit.hasFunction(name.name());
            case MATERIALIZED_VIEW ->
                edit.catalog().relation(name.schema(), name.name()).isPresent();
            case DOMAIN -> edit.catalog().type(name.schema(), name.name()).isPresent();
            case EXTENSION -> Set.of("plpgsql", SchemaCatalog.HEADGATE).contains(name.name());
        };
        if (isTaken || "information_schema".equals(name.schema())) {
            throw SqlException.unsupported("DROP " + kind.sqlName() + " of the existing object " + name);
        }
        edit.skip(
                SqlState.UNDEFINED_OBJECT,
                kind.sqlName().toLowerCase(Locale.ROOT) + " \"" + name + "\" does not exist");
    }

    private Optional<SchemaObject> find(SchemaStatement.Drop drop, QualifiedName name) {
        return switch (drop.kind()) {
            case SCHEMA ->
                edit.lookup().schema(name.name(), drop.ifExists()).map(schema -> {
                    new SchemaChanges(edit).requireCreated(schema);
                    return new SchemaObject.Schema(schema);
                });
            case TYPE ->
                edit.lookup().type(name, drop.ifExists()).map(type -> {
                    if (!type.isEnum()) {
                        throw required("type " + type, "another object");
                    }
                    return new SchemaObject.Type(type.oid());
                });
            case TABLE, VIEW, INDEX, SEQUENCE ->
                edit.lookup().hasSchema(name, drop.ifExists()) ? findRelation(drop, name) : Optional.empty();
        };
    }

    private Optional<SchemaObject> findRelation(SchemaStatement.Drop drop, QualifiedName name) {
        CatalogRelation relation =
                edit.catalog().relation(name.schema(), name.name()).orElse(null);
        if (relation == null) {
            SqlState state = drop.kind() == SchemaStatement.ObjectKind.INDEX
                    ? SqlState.UNDEFINED_OBJECT
                    : SqlState.UNDEFINED_TABLE;
            edit.failUnless(
                    drop.ifExists(), state, ObjectLookup.noun(drop.kind()) + " \"" + name.name() + "\" does not exist");
            return Optional.empty();
        }
        ObjectLookup.requireKind(relation, drop.kind());
        var object = new SchemaObject.Relation(relation.oid());
        if (relation instanceof IndexDefinition index && index.isConstraint()) {
            throw required(
                    object.describe(edit.catalog()),
                    "constraint " + index.name() + " on table "
                            + edit.table(index.table()).name());
        }
        if (relation instanceof SequenceDefinition sequence && SequenceChanges.isIdentity(edit.catalog(), sequence)) {
            throw required(
                    object.describe(edit.catalog()),
                    new SchemaObject.Column(sequence.ownerTable(), sequence.ownerColumn()).describe(edit.catalog()));
        }
        return Optional.of(object);
    }

    private static SqlException required(String object, String by) {
        return new SqlException(
                SqlState.DEPENDENT_OBJECTS_STILL_EXIST, "cannot drop " + object + " because " + by + " requires it");
    }

    void remove(List<SchemaObject> objects, boolean cascade) {
        SchemaCatalog before = edit.catalog();
        var graph = new ObjectDependencies(edit);
        var dropped = new LinkedHashSet<>(graph.withParts(objects));
        List<SchemaObject> users = graph.users(dropped);
        if (!users.isEmpty() && !cascade) {
            String subject = objects.size() == 1
                    ? objects.getFirst().describe(before) + " because other objects depend on it"
                    : "desired object(s) because other objects depend on them";
            throw new SqlException(SqlState.DEPENDENT_OBJECTS_STILL_EXIST, "cannot drop " + subject)
                    .withDetail(users.stream()
                            .limit(100)
                            .map(user -> user.describe(before))
                            .collect(Collectors.joining(", ", "The dependent objects: ", ".")))
                    .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
        }
        if (!users.isEmpty()) {
            edit.notice("drop cascades to "
                    + (users.size() == 1 ? users.getFirst().describe(before) : users.size() + " other objects"));
        }
        dropped.addAll(graph.withParts(users));
        for (TableDefinition table : edit.all(TableDefinition.class)) {
            if (dropped.contains(new SchemaObject.Relation(table.oid()))) {
                edit.requireNoPendingChecks(table, "DROP TABLE");
            } else if (table.primaryKey()
                    .filter(key -> dropped.contains(new SchemaObject.Relation(key.oid())))
                    .isPresent()) {
                new TableRewrite(edit).rewrite(table, without(table, dropped), Map.of());
            }
        }
        SchemaCatalog now = edit.catalog();
        edit.replace(now.with(without(now.stored(), dropped), without(now.temporary(), dropped)));
    }

    /** Returns a catalog without objects and their comments and statistics, or the same one if it has none of them. */
    private static StoredCatalog without(StoredCatalog catalog, Set<SchemaObject> dropped) {
        List<SchemaDefinition> schemas = catalog.schemas().stream()
                .filter(schema -> !dropped.contains(new SchemaObject.Schema(schema)))
                .toList();
        List<DataType> enums = catalog.enums().stream()
                .filter(type -> !dropped.contains(new SchemaObject.Type(type.oid())))
                .toList();
        List<CatalogRelation> relations = catalog.relations().stream()
                .filter(relation -> !dropped.contains(new SchemaObject.Relation(relation.oid())))
                .map(relation -> relation instanceof TableDefinition table ? without(table, dropped) : relation)
                .toList();
        Set<CommentTarget> targets =
                dropped.stream().flatMap(Dropping::commentTargets).collect(Collectors.toSet());
        var comments = new HashMap<>(catalog.comments());
        comments.keySet()
                .removeIf(target -> targets.contains(target) || targets.contains(new CommentTarget(target.oid(), 0)));
        var statistics = new HashMap<>(catalog.statistics());
        statistics.keySet().removeIf(table -> dropped.contains(new SchemaObject.Relation(table)));
        if (schemas.equals(catalog.schemas())
                && enums.equals(catalog.enums())
                && relations.equals(catalog.relations())
                && comments.equals(catalog.comments())) {
            return catalog;
        }
        return new StoredCatalog(catalog.locale(), catalog.nextId(), schemas, enums, relations, comments, statistics);
    }

    private static Stream<CommentTarget> commentTargets(SchemaObject object) {
        return switch (object) {
            case SchemaObject.Relation(int oid) ->
                Stream.of(
                        new CommentTarget(oid, 0),
                        new CommentTarget(ObjectIds.constraint(oid), 0),
                        new CommentTarget(ObjectIds.rowType(oid), 0));
            case SchemaObject.Column(int table, int number) -> Stream.of(new CommentTarget(table, number));
            case SchemaObject.Constraint(var _, int oid) -> Stream.of(new CommentTarget(oid, 0));
            case SchemaObject.Type(int oid) -> Stream.of(new CommentTarget(oid, 0));
            case SchemaObject.Schema(var schema) -> Stream.of(new CommentTarget(schema.oid(), 0));
            case SchemaObject.Default _ -> Stream.empty();
        };
    }

    private static TableDefinition without(TableDefinition table, Set<SchemaObject> dropped) {
        int oid = table.oid();
        return table.withColumns(table.columns().stream()
                        .filter(column -> !dropped.contains(new SchemaObject.Column(oid, column.number())))
                        .map(column -> dropped.contains(new SchemaObject.Default(oid, column.number()))
                                ? column.withDefault(null)
                                : column)
                        .toList())
                .withIndexes(table.indexes().stream()
                        .filter(index -> !dropped.contains(new SchemaObject.Relation(index.oid())))
                        .toList())
                .withChecks(table.checks().stream()
                        .filter(check -> !dropped.contains(new SchemaObject.Constraint(oid, check.oid())))
                        .toList())
                .withForeignKeys(table.foreignKeys().stream()
                        .filter(key -> !dropped.contains(new SchemaObject.Constraint(oid, key.oid())))
                        .toList());
    }
}
