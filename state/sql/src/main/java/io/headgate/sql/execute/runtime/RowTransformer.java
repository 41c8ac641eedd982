package io.headgate.sql.execute.runtime;

import org.jspecify.annotations.Nullable;

/** A source that changes or drops the rows of each batch of its input, in place. */
public abstract class RowTransformer implements RowSource {
    private final RowSource input;

    protected RowTransformer(RowSource input) {
        this.input = input;
    }

    /** Replaces the first {@code count} rows with the results, and returns their number. */
    protected abstract int transform(@Nullable Object[][] rows, int count);

    /** Returns whether a limit on the results also applies to the input. */
    protected boolean passesLimit() {
        return true;
    }

    @Override
    public int fill(@Nullable Object[][] rows, int max) {
        for (int count = input.fill(rows, max); count > 0; count = input.fill(rows, max)) {
            int kept = transform(rows, count);
            if (kept > 0) {
                return kept;
            }
        }
        return 0;
    }

    @Override
    public final void expectAtMost(long rows) {
        if (passesLimit()) {
            input.expectAtMost(rows);
        }
    }

    @Override
    public void close() {
        input.close();
    }
}
