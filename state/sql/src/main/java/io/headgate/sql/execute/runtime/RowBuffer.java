package io.headgate.sql.execute.runtime;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the rows of an operator for any number of readers, and computes them only as far as they are read. */
public final class RowBuffer {
    private final Operator operator;
    private final Execution execution;
    private final RowShape shape;
    private final MemoryAccount memory;
    private final List<@Nullable Object[]> rows = new ArrayList<>();
    private @Nullable RowSource source;
    private boolean isComplete;

    public RowBuffer(Operator operator, RowShape shape, Execution execution, MemoryAccount memory) {
        this.operator = operator;
        this.shape = shape;
        this.execution = execution;
        this.memory = memory;
    }

    /** Returns a new reader of all rows. */
    public RowSource read() {
        return new RowSource() {
            private int next;

            @Override
            public int fill(@Nullable Object[][] batch, int max) {
                if (next == rows.size()) {
                    int count = extend(batch, max);
                    next += count;
                    return count;
                }
                int count = Math.min(max, rows.size() - next);
                for (int i = 0; i < count; i++) {
                    batch[i] = rows.get(next++);
                }
                return count;
            }
        };
    }

    /** Computes all remaining rows. */
    public void complete() {
        @Nullable Object[][] batch = new Object[16][];
        while (!isComplete) {
            int _ = extend(batch, batch.length);
        }
    }

    private int extend(@Nullable Object[][] batch, int max) {
        if (isComplete) {
            return 0;
        }
        if (source == null) {
            source = operator.open(execution);
        }
        int count = source.fill(batch, max);
        for (int i = 0; i < count; i++) {
            memory.reserve(shape.heapBytes(batch[i]));
            rows.add(batch[i]);
        }
        if (count == 0) {
            close();
        }
        return count;
    }

    /** Closes the operator. The owner of the account releases the rows. */
    public void close() {
        if (source != null && !isComplete) {
            source.close();
        }
        isComplete = true;
    }
}
