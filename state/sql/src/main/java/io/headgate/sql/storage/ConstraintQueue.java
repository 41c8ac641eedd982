package io.headgate.sql.storage;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.TableElement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The constraint checks and foreign key actions of a transaction that have yet to run. */
final class ConstraintQueue {
    private final Deque<PendingCheck> immediate = new ArrayDeque<>();
    private State state = State.INITIAL;

    /**
     * The deferred checks and the effect of {@code SET CONSTRAINTS}. Immutable, so a savepoint can keep it.
     *
     * @param modes whether constraints are deferred, by oid, or under 0 for all
     */
    record State(@Nullable Link deferred, Map<Integer, Boolean> modes) {
        static final State INITIAL = new State(null, Map.of());
    }

    /** A list of checks, the newest first. */
    record Link(PendingCheck check, @Nullable Link older, int size) {}

    State state() {
        return state;
    }

    void restore(State earlier) {
        immediate.clear();
        state = earlier;
    }

    void clear() {
        restore(State.INITIAL);
    }

    void add(PendingCheck check) {
        Link newest = state.deferred();
        int deferredCount = newest == null ? 0 : newest.size();
        if (immediate.size() + deferredCount >= SqlLimits.MAX_PENDING_CHECKS) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "more than " + SqlLimits.MAX_PENDING_CHECKS + " constraint checks are pending");
        }
        if (isDeferred(check)) {
            state = new State(new Link(check, newest, deferredCount + 1), state.modes());
        } else {
            immediate.add(check);
        }
    }

    private boolean isDeferred(PendingCheck check) {
        Map<Integer, Boolean> modes = state.modes();
        return check.deferral().isDeferrable()
                && modes.getOrDefault(
                        check.constraint(), modes.getOrDefault(0, check.deferral() == Deferral.INITIALLY_DEFERRED));
    }

    /** Queues the foreign key work for an inserted, updated or deleted row. */
    void rowChanged(
            QueryContext context,
            TableDefinition table,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] after) {
        if (before != null) {
            for (StoredCatalog.Reference reference : context.catalog().references(table)) {
                referencedRowChanged(context, table, reference, before, after);
            }
        }
        if (after == null) {
            return;
        }
        for (ForeignKeyConstraint key : table.foreignKeys()) {
            if (before == null || !isUnchanged(table, key.columns(), before, after)) {
                List<@Nullable Object> values = ReferenceValues.project(table, key.columns(), after);
                if (ForeignKeyChecks.needsParent(key, values)) {
                    add(new PendingCheck.Referencing(table.oid(), key.oid(), key.deferral(), values));
                }
            }
        }
    }

    private void referencedRowChanged(
            QueryContext context,
            TableDefinition table,
            StoredCatalog.Reference reference,
            @Nullable Object[] before,
            @Nullable Object @Nullable [] after) {
        ForeignKeyConstraint key = reference.key();
        List<@Nullable Object> values = ReferenceValues.project(table, key.parentColumns(), before);
        if (values.contains(null)
                || (after != null && isIdentical(context, table, key.parentColumns(), before, after))) {
            return;
        }
        boolean isCheckOnly = (after == null ? key.onDelete() : key.onUpdate()) == TableElement.Action.NO_ACTION;
        add(new PendingCheck.Referenced(
                reference.child().oid(),
                key.oid(),
                isCheckOnly ? key.deferral() : Deferral.NOT_DEFERRABLE,
                table.oid(),
                values,
                after == null ? null : ReferenceValues.project(table, key.parentColumns(), after)));
    }

    /** A referenced key also changes when it becomes an equal value with another form, such as 1.00 for 1.0. */
    private static boolean isIdentical(
            QueryContext context,
            TableDefinition table,
            List<Integer> columns,
            @Nullable Object[] before,
            @Nullable Object[] after) {
        for (int number : columns) {
            int position = table.position(number);
            if (!ReferenceValues.isIdentical(
                    table.columns().get(position).type(), before[position], after[position], context)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isUnchanged(
            TableDefinition table, List<Integer> columns, @Nullable Object[] before, @Nullable Object[] after) {
        for (int number : columns) {
            int position = table.position(number);
            if (!ReferenceValues.isSame(table.columns().get(position).type(), before[position], after[position])) {
                return false;
            }
        }
        return true;
    }

    /** Queues checks of all rows, in place of one check per row of a bulk load. */
    void tableLoaded(TableDefinition table) {
        table.foreignKeys().forEach(key -> add(new PendingCheck.WholeTable(table.oid(), key.oid(), key.deferral())));
        table.indexes().stream()
                .filter(index -> index.deferral().isDeferrable())
                .forEach(index -> add(new PendingCheck.WholeTable(table.oid(), index.oid(), index.deferral())));
    }

    /** Returns whether a change of this table has caused a check that is still deferred. */
    boolean involves(int table) {
        return deferred().stream()
                .anyMatch(check -> table
                        == (check instanceof PendingCheck.Referenced referenced ? referenced.parent() : check.table()));
    }

    private List<PendingCheck> deferred() {
        var checks = new ArrayList<PendingCheck>();
        for (Link link = state.deferred(); link != null; link = link.older()) {
            checks.add(link.check());
        }
        return checks.reversed();
    }

    void runImmediate(QueryContext context) {
        if (immediate.isEmpty()) {
            return;
        }
        var runner = new ConstraintRunner(context);
        for (PendingCheck check = immediate.poll(); check != null; check = immediate.poll()) {
            context.checkCancelled();
            runner.run(check);
        }
    }

    void runAll(QueryContext context) {
        if (state.deferred() != null) {
            applyModes(context, Map.of(0, false));
        }
    }

    void setMode(QueryContext context, List<QualifiedName> names, boolean isDeferred) {
        var modes = new HashMap<>(names.isEmpty() ? Map.of(0, isDeferred) : state.modes());
        names.forEach(name ->
                constraintsNamed(context.catalog(), name, isDeferred).forEach(oid -> modes.put(oid, isDeferred)));
        applyModes(context, Map.copyOf(modes));
    }

    private void applyModes(QueryContext context, Map<Integer, Boolean> modes) {
        List<PendingCheck> checks = deferred();
        state = new State(null, modes);
        checks.forEach(this::add);
        runImmediate(context);
    }

    /** Returns the constraints with a name in the first schema that has any. */
    private static Set<Integer> constraintsNamed(SchemaCatalog catalog, QualifiedName name, boolean isDeferred) {
        String given = name.schema();
        if (given != null && catalog.schema(given).isEmpty()) {
            throw new SqlException(SqlState.INVALID_SCHEMA_NAME, "schema \"" + given + "\" does not exist");
        }
        List<String> schemas = given != null
                ? List.of(given)
                : Stream.concat(Stream.of(SchemaCatalog.TEMPORARY), catalog.searchPath().stream())
                        .toList();
        for (String schema : schemas) {
            var found = new HashMap<Integer, Deferral>();
            for (CatalogRelation relation : catalog.relations()) {
                if (relation instanceof TableDefinition table && table.schema().equals(schema)) {
                    table.foreignKeys().stream()
                            .filter(key -> key.name().equals(name.name()))
                            .forEach(key -> found.put(key.oid(), key.deferral()));
                    table.indexes().stream()
                            .filter(index ->
                                    index.isConstraint() && index.name().equals(name.name()))
                            .forEach(index -> found.put(index.oid(), index.deferral()));
                    table.checks().stream()
                            .filter(check -> check.name().equals(name.name()))
                            .forEach(check -> found.put(check.oid(), Deferral.NOT_DEFERRABLE));
                }
            }
            if (isDeferred && found.containsValue(Deferral.NOT_DEFERRABLE)) {
                throw new SqlException(
                        SqlState.WRONG_OBJECT_TYPE, "constraint \"" + name.name() + "\" is not deferrable");
            }
            if (!found.isEmpty()) {
                return found.keySet();
            }
        }
        throw new SqlException(SqlState.UNDEFINED_OBJECT, "constraint \"" + name.name() + "\" does not exist");
    }
}
