package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.CommitOutcome;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Limits;
import io.headgate.store.Transaction;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The storage that one transaction writes in steps of its own. Confined to the session's thread. */
public final class StagedStorage {

    private static final int STEP_BYTES = Limits.MAX_REQUEST_BYTES / 2;

    /** Well within the time and the number of commits for which the store can check a transaction. */
    private static final long ADVANCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final StorageClaims claims;
    private final Runnable advance;
    private final StoreSnapshot snapshot;
    private final SessionHooks hooks;
    private final Map<Integer, StorageId> storages = new TreeMap<>();

    /** The greatest key that each storage has had. Input in key order needs no reads to check uniqueness. */
    private final Map<Integer, Bytes> greatest = new HashMap<>();

    private final TreeMap<Bytes, @Nullable Bytes> unsent = new TreeMap<>();
    private long unsentBytes;

    private long revision;
    private long advancedAtNanos;

    /** @param advance moves the transaction to the newest revision if it can, because the store forgets old ones */
    StagedStorage(StorageClaims claims, StoreSnapshot snapshot, Runnable advance, SessionHooks hooks) {
        this.advance = advance;
        this.claims = claims;
        this.snapshot = snapshot;
        this.hooks = hooks;
        revision = snapshot.latest().revision();
        advancedAtNanos = claims.nanoTime();
    }

    /** Returns a new, empty storage. */
    public StorageId create(boolean isIndex) {
        StorageId storage = hooks.whileWaiting(() -> StoreErrors.translating(() -> claims.claim(isIndex)));
        storages.put(storage.number(), storage);
        snapshot.dependOn(KeyRange.of(StoreKeys.job(storage.number())), /* isPermanent= */ true);
        return storage;
    }

    boolean contains(int number) {
        return storages.containsKey(number);
    }

    Collection<StorageId> all() {
        return storages.values();
    }

    /** Returns a revision that has all steps so far. */
    long revision() {
        return revision;
    }

    public boolean hasKey(Bytes key) {
        return get(key) != null;
    }

    @Nullable
    Bytes get(Bytes key) {
        Bytes last = greatest.get(StoreKeys.storageNumber(key));
        if (last == null || key.compareTo(last) > 0) {
            return null;
        }
        if (unsent.containsKey(key)) {
            return unsent.get(key);
        }
        KeyValue stored = snapshot.reader().read(revision, key);
        return stored == null ? null : stored.value();
    }

    /** Writes a key, or deletes it if the value is null. Scans see that after {@link #flush}. */
    public void put(Bytes key, @Nullable Bytes value) {
        long size = PendingWrites.size(key, value);
        if (unsent.size() >= snapshot.maxCommitWrites() / 2 || unsentBytes + size > STEP_BYTES) {
            flush();
        }
        unsent.put(key, value);
        unsentBytes += size;
        greatest.merge(StoreKeys.storageNumber(key), key, (a, b) -> a.compareTo(b) > 0 ? a : b);
    }

    public void flush() {
        while (!unsent.isEmpty()) {
            hooks.checkCancelled();
            if (hooks.whileWaiting(() -> StoreErrors.translating(() -> send(unsent)))) {
                unsent.clear();
            }
        }
        unsentBytes = 0;
    }

    /** Commits a step, and returns false if it must be tried again. */
    private boolean send(Map<Bytes, @Nullable Bytes> step) {
        if (claims.nanoTime() - advancedAtNanos >= ADVANCE_NANOS) {
            advance.run();
            advancedAtNanos = claims.nanoTime();
        }
        Transaction transaction = claims.beginStep(
                step.keySet().stream().map(StoreKeys::storageNumber).distinct().toList());
        StoreSnapshot.write(transaction, step);
        // Each step rewrites its claims, so an attempt with an unknown outcome cannot be applied after a later one.
        if (StoreErrors.commit(transaction) instanceof CommitOutcome.Committed(var committed)) {
            revision = committed;
            return true;
        }
        return false;
    }

    void discardUnsent() {
        unsent.clear();
        unsentBytes = 0;
    }

    void release() {
        claims.release(all());
    }
}
