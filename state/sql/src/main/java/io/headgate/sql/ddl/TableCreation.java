package io.headgate.sql.ddl;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.Binder;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.ExecutablePlan;
import io.headgate.sql.execute.QueryExecution;
import io.headgate.sql.logical.BoundStatement;
import io.headgate.sql.plan.QueryPlanner;
import io.headgate.sql.storage.TableWriter;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Executes {@code CREATE TABLE}. */
final class TableCreation {
    private static final int BATCH = 256;

    private final SchemaEdit edit;

    TableCreation(SchemaEdit edit) {
        this.edit = edit;
    }

    void create(SchemaStatement.CreateTable create) {
        String schema = freeSchema(create.table());
        if (schema == null) {
            return;
        }
        var creation = new ColumnCreation(edit);
        var columns = new ArrayList<ColumnDefinition>();
        var declared = new ArrayList<TableElement.Column>();
        var constraints = new ArrayList<TableElement.Constraint>();
        var copies = new ArrayList<TableCopy>();
        for (TableElement element : create.elements()) {
            switch (element) {
                case TableElement.Column column -> {
                    columns.add(creation.declare(columns.size() + 1, column));
                    declared.add(column);
                    constraints.addAll(column.constraints());
                }
                case TableElement.Like like -> {
                    copies.add(new TableCopy(edit, like, columns.size()));
                    columns.addAll(copies.getLast().columns());
                }
                case TableElement.Constraint constraint -> constraints.add(constraint);
            }
        }
        int table = define(create.table(), schema, columns).oid();
        declared.forEach(column -> creation.createSequence(table, column));
        creation.bindExpressions(table, declared);
        var constraintCreation = new ConstraintCreation(edit, table, /* isNewTable= */ true);
        constraintCreation.addChecksAndKeys(List.of(constraints), /* mayBeOnline= */ false);
        copies.forEach(copy -> copy.copyRest(table));
        constraintCreation.addForeignKeys(constraints);
    }

    /** Returns the number of rows, unless the query was not run. */
    OptionalLong createAs(
            SchemaStatement.CreateTableAs create, List<DataType> parameterTypes, @Nullable Object[] parameters) {
        BindContext binding = edit.binding();
        BoundStatement query =
                Binder.statement(create.query(), binding, new ArrayList<@Nullable DataType>(parameterTypes));
        String schema = freeSchema(create.table());
        if (schema == null) {
            return OptionalLong.empty();
        }
        var columns = new ArrayList<ColumnDefinition>();
        ViewCreation.renamed(query.columns(), create.columns())
                .forEach(field ->
                        columns.add(edit.collated(ColumnCreation.of(columns.size() + 1, field), field.isCollatedC())));
        TableDefinition table = define(create.table(), schema, columns);
        return create.withData()
                ? OptionalLong.of(fill(table, QueryPlanner.plan(query, binding), parameters))
                : OptionalLong.empty();
    }

    private long fill(TableDefinition table, ExecutablePlan plan, @Nullable Object[] parameters) {
        long total = 0;
        @Nullable Object[][] rows = new Object[BATCH][];
        try (QueryExecution execution =
                        plan.start(edit.context(), edit.transaction().beginCommand(), parameters);
                TableWriter writer = TableWriter.openForBulkLoad(edit.context(), table)) {
            for (int count = execution.fetch(rows, BATCH); count > 0; count = execution.fetch(rows, BATCH)) {
                for (int i = 0; i < count; i++) {
                    writer.insert(rows[i]);
                }
                total += count;
            }
        }
        return total;
    }

    /** Returns the schema of a new table, or null if {@code IF NOT EXISTS} skips it. */
    private @Nullable String freeSchema(SchemaStatement.NewTable table) {
        String schema = edit.lookup()
                .creationSchema(table.name(), table.persistence() == SchemaStatement.Persistence.TEMPORARY);
        boolean isTemporary = schema.equals(SchemaCatalog.TEMPORARY);
        if (isTemporary && table.persistence() == SchemaStatement.Persistence.UNLOGGED) {
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION, "a temporary schema has only temporary relations");
        }
        if (!isTemporary && table.onCommit() != SchemaStatement.OnCommit.UNSPECIFIED) {
            throw new SqlException(SqlState.INVALID_TABLE_DEFINITION, "ON COMMIT can only be used on temporary tables");
        }
        return table.ifNotExists()
                        && !edit.naming().isRelationFree(schema, table.name().name(), true)
                ? null
                : schema;
    }

    private TableDefinition define(SchemaStatement.NewTable declared, String schema, List<ColumnDefinition> columns) {
        String name = declared.name().name();
        var options = new TableDefinition.Options(
                declared.persistence() == SchemaStatement.Persistence.UNLOGGED,
                declared.onCommit(),
                StorageParameters.TABLE.set(List.of(), declared.options()));
        ColumnCreation.requireDistinctNames(columns);
        edit.naming().requireRelationFree(schema, name);
        edit.naming().requireTypeFree(schema, name);
        int id = edit.newId(schema);
        var table = new TableDefinition(
                ObjectIds.of(id),
                schema,
                name,
                id,
                columns,
                columns.size() + 1,
                List.of(),
                List.of(),
                List.of(),
                options);
        edit.put(table);
        return table;
    }
}
