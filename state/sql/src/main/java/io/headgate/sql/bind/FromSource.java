package io.headgate.sql.bind;

import io.headgate.sql.logical.LogicalPlan;
import java.util.List;
import java.util.function.Supplier;

/**
 * A bound item of {@code FROM}.
 *
 * @param plan must be called once, after the whole query is bound: a later reference can add to the item's outputs
 * @param items the names that it brings into scope; the last is the item itself
 * @param members the entries of the tables, subqueries and functions in it, which an outer join can make null
 */
record FromSource(Supplier<LogicalPlan> plan, List<FromScope.Item> items, List<FromEntry> members) {
    static FromSource of(FromEntry entry, LogicalPlan plan) {
        return new FromSource(() -> entry.withDerivedValues(plan), List.of(FromScope.Item.of(entry)), List.of(entry));
    }

    FromEntry entry() {
        return items.getLast().entry();
    }
}
