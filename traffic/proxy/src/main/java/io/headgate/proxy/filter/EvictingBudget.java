package io.headgate.proxy.filter;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A node-wide bound on entries that workers keep separately, as in caches and session tables. A new entry always gets
 * room: the node's oldest entry is evicted, on whichever worker it is. Thread-safe. Adding or removing an entry costs
 * one atomic addition, and using one costs nothing.
 *
 * <p>Only its own worker may touch an entry. Each worker therefore publishes the time of its oldest one, and the worker
 * with the earliest time is woken to evict. That time may be out of date; the woken worker then corrects it and wakes
 * the next. The total exceeds the limit until then. If the excess passes an eighth of the limit while that worker is
 * busy, the others evict their own entries instead, down to their newest.
 */
public final class EvictingBudget {
    private static final int EXCESS_DIVISOR = 8;

    private final NodeBudget total = new NodeBudget();
    private final List<Account> accounts = new CopyOnWriteArrayList<>();

    /**
     * Returns the account of one worker. The functions are called on {@code loop}, the last two only while it has
     * entries.
     *
     * @param limit returns the limit on the weight of all workers' entries
     * @param oldestTime returns the time of the entry to evict first, by a clock that all workers share
     * @param evictOldest evicts that entry, and reports it to {@link Account#removed}
     */
    public Account open(Executor loop, LongSupplier limit, LongSupplier oldestTime, Runnable evictOldest) {
        return new Account(loop, limit, oldestTime, evictOldest);
    }

    /** Has the workers evict entries, after the limit has fallen. Any thread. */
    void trim() {
        accounts.forEach(Account::wake);
    }

    /** One worker's entries. Confined to its event loop, except that other workers read the volatile fields. */
    public final class Account {
        private final Executor loop;
        private final LongSupplier limit;
        private final LongSupplier oldestTime;
        private final Runnable evictOldest;
        private final AtomicBoolean isWoken = new AtomicBoolean();
        private int entries;
        private boolean isListed;
        private volatile boolean hasEntries;

        /** Not later than the time of the oldest entry; meaningful while {@link #hasEntries}. */
        private volatile long publishedTime;

        private Account(Executor loop, LongSupplier limit, LongSupplier oldestTime, Runnable evictOldest) {
            this.loop = loop;
            this.limit = limit;
            this.oldestTime = oldestTime;
            this.evictOldest = evictOldest;
        }

        /** Counts an entry that has been stored, and makes room for it. That entry is not evicted during the call. */
        public void added(long weight) {
            if (!isListed) {
                isListed = true;
                accounts.add(this);
            }
            if (entries++ == 0) {
                publishedTime = oldestTime.getAsLong();
                hasEntries = true;
            }
            total.acquire(weight);
            trim(/* keptEntries= */ 1);
        }

        public void removed(long weight) {
            total.release(weight);
            if (--entries == 0) {
                hasEntries = false;
            }
        }

        /** Evicts entries if the limit has fallen below the total. */
        public void trim() {
            trim(/* keptEntries= */ 0);
        }

        private void trim(int keptEntries) {
            long max = limit.getAsLong();
            for (long excess = total.used() - max; excess > 0; excess = total.used() - max) {
                Account oldest = oldest();
                if (oldest == null) {
                    return;
                }
                boolean mustEvict = oldest == this
                        ? entries > keptEntries
                        : entries > 1 && excess > max / EXCESS_DIVISOR && oldest.isWoken.get();
                if (!mustEvict) {
                    oldest.wake();
                    return;
                }
                evictOldest.run();
            }
        }

        /** Returns the account with the oldest entry. This one wins a tie, which saves a wake-up. */
        private @Nullable Account oldest() {
            Account oldest = null;
            if (entries > 0) {
                publishedTime = oldestTime.getAsLong();
                oldest = this;
            }
            for (Account other : accounts) {
                if (other.hasEntries && (oldest == null || other.publishedTime - oldest.publishedTime < 0)) {
                    oldest = other;
                }
            }
            return oldest;
        }

        /** Called by any worker. */
        private void wake() {
            if (isWoken.compareAndSet(false, true)) {
                try {
                    loop.execute(() -> {
                        isWoken.set(false);
                        trim();
                    });
                } catch (RejectedExecutionException _) {
                    // The proxy is closing, which frees all entries.
                }
            }
        }

        /** Detaches an empty account whose owner ends before the proxy does. */
        public void close() {
            isListed = false;
            accounts.remove(this);
        }
    }
}
