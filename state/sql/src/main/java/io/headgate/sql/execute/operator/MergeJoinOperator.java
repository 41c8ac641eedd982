package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.EqualityKeys;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Joins two inputs that ascend in one key. It holds only the inner rows with the current key. */
public record MergeJoinOperator(Operator outer, Operator inner, EqualityKeys keys, JoinRule rule, RowShape innerShape)
        implements Operator {
    @Override
    public RowSource open(Execution execution) {
        return new Run(execution);
    }

    private final class Run extends JoinRun {
        private final ValueCodec<Object> codec = keys.types().getFirst().codec();
        private final MemoryAccount memory = new MemoryAccount(execution);
        private final RowReader innerRows = new RowReader(inner, execution);
        private final List<@Nullable Object[]> group = new ArrayList<>();
        private @Nullable Object groupKey;

        /** An inner row that was read, and whose key is beyond the group's. */
        private @Nullable Object @Nullable [] ahead;

        private int next;

        Run(Execution execution) {
            super(outer, rule, execution);
        }

        @Override
        void startCandidates(@Nullable Object[] outerRow) {
            Object key = keys.outer()[0].evaluate(outerRow, execution);
            if (key != null && (groupKey == null || codec.compare(key, groupKey) != 0)) {
                collect(key);
            }
            next = key == null ? group.size() : 0;
        }

        private void collect(Object key) {
            group.clear();
            memory.releaseAll();
            groupKey = key;
            for (ahead = ahead == null ? innerRows.next() : ahead; ahead != null; ahead = innerRows.next()) {
                execution.checkCancelled();
                Object innerKey = keys.inner()[0].evaluate(ahead, execution);
                int order = innerKey == null ? -1 : codec.compare(innerKey, key);
                if (order > 0) {
                    return;
                }
                if (order == 0) {
                    memory.reserve(innerShape.heapBytes(ahead));
                    group.add(ahead);
                }
            }
        }

        @Override
        @Nullable
        Object @Nullable [] nextCandidate() {
            return next < group.size() ? group.get(next++) : null;
        }

        @Override
        public void close() {
            super.close();
            innerRows.close();
            memory.releaseAll();
        }
    }
}
