package io.headgate.sql.ddl;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.StoredSql;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;

/** Executes {@code CREATE VIEW}. */
final class ViewCreation {
    private final SchemaEdit edit;

    ViewCreation(SchemaEdit edit) {
        this.edit = edit;
    }

    void create(SchemaStatement.CreateView create) {
        // The parsed form comes first, because its errors have positions in the statement.
        Binder.statement(create.query(), edit.binding());
        StoredSql query = StoredSql.ofQuery(create.queryText(), edit.binding());
        List<String> parameters = StorageParameters.VIEW.set(List.of(), create.options());
        List<ColumnDefinition> columns = columns(query, create.columns()).stream()
                .map(column -> edit.collated(column, column.isCollatedC()))
                .toList();
        String name = create.name().name();
        boolean usesTemporary = SchemaEdit.usesTemporary(query);
        if (usesTemporary && !create.temporary()) {
            edit.notice("view \"" + name + "\" will be a temporary view");
        }
        if (edit.catalog().temporary().all(TableDefinition.class).stream()
                .anyMatch(table -> table.options().onCommit() == SchemaStatement.OnCommit.DROP
                        && query.relationOids().contains(table.oid()))) {
            throw SqlException.unsupported("a view on a table with ON COMMIT DROP");
        }
        String schema = edit.lookup().creationSchema(create.name(), create.temporary() || usesTemporary);
        CatalogRelation existing =
                create.orReplace() ? edit.catalog().relation(schema, name).orElse(null) : null;
        if (existing == null) {
            edit.naming().requireRelationFree(schema, name);
            edit.naming().requireTypeFree(schema, name);
        } else {
            ObjectLookup.requireKind(existing, SchemaStatement.ObjectKind.VIEW);
            requireExtension(existing.columns(), columns);
        }
        put(new ViewDefinition(
                existing == null ? ObjectIds.of(edit.newId(schema)) : existing.oid(),
                schema,
                name,
                columns,
                query.qualified(),
                parameters));
        // Dependencies are found by binding, which a cycle of views would prevent.
        if (existing != null
                && StoredTexts.ifValid(() -> StoredSql.ofQuery(query.qualified(), edit.binding()))
                        .isEmpty()) {
            throw SqlException.unsupported("a view that depends on itself");
        }
    }

    /** Adds or replaces a view. As in PostgreSQL, only an updatable one can have a check option. */
    void put(ViewDefinition view) {
        edit.put(view);
        if (view.parameters().stream().anyMatch(parameter -> parameter.startsWith("check_option="))
                && Binder.updatableColumns(view, edit.binding()).isEmpty()) {
            throw SqlException.unsupported("WITH CHECK OPTION on a view that is not automatically updatable");
        }
    }

    /** Returns the columns of a view, of which the first have the given names. */
    static List<ColumnDefinition> columns(StoredSql query, List<String> names) {
        var columns = new ArrayList<ColumnDefinition>();
        List<DataType.Field> fields = renamed(query.columns(), names);
        for (DataType.Field field : fields) {
            columns.add(ColumnDefinition.of(columns.size() + 1, field.name(), field.type(), field.modifier())
                    .withCollatedC(field.isCollatedC()));
        }
        ColumnCreation.requireDistinctNames(columns);
        for (DataType.Field field : fields) {
            ColumnCreation.requireNoPseudoType(field);
            if ((field.type().isArray() ? field.type().element() : field.type()).isRow()) {
                throw SqlException.unsupported("a column of type " + field.type());
            }
        }
        return columns;
    }

    static List<DataType.Field> renamed(List<DataType.Field> fields, List<String> names) {
        if (names.size() > fields.size()) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "too many column names were specified");
        }
        var result = new ArrayList<>(fields);
        for (int i = 0; i < names.size(); i++) {
            result.set(
                    i,
                    new DataType.Field(
                            names.get(i),
                            fields.get(i).type(),
                            fields.get(i).modifier(),
                            fields.get(i).isCollatedC()));
        }
        return result;
    }

    /** Fails unless the new columns start with the old ones. A view that could not be bound may be replaced by any. */
    private static void requireExtension(List<ColumnDefinition> before, List<ColumnDefinition> after) {
        if (before.stream().anyMatch(column -> column.type().isSame(Types.UNKNOWN))) {
            return;
        }
        if (after.size() < before.size()) {
            throw new SqlException(SqlState.INVALID_TABLE_DEFINITION, "cannot drop columns from view");
        }
        for (int i = 0; i < before.size(); i++) {
            ColumnDefinition old = before.get(i);
            ColumnDefinition now = after.get(i);
            if (!old.name().equals(now.name())) {
                throw new SqlException(
                        SqlState.INVALID_TABLE_DEFINITION,
                        "cannot change name of view column \"" + old.name() + "\" to \"" + now.name() + "\"");
            }
            if (!old.type().isSame(now.type()) || old.modifier() != now.modifier()) {
                throw new SqlException(
                        SqlState.INVALID_TABLE_DEFINITION,
                        "cannot change data type of view column \"" + old.name() + "\" from "
                                + old.type().sqlName(old.modifier()) + " to "
                                + now.type().sqlName(now.modifier()));
            }
        }
    }
}
