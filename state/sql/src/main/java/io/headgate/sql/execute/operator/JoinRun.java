package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowProducer;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.Rows;
import org.jspecify.annotations.Nullable;

/** The loop that all joins share. An algorithm supplies the inner rows that may match each outer row. */
abstract class JoinRun extends RowProducer {
    private final JoinRule rule;
    private final RowReader outerRows;
    private @Nullable Object @Nullable [] outer;
    private boolean isMatched;

    /** The outer row and the current candidate. It is reused until it passes the condition. */
    private @Nullable Object @Nullable [] pair;

    JoinRun(Operator outer, JoinRule rule, Execution execution) {
        super(execution);
        this.rule = rule;
        outerRows = new RowReader(outer, execution);
    }

    /** Prepares the candidates of an outer row. The previous row's may not have been read to their end. */
    abstract void startCandidates(@Nullable Object[] outerRow);

    abstract @Nullable Object @Nullable [] nextCandidate();

    /** Records that the last candidate has matched. */
    void markMatched() {}

    /** Returns the next inner row without a match. Called after the last outer row, if the join keeps those. */
    @Nullable
    Object @Nullable [] nextUnmatched() {
        return null;
    }

    @Override
    protected final @Nullable Object @Nullable [] next() {
        while (true) {
            if (outer == null) {
                outer = outerRows.next();
                if (outer == null) {
                    return rule.result().padsInner() ? padded(nextUnmatched()) : null;
                }
                isMatched = false;
                pair = null;
                startCandidates(outer);
            }
            @Nullable Object[] result = continueWith(outer);
            if (result != null) {
                return result;
            }
            execution.checkCancelled();
        }
    }

    private @Nullable Object @Nullable [] continueWith(@Nullable Object[] current) {
        @Nullable Object[] match = nextMatch(current);
        JoinRule.Result result = rule.result();
        if (!result.hasInnerColumns()) {
            outer = null;
            return (match != null) == (result == JoinRule.Result.MATCHED_OUTER) ? current : null;
        }
        if (match != null) {
            isMatched = true;
            return match;
        }
        outer = null;
        return !isMatched && result.padsOuter() ? Rows.widen(current, rule.innerWidth()) : null;
    }

    private @Nullable Object @Nullable [] nextMatch(@Nullable Object[] current) {
        for (@Nullable Object[] inner = nextCandidate(); inner != null; inner = nextCandidate()) {
            execution.checkCancelled();
            @Nullable Object[] both = pair == null ? Rows.widen(current, rule.innerWidth()) : pair;
            System.arraycopy(inner, 0, both, rule.outerWidth(), rule.innerWidth());
            if (rule.condition().test(both, execution)) {
                markMatched();
                pair = null;
                return both;
            }
            pair = both;
        }
        return null;
    }

    private @Nullable Object @Nullable [] padded(@Nullable Object @Nullable [] inner) {
        return inner == null ? null : Rows.concat(new Object[rule.outerWidth()], inner);
    }

    @Override
    public void close() {
        outerRows.close();
    }
}
