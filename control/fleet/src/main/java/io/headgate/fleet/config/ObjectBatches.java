package io.headgate.fleet.config;

import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.util.HashMap;
import java.util.Map;

/**
 * Writes configuration objects to the store ahead of their revision when they do not fit into one transaction. Each
 * batch has a marker key from its first write until its revision deletes the marker, so the batches of a writer that
 * never finished can be found. Thread-safe; blocks.
 */
final class ObjectBatches {
    private final Store store;
    private final RevisionLimits limits;

    ObjectBatches(Store store, RevisionLimits limits) {
        this.store = store;
        this.limits = limits;
    }

    /** Writes a batch, and fills each transaction up to etcd's limits. */
    void write(String batch, Map<Bytes, Bytes> values) {
        store.put(ConfigStoreKeys.begun(batch), Bytes.EMPTY);
        Map<Bytes, Bytes> portion = new HashMap<>();
        int bytes = 0;
        for (var entry : values.entrySet()) {
            int size = entry.getValue().size();
            if (portion.size() == limits.writes()
                    || (bytes + size > RevisionLimits.MAX_VALUE_BYTES && !portion.isEmpty())) {
                writeAtOnce(portion);
                portion.clear();
                bytes = 0;
            }
            portion.put(entry.getKey(), entry.getValue());
            bytes += size;
        }
        writeAtOnce(portion);
    }

    private void writeAtOnce(Map<Bytes, Bytes> values) {
        store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            values.forEach(transaction::put);
            return values.size();
        });
    }

    /** Deletes a batch and its marker. No revision may ever reference it, and its writer must have stopped. */
    void discard(String batch) {
        clear(batch);
        store.delete(KeyRange.of(ConfigStoreKeys.begun(batch)));
    }

    private void clear(String batch) {
        store.delete(ConfigStoreKeys.objects(batch));
        store.delete(ConfigStoreKeys.objects(ConfigStoreKeys.fileBatch(batch)));
        store.delete(ConfigStoreKeys.lists(batch));
    }

    /**
     * Deletes the batches whose revision number another commit has taken.
     *
     * @param newest the newest revision's number
     */
    void discardAbandoned(long newest) {
        for (KeyValue begun : store.range(ConfigStoreKeys.BEGUN, 0)) {
            String batch = ConfigStoreKeys.batchBegun(begun.key());
            long number = ConfigStoreKeys.number(batch, "-");
            if (number <= newest - limits.kept()) {
                discard(batch);
            } else if (number <= newest) {
                // The losing writer may still be writing, so the marker stays for another pass.
                clear(batch);
            }
        }
    }
}
