package io.headgate.sql.storage.format;

import io.headgate.sql.catalog.TableDefinition;
import io.headgate.store.Bytes;
import org.jspecify.annotations.Nullable;

/** Finds the values in an encoded row, and skips no further than to the last one that is asked for. Reusable. */
public final class EncodedRow {
    private final ByteSource in = new ByteSource();

    /** The positions of the first {@link #located} values. */
    private final int[] positions;

    private int located;
    private int count;
    private int size;

    public EncodedRow(TableDefinition table) {
        positions = new int[table.nextColumn()];
    }

    public void reset(byte[] array, int offset, int length) {
        begin(in.reset(array, offset, length));
    }

    public void reset(Bytes row) {
        begin(in.reset(row));
    }

    private void begin(ByteSource row) {
        size = row.remaining();
        count = RowCodec.begin(row);
        positions[0] = row.position();
        located = 1;
    }

    /** Returns the bytes of the current row, or 0 before the first. */
    public int size() {
        return size;
    }

    /** Returns the source at a column's value, or null if the row is older than the column. */
    @Nullable
    ByteSource find(int number) {
        if (number > count) {
            return null;
        }
        in.seek(positions[Math.min(number, located) - 1]);
        while (located < number) {
            RowCodec.skip(in);
            positions[located++] = in.position();
        }
        return in;
    }
}
