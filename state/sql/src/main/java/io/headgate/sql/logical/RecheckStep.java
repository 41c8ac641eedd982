package io.headgate.sql.logical;

import java.util.List;

/**
 * A part of a query that is evaluated again for one row, after another transaction has changed it. The rows of other
 * tables that it was joined with stay the same. PostgreSQL calls this EvalPlanQual.
 */
public sealed interface RecheckStep {
    Expr expression();

    RecheckStep with(Expr other);

    /** Drops the row unless a condition holds. */
    record Test(Expr expression) implements RecheckStep {
        @Override
        public RecheckStep with(Expr other) {
            return new Test(other);
        }
    }

    /** Computes a variable. */
    record Compute(PlanVariable variable, Expr expression) implements RecheckStep {
        @Override
        public RecheckStep with(Expr other) {
            return new Compute(variable, other);
        }
    }

    /** Sets the right side of a left join to null unless the join's condition holds. */
    record Pad(List<PlanVariable> variables, Expr expression) implements RecheckStep {
        @Override
        public RecheckStep with(Expr other) {
            return new Pad(variables, other);
        }
    }
}
