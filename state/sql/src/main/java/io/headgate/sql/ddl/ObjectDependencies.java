package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the objects that depend on others. */
final class ObjectDependencies {
    private final SchemaEdit edit;
    private final SchemaCatalog catalog;
    private final Map<Integer, List<StoredTexts.Bound>> textsByRelation = new HashMap<>();
    private final Map<SchemaObject, Dependents> known = new HashMap<>();

    /** The {@code parts} of an object are dropped with it silently, and its {@code users} only with CASCADE. */
    private record Dependents(List<SchemaObject> parts, List<SchemaObject> users) {}

    ObjectDependencies(SchemaEdit edit) {
        this.edit = edit;
        catalog = edit.catalog();
    }

    /** Returns objects with their parts. */
    Set<SchemaObject> withParts(Collection<SchemaObject> objects) {
        var found = new LinkedHashSet<SchemaObject>();
        var queue = new ArrayDeque<>(objects);
        for (SchemaObject next = queue.poll(); next != null; next = queue.poll()) {
            if (found.add(next)) {
                queue.addAll(dependents(next).parts());
            }
        }
        return found;
    }

    /** Returns the other objects that use these, directly or not, without those that are parts of earlier ones. */
    List<SchemaObject> users(Set<SchemaObject> objects) {
        var users = new ArrayList<SchemaObject>();
        var reached = new HashSet<>(objects);
        var queue = new ArrayDeque<>(objects);
        for (SchemaObject next = queue.poll(); next != null; next = queue.poll()) {
            for (SchemaObject user : dependents(next).users()) {
                if (!reached.contains(user)) {
                    users.add(user);
                    withParts(List.of(user)).stream().filter(reached::add).forEach(queue::add);
                }
            }
        }
        return users;
    }

    private Dependents dependents(SchemaObject object) {
        edit.context().checkCancelled();
        return known.computeIfAbsent(object, _ -> {
            var found = new Dependents(new ArrayList<>(), new ArrayList<>());
            switch (object) {
                case SchemaObject.Relation(int oid) ->
                    ofRelation(catalog.relation(oid).orElseThrow(), found);
                case SchemaObject.Column(int table, int number) -> ofColumn(catalog.table(table), number, found);
                case SchemaObject.Type(int oid) -> ofType(oid, found.users());
                case SchemaObject.Schema(var schema) -> ofSchema(schema.name(), found.users());
                case SchemaObject.Default _, SchemaObject.Constraint _ -> {}
            }
            return found;
        });
    }

    private List<StoredTexts.Bound> texts(CatalogRelation relation) {
        return textsByRelation.computeIfAbsent(relation.oid(), _ -> new StoredTexts(edit.binding()).about(relation));
    }

    private void ofRelation(CatalogRelation relation, Dependents found) {
        texts(relation).stream()
                .filter(text -> text.sql().relationOids().contains(relation.oid()))
                .forEach(text -> found.users().add(text.owner()));
        if (relation instanceof TableDefinition table) {
            table.columns().forEach(column -> found.parts().add(new SchemaObject.Column(table.oid(), column.number())));
            table.indexes().forEach(index -> found.parts().add(new SchemaObject.Relation(index.oid())));
            ObjectLookup.constraints(table)
                    .values()
                    .forEach(oid -> found.parts().add(SchemaObject.constraint(table, oid)));
        } else if (relation instanceof IndexDefinition index) {
            ofIndex(catalog.table(index.table()), index, found.users());
        }
    }

    private void ofIndex(TableDefinition table, IndexDefinition index, List<SchemaObject> users) {
        for (StoredCatalog.Reference reference : catalog.references(table)) {
            if (reference.key().parentIndex(table).filter(index::equals).isPresent()) {
                users.add(new SchemaObject.Constraint(
                        reference.child().oid(), reference.key().oid()));
            }
        }
        // A view that groups by the primary key may select the table's other columns.
        texts(table).stream()
                .filter(text -> text.sql().primaryKeyOids().contains(index.oid()))
                .forEach(text -> users.add(text.owner()));
    }

    private void ofColumn(TableDefinition table, int number, Dependents found) {
        List<SchemaObject> parts = found.parts();
        parts.add(new SchemaObject.Default(table.oid(), number));
        table.indexes().stream()
                .filter(index -> index.columnNumbers().contains(number)
                        || index.included().contains(number))
                .forEach(index -> parts.add(new SchemaObject.Relation(index.oid())));
        table.foreignKeys().stream()
                .filter(key -> key.columns().contains(number))
                .forEach(key -> parts.add(new SchemaObject.Constraint(table.oid(), key.oid())));
        edit.all(SequenceDefinition.class).stream()
                .filter(sequence -> sequence.ownerTable() == table.oid() && sequence.ownerColumn() == number)
                .forEach(sequence -> parts.add(new SchemaObject.Relation(sequence.oid())));
        for (StoredTexts.Bound text : texts(table)) {
            if (text.sql().columnNumbers(table.oid()).contains(number)) {
                boolean isPart = text.owner() instanceof SchemaObject.Constraint
                        || (text.owner() instanceof SchemaObject.Relation(int oid)
                                && catalog.relation(oid).orElseThrow() instanceof IndexDefinition);
                (isPart ? parts : found.users()).add(text.owner());
            }
        }
    }

    private void ofType(int oid, List<SchemaObject> users) {
        for (CatalogRelation relation : edit.all(CatalogRelation.class)) {
            for (ColumnDefinition column : relation.columns()) {
                if ((column.type().isArray() ? column.type().element() : column.type()).oid() == oid) {
                    users.add(
                            relation instanceof TableDefinition
                                    ? new SchemaObject.Column(relation.oid(), column.number())
                                    : new SchemaObject.Relation(relation.oid()));
                }
            }
        }
        new StoredTexts(edit.binding())
                .all().stream()
                        .filter(text -> text.sql().typeOids().contains(oid))
                        .forEach(text -> users.add(text.owner()));
    }

    private void ofSchema(String name, List<SchemaObject> users) {
        catalog.stored().relations().stream()
                .filter(relation -> relation.schema().equals(name))
                .forEach(relation -> users.add(new SchemaObject.Relation(relation.oid())));
        catalog.enums().stream()
                .filter(type -> type.definition().schema().equals(name))
                .forEach(type -> users.add(new SchemaObject.Type(type.oid())));
    }
}
