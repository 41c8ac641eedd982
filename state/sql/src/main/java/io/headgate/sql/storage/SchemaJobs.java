package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.SchemaJob;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Limits;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link SchemaJob}s. A step is one transaction that also records its progress, so two nodes at the same job
 * conflict and do no harm. Thread-safe.
 */
final class SchemaJobs {
    /** The keys of a step: a commit holds more, but each should be short. */
    private static final int STEP = 2_000;

    /** On etcd, a row of a unique index takes two of a commit's comparisons, and the job itself some more. */
    private static final int OPERATIONS_PER_ROW = 3;

    private static final int SHORTEST_STEP = 16;

    /** The bytes that a step reads, which are about as many as it writes. */
    private static final int STEP_BYTES = Limits.MAX_REQUEST_BYTES / 4;

    /** The keys that are read at once, before their bytes are counted. */
    private static final int READ = 50;

    private final Store store;

    /** The keys of one step. */
    private record Batch(List<KeyValue> keys, boolean isLast) {}

    /** The result of a step, with the last key that it cleared and the number of keys that it merged. */
    private record Progress(boolean isDone, boolean needsSession, Bytes cleared, int merged) {
        static final Progress DONE = new Progress(true, false, Bytes.EMPTY, 0);
        static final Progress MORE = new Progress(false, false, Bytes.EMPTY, 0);
        static final Progress NEEDS_SESSION = new Progress(false, true, Bytes.EMPTY, 0);
    }

    /** Receives the events of a job on the thread that runs it. */
    interface StepListener {
        /** May throw to stop the job. */
        void beforeStep();

        /** Precedes another attempt of a step, usually because another transaction has changed what it read. */
        default void beforeRetry() {}

        default void afterStep(int mergedKeys) {}
    }

    /** An index that is being built, in the catalog that a step has read. */
    private record Target(StoredCatalog catalog, int format, TableDefinition table, IndexDefinition index) {
        void write(Transaction transaction, TableDefinition changed) {
            transaction.put(StoreKeys.CATALOG, CatalogCodec.encode(catalog.with(changed), format));
        }
    }

    SchemaJobs(Store store) {
        this.store = store;
    }

    List<KeyValue> all() {
        return store.range(StoreKeys.JOBS, 0);
    }

    /** Returns the overlays that have not been merged at a revision, by the storage id of their target. */
    Map<Integer, Overlay> overlaysAt(long revision) {
        var overlays = new TreeMap<Integer, Overlay>();
        for (KeyValue job : store.rangeAt(revision, StoreKeys.JOBS, 0)) {
            Overlay overlay = SchemaJob.overlayOf(job.value());
            if (overlay != null) {
                overlays.put(overlay.target().number(), overlay);
            }
        }
        return Collections.unmodifiableMap(overlays);
    }

    /** Copies an overlay into its target, and leaves its removal to {@link StorageMaintenance}. */
    void merge(Overlay overlay, StepListener listener) {
        run(StoreKeys.job(overlay.source().number()), null, /* clears= */ false, listener);
    }

    /**
     * Runs all steps of a job, with fewer keys after a conflict. Returns false for an index with expressions, unless
     * its session passes their compiled form.
     *
     * @throws SqlException if a row cannot be indexed, which only a session is told; the index is dropped anyway
     */
    boolean finish(Bytes job, @Nullable IndexEntries compiled, StepListener listener) {
        // A session does not wait for the removal of an index that another node gave up.
        return run(job, compiled, /* clears= */ compiled == null, listener);
    }

