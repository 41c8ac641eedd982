package io.headgate.sql.storage.transaction;

import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.SchemaJob;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Takes, renews and settles the claims on staged storage, as the package's manual describes. Thread-safe. */
public final class StorageClaims {
    /** The first staged storage id: far above those of the catalog's counter, and still small enough for an oid. */
    private static final int FIRST_ID = 1 << 27;

    private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Store store;
    private final LongSupplier nanoTime;
    private final Runnable wakeMaintenance;
    private final Consumer<String> log;

    /** The storage ids of this node's open transactions. */
    private final Set<Integer> held = ConcurrentHashMap.newKeySet();

    /** The storage ids of this node's ended transactions. */
    private final Set<Integer> released = ConcurrentHashMap.newKeySet();

    /** Confined to the thread that calls {@link #maintain}. */
    private Map<Bytes, Sighting> sightings = Map.of();

    /** The time at which a version of a claim was first seen. */
    private record Sighting(long modRevision, long nanos) {}

    public StorageClaims(Store store, LongSupplier nanoTime, Runnable wakeMaintenance, Consumer<String> log) {
        this.store = store;
        this.nanoTime = nanoTime;
        this.wakeMaintenance = wakeMaintenance;
        this.log = log;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    StorageId claim(boolean isIndex) {
        int number = store.run(IsolationLevel.STRICT, transaction -> {
            int next = transaction
                    .get(StoreKeys.NEXT_STAGED_ID)
                    .map(stored -> Integer.parseInt(stored.value().text()))
                    .orElse(FIRST_ID);
            transaction.put(StoreKeys.NEXT_STAGED_ID, Bytes.of(Integer.toString(next + 1)));
            transaction.put(StoreKeys.claim(next), Bytes.of(isIndex ? "i" : "t"));
            return next;
        });
        held.add(number);
        wakeMaintenance.run();
        return new StorageId(isIndex, number);
    }

    /** Begins a transaction that renews claims, and fails if one of them has been settled. */
    Transaction beginStep(List<Integer> numbers) {
        Transaction transaction = store.begin(IsolationLevel.STRICT);
        for (int number : numbers) {
            KeyValue claim = transaction.get(StoreKeys.claim(number)).orElseThrow(StoreErrors::tooOld);
            transaction.put(claim.key(), claim.value());
        }
        return transaction;
    }

    void release(Collection<StorageId> storages) {
        for (StorageId storage : storages) {
            released.add(storage.number());
            held.remove(storage.number());
        }
        wakeMaintenance.run();
    }

    /** Renews this node's claims, and settles released and expired ones. Returns whether any remain. */
    public boolean maintain() {
        var remaining = new HashMap<Bytes, Sighting>();
        Set<Integer> ended = Set.copyOf(released);
        for (KeyValue claim : store.range(StoreKeys.CLAIMS, 0)) {
            int number = StoreKeys.storageNumber(claim.key());
            Sighting sighting = sightings.get(claim.key());
            if (sighting == null || sighting.modRevision() != claim.modRevision()) {
                sighting = new Sighting(claim.modRevision(), nanoTime.getAsLong());
            }
            long age = nanoTime.getAsLong() - sighting.nanos();
            if (ended.contains(number) || (age >= EXPIRY_NANOS && !held.contains(number))) {
                if (settle(claim.key()) && !ended.contains(number)) {
                    log.accept("removing the " + (isIndex(claim) ? "index entries" : "rows")
                            + " of an abandoned bulk load or schema change");
                }
                continue;
            }
            if (age >= RENEWAL_NANOS && held.contains(number)) {
                renew(claim.key());
            }
            remaining.put(claim.key(), sighting);
        }
        released.removeAll(ended);
        sightings = remaining;
        return !remaining.isEmpty();
    }

    private void renew(Bytes key) {
        store.run(IsolationLevel.STRICT, transaction -> {
            transaction.get(key).ifPresent(claim -> transaction.put(key, claim.value()));
            return true;
        });
    }

    /** Deletes a claim, and returns whether that left its storage to be cleared. */
    private boolean settle(Bytes key) {
        return store.run(IsolationLevel.STRICT, transaction -> {
            KeyValue claim = transaction.get(key).orElse(null);
            if (claim == null) {
                return false;
            }
            var storage = new StorageId(isIndex(claim), StoreKeys.storageNumber(key));
            boolean isInUse = transaction.get(StoreKeys.CATALOG).stream()
                    .flatMap(catalog -> CatalogCodec.decode(catalog.value()).all(TableDefinition.class).stream())
                    .anyMatch(table -> StorageId.allOf(table).contains(storage));
            // The job of a committed overlay clears it after the merge.
            isInUse |= transaction.get(StoreKeys.job(storage.number())).isPresent();
            if (!isInUse) {
                transaction.put(StoreKeys.job(storage.number()), new SchemaJob.Clear(storage.isIndex()).encode());
            }
            transaction.delete(key);
            return !isInUse;
        });
    }

    private static boolean isIndex(KeyValue claim) {
        return claim.value().text().equals("i");
    }
}
