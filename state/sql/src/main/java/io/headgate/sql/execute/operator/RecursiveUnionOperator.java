package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.KeyTable;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowProducer;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.RowSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates the step of a recursive query over the rows of the previous iteration, until there are none. It is lazy, so
 * a {@code LIMIT} ends an endless recursion.
 *
 * @param workingSlot holds an {@link Operator} with the rows of the previous iteration
 */
public record RecursiveUnionOperator(Operator initial, Operator step, int workingSlot, RowShape shape, boolean isAll)
        implements Operator {
    @Override
    public RowSource open(Execution execution) {
        return new Run(execution);
    }

    private final class Run extends RowProducer {
        private final MemoryAccount seenMemory = new MemoryAccount(execution);
        private final KeyTable seen = new KeyTable(shape, seenMemory);
        private MemoryAccount workingMemory = new MemoryAccount(execution);
        private MemoryAccount producedMemory = new MemoryAccount(execution);
        private List<@Nullable Object[]> produced = new ArrayList<>();
        private RowReader reader = new RowReader(initial, execution);

        Run(Execution execution) {
            super(execution);
        }

        @Override
        protected @Nullable Object @Nullable [] next() {
            while (true) {
                execution.checkCancelled();
                @Nullable Object[] row = reader.next();
                if (row == null) {
                    if (produced.isEmpty()) {
                        return null;
                    }
                    iterate();
                } else if (isAll || seen.add(row)) {
                    producedMemory.reserve(shape.heapBytes(row));
                    produced.add(row);
                    return row;
                }
            }
        }

        private void iterate() {
            List<@Nullable Object[]> working = produced;
            execution.setSlot(workingSlot, (Operator) _ -> RowSource.of(working));
            workingMemory.releaseAll();
            workingMemory = producedMemory;
            producedMemory = new MemoryAccount(execution);
            produced = new ArrayList<>();
            reader = new RowReader(step, execution);
        }

        @Override
        public void close() {
            reader.close();
            seenMemory.releaseAll();
            workingMemory.releaseAll();
            producedMemory.releaseAll();
        }
    }
}
