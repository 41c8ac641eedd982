package io.headgate.sql.function;

import org.jspecify.annotations.Nullable;

/** The state of an aggregate function for one group. */
public interface Accumulator {
    /** Adds a row. The caller reuses the array. State that grows must call {@link FunctionContext#reserve}. */
    void add(@Nullable Object[] arguments);

    /** Removes the oldest row from a moving window frame. Returns false if the frame must be aggregated again. */
    default boolean remove(@Nullable Object[] arguments) {
        return false;
    }

    /** Returns the result so far. More rows may follow, and must not change a value that was returned. */
    @Nullable
    Object result();
}
