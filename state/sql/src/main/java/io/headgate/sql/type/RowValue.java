package io.headgate.sql.type;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value of a row type. Immutable: the array is not changed after construction. */
public final class RowValue {
    private final List<DataType.Field> fields;
    private final @Nullable Object[] values;

    public RowValue(List<DataType.Field> fields, @Nullable Object[] values) {
        this.fields = fields;
        this.values = values;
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
