package io.headgate.sql.storage;

import io.headgate.sql.catalog.Deferral;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Work for a constraint that waits for the end of a statement or transaction. It names its objects by oid. */
sealed interface PendingCheck {
    /** Returns the table that has the constraint. */
    int table();

    /** Returns the foreign key, or the index of a unique constraint. */
    int constraint();

    Deferral deferral();

    /** A row got these values in its referencing columns. */
    record Referencing(int table, int constraint, Deferral deferral, List<@Nullable Object> values)
            implements PendingCheck {}

    /** A row of {@code parent} lost the referenced values {@code before}. {@code after} is null if it was deleted. */
    record Referenced(
            int table,
            int constraint,
            Deferral deferral,
            int parent,
            List<@Nullable Object> before,
            @Nullable List<@Nullable Object> after)
            implements PendingCheck {}

    /** A row got these values in the columns of a deferrable unique constraint. */
    record Unique(int table, int constraint, Deferral deferral, List<@Nullable Object> values)
            implements PendingCheck {}

    /** A bulk load has filled the table. */
    record WholeTable(int table, int constraint, Deferral deferral) implements PendingCheck {}
}
