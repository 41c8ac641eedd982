package io.headgate.store;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The blocking client API of the transactional key-value store, intended for virtual threads. Thread-safe.
 *
 * <p>What was refused is a {@link RefusedException}, what could not be done {@link Unavailable}, which says whether it
 * surely was not. A thread that is interrupted while it waits gets {@code Unavailable} and keeps its interrupt flag.
 */
public interface Store extends AutoCloseable {

    /** Begins a transaction; at {@link IsolationLevel#STRICT} after all that anyone was told of before this call. */
    Transaction begin(IsolationLevel level);

    /**
     * Runs a transaction until it commits: what the function read has changed, so it is run anew, after a jittered wait
     * that grows. An outcome nobody knows is asked for under the same id.
     *
     * @param body reads and writes, and nothing else, as it may run several times; must not commit
     * @return what the function returned in the run that committed
     * @throws AbortedException definitely not done: others were in the way at every attempt
     * @throws Unavailable if it was not known in the end whether it committed, or was surely not done
     */
    <T> T run(IsolationLevel level, Function<Transaction, T> body);

    /** Reads a key, after all that anyone was told of before. */
    Optional<KeyValue> get(Bytes key);

    /** Reads keys in order, after all that anyone was told of before; {@code limit} 0 for all. */
    List<KeyValue> range(KeyRange range, int limit);

    /** As {@link #rangeAt}, of one key. */
    default Optional<KeyValue> getAt(long revision, Bytes key) {
        return rangeAt(revision, KeyRange.of(key), 0).stream().findFirst();
    }

    /**
     * Reads keys in order, as they were at a revision. The answer is the same whenever this is asked, so that several
     * reads fit together; and a member that has the revision answers without a majority.
     *
     * @param revision {@code 1..}, such as {@link Transaction#startedAt} or {@link KeyValue#modRevision} gave it
     * @param limit most keys to give, 0 for all
     * @throws RefusedException with {@link Refusal.Compacted} if the revision is forgotten, and with {@link
     *     Refusal.FutureRevision} if the store has not come so far
     */
    List<KeyValue> rangeAt(long revision, KeyRange range, int limit);

    /**
     * As {@link #rangeAt}, from the last key down: a limit gives the last keys of the range. Unless a store overrides
     * this, it reads all of them.
     */
    default List<KeyValue> lastAt(long revision, KeyRange range, int limit) {
        return TransactionBackend.last(rangeAt(revision, range, 0), limit);
    }

    /**
     * Like {@link #rangeAt} or {@link #lastAt}, but replaces the contents of a batch with the keys and values. It may
     * stop before the limit if they are large; {@link KeyValueBatch#isComplete} tells whether to continue.
     *
     * @param limit the most keys to read, 1 or more
     */
    default void readAt(long revision, KeyRange range, int limit, boolean isDescending, KeyValueBatch batch) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit: " + limit + " (expected: 1 or more)");
        }
        batch.set(isDescending ? lastAt(revision, range, limit) : rangeAt(revision, range, limit), limit);
    }

    /** Like {@link #getAt}, but returns only the key's {@link KeyValue#modRevision}, or 0 if it was absent. */
    default long modRevisionAt(long revision, Bytes key) {
        return getAt(revision, key).map(KeyValue::modRevision).orElse(0L);
    }

    /**
     * Checks that no key in the ranges was put or deleted after {@code since}, up to some revision that is at least
     * {@code through}.
     *
     * @return false if one was, or if {@code since} is compacted; empty if this store cannot tell without a commit
     * @throws RefusedException with {@link Refusal.FutureRevision} if the store has not reached {@code through}
     */
    default Optional<Boolean> isUnchanged(List<KeyRange> ranges, long since, long through) {
        return Optional.empty();
    }

    /**
     * Calls the lock table of the store's leader. Locks can be lost at any time, and do not restrict reads or writes.
     * Not a stable API.
     */
    default LockReply lock(LockCall call) {
        return new LockReply.Unsupported();
    }

    /** Writes a key, once. Returns the revision. */
    default long put(Bytes key, Bytes value) {
        return put(key, value, 0);
    }

    /** Writes a key that goes with a lease, 0 for none, once. Returns the revision. */
    long put(Bytes key, Bytes value, long lease);

    /** Deletes the keys of a range. Returns how many there were. */
    long delete(KeyRange range);

    /** Returns the most keys that one commit can write. */
    default int maxCommitWrites() {
        return Limits.MAX_COMMIT_WRITES;
    }

    /** Follows changes. */
    Subscription watch(WatchRequest request);

    /** Makes a lease and keeps it alive until it is closed. */
    LeaseHold lease(Duration ttl);

    /** Forgets all versions that were superseded at a revision or before. */
    void compact(long revision);

    /** Ends what this has begun: subscriptions and leases are closed. */
    @Override
    void close();
}
