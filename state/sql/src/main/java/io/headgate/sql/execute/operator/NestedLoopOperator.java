package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.OuterBinding;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Opens the inner side for each outer row, with that row's values bound: an index join, or a lateral one. */
public record NestedLoopOperator(Operator outer, Operator inner, OuterBinding binding, JoinRule rule)
        implements Operator {
    @Override
    public RowSource open(Execution execution) {
        return new JoinRun(outer, rule, execution) {
            private @Nullable RowReader candidates;

            @Override
            void startCandidates(@Nullable Object[] outerRow) {
                closeCandidates();
                binding.bind(outerRow, execution);
                candidates = new RowReader(inner, execution);
            }

            @Override
            @Nullable
            Object @Nullable [] nextCandidate() {
                return Objects.requireNonNull(candidates).next();
            }

            private void closeCandidates() {
                if (candidates != null) {
                    candidates.close();
                }
            }

            @Override
            public void close() {
                super.close();
                closeCandidates();
            }
        };
    }
}
