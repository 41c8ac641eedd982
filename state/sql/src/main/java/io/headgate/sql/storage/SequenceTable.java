package io.headgate.sql.storage;

import io.headgate.sql.catalog.ColumnBounds;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A sequence as the table of one row that a query reads. */
public record SequenceTable(SequenceDefinition sequence) implements VirtualTable {
    private static final List<ColumnDefinition> COLUMNS = List.of(
            ColumnDefinition.of(1, "last_value", Types.INT8, ValueCodec.NO_MODIFIER)
                    .withNotNull(true),
            ColumnDefinition.of(2, "log_cnt", Types.INT8, ValueCodec.NO_MODIFIER)
                    .withNotNull(true),
            ColumnDefinition.of(3, "is_called", Types.BOOL, ValueCodec.NO_MODIFIER)
                    .withNotNull(true));

    @Override
    public int oid() {
        return sequence.oid();
    }

    @Override
    public String schema() {
        return sequence.schema();
    }

    @Override
    public String name() {
        return sequence.name();
    }

    @Override
    public List<ColumnDefinition> columns() {
        return COLUMNS;
    }

    @Override
    public Iterator<@Nullable Object[]> rows(FunctionContext context, List<ColumnBounds> bounds) {
        SequencePosition position =
                ((QueryContext) context).transaction().sequences().position(sequence);
        return Collections.<@Nullable Object[]>singleton(new Object[] {position.last(), 0L, position.isCalled()})
                .iterator();
    }
}
