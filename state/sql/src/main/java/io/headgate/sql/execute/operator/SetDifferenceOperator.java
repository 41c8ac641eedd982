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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code INTERSECT} and {@code EXCEPT}: counts the rows of the right input in a hash table, and filters the left. */
public record SetDifferenceOperator(
        Operator left, Operator right, RowShape shape, boolean isIntersection, boolean isAll) implements Operator {
    private static final class Tally {
        private long onRight;
        private long onLeft;
    }

    @Override
    public RowSource open(Execution execution) {
        var memory = new MemoryAccount(execution);
        var table = new KeyTable(shape, memory);
        var tallies = new ArrayList<Tally>();
        Function<@Nullable Object[], Tally> tally = row -> {
            int number = table.intern(row);
            if (number == tallies.size()) {
                tallies.add(new Tally());
            }
            return tallies.get(number);
        };
        RowReader.forEach(right, execution, row -> tally.apply(row).onRight++);
        var reader = new RowReader(left, execution);
        return new RowProducer(execution) {
            @Override
            protected @Nullable Object @Nullable [] next() {
                for (@Nullable Object[] row = reader.next(); row != null; row = reader.next()) {
                    execution.checkCancelled();
                    Tally counts = tally.apply(row);
                    counts.onLeft++;
                    if ((isAll || counts.onLeft == 1) && (counts.onLeft <= counts.onRight) == isIntersection) {
                        return row;
                    }
                }
                return null;
            }

            @Override
            public void close() {
                reader.close();
                memory.releaseAll();
            }
        };
    }
}
