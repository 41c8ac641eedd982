package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.function.Accumulator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates the frame of each row. It adds the rows that enter the frame and removes those that leave. It starts over
 * if the function cannot remove rows, or if an exclusion makes a gap in the frame.
 */
final class FrameAggregation implements WindowRun {
    private final AggregateFunction function;
    private final WindowPartition partition;
    private final FrameFinder frames;
    private final Execution execution;
    private final MemoryAccount memory;
    private final @Nullable Object[] inputs;
    private Accumulator accumulator;

    /** The frame that {@link #result} is of. */
    private List<FrameFinder.Span> aggregated = List.of();

    private @Nullable Object result;

    FrameAggregation(AggregateFunction function, WindowPartition partition, FrameFinder frames, Execution execution) {
        this.function = function;
        this.partition = partition;
        this.frames = frames;
        this.execution = execution;
        memory = new MemoryAccount(execution);
        inputs = function.newInputs();
        accumulator = function.start(inputs, execution, memory);
    }

    @Override
    public @Nullable Object valueAt(int row) {
        List<FrameFinder.Span> frame = frames.find(row);
        if (!frame.equals(aggregated)) {
            if (aggregated.size() != 1 || !slide(aggregated.getFirst(), frame.getFirst())) {
                memory.releaseAll();
                accumulator = function.start(inputs, execution, memory);
                frame.forEach(span -> add(span.start(), span.end()));
            }
            aggregated = frame;
            result = accumulator.result();
        }
        return result;
    }

    /** Returns false if the accumulator cannot be moved to the new frame, and is of no further use. */
    private boolean slide(FrameFinder.Span from, FrameFinder.Span to) {
        if (to.start() >= from.end() || to.start() < from.start() || to.end() < from.end()) {
            return false;
        }
        for (int row = from.start(); row < to.start(); row++) {
            if (function.evaluate(inputs, partition.row(row), execution) && !accumulator.remove(inputs)) {
                return false;
            }
        }
        add(from.end(), to.end());
        return true;
    }

    private void add(int start, int end) {
        for (int row = start; row < end; row++) {
            execution.checkCancelled();
            if (function.evaluate(inputs, partition.row(row), execution)) {
                accumulator.add(inputs);
            }
        }
    }

    @Override
    public void close() {
        memory.releaseAll();
    }
}
