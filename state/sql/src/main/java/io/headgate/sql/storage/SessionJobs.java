package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.storage.lock.TransactionLocks;
import io.headgate.sql.storage.transaction.SessionHooks;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import java.util.List;

/**
 * Runs the schema jobs that a session waits for: the merges and index builds that its commit has left, and the merges
 * that it finds unfinished. Confined to the session's thread.
 */
final class SessionJobs {

    private final SqlStorage storage;
    private final SessionHooks hooks;
    private final TransactionLocks locks;

    SessionJobs(SqlStorage storage, SessionHooks hooks, TransactionLocks locks) {
        this.storage = storage;
        this.hooks = hooks;
        this.locks = locks;
    }

    /** Merges the overlays of a commit while its locks keep writers out, and returns a revision after that. */
    long mergeAll(List<Overlay> overlays, long committedRevision) {
        if (overlays.isEmpty()) {
            return committedRevision;
        }
        try {
            overlays.forEach(overlay -> merge(overlay, () -> {}));
            return StoreErrors.translating(() -> storage.begin(IsolationLevel.STRICT))
                    .startedAt();
        } catch (SqlException _) {
            // The transaction is committed. The maintenance thread, or the table's next writer, completes the merge.
            return committedRevision;
        }
    }

    void merge(Overlay overlay, Runnable beforeStep) {
        var listener = new SchemaJobs.StepListener() {
            @Override
            public void beforeStep() {
                beforeStep.run();
            }

            @Override
            public void afterStep(int mergedKeys) {
                hooks.countMergedKeys(mergedKeys);
            }
        };
        try {
            hooks.whileWaiting(() -> StoreErrors.translating(() -> {
                storage.services().jobs().merge(overlay, listener);
                return true;
            }));
        } finally {
            storage.services().maintenance().wake();
        }
    }

    /** Lets writers back in, builds the indexes of a commit, and throws if one of them cannot be built. */
    void buildAll(List<IndexEntries> builds, long committedRevision) {
        if (!builds.isEmpty()) {
            // The end of a build changes the catalog, which would fail another schema change.
            locks.keepOnlyCatalog(committedRevision);
            builds.forEach(this::build);
        }
    }

    private void build(IndexEntries entries) {
        SchemaJobs jobs = storage.services().jobs();
        IndexDefinition index = entries.index();
        Bytes job = StoreKeys.job(index.storageId());
        boolean isReady = StoreErrors.translating(() -> {
            try {
                jobs.finish(job, entries, new BuildSteps(index.table()));
            } catch (SqlException failure) {
                if (jobs.abandon(job)) {
                    throw failure;
                }
            } finally {
                storage.services().maintenance().wake();
            }
            return jobs.isReady(index);
        });
        if (!isReady) {
            throw index.isUnique()
                    ? ConstraintErrors.notUnique(entries.table(), index)
                    : new SqlException(
                            SqlState.UNDEFINED_OBJECT, "index \"" + index.name() + "\" was dropped while it was built");
        }
    }

    /** Holds up a table's writers for one step after a conflict: a row that keeps changing would stop the build. */
    private final class BuildSteps implements SchemaJobs.StepListener {
        private final int table;
        private final int mark = locks.mark();
        private boolean isHoldingUp;

        BuildSteps(int table) {
            this.table = table;
        }

        @Override
        public void beforeStep() {
            hooks.checkCancelled();
        }

        @Override
        public void beforeRetry() {
            isHoldingUp = true;
            ignoringLoss(() -> locks.holdUpWriters(table));
        }

        @Override
        public void afterStep(int mergedKeys) {
            if (isHoldingUp) {
                isHoldingUp = false;
                // This leaves the queue if the lock has not been granted.
                ignoringLoss(() -> locks.lockAllRowsIfSoon(table, RowLockMode.SHARE, /* waitMillis= */ 0));
                locks.releaseTo(mark);
            }
        }

        /** Runs a call of the lock table. The build is correct without locks, so it survives their loss. */
        private static void ignoringLoss(Runnable call) {
            try {
                call.run();
            } catch (SqlException failed) {
                if (failed.state() != SqlState.SERIALIZATION_FAILURE) {
                    throw failed;
                }
            }
        }
    }
}
