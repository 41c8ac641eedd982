package io.headgate.sql.execute.operator;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.runtime.Execution;
import org.jspecify.annotations.Nullable;

/** Computes the ranking functions, and the functions that fetch a value from another row. */
final class BuiltInWindowRun implements WindowRun {
    private final WindowFunction.BuiltIn call;
    private final WindowPartition partition;
    private final FrameFinder frames;
    private final Execution execution;

    /** For {@code ntile}: the argument of the first row where it is not null, or 0 before that row. */
    private int buckets;

    private int firstBucketedRow;

    BuiltInWindowRun(WindowFunction.BuiltIn call, WindowPartition partition, FrameFinder frames, Execution execution) {
        this.call = call;
        this.partition = partition;
        this.frames = frames;
        this.execution = execution;
    }

    @Override
    public @Nullable Object valueAt(int row) {
        return switch (call.function()) {
            case ROW_NUMBER -> Long.valueOf(row + 1L);
            case RANK -> Long.valueOf(partition.firstPeer(row) + 1L);
            case DENSE_RANK -> Long.valueOf(partition.group(row) + 1L);
            case PERCENT_RANK -> Double.valueOf(partition.firstPeer(row) / Math.max(1.0, partition.size() - 1));
            case CUME_DIST -> Double.valueOf(partition.afterPeers(row) / (double) partition.size());
            case NTILE -> bucket(row);
            case LAG -> neighbour(row, -1);
            case LEAD -> neighbour(row, 1);
            case FIRST_VALUE -> inFrame(row, 0);
            case LAST_VALUE -> lastInFrame(row);
            case NTH_VALUE -> nthInFrame(row);
        };
    }

    private @Nullable Object argument(int index, int row) {
        return call.arguments().get(index).evaluate(partition.row(row), execution);
    }

    private @Nullable Integer bucket(int row) {
        if (buckets == 0) {
            if (!(argument(0, row) instanceof Integer wanted)) {
                return null;
            }
            if (wanted <= 0) {
                throw new SqlException(
                        SqlState.INVALID_ARGUMENT_FOR_NTILE_FUNCTION, "argument of ntile must be greater than zero");
            }
            buckets = wanted;
            firstBucketedRow = row;
        }
        // The first buckets are one row larger than the others.
        int place = row - firstBucketedRow;
        int size = partition.size() / buckets;
        int larger = partition.size() % buckets;
        int inLarger = larger * (size + 1);
        return 1 + (place < inLarger ? place / (size + 1) : larger + (place - inLarger) / size);
    }

    private @Nullable Object neighbour(int row, long direction) {
        Object offset = call.arguments().size() > 1 ? argument(1, row) : Integer.valueOf(1);
        if (offset == null) {
            return null;
        }
        long other = row + direction * (Integer) offset;
        if (other >= 0 && other < partition.size()) {
            return argument(0, (int) other);
        }
        return call.arguments().size() > 2 ? argument(2, row) : null;
    }

    private @Nullable Object nthInFrame(int row) {
        if (!(argument(1, row) instanceof Integer nth)) {
            return null;
        }
        if (nth <= 0) {
            throw new SqlException(
                    SqlState.INVALID_ARGUMENT_FOR_NTH_VALUE_FUNCTION,
                    "argument of nth_value must be greater than zero");
        }
        return inFrame(row, nth - 1);
    }

    private @Nullable Object inFrame(int row, int index) {
        int remaining = index;
        for (FrameFinder.Span span : frames.find(row)) {
            if (remaining < span.end() - span.start()) {
                return argument(0, span.start() + remaining);
            }
            remaining -= span.end() - span.start();
        }
        return null;
    }

    private @Nullable Object lastInFrame(int row) {
        for (FrameFinder.Span span : frames.find(row).reversed()) {
            if (span.end() > span.start()) {
                return argument(0, span.end() - 1);
            }
        }
        return null;
    }
}
