package io.headgate.sql.storage;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.storage.lock.TableLockMode;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.type.DataType;
import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The checks and actions of one foreign key.
 *
 * <p>A transaction that adds a referencing row depends on the referenced key, and one that removes a referenced row
 * depends on the range where referencing rows would be. The first also locks the referenced row for {@code KEY
 * SHARE}, so the two wait for each other. If a lock is lost, the later commit fails.
 */
public final class ForeignKeyChecks {
    /** The referencing rows that an action locks at once. */
    private static final int BATCH = 256;

    private final QueryContext context;
    private final RowLocker locker;
    private final LockRequests requests;
    private final TransactionKeys keys;
    private final TableDefinition child;
    private final TableDefinition parent;
    private final ForeignKeyConstraint key;
    private final List<DataType> childTypes;
    private final List<DataType> parentTypes;

    /** The types in which referencing rows are searched: their own, unless they are compared after a cast. */
    private final List<DataType> searchedTypes = new ArrayList<>();

    private final RowFinder children;
    private final RowFinder parents;
    private @Nullable TableWriter writer;

    public ForeignKeyChecks(QueryContext context, TableDefinition child, ForeignKeyConstraint key) {
        this.context = context;
        this.child = child;
        this.key = key;
        keys = context.transaction().keys();
        locker = context.transaction().rows();
        requests = context.transaction().requests();
        parent = context.catalog().table(key.parent());
        childTypes = ReferenceValues.types(child, key.columns());
        parentTypes = ReferenceValues.types(parent, key.parentColumns());
        for (int i = 0; i < childTypes.size(); i++) {
            boolean isCast = ReferenceValues.isComparedAfterCast(childTypes.get(i), parentTypes.get(i));
            searchedTypes.add((isCast ? parentTypes : childTypes).get(i));
        }
        children = new RowFinder(context, child, key.columns(), searchedTypes);
        parents = new RowFinder(context, parent, key.parentColumns(), parentTypes);
    }

    /** Locks both tables against schema changes, and returns the checks for their definitions after that. */
    static ForeignKeyChecks locking(QueryContext context, TableDefinition child, ForeignKeyConstraint key) {
        context.transaction().tables().lock(key.parent(), TableLockMode.ROW_SHARE);
        context.transaction().tables().lock(child.oid(), TableLockMode.ROW_SHARE);
        if (!(context.catalog().relation(child.oid()).orElse(null) instanceof TableDefinition current)
                || !current.foreignKeys().contains(key)) {
            throw StoreErrors.conflict();
        }
        return new ForeignKeyChecks(context, current, key);
    }

    /** Returns whether a row with these referencing values violates the key unless it has a parent. */
    static boolean needsParent(ForeignKeyConstraint key, List<@Nullable Object> values) {
        return key.isMatchFull() ? values.stream().anyMatch(Objects::nonNull) : !values.contains(null);
    }

    /** Checks all rows of the referencing table. */
    public void checkAllRows() {
        int[] columns = key.columns().stream().mapToInt(Integer::intValue).toArray();
        context.transaction().dependOn(child);
        if (keys.recordsDependencies() && !keys.isEmpty(StorageId.of(child))) {
            locker.lockAll(parent, RowLockMode.SHARE);
        }
        var last = new AtomicReference<List<@Nullable Object>>(List.of());
        TableScans.forEachRow(context, child, columns, row -> {
            List<@Nullable Object> values = Arrays.<@Nullable Object>asList(row);
            if (!values.equals(last.getAndSet(values)) && needsParent(key, values) && parentOf(values) == null) {
                throw ConstraintErrors.noParent(context, child, key, parent, values);
            }
        });
    }

    void checkReferencing(List<@Nullable Object> values) {
        Bytes found = parentOf(values);
        Bytes id = found == null && context.transaction().tables().refresh() ? parentOf(values) : found;
        if (id == null) {
            requireNoChild(values);
            return;
        }
        var isRepeated = new AtomicBoolean();
        requests.requestReferenced(parent, id, key.oid(), () -> {
            if (isRepeated.get()) {
                return;
            }
            Bytes now = parentOf(values);
            if (now == null) {
                requireNoChild(values);
            } else if (!now.equals(id) && !keys.isWritten(now)) {
                // The referenced values are now in a row with another primary key, which is not locked yet.
                requests.repeat(() -> checkReferencing(values));
                isRepeated.set(true);
            }
        });
    }

    /** The row may have been changed or deleted since it got these values. */
    private void requireNoChild(List<@Nullable Object> values) {
        if (children.exists(searched(values))) {
            throw ConstraintErrors.noParent(context, child, key, parent, values);
        }
    }

    private List<@Nullable Object> searched(List<@Nullable Object> values) {
        var cast = new ArrayList<@Nullable Object>(values.size());
        for (int i = 0; i < values.size(); i++) {
            cast.add(ReferenceValues.cast(values.get(i), childTypes.get(i), searchedTypes.get(i), context));
        }
        return cast;
    }

