package io.headgate.proxy.files;

import io.headgate.proxy.files.FileLookupResult.Failed;
import io.headgate.proxy.files.FileLookupResult.Forbidden;
import io.headgate.proxy.files.FileLookupResult.Missing;
import io.headgate.proxy.filter.EvictingBudget;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.Resumer;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.WorkerLocal;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The recent results of lookups, and the lookups in flight. Requests for the same lookup share one run of it. Confined
 * to one event loop.
 *
 * <p>A result that depends on a path being absent is used only after the kernel has confirmed that it still is. If the
 * kernel cannot do so without blocking, the request waits for a run that starts after it has arrived.
 */
final class FileCache {
    static final WorkerLocal<FileCache> LOCAL = new WorkerLocal<>(FileCache.class, FileCache::new, FileCache::close);

    /** The maximum number of attempts of a lookup whose file is being written. */
    private static final int ATTEMPTS = 3;

    /** The least that an entry is charged, so that the budget also bounds the number of entries. */
    private static final int MIN_ENTRY_BYTES = (int) (FileLimits.CACHE_BYTES / FileLimits.CACHE_ENTRIES);

    private static final List<String> ROOT_ITSELF = List.of("");

    /** Decides about a request, given the result of its lookup. It retains the result if it keeps it. */
    @FunctionalInterface
    interface Handler {
        FilterResult handle(FilterContext request, FileLookupResult result);
    }

    /** One run of a lookup. {@code absent} has the paths below the root that it did not find. */
    private record Entry(FileLookupResult result, List<String> absent, long startedNanos, int bytes) {}

    private final ScheduledExecutorService loop;
    /** Oldest first. Each holds a reference to its result. */
    private final SequencedMap<FileLookup, Entry> entries = new LinkedHashMap<>();

    private final Map<FileLookup, Set<Waiter>> inFlight = new HashMap<>();
    private final EvictingBudget.Account budget;
    private boolean sweepScheduled;
    private boolean closed;

    private FileCache(ScheduledExecutorService loop, SharedResources shared) {
        this.loop = loop;
        budget = shared.evictingBudget("file cache")
                .open(
                        loop,
                        () -> shared.cacheBytes(FileLimits.CACHE_BYTES),
                        () -> entries.firstEntry().getValue().startedNanos(),
                        () -> discard(entries.pollFirstEntry().getValue()));
    }

    ScheduledExecutorService loop() {
        return loop;
    }

    /** Calls {@code handler} now if the result is cached, and otherwise suspends the request until it is known. */
    FilterResult lookUp(FilterContext request, FileLookup lookup, Handler handler) {
        Entry entry = entries.get(lookup);
        if (entry != null) {
            long ageNanos = System.nanoTime() - entry.startedNanos();
            if (ageNanos < FileLimits.CACHE_NANOS
                    && entry.result().isReusable()
                    && lookup.root().isKnownToLack(entry.absent())) {
                if (ageNanos >= FileLimits.REFRESH_NANOS && !inFlight.containsKey(lookup)) {
                    start(lookup, new LinkedHashSet<>());
                }
                return handler.handle(request, entry.result());
            }
            discard(entries.remove(lookup));
        }
        request.count(FileCounter.CACHE_MISSES);
        Set<Waiter> waiters = inFlight.get(lookup);
        boolean isLate = waiters != null;
        if (waiters == null) {
            waiters = new LinkedHashSet<>();
            if (!start(lookup, waiters)) {
                return handler.handle(request, Failed.BUSY);
            }
        }
        var waiter = new Waiter(waiters, request, handler, isLate);
        waiters.add(waiter);
        long untilNanos = request.nowNanos() + FileLimits.DISK_TIMEOUT_NANOS;
        return new FilterResult.Suspend(lookup.root().queue(), untilNanos, Failed.BUSY.response(), waiter);
    }

    /** Starts a lookup that is not in flight. Returns false if the root's queue is full. */
    private boolean start(FileLookup lookup, Set<Waiter> waiters) {
        boolean isStarted = lookup.root().offer(() -> runOnDiskThread(lookup));
        if (isStarted) {
            inFlight.put(lookup, waiters);
        }
        return isStarted;
    }

    private void runOnDiskThread(FileLookup lookup) {
        Entry entry = run(lookup);
        try {
            loop.execute(() -> complete(lookup, entry));
        } catch (RejectedExecutionException _) {
            entry.result().release();
        }
    }

