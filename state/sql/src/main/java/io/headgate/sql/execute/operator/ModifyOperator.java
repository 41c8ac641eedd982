package io.headgate.sql.execute.operator;

import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowProducer;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowSource;
import io.headgate.sql.execute.runtime.Rows;
import io.headgate.sql.storage.TableWriter;
import org.jspecify.annotations.Nullable;

/**
 * Changes a table once for each input row, and appends the stored row to it. Its input reads the statement's snapshot,
 * and so never sees these changes.
 *
 * @param isCounted whether its rows are those of the command tag
 */
public record ModifyOperator(Operator input, TableDefinition table, RowWrite write, boolean isCounted)
        implements Operator {
    @Override
    public RowSource open(Execution execution) {
        TableWriter writer = TableWriter.open(execution.query(), table);
        var reader = new RowReader(input, execution);
        return new RowProducer(execution) {
            @Override
            protected @Nullable Object @Nullable [] next() {
                for (@Nullable Object[] row = reader.next(); row != null; row = reader.next()) {
                    execution.checkCancelled();
                    @Nullable Object[] stored = write.apply(row, writer, execution);
                    if (stored != null) {
                        if (isCounted) {
                            execution.countAffectedRow();
                        }
                        return Rows.concat(row, stored);
                    }
                }
                writer.close();
                return null;
            }
        };
    }
}
