package io.headgate.sql.ddl;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.BoundTableExpression;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.plan.QueryPlanner;
import io.headgate.sql.storage.TableScans;
import io.headgate.sql.storage.format.RowCodec;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.tree.AlterAction;
import io.headgate.sql.syntax.tree.TableElement;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Executes one action of {@code ALTER TABLE} on a column. */
final class ColumnAlteration {
    private final SchemaEdit edit;
    private final TableDefinition table;

    ColumnAlteration(SchemaEdit edit, TableDefinition table) {
        this.edit = edit;
        this.table = table;
    }

    /** Adds a column without its constraints, and returns false if {@code IF NOT EXISTS} skips it. */
    boolean add(AlterAction.AddColumn add) {
        TableElement.Column source = add.column();
        if (table.column(source.name()).isPresent()) {
            edit.failUnless(
                    add.ifNotExists(),
                    SqlState.DUPLICATE_COLUMN,
                    "column \"" + source.name() + "\" of relation \"" + table.name() + "\" already exists");
            return false;
        }
        var creation = new ColumnCreation(edit);
        edit.put(table.with(creation.declare(table.nextColumn(), source)));
        creation.createSequence(table.oid(), source);
        creation.bindExpressions(table.oid(), List.of(source));
        TableDefinition extended = edit.table(table.oid());
        fill(extended, extended.columns().getLast());
        return true;
    }

    /** Gives the rows a new column's value. One that is the same for all is stored once, in the catalog. */
    private void fill(TableDefinition extended, ColumnDefinition column) {
        BoundTableExpression bound = Binder.columnDefault(extended, column, edit.binding());
        if (column.generatedSql() != null || bound.volatility() == FunctionSignature.Volatility.VOLATILE) {
            new TableRewrite(edit)
                    .rewrite(table, extended, Map.of(column.number(), QueryPlanner.compile(bound, edit.binding())));
            return;
        }
        Object value = QueryPlanner.compile(bound, edit.binding()).evaluate(new Object[0], edit.context());
        if (value != null) {
            edit.put(extended.with(column.withMissing(RowCodec.encodeMissing(column, value))));
        } else if (column.isNotNull() && !TableScans.isEmpty(edit.context(), table)) {
            throw hasNulls(column);
        }
    }

    private SqlException hasNulls(ColumnDefinition column) {
        return new SqlException(SqlState.NOT_NULL_VIOLATION, describe(column) + " contains null values")
                .withSubject(new SqlException.Subject(table.schema(), table.name(), column.name(), null));
    }

    private String describe(ColumnDefinition column) {
        return "column \"" + column.name() + "\" of relation \"" + table.name() + "\"";
    }

    void drop(AlterAction.DropColumn drop) {
        if (drop.ifExists() && table.column(drop.column()).isEmpty() && !ObjectNaming.isSystemColumn(drop.column())) {
            edit.skip(SqlState.UNDEFINED_COLUMN, ObjectLookup.missingColumn(table, drop.column()));
            return;
        }
        new Dropping(edit)
                .remove(
                        List.of(new SchemaObject.Column(
                                table.oid(),
                                ObjectLookup.column(table, drop.column()).number())),
                        drop.cascade());
    }

    void setDefault(AlterAction.SetDefault change) {
        ColumnDefinition column = ObjectLookup.column(table, change.column());
        if (column.identitySequence() != 0 || column.generatedSql() != null) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    describe(column)
                            + (column.generatedSql() == null ? " is an identity column" : " is a generated column"));
        }
        edit.put(table.with(new ColumnCreation(edit).withDefault(table, column, change.value())));
    }

    void setNotNull(AlterAction.SetNotNull change) {
        ColumnDefinition column = ObjectLookup.column(table, change.column());
        if (column.isNotNull() == change.notNull()) {
            return;
        }
        if (change.notNull()) {
            TableScans.forEachRow(edit.context(), table, new int[] {column.number()}, row -> {
                if (row[0] == null) {
                    throw hasNulls(column);
                }
            });
        } else if (column.identitySequence() != 0) {
            throw new SqlException(SqlState.SYNTAX_ERROR, describe(column) + " is an identity column");
        } else if (table.primaryKey()
                .filter(key -> key.columnNumbers().contains(column.number()))
                .isPresent()) {
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION, "column \"" + column.name() + "\" is in a primary key");
        }
        edit.put(table.with(column.withNotNull(change.notNull())));
    }

    /** The statistics target, like the storage mode and the compression method, is checked and has no effect. */
    void checkStatistics(AlterAction.SetStatistics change) {
        if (change.target() < -1) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "statistics target " + change.target() + " is too low");
        }
        ObjectLookup.column(table, change.column());
    }

    void checkStorage(AlterAction.SetStorage change) {
        String mode = Identifiers.fold(change.mode());
        if (!Set.of("plain", "external", "extended", "main").contains(mode)) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid storage type \"" + change.mode() + "\"");
        }
        ColumnDefinition column = ObjectLookup.column(table, change.column());
        if (!mode.equals("plain")) {
            requireVariableLength(column);
        }
    }

    void checkCompression(AlterAction.SetCompression change) {
        ColumnDefinition column = ObjectLookup.column(table, change.column());
        if (!change.method().equals("default")) {
            requireVariableLength(column);
            if (!Set.of("pglz", "lz4").contains(change.method())) {
                throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE, "invalid compression method \"" + change.method() + "\"");
            }
        }
    }

    private static void requireVariableLength(ColumnDefinition column) {
        if (column.type().definition().length() > 0) {
            throw SqlException.unsupported("compressed or external storage of type " + column.type());
        }
    }

    void addIdentity(AlterAction.AddIdentity add) {
        ColumnDefinition column = ObjectLookup.column(table, add.column());
        ColumnCreation.requireIdentityType(column.type());
        if (!column.isNotNull()
                || column.identitySequence() != 0
                || column.defaultSql() != null
                || column.generatedSql() != null) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    describe(column) + " must be NOT NULL and have neither a default nor an identity");
        }
        new ColumnCreation(edit).addIdentity(table.oid(), column, add.identity());
    }

    void alterIdentity(AlterAction.AlterIdentity change) {
        ColumnDefinition column = ObjectLookup.column(table, change.column());
        if (isIdentity(column, false)) {
            if (change.always() != null) {
                edit.put(table.with(
                        column.withIdentity(ColumnCreation.identityKind(change.always()), column.identitySequence())));
            }
            new SequenceChanges(edit)
                    .alter(
                            (SequenceDefinition) edit.catalog()
                                    .relation(column.identitySequence())
                                    .orElseThrow(),
                            change.options());
        }
    }

    void dropIdentity(AlterAction.DropIdentity drop) {
        ColumnDefinition column = ObjectLookup.column(table, drop.column());
        if (isIdentity(column, drop.ifExists())) {
            edit.put(table.with(column.withIdentity(ColumnDefinition.Identity.NONE, 0)));
            new Dropping(edit).remove(List.of(new SchemaObject.Relation(column.identitySequence())), false);
        }
    }

    private boolean isIdentity(ColumnDefinition column, boolean ifExists) {
        if (column.identitySequence() == 0) {
            edit.failUnless(
                    ifExists,
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    describe(column) + " is not an identity column");
        }
        return column.identitySequence() != 0;
    }

    void dropExpression(AlterAction.DropExpression drop) {
        ColumnDefinition column = ObjectLookup.column(table, drop.column());
        if (column.generatedSql() == null) {
            edit.failUnless(
                    drop.ifExists(),
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    describe(column) + " is not a stored generated column");
        } else {
            edit.put(table.with(column.withGenerated(null)));
        }
    }
}
