package io.headgate.sql.session;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.RelationIndex;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.ddl.DdlExecutor;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.pgcatalog.CatalogSnapshot;
import io.headgate.sql.plan.StoredExpressionCompiler;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.storage.SessionTransaction;
import io.headgate.sql.storage.StoredExpressions;
import io.headgate.sql.value.ObjectNames;
import io.headgate.store.IsolationLevel;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The catalogs that one session binds statements against. Confined to the session's thread. */
final class SessionCatalogs {
    private final SessionContext context;
    private final NodeResources node;
    private final RelationIndex virtualTables;
    private final UnaryOperator<SchemaCatalog> upgrade;

    /** The value of {@code search_path} that the next two fields follow. */
    private SettingTable.@Nullable SearchPath setting;

    private List<String> searchPath = List.of();
    private SchemaCatalog builtIn;

    /** The catalog that a transaction saw last. */
    private @Nullable SchemaCatalog latest;

    /** The catalog that is being upgraded. Its texts name objects by its search path, not by the session's. */
    private @Nullable SchemaCatalog upgrading;

    private @Nullable CatalogSnapshot names;
    private @Nullable SchemaCatalog compiledFor;
    private @Nullable StoredExpressions expressions;

    SessionCatalogs(SessionContext context, NodeResources node) {
        this.context = context;
        this.node = node;
        virtualTables = node.virtualTables().index();
        upgrade = this::upgrade;
        builtIn = new SchemaCatalog(StoredCatalog.EMPTY, StoredCatalog.EMPTY, virtualTables, searchPath, null);
    }

    private SchemaCatalog upgrade(SchemaCatalog catalog) {
        upgrading = catalog;
        try {
            return DdlExecutor.upgrade(catalog, BuiltInFunctions.TABLE, context);
        } finally {
            upgrading = null;
        }
    }

    /** Returns the catalog of an open transaction. */
    SchemaCatalog of(SessionTransaction transaction) {
        followSearchPath();
        latest = transaction.catalog(virtualTables, searchPath, upgrade);
        return latest;
    }

    /** Returns the catalog that the last statement saw, for formatting its result. */
    SchemaCatalog latest() {
        return latest != null ? latest : builtIn();
    }

    /** Returns a catalog without stored and temporary objects: the same instance while the search path stays. */
    SchemaCatalog builtIn() {
        followSearchPath();
        return builtIn;
    }

    @SuppressWarnings("ReferenceEquality") // Runs for every statement, and an equal value only costs a new catalog.
    private void followSearchPath() {
        SettingTable.SearchPath current = context.setting(SettingTable.SEARCH_PATH);
        if (current != setting) {
            setting = current;
            searchPath = current.schemas().stream()
                    .map(schema -> schema.equals("$user") ? context.user().name() : schema)
                    .toList();
            builtIn = builtIn.withSearchPath(searchPath);
        }
    }

    /**
     * Returns whether no table of the user hides one of the system tables. It reads what this node's member of the
     * store has applied, which needs no majority. No transaction may be open.
     */
    boolean areVisible(List<CatalogRelation> systemTables, SessionTransaction transaction) {
        Store store = node.store();
        if (store == null) {
            return true;
        }
        try {
            transaction.beginAt(context.guard()
                    .withoutTurn(() -> store.begin(IsolationLevel.SERIALIZABLE))
                    .startedAt());
            return systemTables.stream().allMatch(of(transaction)::isVisibleToQueries);
        } catch (Unavailable | SqlException _) {
            context.guard().takeTurn();
            return systemTables.stream().allMatch(latest()::isVisibleToQueries);
        } finally {
            transaction.rollback();
        }
    }

    ObjectNames objectNames(SchemaCatalog current) {
        SchemaCatalog catalog = upgrading != null ? upgrading : current;
        if (names == null || names.catalog() != catalog) {
            SqlUser user = context.user();
            names = new CatalogSnapshot(catalog, BuiltInFunctions.TABLE, user.name(), user.mayWrite());
        }
        return names;
    }

    StoredExpressions expressions(SchemaCatalog catalog) {
        if (expressions == null || catalog != compiledFor) {
            compiledFor = catalog;
            expressions = new StoredExpressionCompiler(context.bindContext(catalog));
        }
        return expressions;
    }
}
