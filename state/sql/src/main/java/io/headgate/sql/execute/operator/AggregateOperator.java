package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.KeyTable;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowProducer;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.execute.runtime.Rows;
import io.headgate.sql.function.Accumulator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Hash aggregation, for all grouping sets in one pass. A result row has the keys, the results of the functions, and the
 * index of its grouping set.
 *
 * @param groupingSets the positions of the keys of each set
 */
public record AggregateOperator(
        Operator input,
        List<Evaluator> keys,
        RowShape keyShape,
        List<List<Integer>> groupingSets,
        List<AggregateFunction> functions)
        implements Operator {
    @Override
    public RowSource open(Execution execution) {
        return new Run(execution);
    }

    private final class Run extends RowProducer {
        private final MemoryAccount memory = new MemoryAccount(execution);
        private final Evaluator[] keyEvaluators = keys.toArray(Evaluator[]::new);
        private final AggregateFunction[] calls = functions.toArray(AggregateFunction[]::new);
        private final @Nullable Object[] key = new Object[keyEvaluators.length];
        private final @Nullable Object[][] inputs = new Object[calls.length][];
        private final Groups[] sets = groupingSets.stream().map(Groups::new).toArray(Groups[]::new);
        private final Accumulator[][] current = new Accumulator[sets.length][];
        private boolean isRead;
        private int nextSet;
        private int nextGroup;

        Run(Execution execution) {
            super(execution);
            for (int i = 0; i < calls.length; i++) {
                inputs[i] = calls[i].newInputs();
            }
        }

        /** The groups of one grouping set. */
        private final class Groups {
            private final int[] positions;
            private final KeyTable table = new KeyTable(keyShape, memory);
            private final List<Accumulator[]> states = new ArrayList<>();

            /** The values of this set's keys, and nulls for the others. */
            private final @Nullable Object[] masked = new Object[key.length];

            Groups(List<Integer> positions) {
                this.positions = positions.stream().mapToInt(Integer::intValue).toArray();
                if (positions.isEmpty()) {
                    Accumulator[] _ = lookUp();
                }
            }

            Accumulator[] ofCurrentKey() {
                return positions.length == 0 ? states.getFirst() : lookUp();
            }

            private Accumulator[] lookUp() {
                for (int position : positions) {
                    masked[position] = key[position];
                }
                int number = table.intern(masked);
                if (number == states.size()) {
                    var state = new Accumulator[calls.length];
                    Arrays.setAll(state, i -> calls[i].start(table.key(number), execution, memory));
                    states.add(state);
                }
                return states.get(number);
            }
        }

        private void add(@Nullable Object[] row) {
            Evaluator.into(key, keyEvaluators, row, execution);
            for (int set = 0; set < sets.length; set++) {
                current[set] = sets[set].ofCurrentKey();
            }
            for (int i = 0; i < calls.length; i++) {
                if (calls[i].evaluate(inputs[i], row, execution)) {
                    for (Accumulator[] state : current) {
                        state[i].add(inputs[i]);
                    }
                }
            }
        }

        @Override
        protected @Nullable Object @Nullable [] next() {
            if (!isRead) {
                isRead = true;
                RowReader.forEach(input, execution, this::add);
            }
            while (nextSet < sets.length && nextGroup == sets[nextSet].states.size()) {
                nextSet++;
                nextGroup = 0;
            }
            if (nextSet == sets.length) {
                return null;
            }
            @Nullable Object[] row = Rows.widen(sets[nextSet].table.key(nextGroup), calls.length + 1);
            Accumulator[] state = sets[nextSet].states.get(nextGroup++);
            for (int i = 0; i < calls.length; i++) {
                row[key.length + i] = state[i].result();
            }
            row[row.length - 1] = nextSet;
            return row;
        }

        @Override
        public void close() {
            memory.releaseAll();
        }
    }
}
