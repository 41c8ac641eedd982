package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.storage.SequenceTable;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Binds a {@code FROM} or {@code USING} clause, and brings its names into scope. */
final class FromBinder {

    private final QueryLevel level;
    private final StatementState statement;
    private final RowLocks locks;
    private final List<LogicalPlan.LockTarget> lockedTables = new ArrayList<>();
    private final List<FromEntry> lockedEntries = new ArrayList<>();
    private int items;

    FromBinder(QueryLevel level, RowLocks locks) {
        this.level = level;
        this.locks = locks;
        statement = level.statement();
    }

    /**
     * Returns the cross join of the items, as a {@link FromSource#plan}.
     *
     * @param target the table that an {@code UPDATE} or {@code DELETE} changes
     */
    Supplier<LogicalPlan> bind(@Nullable FromSource target, List<FromItem> from) {
        FromScope scope = level.scope();
        var sources = new ArrayList<FromSource>();
        if (target != null) {
            sources.add(target);
            scope.add(target.items(), FromScope.Lateral.FORBIDDEN);
        }
        for (FromItem item : from) {
            FromSource source = bind(item);
            FromScope.checkDistinctNames(scope.items(), source.items());
            scope.add(source.items(), FromScope.Lateral.ALLOWED);
            sources.add(source);
        }
        scope.replace(scope.items().stream()
                .map(item -> item.with(FromScope.Lateral.NOT_NEEDED))
                .toList());
        return () -> sources.stream()
                .map(source -> source.plan().get())
                .reduce((left, right) ->
                        new LogicalPlan.Join(LogicalPlan.Join.Kind.INNER, left, right, Expr.Constant.TRUE))
                .orElse(LogicalPlan.SINGLE_ROW);
    }

    FromSource bind(FromItem item) {
        if (!(item instanceof FromItem.Join) && ++items > SqlLimits.MAX_FROM_ITEMS) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX, "FROM can have at most " + SqlLimits.MAX_FROM_ITEMS + " items");
        }
        FromSource source = switch (item) {
            case FromItem.Table table -> table(table);
            case FromItem.Subquery subquery -> subquery(subquery);
            case FromItem.Functions functions ->
                level.scope().laterally(() -> new FunctionSourceBinder(level).bind(functions));
            case FromItem.Join join -> new JoinBinder(level, join).bind(this);
        };
        statement.note(notes -> source.entry().describe(item, notes));
        return source;
    }

    /** Checks the locking clauses against the items. */
    void checkLocks() {
        for (QualifiedName name : locks.namedTables()) {
            if (name.schema() != null) {
                throw new SqlException(
                                SqlState.SYNTAX_ERROR, "a locking clause must specify unqualified relation names")
                        .at(name.position());
            }
            if (lockedEntries.stream().noneMatch(entry -> name.name().equals(entry.name()))) {
                SqlException error = level.scope().hasDeclared(name.name())
                        ? SqlException.unsupported("a locking clause on a join, function or WITH query")
                        : new SqlException(
                                SqlState.UNDEFINED_TABLE,
                                "relation \"" + name + "\" in locking clause not found in FROM clause");
                throw error.at(name.position());
            }
        }
        if (lockedEntries.stream().anyMatch(FromEntry::isNullable)) {
            locks.reject("the nullable side of an outer join");
        }
    }

    LogicalPlan lock(LogicalPlan input) {
        return lockedTables.isEmpty()
                ? input
                : new LogicalPlan.Lock(input, List.copyOf(lockedTables), /* recheck= */ null);
    }

    static PlanVariable rowId() {
        return new PlanVariable("rowid", Types.BYTEA, ValueCodec.NO_MODIFIER);
    }

    /** Resolves the name of a relation, and records the reference to it. */
    static CatalogRelation relation(FromItem.Table table, StatementState statement) {
        CatalogRelation relation = CatalogNames.relation(table.name(), statement.catalog());
        statement.record(() -> new TextReference.Relation(table.name().position(), relation, table.alias() != null));
        if (relation instanceof IndexDefinition) {
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "\"" + relation.name() + "\" is an index")
                    .at(table.name().position());
        }
        return relation;
    }

    private FromSource table(FromItem.Table table) {
        FromItem.Alias alias = Objects.requireNonNullElse(
                table.alias(), new FromItem.Alias(table.name().name(), List.of()));
        BoundQuery common = table.name().schema() == null ? WithClause.scan(table.name(), level) : null;
        if (common != null) {
            return FromSource.of(FromEntry.ofQuery(level, common, alias), common.plan());
        }
        RowLocks own = locks.on(alias.name());
        FromSource source = switch (relation(table, statement)) {
            case ViewDefinition view -> view(view, table, own);
            case SequenceDefinition sequence -> scan(new SequenceTable(sequence), table, alias.name());
            case TableDefinition stored
            when !own.isEmpty() -> {
                statement.markLocking();
                var scan = new LogicalPlan.Scan(stored, alias.name(), FromEntry.variables(stored), rowId());
                lockedTables.add(own.on(scan));
                yield source(scan, table);
            }
            case CatalogRelation other -> scan(other, table, alias.name());
        };
        return noteLocks(source, own);
    }

    private FromSource scan(CatalogRelation relation, FromItem.Table table, String name) {
        return source(new LogicalPlan.Scan(relation, name, FromEntry.variables(relation), /* rowId= */ null), table);
    }

    private FromSource source(LogicalPlan.Scan scan, FromItem.Table table) {
        return FromSource.of(FromEntry.ofRelation(level, scan.table(), table.alias(), scan.columns()), scan);
    }

    private FromSource view(ViewDefinition view, FromItem.Table table, RowLocks own) {
        BoundQuery query = statement.expand(view, parsed -> QueryBinder.typed(parsed, level.isolatedChild(), own));
        if (view.columns().isEmpty() || view.columns().size() > query.outputs().size()) {
            FromItem.Alias alias =
                    Objects.requireNonNullElse(table.alias(), new FromItem.Alias(view.name(), List.of()));
            return FromSource.of(FromEntry.ofQuery(level, query, alias), query.plan());
        }
        List<Expr> columns = query.values().subList(0, view.columns().size());
        return FromSource.of(FromEntry.ofRelation(level, view, table.alias(), columns), query.plan());
    }

    private FromSource subquery(FromItem.Subquery subquery) {
        RowLocks own = locks.on(subquery.alias().name());
        Supplier<BoundQuery> binding = () -> QueryBinder.typed(subquery.query(), level.child(), own);
        BoundQuery query = subquery.lateral() ? level.scope().laterally(binding) : binding.get();
        return noteLocks(FromSource.of(FromEntry.ofQuery(level, query, subquery.alias()), query.plan()), own);
    }

    private FromSource noteLocks(FromSource source, RowLocks own) {
        if (!own.isEmpty()) {
            lockedEntries.add(source.entry());
        }
        return source;
    }
}
