package io.headgate.cli.coordination.expression;

import java.io.Serial;

/** Reports that an expression cannot be compiled or evaluated. */
public final class ExpressionException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final String problem;
    private final int offset;
    private final boolean isLimit;

    private ExpressionException(String problem, int offset, boolean isLimit) {
        super(problem, null, false, false);
        this.problem = problem;
        this.offset = offset;
        this.isLimit = isLimit;
    }

    static ExpressionException at(int offset, String problem) {
        return new ExpressionException(problem, offset, /* isLimit= */ false);
    }

    static ExpressionException of(String problem) {
        return at(0, problem);
    }

    static ExpressionException limit(String problem) {
        return new ExpressionException(problem, 0, /* isLimit= */ true);
    }

    public String problem() {
        return problem;
    }

    /** Returns the index of the offending character in the expression. */
    public int offset() {
        return offset;
    }

    /** Returns whether the expression exceeded a limit of the checker, and may be correct. */
    public boolean isLimit() {
        return isLimit;
    }
}
