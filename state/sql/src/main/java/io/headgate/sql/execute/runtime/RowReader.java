package io.headgate.sql.execute.runtime;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a source row by row. The batches grow from one row, so a reader that stops early has wasted little. */
public final class RowReader implements AutoCloseable {
    private static final int GROWTH = 4;

    private final RowSource source;
    private @Nullable Object[][] batch = new Object[1][];
    private int count;
    private int next;
    private boolean isDone;

    public RowReader(Operator operator, Execution execution) {
        source = operator.open(execution);
    }

    /** Returns the next row, or null at the end. */
    public @Nullable Object @Nullable [] next() {
        if (next == count) {
            if (isDone) {
                return null;
            }
            if (count == batch.length && count < RowSource.BATCH_SIZE) {
                batch = new Object[count * GROWTH][];
            }
            count = source.fill(batch, batch.length);
            next = 0;
            if (count == 0) {
                close();
                return null;
            }
        }
        return batch[next++];
    }

    /** Opens an operator, and passes all its rows to a consumer. */
    public static void forEach(Operator operator, Execution execution, Consumer<@Nullable Object[]> consumer) {
        try (var reader = new RowReader(operator, execution)) {
            for (@Nullable Object[] row = reader.next(); row != null; row = reader.next()) {
                execution.checkCancelled();
                consumer.accept(row);
            }
        }
    }

    @Override
    public void close() {
        if (!isDone) {
            isDone = true;
            next = count;
            source.close();
        }
    }
}
