package io.headgate.proxy.filter;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The amount of a limited resource that all workers together use. Thread-safe and lock-free. The limit is an argument,
 * because a reload changes it while the amount stays.
 */
public final class NodeBudget {
    private final AtomicLong used = new AtomicLong();

    /** Takes {@code amount} if the total then is at most {@code limit}, and otherwise changes nothing. */
    public boolean tryAcquire(long amount, long limit) {
        for (long before = used.get(); before + amount <= limit; before = used.get()) {
            if (used.compareAndSet(before, before + amount)) {
                return true;
            }
        }
        return false;
    }

    /** Takes {@code amount} regardless of the limit. */
    public void acquire(long amount) {
        used.addAndGet(amount);
    }

    public void release(long amount) {
        if (amount != 0) {
            used.addAndGet(-amount);
        }
    }

    public long used() {
        return used.get();
    }
}
