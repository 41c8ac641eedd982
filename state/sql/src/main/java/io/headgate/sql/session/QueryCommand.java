package io.headgate.sql.session;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.Binder;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.QueryExecution;
import io.headgate.sql.logical.BoundStatement;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.storage.SessionTransaction;
import io.headgate.sql.storage.lock.TransactionLocks;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A query or data-modifying statement, with its cached plan. */
final class QueryCommand implements ExecutableCommand {
    private final SessionContext context;
    private final SqlQuery query;

    /** Null if the statement cannot have parameters. */
    private final @Nullable List<@Nullable DataType> declaredTypes;

    /** The result of the analysis that gives the statement its parameters and columns. */
    private @Nullable BoundStatement described;

    /** Whether the client may know the columns. Until then they follow a schema change that the statement waits for. */
    private boolean isResultTypeFixed;

    /** The catalog of {@link #described}, until the statement is planned. */
    private @Nullable SchemaCatalog describedIn;

    private @Nullable QueryPlan plan;

    /** False once the query is known to need stored objects. */
    private boolean mayBeStandalone;

    QueryCommand(SessionContext context, SqlQuery query, @Nullable List<@Nullable DataType> declaredTypes) {
        this.context = context;
        this.query = query;
        this.declaredTypes = declaredTypes;
        mayBeStandalone = mayBeStandalone(query);
    }

    SqlQuery query() {
        return query;
    }

    /** Rules out the common statements that would fail to bind without stored objects. */
    private boolean mayBeStandalone(SqlQuery candidate) {
        if (candidate instanceof SqlQuery.Select select
                && select.with() == null
                && !select.from().isEmpty()
                && select.from().getFirst() instanceof FromItem.Table(var name, var _)) {
            return context.catalogs()
                            .builtIn()
                            .queriedRelation(name.schema(), name.name())
                            .orElse(null)
                    instanceof SystemTableAdapter;
        }
        return !isModification();
    }

    private boolean isModification() {
        return query instanceof SqlQuery.Insert
                || query instanceof SqlQuery.Update
                || query instanceof SqlQuery.Delete
                || query instanceof SqlQuery.Merge;
    }

    @Override
    public SqlStatement.Kind kind() {
        boolean returnsRows = switch (query) {
            case SqlQuery.Insert insert -> !insert.returning().isEmpty();
            case SqlQuery.Update update -> !update.returning().isEmpty();
            case SqlQuery.Delete delete -> !delete.returning().isEmpty();
            case SqlQuery.Merge _ -> false;
            case SqlQuery.Select _, SqlQuery.Values _, SqlQuery.SetOperation _ -> true;
        };
        return returnsRows ? SqlStatement.Kind.ROWS : SqlStatement.Kind.COMMAND;
    }

    @Override
    public void analyze() {
        isResultTypeFixed = true;
        if (described == null && standalonePlan() == null) {
            BoundStatement bound;
            do {
                describedIn = context.catalog();
                bound = bind(describedIn);
                // Otherwise a schema change in progress could change the columns before the statement runs.
            } while (bound.returnsRows() && lockTables(QueryPlan.tableLocks(bound)));
            described = bound;
        }
    }

    /** Locks the tables that need it, and returns true if the statement must look them up again. */
    private boolean lockTables(List<TransactionLocks.OnTable> tables) {
        // A query outside a block is over before a schema change could affect it.
        return context.user().mayWrite()
                && (QueryPlan.changesRows(tables)
                        || context.transactions().block() == TransactionControl.Block.EXPLICIT)
                && context.lockTables(tables);
    }

    @Override
    public List<DataType> parameters() {
        return Objects.requireNonNull(described).parameterTypes();
    }

    @Override
    public List<DataType.Field> columns() {
        return Objects.requireNonNull(described).columns();
    }

    /** Returns whether the statement was analysed and neither changes nor locks rows. */
    boolean onlyReads() {
        return described != null && !described.writes() && !described.locks();
    }

    @Override
    public CommandOutput start(@Nullable Object[] parameters) {
        QueryPlan current = prepareToRun();
        return new Execution(
                current.bound(), current.executable().start(context, context.scope().snapshot, parameters));
    }

    /** Checks that the session may run the statement, locks its tables, and returns the plan for them. */
    QueryPlan prepareToRun() {
        QueryPlan current = plan();
        if (current.changesStoredTables()) {
            context.checkMayWrite();
        }
        while (lockTables(current.tableLocks())) {
            current = plan();
        }
        if (current.changesStoredTables()) {
            context.allowRestart();
        }
        context.scope().plan = current;
        context.transactions().recordQuery();
        return current;
    }

