package io.headgate.sql;

import io.headgate.store.Bytes;
import io.headgate.store.CommitOutcome;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Limits;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the statements of one session read and change: a transaction of the store, and on top of it what was written
 * since, which can be taken back step by step. Confined to the session's thread.
 */
final class Workspace {
    /** Bytes of keys and values that one commit can hold, less what its head and its reads may take. */
    static final int MAX_CHANGED_BYTES = Limits.MAX_REQUEST_BYTES;

    /** Bytes that are kept to go back to savepoints: one row may be changed again and again. */
    private static final long MAX_UNDO_BYTES = 32L * MAX_CHANGED_BYTES;

    private final @Nullable Store store;

    /** Null between transactions, and while a past revision is read. */
    private @Nullable Transaction transaction;

    /** The revision that is read; 0 between transactions, and while the store does not answer. */
    private long revision;

    /** Why the store did not answer when a transaction was to begin; null if it did, or was not asked. */
    private @Nullable Unavailable silence;

    /** What was written, null for what was deleted. */
    private final TreeMap<Bytes, @Nullable Bytes> changes = new TreeMap<>();

    /** Rows that {@code FOR UPDATE} has read, with their stored values. {@link #commit} writes them back. */
    private final TreeMap<Bytes, Bytes> locked = new TreeMap<>();

    /** Whether the running statement adds the rows that it locks to {@link #locked}. */
    private boolean isLocking;

    private final ArrayList<Undo> undo = new ArrayList<>();
    private long changedBytes;
    private long undoBytes;

    /** How a key stood before a change. */
    private record Undo(
            Bytes key, boolean wasChanged, @Nullable Bytes value) {}

    private final Watch watch;

    /** Whether a statement runs that looks at each row once, and changes and locks none. */
    private boolean isReading;

    /** Refuses a change that the session must not make, however the statement came by it. */
    private final Runnable checkMayChange;

    private final Meters meters = new Meters();
    private final GatheredIndex.Gathered gathered = new GatheredIndex.Gathered();

    Workspace(@Nullable Store store, Watch watch, Runnable checkMayChange) {
        this.store = store;
        this.watch = watch;
        this.checkMayChange = checkMayChange;
    }

    boolean isReading() {
        return isReading;
    }

    void setReading(boolean now) {
        isReading = now;
    }

    void setLocking(boolean now) {
        isLocking = now;
    }

    Watch watch() {
        return watch;
    }

    GatheredIndex.Gathered gathered() {
        return gathered;
    }

    Meters meters() {
        return meters;
    }

    /** What the open transaction reads, without its changes; others may change it, and the transaction commits. */
    Workspace unchecked() {
        var same = new Workspace(store, watch, checkMayChange);
        same.beginAt(revision);
        return same;
    }

    boolean hasStore() {
        return store != null;
    }

    boolean isOpen() {
        return revision != 0;
    }

    /** The revision that is read. */
    long revision() {
        return revision;
    }

    boolean isChanged() {
        return !changes.isEmpty();
    }

    /** Begins a transaction, after all that anyone was told is committed. */
    void begin(IsolationLevel level) {
        silence = null;
        Store store = store();
        if (level != IsolationLevel.STRICT) {
            // Such a transaction begins at what this member has applied; a read makes sure that it is everything.
            store.get(Keys.CATALOG);
        }
        transaction = store.begin(level);
        revision = transaction.startedAt();
    }

    /** Goes on without the store: whatever needs it fails, and what the program itself knows can be asked. */
    void goWithout(Unavailable why) {
        silence = why;
    }

    @Nullable
    Unavailable silence() {
        return silence;
    }

    /** Begins to read the store as it was. */
    void beginAt(long pastRevision) {
        revision = pastRevision;
    }

    private Store store() {
        if (store == null) {
            throw new SqlRefused(SqlState.NOT_SUPPORTED, "this node has no store, so it has no tables of your own");
        }
        if (silence != null) {
            throw StoreRefusals.of(silence);
        }
        return store;
    }

