package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.function.FunctionBody;
import java.util.List;

/** A compiled call of a window function, or of an aggregate over a frame. */
public sealed interface WindowFunction {
    CompiledFrame frame();

    /** One of PostgreSQL's window functions. */
    record BuiltIn(FunctionBody.Window function, List<Evaluator> arguments, CompiledFrame frame)
            implements WindowFunction {}

    /** An aggregate function. */
    record OverFrame(AggregateFunction aggregate, CompiledFrame frame) implements WindowFunction {}
}
