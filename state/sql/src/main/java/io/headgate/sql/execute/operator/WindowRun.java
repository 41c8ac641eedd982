package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Execution;
import org.jspecify.annotations.Nullable;

/** Computes one window function for the rows of one partition, in their order. */
interface WindowRun {
    @Nullable
    Object valueAt(int row);

    default void close() {}

    static WindowRun start(
            WindowFunction function, WindowPartition partition, FrameFinder frames, Execution execution) {
        frames.startPartition(partition);
        return switch (function) {
            case WindowFunction.BuiltIn call -> new BuiltInWindowRun(call, partition, frames, execution);
            case WindowFunction.OverFrame call -> new FrameAggregation(call.aggregate(), partition, frames, execution);
        };
    }
}
