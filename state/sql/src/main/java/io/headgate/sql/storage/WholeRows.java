package io.headgate.sql.storage;

import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.format.ColumnDecoder;
import io.headgate.sql.storage.format.EncodedRow;
import io.headgate.store.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes rows with all their columns. Confined to one thread. */
final class WholeRows {
    private final List<ColumnDecoder> decoders;
    private final EncodedRow source;

    WholeRows(TableDefinition table) {
        decoders = table.columns().stream().map(ColumnDecoder::new).toList();
        source = new EncodedRow(table);
    }

    @Nullable
    Object[] decode(Bytes row) {
        return decode(row, false);
    }

    /** Decodes a row, if {@code isForKeys} with the exact times from which its keys in format 1 were made. */
    @Nullable
    Object[] decode(Bytes row, boolean isForKeys) {
        source.reset(row);
        @Nullable Object[] values = new Object[decoders.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = isForKeys
                    ? decoders.get(i).readForKey(source)
                    : decoders.get(i).read(source);
        }
        return values;
    }
}
