package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.DataType;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of a statement, which computes its rows a chunk at a time. Confined to the session's thread.
 *
 * <p>The statement finishes as soon as its last row is computed, so a short one has committed before it returns.
 */
final class StreamedResult implements SqlResult, Cursors.Unfinished {
    private static final int FIRST_CHUNK_ROWS = 16;
    private static final int MAX_CHUNK_ROWS = 1_024;

    /** The intended size of a chunk, which is not counted against the statement's memory. */
    private static final int CHUNK_BYTES = 256 << 10;

    private enum State {
        COMPUTING,
        COMPUTED,
        /** The statement has failed, or its transaction has ended. */
        DISCARDED
    }

    private final StatementRunner runner;
    private final StatementScope scope;
    private final ArrayDeque<@Nullable Object[]> rows = new ArrayDeque<>();
    private @Nullable Object[][] chunk = new Object[FIRST_CHUNK_ROWS][];
    private @Nullable CommandOutput source;
    private State state = State.COMPUTING;
    private @Nullable Object[] current = {};
    private long rowCount;

    StreamedResult(StatementRunner runner, StatementScope scope) {
        this.runner = runner;
        this.scope = scope;
    }

    /** Computes the first chunk, or all rows of a statement with effects. Called within a step of the runner. */
    void start(CommandOutput started) {
        source = started;
        if (started.isEager()) {
            while (state == State.COMPUTING) {
                fetch(chunk.length, /* isReserved= */ true);
            }
            return;
        }
        fill();
        if (state == State.COMPUTING) {
            SessionContext context = runner.context();
            context.transactions().endCommand(context);
            context.cursors().track(this);
        }
    }

    private void fill() {
        long bytes = 0;
        while (state == State.COMPUTING && rows.size() < chunk.length && bytes < CHUNK_BYTES) {
            int count = fetch(chunk.length - rows.size(), /* isReserved= */ false);
            // The executor ends a batch early at a large row, so the last one is the one to measure.
            bytes += count == 0 ? 0 : count * RowSizes.row(columns(), rows.getLast());
        }
    }

    private int fetch(int max, boolean isReserved) {
        int count = source().fetch(chunk, max);
        for (int i = 0; i < count; i++) {
            if (isReserved) {
                scope.memory.reserve(RowSizes.row(columns(), chunk[i]));
            }
            rows.add(chunk[i]);
        }
        if (count == 0) {
            finish();
        }
        return count;
    }

    private void finish() {
        state = State.COMPUTED;
        source().close();
        runner.context().cursors().untrack(this);
        runner.finish();
    }

    private CommandOutput source() {
        return Objects.requireNonNull(source);
    }

    @Override
    public List<DataType.Field> columns() {
        return source().columns();
    }

    @Override
    public boolean isBinary() {
        return source().isBinary();
    }

    @Override
    public boolean next() {
        if (rows.isEmpty() && state != State.COMPUTED) {
            computeChunk();
        }
        if (rows.isEmpty()) {
            scope.close();
            return false;
        }
        current = rows.remove();
        rowCount++;
        return true;
    }

    private void computeChunk() {
        runner.context().transactions().checkNotFailed();
        if (state == State.DISCARDED) {
            throw new SqlException(SqlState.INVALID_CURSOR_NAME, "the portal was closed with its transaction");
        }
        int size = Math.clamp(
                CHUNK_BYTES / RowSizes.row(columns(), current), 1, Math.min(4 * chunk.length, MAX_CHUNK_ROWS));
        chunk = size == chunk.length ? chunk : new Object[size][];
        try {
            runner.compute(scope, () -> {
                fill();
                return null;
            });
        } catch (RuntimeException e) {
            discard();
            throw e;
        }
    }

    @Override
    public void resume() {
        runner.context().transactions().checkNotFailed();
        rowCount = 0;
        if (state == State.COMPUTING) {
            runner.context().guard().clearCancellation();
            runner.startClock(/* isUnlimited= */ false);
        }
    }

    @Override
    public @Nullable Object value(int column) {
        return current[column];
    }

    @Override
    public String tag() {
        return source().tag(rowCount);
    }

    @Override
    public void discard() {
        if (state == State.COMPUTING && source != null) {
            source.close();
            runner.context().cursors().untrack(this);
        }
        state = State.DISCARDED;
        rows.clear();
        scope.close();
    }

    @Override
    public void close() {
        boolean wasComputing = state == State.COMPUTING;
        discard();
        TransactionControl transactions = runner.context().transactions();
        if (wasComputing) {
            runner.context().guard().stop();
            if (!transactions.isInBlock()) {
                transactions.rollback();
            }
            runner.context().publishIdle();
        }
    }
}
