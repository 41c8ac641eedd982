package io.headgate.ratelimit.usage;

import io.headgate.base.Backoff;
import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.store.StoreAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a process's {@link UsageSync} about once a second. It watches nothing, and its storage may be a directory,
 * so it is a plain task instead of a {@code StoreFollower}. Thread-safe.
 */
public final class UsageSyncLoop implements AutoCloseable {
    /** The timeout for storing the last counts when the process exits. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration CLOSE_PAUSE = Duration.ofMillis(200);

    /** Longer than a request to the store may take, so that an operator gets the store's own error. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(8);

    /** A single failure is normal, as when the store elects a leader. */
    private static final int REPORTED_FAILURES = 3;

    @FunctionalInterface
    private interface Action {
        Action NONE = () -> {};

        void run() throws IOException;
    }

    /** Asks for a round at once, followed by an action. */
    private record Request(Action action, CompletableFuture<Boolean> done) {}

    private final UsageStorage storage;
    private final UsageStorage local;
    private final String place;
    private final InstantSource clock;
    private final Consumer<String> problems;
    private final Consumer<String> recoveries;
    private final UsageSync sync;
    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    private final SupervisedTask task;

    private volatile long lastSuccessNanos = System.nanoTime();
    private volatile boolean isClosed;

    // Confined to the thread.
    private @Nullable UsageSecret savedSecret;
    private int failures;

    /**
     * Starts the thread.
     *
     * @param store null on a single node, which keeps the counts in {@code directory}
     * @param directory with a store it has only a copy of the secret, for a start during an outage
     * @param problems receives messages for operators, on the thread
     * @param recoveries receives a message when a failure that was reported has ended, on the thread
     */
    public UsageSyncLoop(
            TaskSupervisor tasks,
            @Nullable StoreAddress store,
            Path directory,
            InstantSource clock,
            Consumer<String> problems,
            Consumer<String> recoveries) {
        this.recoveries = recoveries;
        this.clock = clock;
        this.problems = problems;
        local = new DirectoryUsageStorage(directory);
        storage = store == null ? local : new StoreUsageStorage(store, tasks);
        place = store == null ? directory.toString() : "the store";
        savedSecret = readSecret(local);
        var random = new SecureRandom();
        UsageSecret secret = savedSecret == null ? UsageSecret.generate(random) : savedSecret;
        // A directory has at most a few writers, and cannot write several values atomically.
        int crowdSize = store == null ? AggregationPolicy.NEVER : AggregationPolicy.CROWD_SIZE;
        sync = new UsageSync(storage, secret, random.nextLong(), crowdSize, problems, System.nanoTime());
        task = tasks.platformTask("quota-usage", new Rounds());
        task.wake();
    }

    private static @Nullable UsageSecret readSecret(UsageStorage local) {
        try {
            byte[] saved = local.get(UsageLog.SECRET);
            return saved == null ? null : UsageSecret.decode(saved);
        } catch (IOException _) {
            return null; // the first round reports the problem, or repairs the copy
        }
    }

    /**
     * Begins to keep the counts of a quota.
     *
     * @param calendar returns the period that contains a time in milliseconds since 1970; called on event loops
     */
    public UsageSeries open(LongFunction<UsagePeriod> calendar) {
        return sync.open(calendar, clock.millis());
    }

    /** Returns the time since counts were last exchanged, or since the start. */
    public Duration sinceLastSync() {
        return Duration.ofNanos(System.nanoTime() - lastSuccessNanos);
    }

    /** Exchanges counts now, and waits until that has succeeded, has failed or has taken too long. */
    public void trySync(Duration timeout) {
        try {
            await(Action.NONE, timeout);
        } catch (IOException _) {
            // The thread keeps trying, and reports a failure that lasts.
        }
    }

    /** Exchanges counts now. */
    public void sync() throws IOException {
        await(Action.NONE, REQUEST_TIMEOUT);
    }

