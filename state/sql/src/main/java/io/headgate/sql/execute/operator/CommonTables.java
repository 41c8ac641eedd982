package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowBuffer;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.RowTransformer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The operators of common table expressions. A slot holds the {@link RowBuffer} of each. */
public final class CommonTables {
    private CommonTables() {}

    /** One compiled common table expression. */
    public record Definition(int slot, Operator operator, RowShape shape, boolean writes) {}

    /** Returns an operator that makes the definitions available, and then has the rows of its input. */
    public static Operator with(List<Definition> definitions, Operator input) {
        return execution -> {
            var memory = new MemoryAccount(execution);
            var readOnly = new ArrayList<RowBuffer>();
            for (Definition definition : definitions) {
                var buffer = new RowBuffer(definition.operator(), definition.shape(), execution, memory);
                execution.setSlot(definition.slot(), buffer);
                if (definition.writes()) {
                    execution.completeLater(buffer);
                } else {
                    readOnly.add(buffer);
                }
            }
            return new RowTransformer(input.open(execution)) {
                @Override
                protected int transform(@Nullable Object[][] rows, int count) {
                    return count;
                }

                @Override
                public void close() {
                    super.close();
                    // A pending write may still read the others.
                    if (readOnly.size() == definitions.size()) {
                        readOnly.forEach(RowBuffer::close);
                        memory.releaseAll();
                    }
                }
            };
        };
    }

    /** Returns a scan of a common table expression or of a working table. */
    public static Operator scan(int slot) {
        return execution -> switch (Objects.requireNonNull(execution.slot(slot))) {
            case RowBuffer buffer -> buffer.read();
            case Object workingTable -> ((Operator) workingTable).open(execution);
        };
    }
}
