package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.ForeignKeyChecks;
import io.headgate.sql.syntax.tree.AlterAction;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.TableElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Executes the actions of {@code ALTER TABLE}. */
final class TableAlteration {
    private final SchemaEdit edit;

    TableAlteration(SchemaEdit edit) {
        this.edit = edit;
    }

    void alter(SchemaStatement.AlterTable alter) {
        switch (edit.lookup()
                .relation(alter.kind(), alter.name(), alter.ifExists())
                .orElse(null)) {
            case null -> {}
            case TableDefinition table -> alterTable(table, alter.actions());
            case CatalogRelation other ->
                alter.actions()
                        .forEach(action ->
                                alterOther(edit.catalog().relation(other.oid()).orElseThrow(), action));
        }
    }

    /** Applies the actions in phases, as PostgreSQL does, so that one may use a column that a later one adds. */
    private void alterTable(TableDefinition table, List<AlterAction> actions) {
        edit.requireNoPendingChecks(table, "ALTER TABLE");
        int oid = table.oid();
        var constraints = new ArrayList<List<TableElement.Constraint>>();
        removeAndRetype(table, actions);
        for (AlterAction action : actions) {
            if (action instanceof AlterAction.AddColumn add && new ColumnAlteration(edit, edit.table(oid)).add(add)) {
                constraints.add(add.column().constraints());
            } else if (action instanceof AlterAction.AddConstraint(var constraint)) {
                constraints.add(List.of(constraint));
            }
        }
        actions.stream().filter(TableAlteration::setsNotNull).forEach(action -> apply(edit.table(oid), action));
        var creation = new ConstraintCreation(edit, oid, /* isNewTable= */ false);
        // An index that fails after the commit could not undo other actions.
        creation.addChecksAndKeys(
                constraints, actions.size() == 1 && actions.getFirst() instanceof AlterAction.AddConstraint);
        constraints.forEach(creation::addForeignKeys);
        actions.stream()
                .filter(action -> !isRemoval(action) && !setsNotNull(action))
                .forEach(action -> apply(edit.table(oid), action));
    }

    /** Removals come first, except those of columns that a {@code USING} clause reads. */
    private void removeAndRetype(TableDefinition table, List<AlterAction> actions) {
        int oid = table.oid();
        List<AlterAction.SetType> typeChanges = actions.stream()
                .filter(AlterAction.SetType.class::isInstance)
                .map(AlterAction.SetType.class::cast)
                .toList();
        Set<String> sources = new TypeChange(edit).otherColumnsRead(table, typeChanges);
        var postponed = new ArrayList<AlterAction>();
        for (AlterAction action : actions) {
            if (action instanceof AlterAction.DropColumn drop && sources.contains(drop.column())) {
                postponed.add(action);
            } else if (isRemoval(action)) {
                apply(edit.table(oid), action);
            }
        }
        new TypeChange(edit).change(edit.table(oid), typeChanges);
        postponed.forEach(action -> apply(edit.table(oid), action));
    }

    private static boolean isRemoval(AlterAction action) {
        return switch (action) {
            case AlterAction.DropColumn _,
                    AlterAction.DropConstraint _,
                    AlterAction.DropIdentity _,
                    AlterAction.DropExpression _ -> true;
            case AlterAction.SetDefault change -> change.value() == null;
            case AlterAction.SetNotNull change -> !change.notNull();
            default -> false;
        };
    }

    private static boolean setsNotNull(AlterAction action) {
        return action instanceof AlterAction.SetNotNull change && change.notNull();
    }

    private void apply(TableDefinition table, AlterAction action) {
        var columns = new ColumnAlteration(edit, table);
        TableDefinition.Options options = table.options();
        switch (action) {
            case AlterAction.AddColumn _,
                    AlterAction.AddConstraint _,
                    AlterAction.SetType _,
                    AlterAction.SetOwner _,
                    AlterAction.NoChange _ -> {}
            case AlterAction.SetStatistics change -> columns.checkStatistics(change);
            case AlterAction.SetStorage change -> columns.checkStorage(change);
            case AlterAction.SetCompression change -> columns.checkCompression(change);
            case AlterAction.DropColumn drop -> columns.drop(drop);
            case AlterAction.SetDefault change -> columns.setDefault(change);
            case AlterAction.SetNotNull change -> columns.setNotNull(change);
            case AlterAction.AddIdentity add -> columns.addIdentity(add);
            case AlterAction.AlterIdentity change -> columns.alterIdentity(change);
            case AlterAction.DropIdentity drop -> columns.dropIdentity(drop);
            case AlterAction.DropExpression drop -> columns.dropExpression(drop);
            case AlterAction.DropConstraint drop -> dropConstraint(table, drop);
            case AlterAction.AlterConstraint change -> alterConstraint(table, change);
            case AlterAction.ValidateConstraint(var name) ->
                edit.transaction().checkRows(table, () -> validate(table, name));
            case AlterAction.SetOptions change ->
                edit.put(table.withOptions(new TableDefinition.Options(
                        options.isUnlogged(),
                        options.onCommit(),
                        changed(StorageParameters.TABLE, options.parameters(), change))));
            case AlterAction.SetLogged(var isLogged) -> setLogged(table, isLogged);
        }
    }