    private @Nullable Bytes parentOf(List<@Nullable Object> values) {
        List<@Nullable Object> wanted = values.contains(null)
                ? null
                : ReferenceValues.equalValues(searched(values), searchedTypes, parentTypes, context);
        return wanted == null ? null : parents.first(wanted);
    }

    /** Applies the key's action to the rows that referenced {@code before}. */
    void followReferenced(List<@Nullable Object> before, @Nullable List<@Nullable Object> after) {
        List<@Nullable Object> wanted = ReferenceValues.equalValues(before, parentTypes, searchedTypes, context);
        if (wanted == null) {
            return;
        }
        TableElement.Action action = after == null ? key.onDelete() : key.onUpdate();
        if (locker.isReadCommitted()) {
            // The lock on the referenced row waits for the transactions that are adding references to it.
            requests.acquireRequested();
        }
        boolean isViolated = switch (action) {
            case RESTRICT -> hasChild(wanted);
            case NO_ACTION -> !parents.exists(before) && hasChild(wanted);
            case CASCADE, SET_NULL, SET_DEFAULT -> {
                change(wanted, action, after);
                // A default that equals the old value changes no row, and so queues no check.
                yield action == TableElement.Action.SET_DEFAULT && !parents.exists(before) && hasChild(wanted);
            }
        };
        if (isViolated) {
            throw ConstraintErrors.stillReferenced(context, child, key, parent, before);
        }
        requests.dependOn(child, children.range(wanted), () -> {
            if (!parents.exists(before) && children.exists(wanted)) {
                throw StoreErrors.conflict();
            }
        });
    }

    /** Returns whether a referencing row remains after the transactions that are deleting it have ended. */
    private boolean hasChild(List<@Nullable Object> wanted) {
        for (Bytes id = children.first(wanted); id != null; id = children.first(wanted)) {
            if (!locker.isReadCommitted() || locker.lockIfCurrent(child, id, RowLockMode.KEY_SHARE)) {
                return true;
            }
        }
        return false;
    }

    private void change(
            List<@Nullable Object> wanted, TableElement.Action action, @Nullable List<@Nullable Object> after) {
        int snapshot = keys.nextCommand();
        boolean deletes = action == TableElement.Action.CASCADE && after == null;
        RowCursor cursor = children.open(wanted, snapshot);
        for (List<Bytes> ids = children.next(cursor, BATCH); !ids.isEmpty(); ids = children.next(cursor, BATCH)) {
            TableWriter target = writer();
            var rows = new WholeRows(child);
            for (Bytes id : locker.isReadCommitted() ? lockChildren(ids, wanted, deletes, snapshot) : ids) {
                @Nullable Object[] row = rows.decode(Objects.requireNonNull(keys.get(id, TransactionKeys.LATEST)));
                if (deletes) {
                    target.delete(id, row);
                } else {
                    target.update(id, row, changed(row, action, after));
                }
            }
        }
    }

    private TableWriter writer() {
        if (writer == null) {
            context.transaction().tables().lock(child.oid(), TableLockMode.ROW_EXCLUSIVE);
            writer = TableWriter.open(context, context.catalog().table(child.oid()));
        }
        return writer;
    }

    /** Locks rows, and returns the keys of those that still have the referencing values. */
    private List<Bytes> lockChildren(List<Bytes> ids, List<@Nullable Object> wanted, boolean deletes, int snapshot) {
        List<RowLocker.Outcome> outcomes = locker.lock(
                child, ids, deletes ? RowLockMode.DELETE : RowLockMode.WRITE, SqlQuery.LockWait.WAIT, snapshot);
        var remaining = new ArrayList<Bytes>(ids.size());
        for (int i = 0; i < ids.size(); i++) {
            if (outcomes.get(i) instanceof RowLocker.Outcome.Current) {
                remaining.add(ids.get(i));
            } else if (outcomes.get(i) instanceof RowLocker.Outcome.Updated(var row)
                    && children.matches(
                            ReferenceValues.project(child, key.columns(), row.values())
                                    .toArray(),
                            wanted)) {
                remaining.add(row.id());
            }
        }
        return remaining;
    }

    private @Nullable Object[] changed(
            @Nullable Object[] row, TableElement.Action action, @Nullable List<@Nullable Object> after) {
        @Nullable Object[] changed = row.clone();
        List<Integer> columns =
                after == null && !key.onDeleteColumns().isEmpty() ? key.onDeleteColumns() : key.columns();
        for (int i = 0; i < columns.size(); i++) {
            ColumnDefinition column = child.column(columns.get(i));
            changed[child.position(column.number())] = switch (action) {
                case CASCADE ->
                    ReferenceValues.assign(
                            Objects.requireNonNull(after).get(i),
                            parent.column(key.parentColumns().get(i)).type(),
                            column,
                            context);
                case SET_DEFAULT ->
                    context.expressions().columnDefault(child, column).evaluate(row, context);
                case SET_NULL, RESTRICT, NO_ACTION -> null;
            };
        }
        return changed;
    }
}
