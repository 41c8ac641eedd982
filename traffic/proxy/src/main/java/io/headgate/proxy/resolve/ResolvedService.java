package io.headgate.proxy.resolve;

import io.headgate.base.ErrorText;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An SRV name and the targets that it currently has. Thread-safe; created by {@link HostNameResolver}.
 *
 * <p>Unlike a {@link ResolvedHost}, it has no subscribers and no lasting thread. New targets take a new compilation of
 * the pool, so the thread that reloads the configuration polls it.
 */
public final class ResolvedService {
    private static final Logger log = LoggerFactory.getLogger(ResolvedService.class);

    private final String name;
    private final Supplier<ServiceLookup.Result> lookup;
    private final CountDownLatch firstLookup = new CountDownLatch(1);
    private final AtomicBoolean isLookingUp = new AtomicBoolean();

    // Written by the thread of the current lookup.
    private volatile ServiceTargets state = ServiceTargets.UNKNOWN;
    private volatile long dueNanos = System.nanoTime();

    ResolvedService(String name, Supplier<ServiceLookup.Result> lookup) {
        this.name = name;
        this.lookup = lookup;
    }

    /** Returns the current targets, by rank; empty if the name has none or is not resolved yet. */
    public List<ServiceTarget> targets() {
        return state.targets();
    }

    /** Returns the name and the reason why targets are missing or may be stale, or null if the lookup succeeded. */
    public @Nullable String problem() {
        String problem = state.problem();
        return problem == null ? null : name + ": " + problem;
    }

    /** Starts a lookup on a virtual thread, if one is due and none is running. */
    public void refreshIfDue() {
        if (System.nanoTime() - dueNanos >= 0 && isLookingUp.compareAndSet(false, true)) {
            Thread.ofVirtual().name("headgate-srv-" + name).start(this::refresh);
        }
    }

    /** Waits for the first lookup to complete, at most until a {@link System#nanoTime}. */
    public void awaitFirstLookup(long deadlineNanos) throws InterruptedException {
        firstLookup.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void refresh() {
        try {
            ServiceTargets before = state;
            ServiceTargets next = before.after(lookup());
            state = next;
            dueNanos = System.nanoTime() + next.pause().toNanos();
            String problem = next.problem();
            boolean isNews = problem != null
                    && (!problem.equals(before.problem()) || !next.targets().equals(before.targets()));
            if (isNews) {
                log.warn(
                        "SRV name {} has {} targets in use: {}",
                        name,
                        next.targets().size(),
                        problem);
            }
        } finally {
            isLookingUp.set(false);
            firstLookup.countDown();
        }
    }

    private ServiceLookup.Result lookup() {
        try {
            return lookup.get();
        } catch (RuntimeException e) {
            return new ServiceLookup.Result.Inconclusive(ErrorText.of(e));
        }
    }
}
