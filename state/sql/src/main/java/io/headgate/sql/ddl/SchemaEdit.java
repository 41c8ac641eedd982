package io.headgate.sql.ddl;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.StoredSql;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.storage.QueryContext;
import io.headgate.sql.storage.SessionTransaction;
import io.headgate.sql.syntax.tree.SourceExpression;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.SqlLocale;
import io.headgate.sql.value.ValueCodec;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The catalog of the transaction in which a statement runs, with the means to change it. */
final class SchemaEdit {
    private final QueryContext context;
    private final FunctionTable functions;

    SchemaEdit(QueryContext context, FunctionTable functions) {
        this.context = context;
        this.functions = functions;
    }

    QueryContext context() {
        return context;
    }

    SessionTransaction transaction() {
        return context.transaction();
    }

    /** Returns a column with or without the collation C, which is recorded only if the database has another. */
    ColumnDefinition collated(ColumnDefinition column, boolean isC) {
        return column.withCollatedC(isC && catalog().stored().locale() != SqlLocale.C);
    }

    SchemaCatalog catalog() {
        return context.catalog();
    }

    BindContext binding() {
        return new BindContext(catalog(), functions, context);
    }

    ObjectLookup lookup() {
        return new ObjectLookup(this);
    }

    ObjectNaming naming() {
        return new ObjectNaming(this);
    }

    /** Returns the present definition of a table. */
    TableDefinition table(int oid) {
        return catalog().table(oid);
    }

    /** Returns the stored and the temporary relations of one kind. */
    <T extends CatalogRelation> List<T> all(Class<T> kind) {
        return Stream.concat(catalog().stored().all(kind).stream(), catalog().temporary().all(kind).stream())
                .toList();
    }

    /** Returns an unused number for an object in a schema, or for its storage. */
    int newId(String schema) {
        return transaction().newId(schema.equals(SchemaCatalog.TEMPORARY));
    }

    /** Adds or replaces a relation. */
    void put(CatalogRelation relation) {
        CatalogRelation whole =
                relation instanceof IndexDefinition index ? table(index.table()).with(index) : relation;
        change(relation.oid(), catalog -> catalog.with(whole));
    }

    /** Changes the stored or the temporary objects, whichever an oid belongs to. */
    void change(int oid, UnaryOperator<StoredCatalog> change) {
        context.checkCancelled();
        SchemaCatalog now = catalog();
        if (oid >= ObjectIds.FIRST_TEMPORARY) {
            transaction().changeCatalog(now.stored(), change.apply(now.temporary()));
        } else {
            transaction().changeCatalog(change.apply(now.stored()), now.temporary());
        }
    }

    void replace(SchemaCatalog changed) {
        transaction().changeCatalog(changed.stored(), changed.temporary());
    }

    void notice(String message) {
        context.notice(SqlNotice.notice(message));
    }

    boolean hasFunction(String name) {
        return !functions.functions(name).isEmpty();
    }

    /** Fails, or with {@code IF [NOT] EXISTS} reports that the statement skips an object. */
    void failUnless(boolean isSkipped, SqlState state, String message) {
        if (!isSkipped) {
            throw new SqlException(state, message);
        }
        skip(state, message);
    }

    void skip(SqlState state, String message) {
        // PostgreSQL keeps the SQLSTATE only for objects that exist.
        SqlState reported = state.name().startsWith("DUPLICATE") ? state : SqlState.SUCCESSFUL_COMPLETION;
        context.notice(new SqlNotice(SqlNotice.Severity.NOTICE, reported, message + ", skipping"));
    }

    /** Binds an expression of the statement, and returns it with the text to store. */
    StoredSql bind(
            SourceExpression source,
            TableDefinition table,
            TableExpressionKind kind,
            @Nullable ColumnDefinition target) {
        DataType type = target == null ? null : target.type();
        int modifier = target == null ? ValueCodec.NO_MODIFIER : target.modifier();
        // The parsed form comes first, because its errors have positions in the statement.
        Binder.tableExpression(source.expression(), table, kind, type, modifier, binding());
        StoredSql sql = StoredSql.ofExpression(source.text(), table, kind, type, modifier, binding());
        if (kind != TableExpressionKind.USING && !table.isTemporary() && usesTemporary(sql)) {
            throw SqlException.unsupported("a temporary object in the definition of a permanent table");
        }
        return sql;
    }

    static boolean usesTemporary(StoredSql sql) {
        return sql.relationOids().stream().anyMatch(oid -> oid >= ObjectIds.FIRST_TEMPORARY);
    }

    void requireNoPendingChecks(TableDefinition table, String command) {
        if (transaction().hasPendingChecks(table)) {
            throw new SqlException(
                    SqlState.OBJECT_IN_USE,
                    "cannot " + command + " \"" + table.name() + "\" because it has pending trigger events");
        }
    }

    void requireNoBlock(String command) {
        if (transaction().isInBlock()) {
            throw new SqlException(SqlState.ACTIVE_SQL_TRANSACTION, command + " cannot run inside a transaction block");
        }
    }
}
