package io.headgate.store;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A lease that its own virtual thread renews three times per TTL. For backend implementations. Thread-safe.
 *
 * <p>A renewal is repeated until one attempt succeeds, without waiting for earlier attempts or cancelling them. A
 * silent member therefore cannot use up the TTL, and a slow store's response still counts.
 */
public final class RenewedLease implements LeaseHold {
    /** Whoever granted it. */
    public interface Grantor {
        /**
         * Renews a lease. Returns its time to live in seconds, 0 if it is gone. Calls may overlap.
         *
         * @throws Unavailable if nobody answers; it is asked again
         */
        long keepAlive(long id);

        /**
         * Ends a lease.
         *
         * @throws Unavailable if nobody answers
         * @throws RefusedException if it is gone
         */
        void revoke(long id);
    }

    private final Grantor grantor;
    private final Response.LeaseGranted granted;
    private final Consumer<AutoCloseable> onClose;
    private final long ttlNanos;
    private final Thread renewal;

    /** The time at which the latest successful attempt was sent. */
    private final AtomicLong renewedNanos;

    private volatile boolean isLost;
    private volatile boolean isLeft;

    private RenewedLease(
            Grantor grantor, Response.LeaseGranted granted, long sentNanos, Consumer<AutoCloseable> onClose) {
        this.grantor = grantor;
        this.granted = granted;
        this.onClose = onClose;
        this.renewedNanos = new AtomicLong(sentNanos);
        this.ttlNanos = TimeUnit.SECONDS.toNanos(granted.ttlSeconds());
        this.renewal = Thread.ofVirtual().name("lease-" + granted.id()).unstarted(this::renew);
    }

    /**
     * Holds a lease that was granted.
     *
     * @param sentNanos when it was asked for, as {@link System#nanoTime}: its time runs from then
     * @param onClose told once, when it is closed
     */
    public static RenewedLease hold(
            Grantor grantor, Response.LeaseGranted granted, long sentNanos, Consumer<AutoCloseable> onClose) {
        var hold = new RenewedLease(grantor, granted, sentNanos, onClose);
        hold.renewal.start();
        return hold;
    }

    private void renew() {
        var schedule = new RenewalSchedule(ttlNanos);
        List<Thread> attempts = new ArrayList<>();
        try {
            while (!isLost && !isLeft) {
                attempts.removeIf(attempt -> !attempt.isAlive());
                boolean isUnanswered = !attempts.isEmpty();
                RenewalSchedule.Step step = schedule.next(System.nanoTime() - renewedNanos.get(), isUnanswered);
                switch (step.action()) {
                    case WAIT -> {}
                    case SEND ->
                        attempts.add(Thread.ofVirtual().name(renewal.getName()).start(this::renewOnce));
                    case END -> {
                        return;
                    }
                }
                TimeUnit.NANOSECONDS.sleep(step.pauseNanos());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            attempts.forEach(Thread::interrupt);
        }
    }

    private void renewOnce() {
        long sentNanos = System.nanoTime();
        try {
            if (grantor.keepAlive(granted.id()) > 0) {
                renewedNanos.accumulateAndGet(sentNanos, (known, sent) -> sent - known > 0 ? sent : known);
            } else {
                isLost = true;
            }
        } catch (Unavailable _) {
            // The next renewal may be answered; until then the time runs out, and isHeld says when it has.
        }
    }

    @Override
    public long id() {
        return granted.id();
    }

    @Override
    public long fencingToken() {
        return granted.fencingToken();
    }

    @Override
    public boolean isHeld() {
        return leftNanos() > 0;
    }

    @Override
    public long leftNanos() {
        return isLost ? 0 : Math.max(0, ttlNanos - (System.nanoTime() - renewedNanos.get()));
    }

    @Override
    public void letEnd() {
        isLeft = true;
        renewal.interrupt();
    }

    @Override
    public void close() {
        if (!isLost) {
            isLost = true;
            renewal.interrupt();
            onClose.accept(this);
            revoke();
        }
    }

    private void revoke() {
        try {
            grantor.revoke(granted.id());
        } catch (Unavailable | RefusedException _) {
            // It expires by itself, or has already.
        }
    }
}
