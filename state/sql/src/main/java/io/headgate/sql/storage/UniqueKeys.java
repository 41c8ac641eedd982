package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.storage.format.IndexLayout;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the keys of a table's unique indexes. At {@code READ COMMITTED} a check waits for the transactions that are
 * inserting or removing the key. Confined to the session's thread.
 */
final class UniqueKeys {
    /** The values of an index's columns, and their encoding, which also names their lock. */
    record Key(IndexEntries index, List<@Nullable Object> values, Bytes encoded) {}

    private final QueryContext context;
    private final TableDefinition table;
    private final TransactionKeys keys;
    private final RowLocker locker;
    private final LockRequests requests;

    UniqueKeys(QueryContext context, TableDefinition table) {
        this.context = context;
        this.table = table;
        keys = context.transaction().keys();
        locker = context.transaction().rows();
        requests = context.transaction().requests();
    }

    /** Reserves a key that is about to be written, or throws if a row has it. */
    void claim(Key key) {
        Supplier<SqlException> duplicate =
                () -> ConstraintErrors.duplicateKey(context, table, key.index().index(), key.values());
        if (!key.index().layout().isExact()) {
            checkAtMost(0, key.index().index(), key.values());
        } else if (keys.isUnused(key.encoded()) || becomesUnused(key)) {
            requests.requestNew(table, key.encoded(), duplicate);
        } else {
            throw duplicate.get();
        }
    }

    private boolean becomesUnused(Key key) {
        if (locker.isReadCommitted()) {
            // PostgreSQL would have waited for these locks by now, and their holders may yet free the key.
            requests.acquireRequested();
        }
        return settledOwner(key) == null;
    }

    /** Throws if more than some rows have values, in an index whose entries for them may have different keys. */
    void checkAtMost(int count, IndexDefinition index, List<@Nullable Object> values) {
        var finder = new RowFinder(context, table, index);
        IntConsumer check = most -> {
            if (finder.ids(values, most + 1).size() > most) {
                throw ConstraintErrors.duplicateKey(context, table, index, values);
            }
        };
        if (locker.isReadCommitted()) {
            Runnable _ = locker.lockKeys(table, List.of(new IndexLayout(table, index).prefix(values)));
            List<Bytes> found = finder.ids(values, count + 1);
            if (found.size() > count) {
                locker.awaitWriters(table, found);
            }
        }
        check.accept(count);
        requests.dependOn(table, finder.range(values), () -> check.accept(1));
    }

    /** Returns the key of the row that has one of some unique keys. If there is none, they are locked for an insert. */
    @Nullable
    Bytes findConflict(List<Key> wanted, boolean locksRow) {
        if (!locker.isReadCommitted()) {
            Bytes id = firstOwner(wanted, this::owner);
            if (id == null) {
                // Without this, a concurrent insert would be reported as a duplicate key.
                wanted.forEach(key -> requests.request(table, key.encoded(), RowLockMode.WRITE));
            } else if (locksRow) {
                requests.request(table, id, RowLockMode.WRITE);
            }
            return id;
        }
        while (true) {
            context.checkCancelled();
            Bytes id = firstOwner(wanted, this::settledOwner);
            if (id == null) {
                long revision = keys.revision();
                Runnable unlock =
                        locker.lockKeys(table, wanted.stream().map(Key::encoded).toList());
                if (keys.revision() == revision || firstOwner(wanted, this::owner) == null) {
                    return null;
                }
                unlock.run();
            } else if (!locksRow || locker.lockIfCurrent(table, id, RowLockMode.WRITE)) {
                return id;
            }
        }
    }

    private static @Nullable Bytes firstOwner(List<Key> wanted, Function<Key, @Nullable Bytes> owner) {
        for (Key key : wanted) {
            Bytes id = owner.apply(key);
            if (id != null) {
                return id;
            }
        }
        return null;
    }

    /** Like {@link #owner}, after any transaction that is changing that row has ended. */
    private @Nullable Bytes settledOwner(Key key) {
        Bytes id = owner(key);
        while (id != null && !keys.isWritten(id) && locker.isReadCommitted()) {
            locker.awaitWriters(table, List.of(id));
            Bytes now = owner(key);
            if (Objects.equals(id, now)) {
                break;
            }
            id = now;
        }
        return id;
    }

    /** Returns the key of the row that has a unique key, or null. */
    private @Nullable Bytes owner(Key key) {
        IndexDefinition index = key.index().index();
        if (!key.index().layout().isExact()) {
            return new RowFinder(context, table, index).first(key.values());
        }
        Bytes stored = keys.get(key.encoded(), TransactionKeys.LATEST);
        if (stored == null) {
            return null;
        }
        return index.isPrimary() ? key.encoded() : StorageId.of(table).key(stored.toArray());
    }

    /** Returns whether, in a unique index that is being built, another row's entry is where this one would be. */
    boolean belongsToAnotherRow(IndexEntries.Entry entry) {
        KeyRange range = KeyRange.of(entry.key());
        Predicate<@Nullable Bytes> isOther = stored -> stored != null && !stored.equals(entry.value());
        if (locker.isReadCommitted()) {
            boolean wasOther = isOther.test(locker.committedValue(entry.key()));
            requests.dependOn(table, range, () -> {
                if (isOther.test(locker.committedValue(entry.key())) != wasOther) {
                    throw StoreErrors.conflict();
                }
            });
        } else {
            keys.dependOn(range);
        }
        return isOther.test(keys.get(entry.key(), TransactionKeys.LATEST));
    }
}
