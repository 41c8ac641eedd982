package io.headgate.proxy.filter;

import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.memory.NodeMemory;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The amount of a limited resource that all workers together use. Thread-safe and lock-free. The limit is an argument,
 * because a reload changes it while the amount stays.
 */
public final class NodeBudget {
    private record Reservation(NodeMemory account, MemoryUse use, MemoryPressure refusedFrom) {}

    private final AtomicLong used = new AtomicLong();

    /** Null unless the resource is memory. */
    private final @Nullable Reservation reservation;

    public NodeBudget() {
        reservation = null;
    }

    /** Creates a budget of bytes that are reserved from {@code account}, but not up to {@code refusedFrom}. */
    public NodeBudget(NodeMemory account, MemoryUse use, MemoryPressure refusedFrom) {
        reservation = new Reservation(account, use, refusedFrom);
    }

    /** Takes {@code amount} if the total then is at most {@code limit}, and otherwise changes nothing. */
    public boolean tryAcquire(long amount, long limit) {
        if (reservation != null && !reservation.account.hasRoom(amount, reservation.refusedFrom)) {
            return false;
        }
        for (long before = used.get(); before + amount <= limit; before = used.get()) {
            if (used.compareAndSet(before, before + amount)) {
                reserve(amount);
                return true;
            }
        }
        return false;
    }

    /** Takes {@code amount} regardless of the limit. */
    public void acquire(long amount) {
        used.addAndGet(amount);
        reserve(amount);
    }

    public void release(long amount) {
        if (amount != 0) {
            acquire(-amount);
        }
    }

    private void reserve(long bytes) {
        if (reservation != null) {
            reservation.account.add(reservation.use, bytes);
        }
    }

    public long used() {
        return used.get();
    }
}
