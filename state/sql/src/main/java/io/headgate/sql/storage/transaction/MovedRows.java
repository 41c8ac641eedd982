package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.RowMoves;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** The primary keys that a transaction has changed, and the search for those that others have. */
final class MovedRows {
    /** Beyond this size, a commit records only the tables in which it has moved rows. */
    private static final int MAX_BYTES = 64 << 10;

    private final List<RowMoves.Move> moves = new ArrayList<>();
    private long bytes;

    void add(Bytes from, Bytes to) {
        if (bytes < MAX_BYTES) {
            moves.add(new RowMoves.Move(from, to));
            bytes += from.size() + to.size();
        } else {
            var unrecorded = new RowMoves.Move(StoreKeys.storageOf(from).from(), Bytes.EMPTY);
            if (moves.lastIndexOf(unrecorded) < 0) {
                moves.add(unrecorded);
            }
        }
    }

    boolean isEmpty() {
        return moves.isEmpty();
    }

    Bytes encode() {
        return RowMoves.encode(moves);
    }

    int mark() {
        return moves.size();
    }

    void undoTo(int mark) {
        while (moves.size() > mark) {
            RowMoves.Move last = moves.removeLast();
            bytes -= last.to().isEmpty() ? 0 : last.from().size() + last.to().size();
        }
    }

    /**
     * Returns the key that a row has after the commits between two revisions, which it finds in the history of {@link
     * StoreKeys#MOVED_ROWS}. That is its old key if it was not moved, and empty if another row has replaced it.
     */
    static Bytes follow(StoreReader reader, Bytes key, long since, long through) {
        var commits = new ArrayDeque<Bytes>();
        for (KeyValue stored = reader.read(through, StoreKeys.MOVED_ROWS);
                stored != null && stored.modRevision() > since;
                stored = reader.read(stored.modRevision() - 1, StoreKeys.MOVED_ROWS)) {
            commits.addFirst(stored.value());
        }
        Bytes current = key;
        for (Bytes commit : commits) {
            for (RowMoves.Move move : RowMoves.decode(commit)) {
                if (move.to().isEmpty() && current.startsWith(move.from())) {
                    throw StoreErrors.conflict();
                }
                if (move.to().equals(current)) {
                    return Bytes.EMPTY;
                }
                current = move.from().equals(current) ? move.to() : current;
            }
        }
        return current;
    }
}