    /** Returns the plan for the current catalog. */
    QueryPlan plan() {
        QueryPlan standalone = standalonePlan();
        if (standalone != null) {
            return standalone;
        }
        SchemaCatalog catalog = context.catalog();
        if (plan == null || plan.catalog() != catalog) {
            BoundStatement bound = described != null && describedIn == catalog ? described : bind(catalog);
            adopt(QueryPlan.of(bound, context.bindContext(catalog)));
        }
        return Objects.requireNonNull(plan);
    }

    /** Returns a plan that is valid whatever the store holds; null if there is none, or the store is in use anyway. */
    private @Nullable QueryPlan standalonePlan() {
        SessionTransaction transaction = context.transactions().storage();
        if (!mayBeStandalone || transaction.isOpen() || needsSnapshot()) {
            return null;
        }
        SchemaCatalog catalog = context.catalogs().builtIn();
        QueryPlan candidate = plan != null && plan.catalog() == catalog ? plan : planStandalone(catalog);
        if (candidate == null) {
            mayBeStandalone = false;
            return null;
        }
        if (!candidate.relations().isEmpty() && !context.catalogs().areVisible(candidate.relations(), transaction)) {
            return null;
        }
        if (plan == null || plan.catalog() != catalog) {
            adopt(candidate);
        }
        return candidate;
    }

    /** With {@code REPEATABLE READ}, the first query of a transaction fixes the snapshot, whatever it reads. */
    private boolean needsSnapshot() {
        return context.transactions().isInBlock()
                && context.setting(SettingTable.ISOLATION).equals("repeatable read");
    }

    private @Nullable QueryPlan planStandalone(SchemaCatalog catalog) {
        try {
            BoundStatement bound = bind(catalog);
            // A literal such as 't'::regclass opens the transaction, and formatting a regclass needs the catalog.
            if (context.transactions().storage().isOpen()
                    || bound.columns().stream().anyMatch(column -> ParameterDecoder.needsCatalog(column.type()))) {
                return null;
            }
            QueryPlan candidate = QueryPlan.of(bound, context.bindContext(catalog));
            boolean isStandalone = !context.transactions().storage().isOpen()
                    && candidate.relations().stream().allMatch(SystemTableAdapter.class::isInstance);
            return isStandalone ? candidate : null;
        } catch (SqlException e) {
            if (e.state() == SqlState.QUERY_CANCELED) {
                throw e;
            }
            // The name may denote a stored object. If not, binding against the full catalog fails again.
            return null;
        }
    }

    private BoundStatement bind(SchemaCatalog catalog) {
        BindContext binding = context.bindContext(catalog);
        if (declaredTypes == null) {
            return Binder.statement(query, binding);
        }
        List<@Nullable DataType> types = described == null
                ? declaredTypes
                : new ArrayList<>(ParameterDecoder.currentTypes(described.parameterTypes(), catalog));
        return Binder.statement(query, binding, types);
    }

    private void adopt(QueryPlan next) {
        if (described == null || !isResultTypeFixed) {
            described = next.bound();
        } else if (!areSame(described.columns(), next.bound().columns())) {
            throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "cached plan must not change result type")
                    .withRoutine("RevalidateCachedQuery");
        }
        describedIn = null;
        plan = next;
    }

    private static boolean areSame(List<DataType.Field> before, List<DataType.Field> after) {
        return before.size() == after.size()
                && IntStream.range(0, before.size())
                        .allMatch(i -> before.get(i).name().equals(after.get(i).name())
                                && before.get(i).type().isSame(after.get(i).type())
                                && before.get(i).modifier() == after.get(i).modifier());
    }

    private static final class Execution implements CommandOutput {
        private final BoundStatement bound;
        private final QueryExecution execution;

        Execution(BoundStatement bound, QueryExecution execution) {
            this.bound = bound;
            this.execution = execution;
        }

        @Override
        public List<DataType.Field> columns() {
            return bound.columns();
        }

        @Override
        public int fetch(@Nullable Object[][] rows, int max) {
            int count = execution.fetch(rows, max);
            while (count > 0 && !bound.returnsRows()) {
                count = execution.fetch(rows, max);
            }
            return count;
        }

        @Override
        public boolean isEager() {
            return bound.writes() || bound.locks();
        }

        @Override
        public String tag(long rowCount) {
            return switch (bound.command()) {
                case SELECT -> "SELECT " + rowCount;
                case INSERT -> "INSERT 0 " + execution.affectedRows();
                case UPDATE -> "UPDATE " + execution.affectedRows();
                case DELETE -> "DELETE " + execution.affectedRows();
                case MERGE -> "MERGE " + execution.affectedRows();
            };
        }

        @Override
        public void close() {
            execution.close();
        }
    }
}