    private boolean run(Bytes job, @Nullable IndexEntries compiled, boolean clears, StepListener listener) {
        int ceiling = Math.min(STEP, store.maxCommitWrites() / OPERATIONS_PER_ROW);
        int most = ceiling;
        Progress progress = Progress.MORE;
        while (!progress.isDone() && !progress.needsSession()) {
            listener.beforeStep();
            int limit = most;
            Bytes cleared = progress.cleared();
            try {
                var isRetry = new AtomicBoolean();
                progress = store.run(IsolationLevel.STRICT, transaction -> {
                    if (isRetry.getAndSet(true)) {
                        listener.beforeRetry();
                    }
                    return step(transaction, job, compiled, clears ? cleared : null, limit);
                });
                listener.afterStep(progress.merged());
                most = Math.min(ceiling, most * 2);
            } catch (AbortedException _) {
                most = Math.min(most, Math.max(SHORTEST_STEP, most / 4));
            } catch (RefusedException refused) {
                if (!(refused.refusal() instanceof Refusal.TooLarge) || most == 1) {
                    throw refused;
                }
                ceiling = most / 2;
                most = ceiling;
            } catch (SqlException failure) {
                if (failure.state() != SqlState.UNIQUE_VIOLATION || compiled != null) {
                    throw failure;
                }
                abandon(job);
            }
        }
        return progress.isDone();
    }

    /** @param cleared the last key that was cleared, or null if a storage is not to be cleared */
    private static Progress step(
            Transaction transaction, Bytes job, @Nullable IndexEntries compiled, @Nullable Bytes cleared, int most) {
        return switch (transaction
                .get(job)
                .map(stored -> SchemaJob.decode(stored.value()))
                .orElse(null)) {
            case null -> Progress.DONE;
            case SchemaJob.Build build -> build(transaction, job, build, compiled, most);
            case SchemaJob.Merge merge -> merge(transaction, job, merge, most);
            case SchemaJob.Clear(var isIndex) -> {
                if (cleared == null) {
                    yield Progress.DONE;
                }
                Batch batch = read(transaction, new StorageId(isIndex, StoreKeys.storageNumber(job)), cleared, most);
                batch.keys().forEach(each -> transaction.delete(each.key()));
                if (batch.isLast()) {
                    transaction.delete(job);
                    yield Progress.DONE;
                }
                yield new Progress(false, false, batch.keys().getLast().key(), 0);
            }
        };
    }

    private static Progress merge(Transaction transaction, Bytes job, SchemaJob.Merge merge, int most) {
        Overlay overlay = merge.overlay();
        Batch batch = read(transaction, overlay.source(), merge.after(), most);
        for (KeyValue stored : batch.keys()) {
            Overlay.Version version = overlay.visible(stored.value(), TransactionKeys.LATEST);
            Bytes value = version == null ? null : version.value();
            if (value != null) {
                transaction.put(overlay.targetKey(stored.key()), value);
            } else if (version != null) {
                transaction.delete(overlay.targetKey(stored.key()));
            }
        }
        if (!batch.keys().isEmpty()) {
            transaction.put(
                    job, new SchemaJob.Merge(overlay, batch.keys().getLast().key()).encode());
        } else {
            transaction.put(job, new SchemaJob.Clear(overlay.source().isIndex()).encode());
            // The claim of a dead node would outlast the job, and be taken for that of an abandoned load.
            transaction.delete(StoreKeys.claim(overlay.source().number()));
            transaction.put(
                    StoreKeys.CATALOG,
                    transaction.get(StoreKeys.CATALOG).orElseThrow().value());
        }
        return new Progress(false, false, Bytes.EMPTY, batch.keys().size());
    }

