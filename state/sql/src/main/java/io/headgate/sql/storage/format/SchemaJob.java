package io.headgate.sql.storage.format;

import io.headgate.sql.error.SqlException;
import io.headgate.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Work that remains after a change of the catalog, and takes several commits. It is in the store, under the storage id
 * that it concerns, so any node can continue it.
 */
public sealed interface SchemaJob {
    /**
     * The build of an index while others write its table.
     *
     * @param table the table's storage id
     * @param after the key of the last row that is in the index; empty at first
     */
    record Build(int table, Bytes after) implements SchemaJob {}

    /** The removal of rows or index entries that the catalog does not refer to. */
    record Clear(boolean isIndex) implements SchemaJob {}

    /**
     * The copying of a committed overlay into its target.
     *
     * @param after the last key of the overlay's source that has been copied; empty at first
     */
    record Merge(Overlay overlay, Bytes after) implements SchemaJob {}

    default Bytes encode() {
        var out = new EncodingBuffer();
        switch (this) {
            case Build(var table, var after) -> {
                out.int8(1);
                out.int32(table);
                out.bytes(after.toArray());
            }
            case Clear(var isIndex) -> out.int8(isIndex ? 2 : 3);
            case Merge(var overlay, var after) -> {
                out.int8(4);
                overlay.encode(out);
                out.bytes(after.toArray());
            }
        }
        return out.toBytes();
    }

    /** Returns the overlay of an encoded merge, or null for any other job, known or not. */
    static @Nullable Overlay overlayOf(Bytes bytes) {
        return bytes.at(0) == 4 && decode(bytes) instanceof Merge merge ? merge.overlay() : null;
    }

    static SchemaJob decode(Bytes bytes) {
        ByteSource in = new ByteSource().reset(bytes);
        int kind = in.int8();
        return switch (kind) {
            case 1 -> new Build(in.int32(), Bytes.wrap(in.bytes(in.remaining())));
            case 2, 3 -> new Clear(kind == 2);
            case 4 -> new Merge(Overlay.decode(in), Bytes.wrap(in.bytes(in.remaining())));
            default -> throw SqlException.unsupported("a schema job of a later release");
        };
    }
}