    private void dropConstraint(TableDefinition table, AlterAction.DropConstraint drop) {
        edit.lookup().constraint(table, drop.name(), drop.ifExists()).ifPresent(oid -> {
            table.foreignKeys().stream()
                    .filter(key -> key.oid() == oid)
                    .forEach(key -> edit.requireNoPendingChecks(edit.table(key.parent()), "ALTER TABLE"));
            new Dropping(edit).remove(List.of(SchemaObject.constraint(table, oid)), drop.cascade());
        });
    }

    private static List<String> changed(
            StorageParameters kind, List<String> parameters, AlterAction.SetOptions change) {
        if (change.reset() && change.options().stream().anyMatch(option -> option.value() != null)) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "RESET must not include values for parameters");
        }
        return change.reset()
                ? StorageParameters.reset(parameters, change.options())
                : kind.set(parameters, change.options());
    }

    private void setLogged(TableDefinition table, boolean isLogged) {
        Stream<TableDefinition> related = isLogged
                ? table.foreignKeys().stream().map(key -> edit.table(key.parent()))
                : edit.catalog().references(table).stream().map(StoredCatalog.Reference::child);
        if (table.isTemporary()
                || related.anyMatch(
                        other -> other.oid() != table.oid() && other.options().isUnlogged() == isLogged)) {
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "cannot change the persistence of table \"" + table.name()
                            + "\": it is temporary, or a logged table would reference an unlogged one");
        }
        edit.put(table.withOptions(new TableDefinition.Options(
                !isLogged, table.options().onCommit(), table.options().parameters())));
    }

    private void alterConstraint(TableDefinition table, AlterAction.AlterConstraint change) {
        ForeignKeyConstraint key = foreignKey(table, change.name());
        edit.put(table.with(
                key.with(key.name(), Deferral.of(change.deferrable(), change.initiallyDeferred()), key.isValid())));
    }

    private ForeignKeyConstraint foreignKey(TableDefinition table, String name) {
        int oid = edit.lookup().constraint(table, name, false).orElseThrow();
        return table.foreignKeys().stream()
                .filter(key -> key.oid() == oid)
                .findFirst()
                .orElseThrow(() -> new SqlException(
                        SqlState.WRONG_OBJECT_TYPE,
                        "constraint \"" + name + "\" of relation \"" + table.name()
                                + "\" is not a foreign key constraint"));
    }

    private void validate(TableDefinition table, String name) {
        CheckConstraint check = table.checks().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElse(null);
        if (check == null) {
            ForeignKeyConstraint key = foreignKey(table, name);
            if (!key.isValid()) {
                new ForeignKeyChecks(edit.context(), table, key).checkAllRows();
                edit.put(table.with(key.with(name, key.deferral(), true)));
            }
        } else if (!check.isValid()) {
            new ConstraintCreation(edit, table.oid(), /* isNewTable= */ false).validate(check);
            edit.put(table.with(check.with(name, check.sql(), true)));
        }
    }

    private void alterOther(CatalogRelation relation, AlterAction action) {
        switch (relation) {
            case IndexDefinition index
            when action instanceof AlterAction.SetOptions change ->
                edit.put(index.withOptions(new IndexDefinition.Options(
                        index.options().method(),
                        changed(
                                IndexMethod.named(index.options().method()).parameters(),
                                index.options().parameters(),
                                change))));
            case ViewDefinition view
            when action instanceof AlterAction.SetOptions change ->
                new ViewCreation(edit)
                        .put(new ViewDefinition(
                                view.oid(),
                                view.schema(),
                                view.name(),
                                view.columns(),
                                view.querySql(),
                                changed(StorageParameters.VIEW, view.parameters(), change)));
            case ViewDefinition _
            when action instanceof AlterAction.SetDefault -> throw SqlException.unsupported("a default on a view");
            case SequenceDefinition _
            when action instanceof AlterAction.SetLogged ->
                throw SqlException.unsupported("changing the persistence of a sequence");
            case CatalogRelation _ when action instanceof AlterAction.SetOwner -> {}
            default -> ObjectLookup.asTable(relation);
        }
    }
}
