package io.headgate.sql;

import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.h2.expression.Expression;
import org.h2.result.Row;
import org.h2.table.TableFilter;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * Gives all rows of a table another form, in one commit: they are taken out as they were before the statement, and put
 * back as the table is after it. Used once.
 */
final class Rewrite {
    /** More would be refused later on, when all of them are in the heap. */
    private static final int MOST_ROWS = io.headgate.store.Limits.MAX_COMMIT_WRITES / 2;

    private final Workspace workspace;
    private final Planner planner;

    /** The table as it was before the statement. */
    private final StoredTable before;

    /** What columns are made of that get another type so, by their number. */
    private final Map<Integer, Expression> expressions = new TreeMap<>();

    private final List<Taken> rows = new ArrayList<>();

    private record Taken(Row row, Map<Integer, Value> changed) {}

    Rewrite(Workspace workspace, Planner planner, int table) {
        this.workspace = workspace;
        this.planner = planner;
        before = planner.table(table);
    }

    /** Has a column's new values made of an expression over the old rows. */
    void use(int column, String sql) {
        expressions.put(column, planner.expression(sql, before));
    }

    /** Takes all rows out, and their entries out of the indexes that the table is to have. */
    void take(Catalog.Table after) {
        KeyRange all = Keys.rows(before.definition().id());
        workspace.dependOn(all);
        var filter = new TableFilter(planner.session(), before, null, true, null, 0, null);
        expressions.values().forEach(expression -> expression.mapColumns(filter, 0, Expression.MAP_INITIAL));
        expressions.replaceAll((_, expression) -> expression.optimize(planner.session()));
        for (Scan scan = workspace.scan(all); scan.next(); ) {
            if (rows.size() == MOST_ROWS) {
                throw tooMany();
            }
            var row = new StoredRow(before.layout(), scan.key(), scan.value());
            filter.set(row);
            var changed = new TreeMap<Integer, Value>();
            expressions.forEach((column, expression) -> changed.put(column, expression.getValue(planner.session())));
            rows.add(new Taken(row, changed));
        }
        clear(all);
        after.indexes().forEach(index -> clear(Keys.entries(index.id())));
    }

    private SqlRefused tooMany() {
        return new SqlRefused(
                SqlState.PROGRAM_LIMIT,
                "table \"" + before.getName() + "\" has more rows than one commit can write anew (expected: at most "
                        + MOST_ROWS + ")",
                0,
                "Add another column, fill it some rows at a time, drop the old one, and give the new one its name.");
    }

    private void clear(KeyRange range) {
        var keys = new ArrayList<io.headgate.store.Bytes>();
        for (Scan scan = workspace.scan(range); scan.next(); ) {
            keys.add(scan.key());
        }
        keys.forEach(workspace::delete);
    }

    /** Puts all rows back, when the planner has the table as it is to be. */
    void putBack() {
        StoredTable after = planner.table(before.definition().id());
        for (Taken taken : rows) {
            var values = new Value[after.layout().size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = value(taken, after.layout(), i);
            }
            Row row = Row.get(values, 0);
            after.convertUpdateRow(planner.session(), row, /* fromTrigger= */ false);
            after.fireBeforeRow(planner.session(), /* oldRow= */ null, row);
            after.addRow(planner.session(), row);
        }
    }

    private Value value(Taken taken, RowLayout after, int place) {
        int number = after.number(place);
        @Nullable Value changed = taken.changed().get(number);
        if (changed != null) {
            return changed;
        }
        int old = before.layout().place(number);
        return old < 0 ? after.missing(place) : taken.row().getValue(old);
    }
}
