package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowOrder;
import io.headgate.sql.execute.runtime.RowProducer;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.execute.runtime.Rows;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Appends the results of window functions to rows that arrive sorted. It holds one partition at a time. */
public record WindowOperator(
        Operator input, RowShape shape, RowOrder partitioning, RowOrder order, List<WindowFunction> functions)
        implements Operator {
    @Override
    public RowSource open(Execution execution) {
        return new Run(execution);
    }

    private final class Run extends RowProducer {
        private final MemoryAccount memory = new MemoryAccount(execution);
        private final List<FrameFinder> frames = functions.stream()
                .map(function -> new FrameFinder(function.frame(), order, execution))
                .toList();
        private final RowReader reader = new RowReader(input, execution);
        private final List<WindowRun> runs = new ArrayList<>();
        private WindowPartition partition = new WindowPartition(List.of(), order);

        /** The first row of the next partition. */
        private @Nullable Object @Nullable [] ahead;

        private int next;

        Run(Execution execution) {
            super(execution);
        }

        @Override
        protected @Nullable Object @Nullable [] next() {
            if (next == partition.size() && !readPartition()) {
                return null;
            }
            @Nullable Object[] row = Rows.widen(partition.row(next), runs.size());
            for (int i = 0; i < runs.size(); i++) {
                row[shape.width() + i] = runs.get(i).valueAt(next);
            }
            next++;
            return row;
        }

        private boolean readPartition() {
            releasePartition();
            List<@Nullable Object[]> rows = new ArrayList<>();
            for (ahead = ahead == null ? reader.next() : ahead; ahead != null; ahead = reader.next()) {
                execution.checkCancelled();
                if (!rows.isEmpty() && partitioning.compare(rows.getFirst(), ahead) != 0) {
                    break;
                }
                memory.reserve(shape.heapBytes(ahead));
                rows.add(ahead);
            }
            partition = new WindowPartition(rows, order);
            next = 0;
            for (int i = 0; i < functions.size(); i++) {
                runs.add(WindowRun.start(functions.get(i), partition, frames.get(i), execution));
            }
            return !rows.isEmpty();
        }

        private void releasePartition() {
            runs.forEach(WindowRun::close);
            runs.clear();
            memory.releaseAll();
        }

        @Override
        public void close() {
            reader.close();
            releasePartition();
        }
    }
}