    /** Keys in order as the store has them, without the changes made here. */
    List<KeyValue> held(KeyRange range, int limit) {
        Transaction open = transaction;
        if (open != null) {
            return current(() -> open.range(range, limit));
        }
        return store().rangeAt(revision, range, limit);
    }

    /** The same from the last key down. */
    List<KeyValue> heldLast(KeyRange range, int limit) {
        Transaction open = transaction;
        if (open != null) {
            return current(() -> open.last(range, limit));
        }
        return store().lastAt(revision, range, limit);
    }

    /** Reads for an open transaction: what is forgotten meanwhile a new one need not read. */
    private static <T> T current(Supplier<T> read) {
        try {
            return read.get();
        } catch (RefusedException refused) {
            throw refused.refusal() instanceof Refusal.Compacted ? StoreRefusals.tooOld() : refused;
        }
    }

    /** A value, with the changes made here. */
    @Nullable
    Bytes get(Bytes key) {
        if (changes.containsKey(key)) {
            return changes.get(key);
        }
        List<KeyValue> held = held(KeyRange.of(key), 0);
        return held.isEmpty() ? null : held.getFirst().value();
    }

    /** Whether a key is there, for who writes it anyway: the transaction depends on that, not on this look. */
    boolean has(Bytes key) {
        return changes.containsKey(key)
                ? changes.get(key) != null
                : !current(() -> store().rangeAt(revision, KeyRange.of(key), 0)).isEmpty();
    }

    /** Reads a key, and has it checked at every level as if it were written. */
    @Nullable
    Bytes getForUpdate(Bytes key) {
        Transaction open = transaction;
        if (open == null) {
            return get(key);
        }
        Bytes held = current(() -> open.getForUpdate(key)).map(KeyValue::value).orElse(null);
        return changes.containsKey(key) ? changes.get(key) : held;
    }

    /** Makes the commit fail if another transaction changes the row first, or commits a lock on it first. */
    void lock(Bytes key) {
        Bytes value = getForUpdate(key);
        if (isLocking && value != null && !changes.containsKey(key)) {
            locked.put(key, value);
        }
    }

    /** Has a range checked at every level, keys that are not there included. */
    void dependOn(KeyRange range) {
        if (transaction != null) {
            transaction.dependOn(range);
        }
    }

    Scan scan(KeyRange range) {
        return Scan.up(this, range);
    }

    /** From the last key down. */
    Scan scanDown(KeyRange range) {
        return Scan.down(this, range);
    }

    /** The next change in a range behind a key; null if there is none. */
    Map.@Nullable Entry<Bytes, @Nullable Bytes> changeAfter(@Nullable Bytes key, KeyRange range) {
        if (changes.isEmpty()) {
            return null;
        }
        var next = key == null ? changes.ceilingEntry(range.from()) : changes.higherEntry(key);
        return next == null || !range.contains(next.getKey()) ? null : next;
    }

    /** The next change in a range before a key, or before its end; null if there is none. */
    Map.@Nullable Entry<Bytes, @Nullable Bytes> changeBefore(@Nullable Bytes key, KeyRange range) {
        if (changes.isEmpty()) {
            return null;
        }
        Bytes end = key == null ? range.to() : key;
        var next = end == null ? changes.lastEntry() : changes.lowerEntry(end);
        return next == null || !range.contains(next.getKey()) ? null : next;
    }

    void put(Bytes key, Bytes value) {
        change(key, value);
    }

    void delete(Bytes key) {
        change(key, null);
    }

    private void change(Bytes key, @Nullable Bytes value) {
        checkMayChange.run();
        if (transaction == null) {
            Store _ = store();
            throw new SqlRefused(SqlState.READ_ONLY, "the past cannot be changed (headgate.revision is set)");
        }
        boolean wasChanged = changes.containsKey(key);
        Bytes before = changes.put(key, value);
        undo.add(new Undo(key, wasChanged, before));
        undoBytes += size(key, before);
        changedBytes += size(key, value) - (wasChanged ? size(key, before) : 0);
        if (changes.size() > Limits.MAX_COMMIT_WRITES || changedBytes > MAX_CHANGED_BYTES) {
            throw tooLarge();
        }
        if (undoBytes > MAX_UNDO_BYTES) {
            throw new SqlRefused(
                    SqlState.PROGRAM_LIMIT,
                    "too much was changed since a savepoint: more than " + MAX_UNDO_BYTES + " bytes",
                    0,
                    "RELEASE savepoints that are not needed.");
        }
    }

