package io.headgate.sql.execute.runtime;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of an open operator, in batches. */
public interface RowSource {
    /** The most rows that operators request from each other at once. */
    int BATCH_SIZE = 256;

    /** A source without rows. */
    RowSource EMPTY = of(List.of());

    /**
     * Stores between 1 and {@code max} rows at the start of an array, and returns their number, or 0 at the end.
     * Filters and projections compute no row beyond {@code max}, so a {@code LIMIT} also limits their side effects.
     */
    int fill(@Nullable Object[][] rows, int max);

    /** Announces, before the first {@link #fill}, that at most this many rows will be read. */
    default void expectAtMost(long rows) {}

    /** Releases the memory of this source and its inputs. */
    default void close() {}

    /** Returns the rows of a list that does not change. */
    static RowSource of(List<@Nullable Object[]> list) {
        return new RowSource() {
            private int next;

            @Override
            public int fill(@Nullable Object[][] rows, int max) {
                int count = 0;
                while (count < max && next < list.size()) {
                    rows[count++] = list.get(next++);
                }
                return count;
            }
        };
    }
}
