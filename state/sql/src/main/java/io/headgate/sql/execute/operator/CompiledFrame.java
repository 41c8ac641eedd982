package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.logical.WindowFrame;
import org.jspecify.annotations.Nullable;

/** A window frame with the evaluators of its offsets, which are null for an edge without one. */
public record CompiledFrame(
        WindowFrame frame,
        @Nullable Evaluator startOffset,
        @Nullable Evaluator endOffset) {}
