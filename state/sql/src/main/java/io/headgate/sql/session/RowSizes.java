package io.headgate.sql.session;

import io.headgate.sql.type.DataType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that buffered rows occupy. */
final class RowSizes {
    private static final int ROW_BYTES = 24;
    private static final int REFERENCE_BYTES = 4;

    private RowSizes() {}

    static long value(DataType type, @Nullable Object value) {
        return REFERENCE_BYTES + (value == null ? 0 : type.codec().heapBytes(value));
    }

    static long row(List<DataType.Field> columns, @Nullable Object[] row) {
        long bytes = ROW_BYTES;
        for (int i = 0; i < columns.size(); i++) {
            bytes += value(columns.get(i).type(), row[i]);
        }
        return bytes;
    }
}
