package io.headgate.proxy.filter;

import io.headgate.proxy.message.LocalResponse;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Computes values off the event loops, for the requests of all workers. A key has at most one run at a time, and the
 * requests that arrive during it share the next. So a flood costs one thread for each key, and no request gets a value
 * that is older than itself. Thread-safe.
 */
public final class SharedWork<K, V> {
    private final Function<K, V> work;
    private final BiPredicate<K, Runnable> threads;
    private final RequestQueue queue;
    private final long timeoutNanos;
    private final LocalResponse rejection;

    /** The requests that wait for the next run of each key that has one queued or running. Guarded by {@code this}. */
    private final Map<K, Set<Waiter>> waiting = new HashMap<>();

    /**
     * @param threads queues a task for a key, or returns false if it cannot
     * @param rejection the response after {@code timeoutNanos}, if a queue is full, or if {@code work} throws
     */
    public SharedWork(
            Function<K, V> work,
            BiPredicate<K, Runnable> threads,
            RequestQueue queue,
            long timeoutNanos,
            LocalResponse rejection) {
        this.work = work;
        this.threads = threads;
        this.queue = queue;
        this.timeoutNanos = timeoutNanos;
        this.rejection = rejection;
    }

    /** Suspends a request until the value is known. {@code then} continues it on its event loop. */
    public FilterResult await(FilterContext request, K key, BiFunction<FilterContext, V, FilterResult> then) {
        var waiter = new Waiter(key, request.resumer(), then);
        if (add(waiter)) {
            schedule(key);
        }
        return new FilterResult.Suspend(queue, request.nowNanos() + timeoutNanos, rejection, waiter);
    }

    /** Returns whether the key has no run yet. */
    private synchronized boolean add(Waiter waiter) {
        boolean isFirst = !waiting.containsKey(waiter.key);
        waiting.computeIfAbsent(waiter.key, _ -> new LinkedHashSet<>()).add(waiter);
        return isFirst;
    }

    private synchronized void remove(Waiter waiter) {
        Set<Waiter> waiters = waiting.get(waiter.key);
        if (waiters != null) {
            waiters.remove(waiter);
        }
    }

    private synchronized Set<Waiter> take(K key) {
        return Objects.requireNonNull(waiting.put(key, new LinkedHashSet<>()));
    }

    /** Ends the key's runs unless a request waits, and returns whether it did. */
    private synchronized boolean finish(K key) {
        return waiting.remove(key, Set.of());
    }

    private void schedule(K key) {
        while (!threads.test(key, () -> run(key))) {
            take(key).forEach(waiter -> waiter.resume(/* value= */ null));
            if (finish(key)) {
                return;
            }
        }
    }

    private void run(K key) {
        Set<Waiter> waiters = take(key);
        V value = null;
        try {
            value = waiters.isEmpty() ? null : work.apply(key);
        } finally {
            for (Waiter waiter : waiters) {
                waiter.resume(value);
            }
            if (!finish(key)) {
                schedule(key);
            }
        }
    }

    private final class Waiter implements ExchangeListener {
        private final K key;
        private final Resumer resumer;
        private final BiFunction<FilterContext, V, FilterResult> then;

        Waiter(K key, Resumer resumer, BiFunction<FilterContext, V, FilterResult> then) {
            this.key = key;
            this.resumer = resumer;
            this.then = then;
        }

        void resume(@Nullable V value) {
            resumer.resume(request -> value == null ? new FilterResult.Respond(rejection) : then.apply(request, value));
        }

        @Override
        public void onComplete(int status, long endpointNanos) {
            remove(this);
        }
    }
}
