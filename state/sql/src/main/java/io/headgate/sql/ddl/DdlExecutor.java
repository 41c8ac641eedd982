package io.headgate.sql.ddl;

import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.storage.QueryContext;
import io.headgate.sql.storage.lock.TableLockMode;
import io.headgate.sql.syntax.tree.AlterAction;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Executes the statements that define schema objects. */
public final class DdlExecutor {
    private DdlExecutor() {}

    /**
     * Executes a statement between {@code beginCommand} and {@code endCommand}, and returns its command tag.
     *
     * @param parameters for the query of {@code CREATE TABLE AS}
     */
    public static String execute(
            SchemaStatement statement,
            QueryContext context,
            FunctionTable functions,
            List<DataType> parameterTypes,
            @Nullable Object[] parameters) {
        var edit = new SchemaEdit(context, functions);
        switch (statement) {
            case SchemaStatement.CreateTableAs create -> {
                OptionalLong rows = new TableCreation(edit).createAs(create, parameterTypes, parameters);
                if (rows.isPresent()) {
                    return "SELECT " + rows.getAsLong();
                }
            }
            case SchemaStatement.CreateTable create -> new TableCreation(edit).create(create);
            case SchemaStatement.CreateIndex create -> new IndexCreation(edit).create(create);
            case SchemaStatement.CreateView create -> new ViewCreation(edit).create(create);
            case SchemaStatement.CreateSequence create -> new SequenceChanges(edit).create(create);
            case SchemaStatement.AlterSequence alter -> new SequenceChanges(edit).alter(alter);
            case SchemaStatement.CreateSchema create -> new SchemaChanges(edit).create(create);
            case SchemaStatement.CreateEnum create -> new EnumChanges(edit).create(create);
            case SchemaStatement.AddEnumLabel add -> new EnumChanges(edit).addLabel(add);
            case SchemaStatement.RenameEnumLabel rename -> new EnumChanges(edit).renameLabel(rename);
            case SchemaStatement.AlterTable alter -> new TableAlteration(edit).alter(alter);
            case SchemaStatement.Rename rename -> new Renaming(edit).rename(rename);
            case SchemaStatement.RenameColumn rename -> new Renaming(edit).renameColumn(rename);
            case SchemaStatement.RenameConstraint rename -> new Renaming(edit).renameConstraint(rename);
            case SchemaStatement.SetSchema move -> new Renaming(edit).setSchema(move);
            // Objects have no owners, but dumps set them.
            case SchemaStatement.SetOwner owner -> edit.lookup().oid(owner.kind(), owner.name(), owner.ifExists());
            case SchemaStatement.Drop drop -> new Dropping(edit).drop(drop);
            case SchemaStatement.DropAbsent drop ->
                drop.names().forEach(name -> new Dropping(edit).skip(drop.kind(), name));
            case SchemaStatement.KeepExtension(var name) ->
                edit.skip(SqlState.DUPLICATE_OBJECT, "extension \"" + name + "\" already exists");
            case SchemaStatement.Truncate truncate -> new TableMaintenance(edit).truncate(truncate);
            case SchemaStatement.Analyze analyze -> new TableMaintenance(edit).analyze(analyze);
            case SchemaStatement.Reindex reindex -> new TableMaintenance(edit).reindex(reindex);
            case SchemaStatement.Comment comment -> new Commenting(edit).onObject(comment);
            case SchemaStatement.CommentOnColumn comment -> new Commenting(edit).onColumn(comment);
            case SchemaStatement.CommentOnConstraint comment -> new Commenting(edit).onConstraint(comment);
        }
        return tag(statement);
    }

    /** Returns the name of a statement's command. */
    public static String tag(SchemaStatement statement) {
        return switch (statement) {
            case SchemaStatement.CreateTable _ -> "CREATE TABLE";
            case SchemaStatement.CreateTableAs _ -> "CREATE TABLE AS";
            case SchemaStatement.CreateIndex _ -> "CREATE INDEX";
            case SchemaStatement.CreateView _ -> "CREATE VIEW";
            case SchemaStatement.CreateSequence _ -> "CREATE SEQUENCE";
            case SchemaStatement.AlterSequence _ -> "ALTER SEQUENCE";
            case SchemaStatement.CreateSchema _ -> "CREATE SCHEMA";
            case SchemaStatement.CreateEnum _ -> "CREATE TYPE";
            case SchemaStatement.AddEnumLabel _, SchemaStatement.RenameEnumLabel _ -> "ALTER TYPE";
            case SchemaStatement.AlterTable alter -> "ALTER " + alter.kind();
            case SchemaStatement.Rename rename -> "ALTER " + rename.kind();
            case SchemaStatement.RenameColumn rename -> "ALTER " + rename.kind();
            case SchemaStatement.RenameConstraint _ -> "ALTER TABLE";
            case SchemaStatement.SetSchema move -> "ALTER " + move.kind();
            case SchemaStatement.SetOwner owner -> "ALTER " + owner.kind();
            case SchemaStatement.Drop drop -> "DROP " + drop.kind();
            case SchemaStatement.DropAbsent drop -> "DROP " + drop.kind().sqlName();
            case SchemaStatement.KeepExtension _ -> "CREATE EXTENSION";
            case SchemaStatement.Truncate _ -> "TRUNCATE TABLE";
            case SchemaStatement.Analyze analyze -> analyze.vacuum() ? "VACUUM" : "ANALYZE";
            case SchemaStatement.Reindex _ -> "REINDEX";
            case SchemaStatement.Comment _, SchemaStatement.CommentOnColumn _, SchemaStatement.CommentOnConstraint _ ->
                "COMMENT";
        };
    }

    /** Returns the mode in which a statement locks the tables whose definitions it changes. */
    public static TableLockMode lockMode(SchemaStatement statement) {
        return switch (statement) {
            case SchemaStatement.CreateIndex _ -> TableLockMode.SHARE;
            case SchemaStatement.Drop drop when drop.concurrently() -> TableLockMode.SHARE;
            case SchemaStatement.AlterTable alter
            when alter.actions().stream().allMatch(AlterAction.ValidateConstraint.class::isInstance) ->
                TableLockMode.SHARE_UPDATE_EXCLUSIVE;
            case SchemaStatement.AlterTable alter
            when alter.actions().stream().allMatch(DdlExecutor::addsForeignKey) -> TableLockMode.SHARE_ROW_EXCLUSIVE;
            // Rows and index entries do not contain the labels, so their writers can continue.
            case SchemaStatement.AddEnumLabel _, SchemaStatement.RenameEnumLabel _ -> TableLockMode.ACCESS_SHARE;
            default -> TableLockMode.ACCESS_EXCLUSIVE;
        };
    }

    /** Returns whether a statement has {@code CONCURRENTLY}, and so must not hold up writers while it waits. */
    public static boolean isConcurrent(SchemaStatement statement) {
        return (statement instanceof SchemaStatement.CreateIndex create && create.concurrently())
                || (statement instanceof SchemaStatement.Drop drop && drop.concurrently());
    }

    private static boolean addsForeignKey(AlterAction action) {
        return action instanceof AlterAction.AddConstraint(var constraint)
                && constraint.rule() instanceof TableElement.References;
    }

    /** Completes a catalog in format 1, whose views have no column types and whose text is as written. */
    public static SchemaCatalog upgrade(SchemaCatalog catalog, FunctionTable functions, ValueContext values) {
        return new CatalogUpgrade(functions, values).apply(catalog);
    }
}
