package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Evaluator;

/**
 * The part of a join that is independent of its algorithm. The outer side drives the join, and result rows have its
 * columns first. A semi or anti join returns only those.
 *
 * @param condition on the columns of both sides, without the keys of a hash or merge join
 */
public record JoinRule(Result result, Evaluator condition, int outerWidth, int innerWidth) {
    /** The rows that a join returns. */
    public enum Result {
        MATCHES,
        MATCHES_AND_OUTER,
        MATCHES_AND_INNER,
        MATCHES_AND_BOTH,
        MATCHED_OUTER,
        UNMATCHED_OUTER;

        boolean padsOuter() {
            return this == MATCHES_AND_OUTER || this == MATCHES_AND_BOTH;
        }

        boolean padsInner() {
            return this == MATCHES_AND_INNER || this == MATCHES_AND_BOTH;
        }

        public boolean hasInnerColumns() {
            return this != MATCHED_OUTER && this != UNMATCHED_OUTER;
        }
    }
}
