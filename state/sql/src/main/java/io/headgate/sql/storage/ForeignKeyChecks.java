package io.headgate.sql.storage;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.type.DataType;
import io.headgate.store.Bytes;
import io.headgate.store.Limits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The checks and actions of one foreign key.
 *
 * <p>A transaction that adds a referencing row depends on the referenced key, and one that removes a referenced row
 * depends on the range where referencing rows would be. Of two that do both at once, the later commit fails.
 */
public final class ForeignKeyChecks {
    private final QueryContext context;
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

    /** Returns whether a row with these referencing values violates the key unless it has a parent. */
    static boolean needsParent(ForeignKeyConstraint key, List<@Nullable Object> values) {
        return key.isMatchFull() ? values.stream().anyMatch(Objects::nonNull) : !values.contains(null);
    }

    /** Checks all rows of the referencing table. */
    public void checkAllRows() {
        int[] columns = key.columns().stream().mapToInt(Integer::intValue).toArray();
        var last = new AtomicReference<List<@Nullable Object>>(List.of());
        TableScans.forEachRow(context, child, columns, row -> {
            List<@Nullable Object> values = Arrays.<@Nullable Object>asList(row);
            if (!values.equals(last.getAndSet(values)) && needsParent(key, values) && !hasParent(values)) {
                throw ConstraintErrors.noParent(context, child, key, parent, values);
            }
        });
    }

    void checkReferencing(List<@Nullable Object> values) {
        // The row may have been changed or deleted since it got these values.
        if (!hasParent(values) && children.exists(searched(values))) {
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

    private boolean hasParent(List<@Nullable Object> values) {
        List<@Nullable Object> wanted = values.contains(null)
                ? null
                : ReferenceValues.equalValues(searched(values), searchedTypes, parentTypes, context);
        return wanted != null && parents.exists(wanted);
    }

    /** Applies the key's action to the rows that referenced {@code before}. */
    void followReferenced(List<@Nullable Object> before, @Nullable List<@Nullable Object> after) {
        List<@Nullable Object> wanted = ReferenceValues.equalValues(before, parentTypes, searchedTypes, context);
        if (wanted == null) {
            return;
        }
        TableElement.Action action = after == null ? key.onDelete() : key.onUpdate();
        boolean isViolated = switch (action) {
            case RESTRICT -> children.exists(wanted);
            case NO_ACTION -> isOrphaned(before, wanted);
            case CASCADE, SET_NULL, SET_DEFAULT -> {
                // Changing one row more than a commit holds fails, so the keys of any others need not be in the heap.
                int most = child.isTemporary() ? Integer.MAX_VALUE : Limits.MAX_COMMIT_WRITES + 1;
                change(children.ids(wanted, most), action, after);
                // A default that equals the old value changes no row, and so queues no check.
                yield action == TableElement.Action.SET_DEFAULT && isOrphaned(before, wanted);
            }
        };
        if (isViolated) {
            throw ConstraintErrors.stillReferenced(context, child, key, parent, before);
        }
    }

    private boolean isOrphaned(List<@Nullable Object> referenced, List<@Nullable Object> referencing) {
        return !parents.exists(referenced) && children.exists(referencing);
    }

    private void change(List<Bytes> ids, TableElement.Action action, @Nullable List<@Nullable Object> after) {
        if (ids.isEmpty()) {
            return;
        }
        if (writer == null) {
            writer = TableWriter.open(context, child);
        }
        keys.nextCommand();
        var rows = new WholeRows(child);
        for (Bytes id : ids) {
            @Nullable Object[] row = rows.decode(Objects.requireNonNull(keys.get(id, TransactionKeys.LATEST)));
            if (action == TableElement.Action.CASCADE && after == null) {
                writer.delete(id, row);
            } else {
                writer.update(id, row, changed(row, action, after));
            }
        }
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
