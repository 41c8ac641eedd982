package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.storage.format.SchemaJob;
import io.headgate.sql.storage.transaction.StorageClaims;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.KeyValue;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The background thread that runs schema jobs and maintains claims. It exists only while there are any. */
final class StorageMaintenance {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The pauses without progress after which a build that needs its session is given up. */
    private static final int PAUSES_BEFORE_ABANDONING = 30;

    private final SchemaJobs jobs;
    private final StorageClaims claims;
    private final SqlEnvironment environment;

    /** The number of checks at which each job had its current value. Confined to the thread. */
    private Map<KeyValue, Integer> stalls = Map.of();

    // Guarded by this.
    private @Nullable Thread thread;
    private boolean isWoken;
    private boolean isClosed;

    StorageMaintenance(Store store, SchemaJobs jobs, SqlEnvironment environment) {
        this.jobs = jobs;
        this.environment = environment;
        claims = new StorageClaims(store, environment::nanoTime, this::wake, environment::report);
    }

    StorageClaims claims() {
        return claims;
    }

    synchronized void wake() {
        isWoken = true;
        if (thread == null && !isClosed) {
            thread = environment.background("sql-schema-jobs", this::run);
            thread.start();
        }
    }

    private void run() {
        boolean isMore = false;
        while (continues(isMore)) {
            try {
                boolean hasClaims = claims.maintain();
                isMore = runJobs() || hasClaims;
            } catch (Unavailable | RefusedException | AbortedException | SqlException _) {
                // The work is in the store, and waits there.
                isMore = true;
            }
            if (isMore) {
                environment.pause(PAUSE_NANOS);
            }
        }
    }

    private synchronized boolean continues(boolean isMore) {
        boolean continues =
                (isWoken || isMore) && !isClosed && !Thread.currentThread().isInterrupted();
        isWoken = false;
        if (!continues) {
            thread = null;
        }
        return continues;
    }

    /** Runs the jobs on which no other thread or node seems to work, and returns whether any remain. */
    private boolean runJobs() {
        var remaining = new HashMap<KeyValue, Integer>();
        List<KeyValue> all = jobs.all();
        // A session merges its overlays one after the other, so a job that only awaits its turn has not stalled.
        boolean isMerging = !merges(all).equals(merges(stalls.keySet()));
        for (KeyValue job : all) {
            int stalled = isMerging && isMerge(job) ? 0 : stalls.getOrDefault(job, 0);
            if (!tryToFinish(job, stalled)) {
                remaining.put(job, stalled + 1);
            }
        }
        stalls = remaining;
        return !remaining.isEmpty();
    }

    private static Set<KeyValue> merges(Collection<KeyValue> all) {
        return all.stream().filter(StorageMaintenance::isMerge).collect(Collectors.toSet());
    }

    private static boolean isMerge(KeyValue job) {
        return SchemaJob.overlayOf(job.value()) != null;
    }

    private boolean tryToFinish(KeyValue job, int stalled) {
        try {
            SchemaJob decoded = SchemaJob.decode(job.value());
            if (stalled == 0 && !(decoded instanceof SchemaJob.Clear)) {
                // Its session is probably at work.
                return false;
            }
            if (decoded instanceof SchemaJob.Merge && stalled == 1) {
                environment.report("completing the interrupted commit of a large transaction");
            }
            if (decoded instanceof SchemaJob.Build) {
                IndexDefinition index = jobs.unfinishedIndex(job.key());
                if (index != null) {
                    return takeOver(job.key(), index, stalled);
                }
            }
            return jobs.finish(job.key(), null, new ClaimRenewal());
        } catch (RefusedException | SqlException _) {
            // A later release will know the job, or there will be space. The other jobs need not wait for that.
            return false;
        }
    }

    /** Completes or drops an index whose build has stalled, and returns whether the job is done. */
    private boolean takeOver(Bytes job, IndexDefinition index, int stalled) {
        String build = "the interrupted build of index " + index.qualifiedName();
        if (IndexEntries.hasExpressions(index)) {
            if (stalled >= PAUSES_BEFORE_ABANDONING && jobs.abandon(job)) {
                environment.report("gave up " + build + ", which is partial or on an expression; create it again");
            }
            return false;
        }
        if (stalled == 1) {
            environment.report("resuming " + build);
        }
        boolean isDone = jobs.finish(job, null, new ClaimRenewal());
        environment.report(
                jobs.isReady(index)
                        ? "completed " + build
                        : "gave up " + build + ": its keys are not unique, or it was dropped");
        return isDone;
    }

    /** Keeps this node's claims alive between the steps of a long job. */
    private final class ClaimRenewal implements SchemaJobs.StepListener {
        private long lastNanos = environment.nanoTime();

        @Override
        public void beforeStep() {
            if (environment.nanoTime() - lastNanos >= PAUSE_NANOS) {
                lastNanos = environment.nanoTime();
                if (claims.maintain()) {
                    wake();
                }
            }
        }
    }

    synchronized void close() {
        isClosed = true;
        if (thread != null) {
            thread.interrupt();
        }
    }
}
