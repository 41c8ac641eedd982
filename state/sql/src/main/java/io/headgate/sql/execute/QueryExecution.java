package io.headgate.sql.execute;

import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.RowBuffer;
import io.headgate.sql.execute.runtime.RowSource;
import org.jspecify.annotations.Nullable;

/** One run of an {@link ExecutablePlan}. Confined to the session's thread. */
public final class QueryExecution implements AutoCloseable {
    private final ExecutablePlan plan;
    private final Execution execution;
    private @Nullable RowSource source;

    QueryExecution(ExecutablePlan plan, Execution execution) {
        this.plan = plan;
        this.execution = execution;
    }

    /** Stores up to {@code max} rows and returns their number, which is 0 only at the end. */
    public int fetch(@Nullable Object[][] rows, int max) {
        if (source == null) {
            source = plan.runsEagerly() ? runToEnd() : plan.root().open(execution);
        }
        int count = source.fill(rows, max);
        if (count == 0) {
            close();
        }
        return count;
    }

    private RowSource runToEnd() {
        var result = new RowBuffer(plan.root(), plan.shape(), execution, new MemoryAccount(execution));
        result.complete();
        execution.completeWrites();
        return result.read();
    }

    /** Returns the rows that the statement has inserted, updated or deleted, not counting those of its {@code WITH}. */
    public long affectedRows() {
        return execution.affectedRows();
    }

    /** Releases the memory of the run. */
    @Override
    public void close() {
        source = RowSource.EMPTY;
        execution.releaseAll();
    }
}
