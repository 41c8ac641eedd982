package io.headgate.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that was understood, and can be run again and again with other parameters. */
public interface SqlStatement {
    /** Types of {@code $1} and those after it. */
    default List<SqlType> parameters() {
        return List.of();
    }

    /** What its rows have; empty if it gives none. */
    default List<SqlColumn> columns() {
        return List.of();
    }

    /** How rows come in or go out as text; null if it is no {@code COPY}. */
    default @Nullable CopyFormat copy() {
        return null;
    }

    /** Returns what the caller must free after {@link #run}; null for nothing. */
    default @Nullable Deallocation deallocation() {
        return null;
    }

    /**
     * Runs it. For {@code COPY ... TO} the answer has the rows.
     *
     * @param parameters as many as {@link #parameters}, of the Java types that {@link SqlType} names
     * @throws SqlRefused if it fails; nothing of it is left then
     */
    SqlAnswer run(List<@Nullable Object> parameters);

    /**
     * Begins {@code COPY ... FROM STDIN}.
     *
     * @throws IllegalStateException if it is none, as {@link #copy} says
     */
    default CopyIn copyIn() {
        throw new IllegalStateException("no COPY");
    }
}
