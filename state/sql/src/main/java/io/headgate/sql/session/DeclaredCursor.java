package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cursor, which computes rows as they are fetched. One with {@code SCROLL} keeps all rows that it has computed, and
 * one with {@code NO SCROLL} only those that are still ahead. PostgreSQL can scroll most cursors that specify neither,
 * so those keep their rows up to a budget. Confined to the session's thread.
 */
final class DeclaredCursor implements Cursors.Unfinished {
    private static final int BATCH_ROWS = 256;

    /** The rows that a cursor without a scroll option keeps. Most such cursors stream a large result forward. */
    private static final long IMPLICIT_SCROLL_BYTES = 1 << 20;

    private final SessionContext context;
    private final SessionStatement.DeclareCursor declaration;
    private final StatementScope scope;
    private final CommandOutput source;
    private final @Nullable Object[][] batch = new Object[BATCH_ROWS][];

    /** The last rows of the {@link #computedCount} so far. */
    private final List<@Nullable Object[]> kept = new ArrayList<>();

    private long keptBytes;
    private long computedCount;
    private boolean isComputed;
    private boolean isFailed;

    /** The number of the current row: 0 before the first, and one more than their count after the last. */
    private long position;

    DeclaredCursor(
            SessionContext context,
            SessionStatement.DeclareCursor declaration,
            StatementScope scope,
            CommandOutput source) {
        this.context = context;
        this.declaration = declaration;
        this.scope = scope;
        this.source = source;
    }

    SessionStatement.DeclareCursor declaration() {
        return declaration;
    }

    StatementScope scope() {
        return scope;
    }

    List<DataType.Field> columns() {
        return source.columns();
    }

    long position() {
        return position;
    }

    boolean isScrollable() {
        Boolean scroll = declaration.scroll();
        return scroll != null ? scroll : kept.size() == computedCount;
    }

    /** Returns whether computing a row has failed. Such a cursor keeps its name until its transaction ends. */
    boolean isFailed() {
        return isFailed;
    }

    boolean isOnRow() {
        return position > 0 && position <= computedCount;
    }

    /** Throws unless the cursor can return to earlier rows. */
    void requireScroll() {
        if (!isScrollable()) {
            SqlException error = declaration.scroll() == null
                    ? SqlException.unsupported("moving backward in a large cursor without SCROLL")
                    : new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "cursor can only scan forward");
            throw error.withHint("Declare it with SCROLL.");
        }
    }

    /**
     * Moves to a row and returns it, or moves beyond the first or last row and returns null.
     *
     * @param following how many rows after it the caller is going to fetch, and so may be computed
     */
    @Nullable
    Object @Nullable [] moveTo(long number, long following) {
        while (computedCount < number && !isComputed) {
            if (!isScrollable() || (declaration.scroll() == null && keptBytes > IMPLICIT_SCROLL_BYTES)) {
                kept.clear();
                scope.memory.release(keptBytes);
                keptBytes = 0;
            }
            compute((int) Math.min(
                    BATCH_ROWS, Math.min(BATCH_ROWS, number - computedCount) + Math.min(BATCH_ROWS, following)));
        }
        position = Math.clamp(number, 0, computedCount + 1);
        return isOnRow() ? kept.get((int) (position - 1 - (computedCount - kept.size()))) : null;
    }

    /** Computes and keeps the remaining rows, and returns the number of all rows. */
    long computeAll() {
        while (!isComputed) {
            compute(BATCH_ROWS);
        }
        return computedCount;
    }

    private void compute(int max) {
        StatementScope fetching = context.scope();
        context.setScope(scope);
        try {
            int count = source.fetch(batch, max);
            for (int i = 0; i < count; i++) {
                long bytes = RowSizes.row(columns(), batch[i]);
                scope.memory.reserve(bytes);
                keptBytes += bytes;
                kept.add(batch[i]);
            }
            computedCount += count;
            if (count == 0) {
                isComputed = true;
                source.close();
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            isFailed = true;
            release();
            throw e;
        } finally {
            context.setScope(fetching);
        }
    }

    @Override
    public void discard() {
        release();
        context.cursors().remove(this);
    }

    private void release() {
        if (!isComputed) {
            isComputed = true;
            source.close();
        }
        kept.clear();
        computedCount = 0;
        scope.close();
    }
}