    private static Entry run(FileLookup lookup) {
        long startedNanos = System.nanoTime();
        FileLookupResult result = Failed.CHANGING;
        List<String> absent = List.of();
        for (int attempt = 0; attempt < ATTEMPTS && result.equals(Failed.CHANGING); attempt++) {
            try {
                FileRoot.Resolved directory = lookup.root().resolve();
                result = directory == null ? Missing.NO_FILE : lookup.run(directory);
                absent = directory == null ? ROOT_ITSELF : directory.absent();
            } catch (FileChangedException _) {
                // Start over.
            } catch (AccessDeniedException _) {
                result = Forbidden.UNREADABLE;
            } catch (IOException _) {
                result = Failed.ERROR;
            } catch (RuntimeException | OutOfMemoryError e) {
                LoggerFactory.getLogger(FileCache.class).error("a file lookup failed", e);
                result = Failed.ERROR;
            }
        }
        int pathBytes =
                lookup.pathBytes() + absent.stream().mapToInt(String::length).sum();
        return new Entry(result, absent, startedNanos, Math.max(MIN_ENTRY_BYTES, pathBytes + result.memoryBytes()));
    }

    private void complete(FileLookup lookup, Entry entry) {
        Set<Waiter> waiters = Objects.requireNonNull(inFlight.remove(lookup));
        discard(entries.remove(lookup));
        if (!closed && lookup.isCacheable() && entry.result().isReusable()) {
            store(lookup, entry);
        }
        // Checked at most once, and only if a request has joined the run.
        boolean suitsAll = waiters.stream().noneMatch(waiter -> waiter.isLate)
                || (lookup.isCacheable() && lookup.root().isKnownToLack(entry.absent()));
        for (Waiter waiter : List.copyOf(waiters)) {
            if (suitsAll || !waiter.isLate) {
                waiter.resume(entry.result());
            }
            waiter.isLate = false;
        }
        entry.result().release();
        if (!waiters.isEmpty() && !start(lookup, waiters)) {
            List.copyOf(waiters).forEach(waiter -> waiter.resume(Failed.BUSY));
        }
    }

    private void store(FileLookup lookup, Entry entry) {
        entry.result().retain();
        entries.put(lookup, entry);
        budget.added(entry.bytes());
        scheduleSweep();
    }

    private void discard(@Nullable Entry entry) {
        if (entry != null) {
            budget.removed(entry.bytes());
            entry.result().release();
        }
    }

    private void scheduleSweep() {
        if (!sweepScheduled && !entries.isEmpty()) {
            sweepScheduled = true;
            loop.schedule(this::sweep, FileLimits.CACHE_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    /** Frees expired entries, so that an idle loop keeps no file open. */
    private void sweep() {
        sweepScheduled = false;
        long nowNanos = System.nanoTime();
        while (!entries.isEmpty()
                && nowNanos - entries.firstEntry().getValue().startedNanos() >= FileLimits.CACHE_NANOS) {
            discard(entries.pollFirstEntry().getValue());
        }
        scheduleSweep();
    }

    private void close() {
        closed = true;
        entries.values().forEach(this::discard);
        entries.clear();
    }

    /** A suspended request. It holds the result from the end of the lookup until the request has used it or left. */
    private static final class Waiter implements ExchangeListener, HttpFilter {
        private final Set<Waiter> waiters;
        private final Resumer resumer;
        private final RouteCounters counters;
        private final Handler handler;
        private @Nullable FileLookupResult result;
        /** Whether the run in flight may have begun before the request arrived. */
        private boolean isLate;

        Waiter(Set<Waiter> waiters, FilterContext request, Handler handler, boolean isLate) {
            this.isLate = isLate;
            this.waiters = waiters;
            this.resumer = request.resumer();
            this.counters = request.counters();
            this.handler = handler;
        }

        void resume(FileLookupResult found) {
            if (waiters.remove(this)) {
                found.retain();
                result = found;
                resumer.resume(this);
            }
        }

        @Override
        public FilterResult onRequest(FilterContext request) {
            try {
                return handler.handle(request, result == null ? Failed.BUSY : result);
            } finally {
                releaseResult();
            }
        }

        @Override
        public void onComplete(int status, long endpointNanos) {
            if (waiters.remove(this) && status != 0) {
                counters.add(FileCounter.FAILED, 1);
            }
            releaseResult();
        }

        private void releaseResult() {
            if (result != null) {
                result.release();
                result = null;
            }
        }
    }
}
