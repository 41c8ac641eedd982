package io.headgate.sql.bind;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/** The entries of {@code FROM} that the expressions of one query level can see at the moment. */
final class FromScope {
    /** The rule for using an entry from within the {@code FROM} clause that it is part of. */
    enum Lateral {
        /** The entry is complete, and any expression may use it. */
        NOT_NEEDED,
        /** It precedes the item that is being bound, which sees it only if that is lateral. */
        ALLOWED,
        /** Like {@code ALLOWED}, but using it is an error: it is the left side of a right join, or being changed. */
        FORBIDDEN
    }

    /** An entry, with the ways in which it can be named. A join hides the columns of its sides, but not their names. */
    record Item(FromEntry entry, boolean showsName, boolean showsColumns, Lateral lateral) {
        static Item of(FromEntry entry) {
            return new Item(entry, entry.name() != null, /* showsColumns= */ true, Lateral.NOT_NEEDED);
        }

        Item with(Lateral rule) {
            return new Item(entry, showsName, showsColumns, rule);
        }

        Item nameOnly() {
            return new Item(entry, showsName, /* showsColumns= */ false, lateral);
        }
    }

    private List<Item> items = List.of();
    private boolean isLateral;

    /** Includes entries that are hidden, to explain why a name cannot be used. */
    private final Set<String> declaredNames = new HashSet<>();

    List<Item> items() {
        return items;
    }

    List<Item> visibleItems() {
        if (isLateral) {
            return items;
        }
        var visible = new ArrayList<>(items);
        visible.removeIf(item -> item.lateral() != Lateral.NOT_NEEDED);
        return Collections.unmodifiableList(visible);
    }

    void replace(List<Item> others) {
        items = List.copyOf(others);
        for (Item item : items) {
            if (item.entry().name() != null) {
                declaredNames.add(item.entry().name());
            }
        }
    }

    void add(FromEntry entry) {
        add(List.of(Item.of(entry)), Lateral.NOT_NEEDED);
    }

    void add(List<Item> added, Lateral rule) {
        var all = new ArrayList<>(items);
        for (Item item : added) {
            all.add(item.with(rule));
        }
        replace(all);
    }

    boolean hasDeclared(String name) {
        return declaredNames.contains(name);
    }

    /** Binds a part that sees the preceding items of {@code FROM}. */
    <T> T laterally(Supplier<T> binding) {
        isLateral = true;
        T bound = binding.get();
        isLateral = false;
        return bound;
    }

    /** Rejects a name that two entries have, unless they are different tables that a schema can tell apart. */
    static void checkDistinctNames(List<Item> first, List<Item> second) {
        for (Item added : second) {
            for (Item present : first) {
                if (added.showsName() && present.showsName() && conflict(present.entry(), added.entry())) {
                    throw new SqlException(
                            SqlState.DUPLICATE_ALIAS,
                            "table name \"" + added.entry().name() + "\" specified more than once");
                }
            }
        }
    }

    private static boolean conflict(FromEntry first, FromEntry second) {
        CatalogRelation one = first.unaliasedRelation();
        CatalogRelation other = second.unaliasedRelation();
        return Objects.equals(first.name(), second.name())
                && (one == null || other == null || one.oid() == other.oid());
    }
}