    /** Exchanges counts, and then reads those of any period that is still stored. */
    public UsageTotals totals(UsagePeriod period) throws IOException {
        var totals = new CompletableFuture<UsageTotals>();
        await(() -> totals.complete(sync.totals(period, System.nanoTime())), REQUEST_TIMEOUT);
        return totals.join();
    }

    /**
     * Sets the usage of a key in the current period to 0.
     *
     * @throws IOException if that has failed, or if its outcome is unknown
     */
    public void reset(UsageSeries series, Function<UsageSecret, UsageKey> key) throws IOException {
        await(
                () -> {
                    UsageLedger ledger = series.ledger(clock.millis());
                    sync.reset(ledger, key.apply(ledger.secret()), System.nanoTime());
                },
                REQUEST_TIMEOUT);
    }

    private void await(Action action, Duration timeout) throws IOException {
        var done = new CompletableFuture<Boolean>();
        requests.add(new Request(action, done));
        try {
            done.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException(describe(Objects.requireNonNull(e.getCause())), e);
        } catch (TimeoutException e) {
            throw new IOException(place + " did not respond within " + timeout.toSeconds() + "s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + place, e);
        } finally {
            done.cancel(/* mayInterruptIfRunning= */ false);
        }
    }

    /** Stores the last counts, if that is possible within a few seconds. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        requests.add(new Request(Action.NONE, CompletableFuture.completedFuture(true)));
        task.finish(CLOSE_TIMEOUT);
    }

    /** Each step waits for the next request itself, so that an operator's request does not wait for a backoff. */
    private final class Rounds implements SupervisedTask.Step {
        @Override
        public Duration run() throws IOException, InterruptedException {
            if (isClosed) {
                return SupervisedTask.UNTIL_WOKEN;
            }
            long waitNanos = sync.pauseNanos(System.nanoTime(), ThreadLocalRandom.current());
            Request request = requests.poll(waitNanos, TimeUnit.NANOSECONDS);
            if (!isClosed && !sync.isIdle()) {
                attempt(request == null ? new Request(Action.NONE, new CompletableFuture<>()) : request);
            }
            return Duration.ZERO;
        }

        @Override
        public Backoff backoff() {
            return Backoff.NONE;
        }

        @Override
        public void stop() throws InterruptedException {
            try (storage) {
                // The inbox is durable, but the nodes that remain may be of a release that reads only the log.
                while ((sync.hasUnsent() || sync.hasUnmerged()) && !tryFinish()) {
                    Thread.sleep(CLOSE_PAUSE);
                }
            }
        }

        private boolean tryFinish() {
            try {
                attempt(new Request(Action.NONE, new CompletableFuture<>()));
                return !sync.hasUnmerged();
            } catch (IOException _) {
                return false;
            }
        }
    }

    private void attempt(Request request) throws IOException {
        try {
            sync.round(clock.millis(), System.nanoTime());
            lastSuccessNanos = System.nanoTime();
            saveSecret();
            if (!request.done().isCancelled()) {
                request.action().run();
            }
            request.done().complete(true);
            storage.reclaim(System.nanoTime());
            if (failures >= REPORTED_FAILURES) {
                recoveries.accept("Quota counts are synchronised with " + place + " again.");
            }
            failures = 0;
        } catch (IOException | RuntimeException e) {
            request.done().completeExceptionally(e);
            if (++failures == REPORTED_FAILURES) {
                problems.accept("Quotas count only this process's requests until this is fixed: " + describe(e));
            }
            throw new IOException(describe(e), e);
        }
    }

    private String describe(Throwable failure) {
        return "could not synchronise quota counts with " + place + ": " + ErrorText.of(failure);
    }

    private void saveSecret() {
        UsageSecret secret = sync.secret();
        if (!secret.equals(savedSecret)) {
            savedSecret = secret;
            try {
                local.put(UsageLog.SECRET, secret.encode());
            } catch (IOException e) {
                problems.accept("Could not save the secret of quotas (" + ErrorText.of(e)
                        + "). If this node starts while the store"
                        + " is unavailable, its counts from that time are lost. Make the data directory writable.");
            }
        }
    }
}
