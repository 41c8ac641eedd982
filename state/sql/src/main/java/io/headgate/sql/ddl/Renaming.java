package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.type.DataType;
import java.util.List;

/** Renames objects or moves them to another schema, and rewrites the stored texts that name them. */
final class Renaming {
    private final SchemaEdit edit;

    Renaming(SchemaEdit edit) {
        this.edit = edit;
    }

    void rename(SchemaStatement.Rename rename) {
        switch (rename.kind()) {
            case SCHEMA -> new SchemaChanges(edit).rename(rename.name().name(), rename.newName());
            case TYPE -> {
                DataType type = edit.lookup().movableType(rename.name());
                new EnumChanges(edit).move(type, type.definition().schema(), rename.newName());
            }
            // ALTER INDEX and ALTER TABLE rename any relation.
            case TABLE, INDEX, VIEW, SEQUENCE ->
                edit.lookup()
                        .relation(
                                rename.kind() == SchemaStatement.ObjectKind.INDEX
                                        ? SchemaStatement.ObjectKind.TABLE
                                        : rename.kind(),
                                rename.name(),
                                rename.ifExists())
                        .ifPresent(relation -> move(relation.oid(), relation.schema(), rename.newName()));
        }
    }

    void setSchema(SchemaStatement.SetSchema move) {
        if (move.kind() == SchemaStatement.ObjectKind.TYPE) {
            DataType type = edit.lookup().movableType(move.name());
            if (isMove(type.definition().schema(), move.schema())) {
                new EnumChanges(edit).move(type, move.schema(), type.name());
            }
            return;
        }
        CatalogRelation relation = edit.lookup()
                .relation(move.kind(), move.name(), move.ifExists())
                .orElse(null);
        if (relation instanceof IndexDefinition) {
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE, "cannot change schema of index \"" + relation.name() + "\"");
        }
        if (relation instanceof SequenceDefinition sequence && sequence.ownerTable() != 0) {
            throw SqlException.unsupported("moving an owned sequence into another schema");
        }
        if (relation != null && isMove(relation.schema(), move.schema())) {
            move(relation.oid(), move.schema(), relation.name());
            edit.all(SequenceDefinition.class).stream()
                    .filter(sequence -> sequence.ownerTable() == relation.oid())
                    .forEach(sequence -> move(sequence.oid(), move.schema(), sequence.name()));
        }
    }

    private boolean isMove(String from, String to) {
        if (from.equals(SchemaCatalog.TEMPORARY) || to.equals(SchemaCatalog.TEMPORARY)) {
            throw SqlException.unsupported("moving an object into or out of the temporary schema");
        }
        edit.lookup().schema(to, false);
        ObjectLookup.requireUserSchema(to);
        return !from.equals(to);
    }

    /** Gives a relation another schema or name. */
    void move(int oid, String schema, String name) {
        CatalogRelation relation = edit.catalog().relation(oid).orElseThrow();
        edit.naming().requireRelationFree(schema, name);
        if (relation instanceof TableDefinition || relation instanceof ViewDefinition) {
            edit.naming().requireTypeFree(schema, name);
        }
        if (relation instanceof TableDefinition table && !table.schema().equals(schema)) {
            table.indexes().forEach(index -> edit.naming().requireRelationFree(schema, index.name()));
        }
        if (relation instanceof IndexDefinition index && index.isConstraint()) {
            ObjectNaming.requireConstraintFree(edit.table(index.table()), name);
        }
        edit.replace(
                new StoredTexts(edit.binding()).rewrite(relation, sql -> sql.withRelationRenamed(oid, schema, name)));
        edit.put(
                switch (edit.catalog().relation(oid).orElseThrow()) {
                    case TableDefinition table -> table.withName(schema, name);
                    case ViewDefinition view -> view.withName(schema, name);
                    case SequenceDefinition sequence -> sequence.withName(schema, name);
                    case IndexDefinition index -> index.withName(schema, name);
                    case VirtualTable table -> throw new IllegalArgumentException(table.name());
                });
    }

    void renameColumn(SchemaStatement.RenameColumn rename) {
        CatalogRelation relation = edit.lookup()
                .relation(SchemaStatement.ObjectKind.TABLE, rename.table(), rename.ifExists())
                .orElse(null);
        if (relation == null) {
            return;
        }
        if (!(relation instanceof ViewDefinition)) {
            ObjectLookup.asTable(relation);
        }
        int number = ObjectLookup.column(relation, rename.from()).number();
        if (relation instanceof TableDefinition) {
            ObjectNaming.requireUserColumn(rename.to());
        }
        if (relation.column(rename.to()).isPresent()) {
            throw new SqlException(
                    SqlState.DUPLICATE_COLUMN,
                    "column \"" + rename.to() + "\" of relation \"" + relation.name() + "\" already exists");
        }
        edit.replace(new StoredTexts(edit.binding())
                .rewrite(relation, sql -> sql.withColumnRenamed(relation.oid(), number, rename.to())));
        CatalogRelation rewritten = edit.catalog().relation(relation.oid()).orElseThrow();
        List<ColumnDefinition> columns = rewritten.columns().stream()
                .map(column -> column.number() == number ? column.withName(rename.to()) : column)
                .toList();
        edit.put(
                rewritten instanceof ViewDefinition view
                        ? view.withQuery(columns, view.querySql())
                        : ObjectLookup.asTable(rewritten).withColumns(columns));
    }

    void renameConstraint(SchemaStatement.RenameConstraint rename) {
        edit.lookup()
                .readable(rename.table(), rename.ifExists())
                .map(relation -> ObjectLookup.ownerOfConstraint(relation, rename.from()))
                .ifPresent(table -> {
                    int oid = edit.lookup()
                            .constraint(table, rename.from(), false)
                            .orElseThrow();
                    String name = rename.to();
                    if (edit.catalog().relation(oid).isPresent()) {
                        move(oid, table.schema(), name);
                        return;
                    }
                    ObjectNaming.requireConstraintFree(table, name);
                    edit.put(table.withChecks(table.checks().stream()
                                    .map(check ->
                                            check.oid() == oid ? check.with(name, check.sql(), check.isValid()) : check)
                                    .toList())
                            .withForeignKeys(table.foreignKeys().stream()
                                    .map(key -> key.oid() == oid ? key.with(name, key.deferral(), key.isValid()) : key)
                                    .toList()));
                });
    }
}
