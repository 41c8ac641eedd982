package io.headgate.proxy.health;

import io.headgate.balance.EndpointHealth;
import io.headgate.proxy.upstream.Pool;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes endpoint health changes to all subscribers of a node: pools, DNS, nftables and the event log.
 * Thread-safe.
 *
 * <p>Guarded by {@link #lock}, which is never held during a callback. {@link HealthTable} tracks the updates and each
 * subscriber's progress; this class delivers the pending ones on the subscriber's executor.
 *
 * <p>Ordering: one thread at a time delivers to a subscriber. It fetches the pending updates immediately before each
 * callback and repeats until none are left, which includes those that other threads publish in the meantime. An older
 * update therefore never follows a newer one, whichever threads produced them.
 *
 * <p>A subscriber that throws does not affect the others. Its failed delivery is retried with the next update.
 */
public final class HealthFeed {
    private static final Logger log = LoggerFactory.getLogger(HealthFeed.class);

    private final ReentrantLock lock = new ReentrantLock();

    /** Signalled when a subscriber may have made progress or unsubscribed. */
    private final Condition progressed = lock.newCondition();

    private final HealthTable<Subscriber> table = new HealthTable<>();

    /** A subscriber's callback for endpoint health updates. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Receives the status of the endpoints that are new to this listener or have changed since its last call.
         *
         * @param updates oldest first; never empty, and at most one per endpoint
         */
        void onUpdates(List<HealthUpdate> updates);
    }

    /** The handle that {@link #subscribe} returns. Closing it unsubscribes. */
    public interface Subscription extends AutoCloseable {
        @Override
        void close();
    }

    private final class Subscriber implements Subscription {
        private final Executor executor;
        private final Listener listener;

        Subscriber(Executor executor, Listener listener) {
            this.executor = executor;
            this.listener = listener;
        }

        @Override
        public void close() {
            change(table -> table.leave(this));
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Subscribing.

    /**
     * Delivers all current health statuses to {@code listener}, and then each change.
     *
     * @param executor runs the listener. With {@code Runnable::run} the listener runs on the publishing thread,
     *     receives every change and must not block. On its own thread, a slow listener receives only the latest status
     *     of each endpoint. If the executor rejects a task, the subscription is closed
     */
    public Subscription subscribe(Executor executor, Listener listener) {
        var subscriber = new Subscriber(executor, listener);
        change(table -> table.join(subscriber));
        return subscriber;
    }

    /**
     * Returns an endpoint's current status. A listener that calls this on its own executor receives no older status
     * afterwards.
     *
     * @return {@link EndpointHealth#PENDING} if the endpoint has no status yet or does not exist
     */
    public EndpointHealth health(HealthPeers.Endpoint endpoint) {
        return guarded(table -> table.health(endpoint));
    }

    /**
     * Waits until every listener has received all updates published before this call.
     *
     * @return false if the timeout expired first
     */
    public boolean awaitDelivered(Duration timeout) throws InterruptedException {
        long leftNanos = timeout.toNanos();
        lock.lock();
        try {
            long number = table.newest();
            while (!table.isDeliveredToAll(number)) {
                if (leftNanos <= 0) {
                    return false;
                }
                leftNanos = progressed.awaitNanos(leftNanos);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Publishing.

    /** Sets the active pools, and discards the status of all other endpoints. */
    public void setPools(Collection<Pool> pools) {
        change(table -> table.setPools(pools, resolved(table.changedPools(pools))));
    }

    private static Set<HealthPeers.Endpoint> resolved(Collection<Pool> pools) {
        Set<HealthPeers.Endpoint> resolved = new HashSet<>();
        for (Pool pool : pools) {
            for (Pool.Endpoint endpoint : pool.endpoints()) {
                if (!endpoint.destination().socketAddresses().isEmpty()) {
                    resolved.add(new HealthPeers.Endpoint(pool.name(), endpoint.id()));
                }
            }
        }
        return resolved;
    }

    /**
     * Publishes the result of a health check.
     *
     * @param from the check's previous status; equal to {@code to} if the check starts from an inherited status
     * @param reason a human-readable explanation
     */
    public void checked(HealthPeers.Endpoint endpoint, EndpointHealth from, EndpointHealth to, String reason) {
        change(table -> table.checked(endpoint, from, to, reason));
    }

    /**
     * Publishes the result of resolving an endpoint's host name. An endpoint without an address is unhealthy.
     *
     * @param reason a human-readable explanation
     */
    void resolved(HealthPeers.Endpoint endpoint, boolean hasAddress, String reason) {
        change(table -> table.resolved(endpoint, hasAddress, reason));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Delivery.

    private void change(Consumer<HealthTable<Subscriber>> change) {
        List<Subscriber> called = guarded(table -> {
            change.accept(table);
            return table.call();
        });
        called.forEach(this::call);
    }

    private void call(Subscriber subscriber) {
        try {
            subscriber.executor.execute(() -> deliver(subscriber));
        } catch (RejectedExecutionException _) {
            subscriber.close();
        }
    }

    /** Delivers pending updates until none are left. Runs on the listener's executor. */
    private void deliver(Subscriber subscriber) {
        for (List<HealthUpdate> next = take(subscriber); !next.isEmpty(); next = take(subscriber)) {
            try {
                subscriber.listener.onUpdates(next);
            } catch (RuntimeException | Error e) {
                log.error("Could not deliver a health update to a subscriber; retrying with the next update", e);
                if (!guarded(table -> table.missed(subscriber))) {
                    return;
                }
            }
        }
    }

    private List<HealthUpdate> take(Subscriber subscriber) {
        return guarded(table -> table.take(subscriber));
    }

    /** Runs {@code step} under the lock and wakes all waiters, which is cheap because waits are rare and short. */
    private <T> T guarded(Function<HealthTable<Subscriber>, T> step) {
        lock.lock();
        try {
            return step.apply(table);
        } finally {
            progressed.signalAll();
            lock.unlock();
        }
    }
}