    private static Progress build(
            Transaction transaction, Bytes job, SchemaJob.Build build, @Nullable IndexEntries compiled, int most) {
        Target target = target(transaction, job);
        if (target == null) {
            transaction.put(job, new SchemaJob.Clear(/* isIndex= */ true).encode());
            return Progress.MORE;
        }
        IndexDefinition index = target.index();
        if (compiled == null && IndexEntries.hasExpressions(index)) {
            return Progress.NEEDS_SESSION;
        }
        IndexEntries entries = IndexEntries.hasExpressions(index) && compiled != null
                ? compiled
                : new IndexEntries(target.table(), index, null);
        Batch batch = read(transaction, StorageId.of(target.table()), build.after(), most);
        for (KeyValue row : batch.keys()) {
            IndexEntries.Entry entry = entries.ofStored(row.key(), row.value());
            if (entry != null) {
                if (entry.isWholeKey()
                        && transaction
                                .get(entry.key())
                                .filter(other -> !other.value().equals(entry.value()))
                                .isPresent()) {
                    throw ConstraintErrors.notUnique(target.table(), index);
                }
                transaction.put(entry.key(), entry.value());
            }
        }
        if (batch.isLast()) {
            target.write(
                    transaction, target.table().with(index.withStorage(index.storageId(), index.keyFormat(), true)));
            transaction.delete(job);
            return Progress.DONE;
        }
        transaction.put(
                job, new SchemaJob.Build(build.table(), batch.keys().getLast().key()).encode());
        return Progress.MORE;
    }

    private static Batch read(Transaction transaction, StorageId storage, Bytes after, int most) {
        var keys = new ArrayList<KeyValue>();
        KeyRange range = storage.range();
        Bytes last = after;
        long bytes = 0;
        while (keys.size() < most && bytes < STEP_BYTES) {
            int wanted = Math.min(READ, most - keys.size());
            List<KeyValue> some =
                    transaction.range(last.isEmpty() ? range : new KeyRange(StoreKeys.after(last), range.to()), wanted);
            for (KeyValue each : some) {
                if (bytes >= STEP_BYTES) {
                    return new Batch(keys, /* isLast= */ false);
                }
                keys.add(each);
                bytes += each.key().size() + each.value().size();
            }
            if (some.size() < wanted) {
                return new Batch(keys, /* isLast= */ true);
            }
            last = some.getLast().key();
        }
        return new Batch(keys, /* isLast= */ false);
    }

    /** Returns the index that a job builds, or null if it has been dropped or is ready. */
    private static @Nullable Target target(Transaction transaction, Bytes job) {
        Bytes encoded = transaction.get(StoreKeys.CATALOG).orElseThrow().value();
        StoredCatalog catalog = CatalogCodec.decode(encoded);
        return catalog.all(IndexDefinition.class).stream()
                .filter(index -> index.storageId() == StoreKeys.storageNumber(job) && !index.isReady())
                .map(index -> new Target(
                        catalog,
                        CatalogCodec.format(encoded),
                        (TableDefinition) catalog.relation(index.table()).orElseThrow(),
                        index))
                .findFirst()
                .orElse(null);
    }

    /** Returns the index that a job builds, or null if it has been dropped or is ready. */
    @Nullable
    IndexDefinition unfinishedIndex(Bytes job) {
        Target target = target(store.begin(IsolationLevel.STRICT), job);
        return target == null ? null : target.index();
    }

    /** Drops an index instead of building it. Returns false if it is not being built. */
    boolean abandon(Bytes job) {
        return store.run(IsolationLevel.STRICT, transaction -> {
            Target target = target(transaction, job);
            if (target == null) {
                return false;
            }
            TableDefinition table = target.table();
            target.write(
                    transaction,
                    table.withIndexes(table.indexes().stream()
                            .filter(other -> other.oid() != target.index().oid())
                            .toList()));
            transaction.put(job, new SchemaJob.Clear(/* isIndex= */ true).encode());
            return true;
        });
    }

    /** Returns whether the current catalog has an index of a table with this name that is ready. */
    boolean isReady(IndexDefinition index) {
        return store.get(StoreKeys.CATALOG).stream()
                .flatMap(stored -> CatalogCodec.decode(stored.value()).all(IndexDefinition.class).stream())
                .anyMatch(other -> other.isReady()
                        && (other.oid() == index.oid() || other.qualifiedName().equals(index.qualifiedName())));
    }
}
