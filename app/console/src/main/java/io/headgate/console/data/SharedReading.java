package io.headgate.console.data;

import io.headgate.admin.AdminServer.Refused;
import io.headgate.base.ErrorText;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that all viewers share, and that is reloaded on demand, by one background thread at a time. Guarded by this
 * object's monitor.
 */
final class SharedReading<T> {
    private static final Logger log = LoggerFactory.getLogger(SharedReading.class);

    /** The delay that a page accepts, from the start of a load, rather than show no value or an overdue one. */
    private static final Duration PAGE_DELAY = Duration.ofMillis(1_500);

    /** A value is overdue this long after its reload was due. It covers the pause between two polls, and the load. */
    private static final Duration GRACE = Duration.ofSeconds(8);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(3);

    /** Loads a value. It may block. */
    @FunctionalInterface
    interface Loader<T> {
        T load(@Nullable T previous) throws IOException, InterruptedException;
    }

    private final String source;
    private final Loader<T> loader;
    private final Function<T, Duration> interval;
    private final LongSupplier nanoClock;

    private @Nullable T value;
    private long valueNanos;
    private @Nullable String problem;
    private long dueNanos;

    /** Counts the calls of {@link #invalidate}. The value is current if it was requested after the last. */
    private long generation;

    private long loadedGeneration;

    /** Null while no load is in flight. */
    private @Nullable Load load;

    private record Load(Thread thread, long startNanos) {}

    /** @param interval returns how long a value is used before it is reloaded */
    SharedReading(String source, Loader<T> loader, Function<T, Duration> interval, LongSupplier nanoClock) {
        this.source = source;
        this.loader = loader;
        this.interval = interval;
        this.nanoClock = nanoClock;
        dueNanos = nanoClock.getAsLong();
    }

    /** Returns the last value, and starts a reload if one is due. Waits briefly if there is no current value. */
    Reading<T> read() throws InterruptedException {
        Load awaited = refresh();
        if (awaited != null) {
            boolean _ = awaited.thread.join(PAGE_DELAY.minusNanos(nanoClock.getAsLong() - awaited.startNanos));
        }
        return current();
    }

    /** Returns the load that a page should wait for, if any. A source that has just failed is not waited for. */
    private synchronized @Nullable Load refresh() {
        long nowNanos = nanoClock.getAsLong();
        boolean isInvalid = loadedGeneration != generation;
        if (load == null && (isInvalid || dueNanos - nowNanos <= 0)) {
            T previous = value;
            long requested = generation;
            load = new Load(
                    Thread.ofVirtual().name("headgate-console").start(() -> load(previous, requested)), nowNanos);
        }
        return problem == null && (value == null || isInvalid || current().isOverdue()) ? load : null;
    }

    private void load(@Nullable T previous, long requested) {
        T loaded = null;
        String failure = "internal error, see the log";
        try {
            loaded = loader.load(previous);
        } catch (Unavailable e) {
            failure = "The store is unavailable: " + e.getMessage();
        } catch (IOException | Refused | AbortedException | RefusedException e) {
            failure = ErrorText.of(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            log.warn("console: cannot read {}", source, e);
        } finally {
            finish(loaded, failure, requested);
        }
    }

    private synchronized void finish(@Nullable T loaded, String failure, long requested) {
        long nowNanos = nanoClock.getAsLong();
        load = null;
        loadedGeneration = requested;
        if (loaded == null) {
            problem = failure;
            dueNanos = nowNanos + RETRY_INTERVAL.toNanos();
        } else {
            value = loaded;
            valueNanos = nowNanos;
            problem = null;
            dueNanos = nowNanos + interval.apply(loaded).toNanos();
        }
    }

    private synchronized Reading<T> current() {
        T known = value;
        if (known == null) {
            return new Reading<>(source, null, Duration.ZERO, /* isOverdue= */ false, problem);
        }
        Duration age = Duration.ofNanos(nanoClock.getAsLong() - valueNanos);
        return new Reading<>(
                source, known, age, age.compareTo(interval.apply(known).plus(GRACE)) > 0, problem);
    }

    /** Makes the next reader wait for a new value, after a change that it expects to see. */
    synchronized void invalidate() {
        generation++;
    }

    /** Frees the value. */
    synchronized void clear() {
        value = null;
        problem = null;
        dueNanos = nanoClock.getAsLong();
    }
}
