package io.headgate.sql.session;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/** The cursors of a session, and the results that it is still computing. Confined to the session's thread. */
final class Cursors {
    /** A cursor or result that ends with its transaction. */
    interface Unfinished {
        /** Frees the resources, and stops being tracked. */
        void discard();
    }

    private final Map<String, DeclaredCursor> byName = new LinkedHashMap<>();

    /** Everything that the current transaction has opened, with the {@link #mark} at that time. */
    private final SequencedMap<Unfinished, Long> unfinished = new LinkedHashMap<>();

    private long trackedCount;

    void track(Unfinished resource) {
        unfinished.put(resource, trackedCount++);
    }

    void untrack(Unfinished resource) {
        if (!unfinished.isEmpty()) {
            unfinished.remove(resource);
        }
    }

    boolean hasUnfinished() {
        return !unfinished.isEmpty();
    }

    /** Returns the argument for {@link #rollBackTo} that spares everything opened so far. */
    long mark() {
        return trackedCount;
    }

    void rollBackTo(long mark) {
        while (!unfinished.isEmpty() && unfinished.lastEntry().getValue() >= mark) {
            unfinished.pollLastEntry().getKey().discard();
        }
    }

    /** Computes the remaining rows of the cursors that outlive the transaction. */
    void prepareCommit() {
        if (!byName.isEmpty()) {
            for (DeclaredCursor cursor : all()) {
                if (cursor.declaration().hold()) {
                    cursor.computeAll();
                }
            }
        }
    }

    void commit() {
        if (!unfinished.isEmpty()) {
            unfinished
                    .keySet()
                    .removeIf(each -> each instanceof DeclaredCursor cursor
                            && cursor.declaration().hold()
                            && !cursor.isFailed());
            rollBackTo(0);
        }
    }

    /** Throws if a table that a cursor of this transaction reads is different in a catalog. */
    void checkTablesUnchanged(SchemaCatalog catalog) {
        for (DeclaredCursor cursor : byName.values()) {
            QueryPlan plan = cursor.scope().plan;
            if (plan == null || cursor.isFailed() || !unfinished.containsKey(cursor)) {
                continue;
            }
            for (CatalogRelation table : plan.relations()) {
                if (!catalog.relation(table.oid()).equals(Optional.of(table))) {
                    throw new SqlException(
                            SqlState.OBJECT_IN_USE,
                            "cannot change \"" + table.name()
                                    + "\" because it is being used by active queries in this session");
                }
            }
        }
    }

    void checkAvailable(String name) {
        if (byName.containsKey(name)) {
            throw new SqlException(SqlState.DUPLICATE_CURSOR, "cursor \"" + name + "\" already exists");
        }
        if (byName.size() == SqlLimits.MAX_CURSORS) {
            throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "more than " + SqlLimits.MAX_CURSORS + " cursors");
        }
    }

    void add(DeclaredCursor cursor) {
        byName.put(cursor.declaration().name(), cursor);
        track(cursor);
    }

    void remove(DeclaredCursor cursor) {
        byName.remove(cursor.declaration().name(), cursor);
        untrack(cursor);
    }

    Optional<DeclaredCursor> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    DeclaredCursor get(String name) {
        return find(name)
                .orElseThrow(
                        () -> new SqlException(SqlState.INVALID_CURSOR_NAME, "cursor \"" + name + "\" does not exist"));
    }

    List<DeclaredCursor> all() {
        return List.copyOf(byName.values());
    }

    void close(String name) {
        get(name).discard();
    }

    void closeAll() {
        all().forEach(DeclaredCursor::discard);
    }
}
