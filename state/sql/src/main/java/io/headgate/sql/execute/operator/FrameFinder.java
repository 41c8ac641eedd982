package io.headgate.sql.execute.operator;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.RowOrder;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.WindowFrame;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the frames of the rows of a partition, in the order of the rows. */
final class FrameFinder {
    private final WindowFrame frame;
    private final RowOrder order;
    private final Execution execution;
    private final @Nullable Object startOffset;
    private final @Nullable Object endOffset;
    private WindowPartition partition;

    // In RANGE mode both edges only advance, so each search continues where the previous row's ended.
    private int rangeStart;
    private int rangeEnd;

    /** The rows from {@code start} up to, but without, {@code end}. */
    record Span(int start, int end) {}

    FrameFinder(CompiledFrame compiled, RowOrder order, Execution execution) {
        frame = compiled.frame();
        this.order = order;
        this.execution = execution;
        startOffset = offset(compiled.startOffset(), "starting");
        endOffset = offset(compiled.endOffset(), "ending");
        partition = new WindowPartition(List.of(), order);
    }

    private @Nullable Object offset(@Nullable Evaluator evaluator, String edge) {
        if (evaluator == null) {
            return null;
        }
        Object value = execution.evaluate(evaluator);
        if (value == null) {
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "frame " + edge + " offset must not be null");
        }
        if (frame.mode() != WindowFrame.Mode.RANGE && (Long) value < 0) {
            throw new SqlException(
                    SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE, "frame " + edge + " offset must not be negative");
        }
        return value;
    }

    void startPartition(WindowPartition next) {
        partition = next;
        rangeStart = 0;
        rangeEnd = 0;
    }

    /** Returns a row's frame as ascending spans, some of which may be empty. Without an exclusion there is one. */
    List<Span> find(int row) {
        int start = edge(frame.start(), startOffset, row, /* isEnd= */ false);
        var whole = new Span(start, Math.max(start, edge(frame.end(), endOffset, row, /* isEnd= */ true)));
        int size = partition.size();
        return switch (frame.exclusion()) {
            case NO_OTHERS -> List.of(whole);
            case CURRENT_ROW -> List.of(within(whole, 0, row), within(whole, row + 1, size));
            case GROUP ->
                List.of(within(whole, 0, partition.firstPeer(row)), within(whole, partition.afterPeers(row), size));
            case TIES ->
                List.of(
                        within(whole, 0, partition.firstPeer(row)),
                        within(whole, row, row + 1),
                        within(whole, partition.afterPeers(row), size));
        };
    }

    private static Span within(Span span, int from, int to) {
        int start = Math.max(span.start(), from);
        return new Span(start, Math.max(start, Math.min(span.end(), to)));
    }

    private int edge(WindowFrame.Edge edge, @Nullable Object offset, int row, boolean isEnd) {
        int beyond = isEnd ? 1 : 0;
        return switch (edge) {
            case WindowFrame.Unbounded _ -> isEnd ? partition.size() : 0;
            case WindowFrame.CurrentRow _ ->
                frame.mode() == WindowFrame.Mode.ROWS
                        ? row + beyond
                        : partition.groupStart((long) partition.group(row) + beyond);
            case WindowFrame.Offset by ->
                switch (frame.mode()) {
                    case ROWS -> Math.clamp(row + distance(by, offset) + beyond, 0, partition.size());
                    case GROUPS -> partition.groupStart(partition.group(row) + distance(by, offset) + beyond);
                    case RANGE -> rangeEdge(by, offset, row, isEnd);
                };
        };
    }

    private long distance(WindowFrame.Offset edge, @Nullable Object offset) {
        long distance = Math.min((Long) Objects.requireNonNull(offset), partition.size());
        return edge.isPreceding() ? -distance : distance;
    }

    private int rangeEdge(WindowFrame.Offset edge, @Nullable Object offset, int row, boolean isEnd) {
        int at = isEnd ? rangeEnd : rangeStart;
        while (at < partition.size() && isInside(edge, offset, at, row, isEnd) == isEnd) {
            execution.checkCancelled();
            at++;
        }
        if (isEnd) {
            rangeEnd = at;
        } else {
            rangeStart = at;
        }
        return at;
    }

    /** Returns whether a candidate is on the frame's side of one edge of a row's frame. */
    private boolean isInside(WindowFrame.Offset edge, @Nullable Object offset, int candidate, int row, boolean isEnd) {
        RowOrder.Key key = order.first();
        Object value = partition.row(candidate)[key.position()];
        Object base = partition.row(row)[key.position()];
        if (value == null || base == null) {
            int side = order.compare(partition.row(candidate), partition.row(row));
            return isEnd ? side <= 0 : side >= 0;
        }
        Expr.Call inRange = Objects.requireNonNull(edge.inRange());
        @Nullable
        Object[] arguments = {value, base, offset, edge.isPreceding() != key.isDescending(), isEnd != key.isDescending()
        };
        return ((FunctionBody.General) inRange.body())
                                .apply(new FunctionArguments(inRange.types(), arguments, execution.context()))
                        instanceof Boolean isInRange
                && isInRange;
    }
}
