package io.headgate.sql.spi;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A read-only table in the schema {@code headgate} that shows the state of the program. */
public interface SystemTable {
    /** Returns the name, in lower case. */
    String name();

    /** Returns the description for {@code \dt+} and the reference page. */
    String comment();

    List<SqlColumn> columns();

    /** Returns a column's description; empty if it has none. */
    default String comment(String column) {
        return "";
    }

    /** Returns the rows for one statement. Called on the session's thread. */
    Iterable<? extends List<@Nullable Object>> rows(Request request);

    /** Returns the columns whose {@link Bound}s let the table skip rows. */
    default List<String> searchableColumns() {
        return List.of();
    }

    /** Like {@link #rows}, but may leave out rows outside the bounds. */
    default Iterable<? extends List<@Nullable Object>> rowsWithin(Request request, List<Bound> bounds) {
        return rows(request);
    }

    /**
     * The statement that reads a table. All tables of a statement get the same instance, and no other statement does.
     *
     * @param user the authenticated user
     * @param mayReadAll whether the user has the role {@code admin}, and so may see the owners of secrets
     * @param revision the store revision to show; 0 for the current one
     * @param tables the names of the system tables that the statement reads
     * @param remarks receives lines for {@code EXPLAIN ANALYZE}, such as which nodes were queried
     */
    record Request(String user, boolean mayReadAll, long revision, Set<String> tables, Consumer<String> remarks) {
        public Request {
            tables = Set.copyOf(tables);
        }

        /** Creates a request that discards remarks. */
        public Request(String user, boolean mayReadAll, long revision, Set<String> tables) {
            this(user, mayReadAll, revision, tables, _ -> {});
        }
    }
}
