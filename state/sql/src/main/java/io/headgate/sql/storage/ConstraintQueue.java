package io.headgate.sql.storage;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.TableElement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The constraint checks and foreign key actions of a transaction that have yet to run. */
final class ConstraintQueue {
    private final CheckSpace space;
    private final CheckLog immediate = new CheckLog();

    /** Only appended to, or replaced, so that a savepoint needs no copy. */
    private CheckLog deferred = new CheckLog();

    /** The effect of {@code SET CONSTRAINTS}: whether constraints are deferred, by oid, or under 0 for all. */
    private Map<Integer, Boolean> modes = Map.of();

    private long heldUnits;

    /** The deferred checks and the modes at a savepoint. Restoring it invalidates all later states. */
    record State(CheckLog deferred, CheckLog.Mark length, Map<Integer, Boolean> modes) {}

    ConstraintQueue(CheckSpace space) {
        this.space = space;
    }

    State state() {
        return new State(deferred, deferred.mark(), modes);
    }

    void restore(State earlier) {
        immediate.truncate(CheckLog.Mark.START);
        deferred = earlier.deferred();
        deferred.truncate(earlier.length());
        modes = earlier.modes();
        account();
    }

    void clear() {
        restore(new State(deferred, CheckLog.Mark.START, Map.of()));
    }

    void add(PendingCheck check) {
        (isDeferred(check) ? deferred : immediate).add(check);
        long before = heldUnits;
        account();
        if (heldUnits > before) {
            space.checkLimit();
        }
    }

    private void account() {
        long units = (immediate.heapBytes() + deferred.heapBytes()) / CheckSpace.UNIT_BYTES;
        if (units != heldUnits) {
            space.add(units - heldUnits);
            heldUnits = units;
        }
    }

    private boolean isDeferred(PendingCheck check) {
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
    static boolean isIdentical(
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
        return deferred.involves(table);
    }

    void runImmediate(QueryContext context) {
        if (immediate.isEmpty()) {
            return;
        }
        var runner = new ConstraintRunner(context);
        immediate.drain(check -> {
            context.checkCancelled();
            runner.run(check);
        });
        account();
    }

    void runAll(QueryContext context) {
        if (!deferred.isEmpty()) {
            applyModes(context, Map.of(0, false));
        }
    }

    void setMode(QueryContext context, List<QualifiedName> names, boolean isDeferred) {
        var next = new HashMap<>(names.isEmpty() ? Map.of(0, isDeferred) : modes);
        names.forEach(name ->
                constraintsNamed(context.catalog(), name, isDeferred).forEach(oid -> next.put(oid, isDeferred)));
        applyModes(context, Map.copyOf(next));
    }

    /** Runs the checks that are no longer deferred. They change no rows, and so add no checks. */
    private void applyModes(QueryContext context, Map<Integer, Boolean> next) {
        modes = next;
        runImmediate(context);
        var runner = new ConstraintRunner(context);
        var remaining = new CheckLog();
        deferred.forEach(check -> {
            context.checkCancelled();
            if (isDeferred(check)) {
                remaining.add(check);
            } else {
                runner.run(check);
            }
        });
        if (!remaining.mark().equals(deferred.mark())) {
            deferred = remaining;
            account();
        }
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
