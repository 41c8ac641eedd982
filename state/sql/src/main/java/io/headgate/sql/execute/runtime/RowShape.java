package io.headgate.sql.execute.runtime;

import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The types of the columns of some rows, and what follows from them: size, equality and hash code. Immutable. */
public final class RowShape {
    /** An array's header, and its place in a collection that grows. */
    private static final long ROW_OVERHEAD_BYTES = 32;

    private final List<ValueCodec<Object>> codecs;

    public RowShape(List<DataType> types) {
        codecs = types.stream().map(DataType::codec).toList();
    }

    public int width() {
        return codecs.size();
    }

    public long heapBytes(@Nullable Object[] row) {
        long bytes = ROW_OVERHEAD_BYTES + 4L * row.length;
        for (int i = 0; i < codecs.size(); i++) {
            Object value = row[i];
            bytes += value == null ? 0 : codecs.get(i).heapBytes(value);
        }
        return bytes;
    }

    int hash(@Nullable Object[] row) {
        int hash = 0;
        for (int i = 0; i < codecs.size(); i++) {
            Object value = row[i];
            hash = (hash + (value == null ? 1 : codecs.get(i).hash(value))) * 0x9E3779B9;
            hash ^= hash >>> 15;
        }
        return hash;
    }

    /** Returns whether two rows are not distinct: nulls are equal to each other. */
    public boolean areEqual(@Nullable Object[] left, @Nullable Object[] right) {
        for (int i = 0; i < codecs.size(); i++) {
            Object a = left[i];
            Object b = right[i];
            boolean isEqual = (a != null && b != null) ? codecs.get(i).compare(a, b) == 0 : a == null && b == null;
            if (!isEqual) {
                return false;
            }
        }
        return true;
    }
}
