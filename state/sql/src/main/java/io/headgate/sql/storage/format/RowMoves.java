package io.headgate.sql.storage.format;

import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The changes of primary keys in one commit, as the value of {@link StoreKeys#MOVED_ROWS}. Rows are stored under their
 * primary key, so without this a statement that has waited for a row could not tell a moved one from a deleted one.
 *
 * <p>The value is a sequence of old and new keys, each after a varint with its length.
 */
public final class RowMoves {
    /** A change of a row's key. An empty {@code to} stands for any number of unrecorded moves in the same table. */
    public record Move(Bytes from, Bytes to) {}

    private RowMoves() {}

    public static Bytes encode(List<Move> moves) {
        var out = new EncodingBuffer();
        for (Move move : moves) {
            for (Bytes key : List.of(move.from(), move.to())) {
                out.varint(key.size());
                out.bytes(key.toArray());
            }
        }
        return out.toBytes();
    }

    public static List<Move> decode(Bytes stored) {
        var moves = new ArrayList<Move>();
        for (ByteSource in = new ByteSource().reset(stored); in.remaining() > 0; ) {
            moves.add(new Move(Bytes.wrap(in.bytes((int) in.varint())), Bytes.wrap(in.bytes((int) in.varint()))));
        }
        return moves;
    }
}
