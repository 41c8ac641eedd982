package io.headgate.sql.type;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value of a row type. Immutable: the array is not changed after construction. */
public final class RowValue {
    private final List<DataType.Field> fields;
    private final @Nullable Object[] values;

    /** The levels of rows within this one. A recursive query can nest rows without end, and codecs recurse. */
    private final int depth;

    public RowValue(List<DataType.Field> fields, @Nullable Object[] values) {
        this.fields = fields;
        this.values = values;
        int deepest = 0;
        for (int i = 0; i < values.length; i++) {
            if (values[i] instanceof ArrayValue array
                    && fields.get(i).type().element().isRow()) {
                deepest = Math.max(
                        deepest,
                        array.elements().stream()
                                .mapToInt(RowValue::levels)
                                .max()
                                .orElse(0));
            } else {
                deepest = Math.max(deepest, levels(values[i]));
            }
        }
        depth = deepest;
        if (depth > SqlLimits.MAX_DEPTH) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "rows are nested more than " + SqlLimits.MAX_DEPTH + " levels deep");
        }
    }

    private static int levels(@Nullable Object value) {
        return value instanceof RowValue row ? row.depth + 1 : 0;
    }

    public List<DataType.Field> fields() {
        return fields;
    }

    public int size() {
        return values.length;
    }

    public @Nullable Object get(int index) {
        return values[index];
    }
}