    private static long size(Bytes key, @Nullable Bytes value) {
        return 16L + key.size() + (value == null ? 0 : value.size());
    }

    private static SqlRefused tooLarge() {
        return new SqlRefused(
                SqlState.PROGRAM_LIMIT,
                "the transaction changes more than one commit can hold: " + Limits.MAX_COMMIT_WRITES
                        + " rows and entries of indexes, or " + MAX_CHANGED_BYTES + " bytes",
                0,
                "Change fewer rows at a time.");
    }

    /** A place that {@link #undoTo} can go back to. */
    int mark() {
        return undo.size();
    }

    /** Takes back what was changed since, the newest first. */
    void undoTo(int mark) {
        while (undo.size() > mark) {
            Undo last = undo.removeLast();
            undoBytes -= size(last.key(), last.value());
            Bytes value = changes.get(last.key());
            changedBytes -= size(last.key(), value);
            if (last.wasChanged()) {
                changes.put(last.key(), last.value());
                changedBytes += size(last.key(), last.value());
            } else {
                changes.remove(last.key());
            }
        }
    }

    /** Nobody will go back to any place up to here. */
    void forgetMarks() {
        undo.clear();
        undoBytes = 0;
    }

    /** Gives up the transaction. */
    void rollback() {
        changes.clear();
        locked.clear();
        forgetMarks();
        changedBytes = 0;
        transaction = null;
        revision = 0;
        silence = null;
    }

    /**
     * Commits, and ends the transaction in any case.
     *
     * @throws SqlRefused {@link SqlState#SERIALIZATION_FAILURE} if others were in the way, {@link
     *     SqlState#COMMIT_UNKNOWN} if nobody knows
     */
    void commit() {
        Transaction ending = transaction;
        try {
            if (ending != null && !(changes.isEmpty() && locked.isEmpty())) {
                writeLocks(ending);
                for (var change : changes.entrySet()) {
                    Bytes value = change.getValue();
                    if (value == null) {
                        ending.delete(change.getKey());
                    } else {
                        ending.put(change.getKey(), value);
                    }
                }
                StoreRefusals.check(commit(ending));
            }
        } catch (RefusedException refused) {
            throw StoreRefusals.of(refused);
        } catch (Unavailable unavailable) {
            throw StoreRefusals.of(unavailable);
        } finally {
            rollback();
        }
    }

    /**
     * Writes locked rows back unchanged, because the store detects conflicts only with writes. If they would take up
     * too much of the commit, the catalog is written back instead: every transaction depends on it.
     */
    private void writeLocks(Transaction ending) {
        locked.keySet().removeIf(changes::containsKey);
        if (locked.isEmpty()) {
            return;
        }
        long bytes = changedBytes;
        for (var row : locked.entrySet()) {
            bytes += size(row.getKey(), row.getValue());
        }
        if (bytes <= MAX_CHANGED_BYTES / 2 && changes.size() + locked.size() <= Limits.MAX_COMMIT_WRITES) {
            locked.forEach(ending::put);
        } else {
            ending.put(Keys.CATALOG, Objects.requireNonNull(get(Keys.CATALOG)));
        }
    }

    /** Sends a commit whose outcome is unknown again, under its id: it is applied once at most. */
    private static CommitOutcome commit(Transaction ending) {
        CommitOutcome outcome = ending.commit();
        for (int attempt = 1;
                attempt < SqlLimits.COMMIT_ATTEMPTS && outcome instanceof CommitOutcome.Unknown;
                attempt++) {
            outcome = ending.commit();
        }
        return outcome;
    }
}
