package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.KeyTable;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.execute.runtime.RowTransformer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the first row for each value of the keys, with a hash table of the values seen. */
public record DistinctOperator(Operator input, List<Evaluator> keys, RowShape keyShape) implements Operator {
    @Override
    public RowSource open(Execution execution) {
        var memory = new MemoryAccount(execution);
        var seen = new KeyTable(keyShape, memory);
        Evaluator[] evaluators = keys.toArray(Evaluator[]::new);
        @Nullable Object[] key = new Object[evaluators.length];
        return new RowTransformer(input.open(execution)) {
            @Override
            protected int transform(@Nullable Object[][] rows, int count) {
                int kept = 0;
                for (int i = 0; i < count; i++) {
                    Evaluator.into(key, evaluators, rows[i], execution);
                    if (seen.add(key)) {
                        rows[kept++] = rows[i];
                    }
                }
                return kept;
            }

            @Override
            protected boolean passesLimit() {
                return false;
            }

            @Override
            public void close() {
                super.close();
                memory.releaseAll();
            }
        };
    }
}
