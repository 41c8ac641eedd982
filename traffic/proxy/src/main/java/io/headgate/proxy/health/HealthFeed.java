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
 * Publishes endpoint health changes to all subscribers of a node: workers, DNS, nftables and the event log.
 * Thread-safe.
 *
 * <p>Guarded by {@link #lock}, under which nobody is called. {@link HealthTable} says what is news and who has heard
 * it; this class calls those who have not, each on an executor of its own choice.
 *
 * <p>How the order is held: a listener is called by one thread at a time, which looks up what it has to be told just
 * before it tells it, and goes on until nothing is left. Whoever brings news meanwhile leaves it to that thread. So a
 * verdict cannot be overtaken by the one before it, whichever threads have found them.
 *
 * <p>A listener that throws keeps nothing from the others. It is told the same again when there is news.
 */
public final class HealthFeed {
    private static final Logger log = LoggerFactory.getLogger(HealthFeed.class);

    private final ReentrantLock lock = new ReentrantLock();

    /** Some listener has heard something, or has left. */
    private final Condition heard = lock.newCondition();

    private final HealthTable<Subscriber> board = new HealthTable<>();

    /** Whoever goes by the health of endpoints. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Hears how endpoints stand that it has not heard of, or that have changed since.
         *
         * @param verdicts oldest first; at least one, and one for each endpoint
         */
        void hear(List<HealthUpdate> verdicts);
    }

    /** What {@link #listen} has begun; closing it ends that. */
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
            change(board -> board.leave(this));
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // For those who go by it.

    /**
     * Tells {@code listener} all verdicts that stand, and from then on each new one.
     *
     * @param executor runs the listener. With {@code Runnable::run} that is the thread that has found the verdict: the
     *     listener must not block then, and hears of every change. On a thread of its own a listener that is slow hears
     *     only how things stand when it comes to listen. An executor that refuses to run it has ended, and so has the
     *     listener
     */
    public Subscription listen(Executor executor, Listener listener) {
        var hearing = new Subscriber(executor, listener);
        change(board -> board.join(hearing));
        return hearing;
    }

    /**
     * How an endpoint stands now. A listener that asks on its own executor is told nothing older afterwards.
     *
     * @return {@link EndpointHealth#PENDING} if there is no verdict, or no such endpoint
     */
    public EndpointHealth health(HealthPeers.Endpoint endpoint) {
        return guarded(board -> board.health(endpoint));
    }

    /**
     * Waits until every listener has heard all that has been found until now, at most {@code patience}.
     *
     * @return whether they all have
     */
    public boolean awaitHeard(Duration patience) throws InterruptedException {
        long leftNanos = patience.toNanos();
        lock.lock();
        try {
            long number = board.newest();
            while (!board.haveAllHeard(number)) {
                if (leftNanos <= 0) {
                    return false;
                }
                leftNanos = heard.awaitNanos(leftNanos);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // For those who find it.

    /** These pools are in force and no others: of all other endpoints nothing is known any more. */
    public void cover(Collection<Pool> pools) {
        change(board -> board.cover(pools, located(board.uncovered(pools))));
    }

    private static Set<HealthPeers.Endpoint> located(Collection<Pool> pools) {
        Set<HealthPeers.Endpoint> located = new HashSet<>();
        for (Pool pool : pools) {
            for (Pool.Endpoint endpoint : pool.endpoints()) {
                if (!endpoint.destination().socketAddresses().isEmpty()) {
                    located.add(new HealthPeers.Endpoint(pool.name(), endpoint.id()));
                }
            }
        }
        return located;
    }

    /**
     * A check has found an endpoint so.
     *
     * @param from what the check said before; the same as {@code to} when it goes on from what others have found
     * @param why for people
     */
    public void checked(HealthPeers.Endpoint endpoint, EndpointHealth from, EndpointHealth to, String why) {
        change(board -> board.checked(endpoint, from, to, why));
    }

    /**
     * The name of an endpoint has been looked for. Without an address an endpoint is down.
     *
     * @param why for people
     */
    void located(HealthPeers.Endpoint endpoint, boolean hasAddress, String why) {
        change(board -> board.located(endpoint, hasAddress, why));
    }

    // -----------------------------------------------------------------------------------------------------------------

    private void change(Consumer<HealthTable<Subscriber>> change) {
        List<Subscriber> called = guarded(board -> {
            change.accept(board);
            return board.call();
        });
        called.forEach(this::call);
    }

    private void call(Subscriber hearing) {
        try {
            hearing.executor.execute(() -> tell(hearing));
        } catch (RejectedExecutionException _) {
            hearing.close();
        }
    }

    /** On the listener's executor. */
    private void tell(Subscriber hearing) {
        for (List<HealthUpdate> next = take(hearing); !next.isEmpty(); next = take(hearing)) {
            try {
                hearing.listener.hear(next);
            } catch (RuntimeException | Error e) {
                log.error("Could not deliver a health update to a subscriber; retrying with the next update", e);
                if (!guarded(board -> board.missed(hearing))) {
                    return;
                }
            }
        }
    }

    private List<HealthUpdate> take(Subscriber hearing) {
        return guarded(board -> board.take(hearing));
    }

    /** Whoever waits looks again each time: few wait, and not for long. */
    private <T> T guarded(Function<HealthTable<Subscriber>, T> step) {
        lock.lock();
        try {
            return step.apply(board);
        } finally {
            heard.signalAll();
            lock.unlock();
        }
    }
}
