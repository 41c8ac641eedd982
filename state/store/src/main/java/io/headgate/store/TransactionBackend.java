package io.headgate.store;

import java.util.List;

/**
 * The read and commit operations that a store backend provides to a {@link Transaction}. Thread-safe; its methods
 * block.
 */
public interface TransactionBackend {

    /** A revision that contains all that this program has been told of; other programs may be ahead. Asks nobody. */
    long revision();

    /**
     * Keys in order, as they were at a revision.
     *
     * @param limit most keys to give, 0 for all
     * @throws RefusedException if the revision was compacted
     * @throws Unavailable if it could not be read
     */
    List<KeyValue> read(KeyRange range, long revision, long limit);

    /**
     * As {@link #read}, from the last key down: a limit gives the last keys of the range. Unless a backend overrides
     * this, it reads all of them.
     */
    default List<KeyValue> readLast(KeyRange range, long revision, long limit) {
        return last(read(range, revision, 0), limit);
    }

    /** The last of some keys in order, from the last one down; {@code limit} 0 for all. */
    static List<KeyValue> last(List<KeyValue> all, long limit) {
        List<KeyValue> descending = all.reversed();
        return limit == 0 || descending.size() <= limit ? descending : descending.subList(0, (int) limit);
    }

    /**
     * Commits.
     *
     * @throws RefusedException definitely not done
     * @throws Unavailable definitely not done if it says so, otherwise nobody knows
     */
    CommitOutcome commit(Command.Commit commit);
}
