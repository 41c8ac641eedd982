package io.headgate.proxy.resolve;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An endpoint's host name and the addresses that it currently resolves to. Thread-safe; created by
 * {@link HostNameResolver}.
 *
 * <p>The name is resolved once on creation, and then repeatedly while it has {@linkplain #subscribe subscribers}. Each
 * name has its own virtual thread, which follows the schedule of {@link ResolvedAddresses}.
 */
public final class ResolvedHost {
    private static final Logger log = LoggerFactory.getLogger(ResolvedHost.class);

    /**
     * The minimum time from the last lookup to an early refresh. A connect failure triggers one because the addresses
     * may have changed; this bounds the rate however many connects fail.
     */
    private static final long MIN_REFRESH_NANOS = ResolvedAddresses.MIN_TTL.toNanos();

    private final String name;
    private final Supplier<LookupResult> lookup;
    private final CountDownLatch firstLookup = new CountDownLatch(1);
    /** Written by the name's resolver thread, read by any thread. */
    private volatile ResolvedAddresses state = ResolvedAddresses.UNKNOWN;
    /** The time at which the last lookup completed. Written by the name's resolver thread, read by any thread. */
    private volatile long lastLookupNanos = System.nanoTime();

    /** Guards the following fields. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Set<Runnable> subscribers = new LinkedHashSet<>();
    private boolean isWatched;
    private boolean isRefreshRequested;

    public ResolvedHost(String name, Supplier<LookupResult> lookup) {
        this.name = name;
        this.lookup = lookup;
    }

    /** Returns the name in lower case, without a trailing dot. */
    public String name() {
        return name;
    }

    /** Returns the current addresses; empty if the name has none or is not resolved yet. */
    public List<InetAddress> addresses() {
        return state.addresses();
    }

    /** Returns whether the first lookup has completed. */
    public boolean isFirstLookupDone() {
        return firstLookup.getCount() == 0;
    }

    /** Returns the reason why there is no address or the addresses may be stale, or null if the lookup succeeded. */
    public @Nullable String problem() {
        return state.problem();
    }

    /** Returns the socket addresses for {@code port}. They carry the host name, for TLS and the Host header. */
    List<InetSocketAddress> at(int port) {
        return addresses().stream().map(address -> named(address, port)).toList();
    }

    private InetSocketAddress named(InetAddress address, int port) {
        try {
            return new InetSocketAddress(InetAddress.getByAddress(name, address.getAddress()), port);
        } catch (UnknownHostException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Waits up to {@code timeout} for the first lookup to complete. */
    void awaitFirstLookup(Duration timeout) throws InterruptedException {
        firstLookup.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Subscribes to address changes, which keeps the name being refreshed.
     *
     * @param onChange runs on the resolver thread after the first lookup and after each change; must not block
     */
    public void subscribe(Runnable onChange) {
        lock.lock();
        try {
            subscribers.add(onChange);
        } finally {
            lock.unlock();
        }
        watch();
    }

    /** Removes a callback that was passed to {@link #subscribe}. */
    public void unsubscribe(Runnable onChange) {
        lock.lock();
        try {
            subscribers.remove(onChange);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Requests an early refresh after a connect failure. Rate-limited; does not wait for the lookup. */
    public void requestRefresh() {
        if (System.nanoTime() - lastLookupNanos >= MIN_REFRESH_NANOS) {
            lock.lock();
            try {
                isRefreshRequested = true;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Starts the resolver thread unless it is running. After the first lookup it runs while there are subscribers. */
    void watch() {
        lock.lock();
        try {
            if (!isWatched) {
                isWatched = true;
                Thread.ofVirtual().name("headgate-name-" + name).start(this::run);
            }
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        try {
            while (awaitNextLookup()) {
                ResolvedAddresses before = state;
                ResolvedAddresses next =
                        before.after(lookup(), ThreadLocalRandom.current().nextLong());
                state = next;
                lastLookupNanos = System.nanoTime();
                boolean isFirst = firstLookup.getCount() > 0;
                firstLookup.countDown();
                if (isFirst || !next.addresses().equals(before.addresses())) {
                    notifySubscribers();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs one lookup. Catches all failures, because the name would never be refreshed if the thread died. */
    private LookupResult lookup() {
        try {
            return lookup.get();
        } catch (RuntimeException | Error e) {
            log.warn("Could not resolve {}", name, e);
            return LookupResult.inconclusive(name + ": " + ErrorText.of(e));
        }
    }

    private void notifySubscribers() {
        List<Runnable> snapshot;
        lock.lock();
        try {
            snapshot = List.copyOf(subscribers);
        } finally {
            lock.unlock();
        }
        for (Runnable subscriber : snapshot) {
            try {
                subscriber.run();
            } catch (RuntimeException e) {
                // The subscriber's event loop has just shut down.
                log.debug("Could not deliver the new addresses of {}", name, e);
            }
        }
    }

    /**
     * Waits until a lookup is due. Returns false if there are no subscribers; the thread then exits, and {@link #watch}
     * starts another when needed.
     */
    private boolean awaitNextLookup() throws InterruptedException {
        lock.lock();
        try {
            while (true) {
                if (firstLookup.getCount() > 0) {
                    return true;
                }
                if (subscribers.isEmpty()) {
                    isWatched = false;
                    return false;
                }
                long leftNanos = state.pause().toNanos() - (System.nanoTime() - lastLookupNanos);
                if (isRefreshRequested || leftNanos <= 0) {
                    isRefreshRequested = false;
                    return true;
                }
                changed.awaitNanos(leftNanos);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns a human-readable description of the name's addresses, or of the reason why it has none. */
    public String describe() {
        ResolvedAddresses now = state;
        String shown = now.addresses().stream().map(AddressText::of).collect(Collectors.joining(", "));
        return shown.isEmpty() ? String.valueOf(now.problem()) : name + " resolves to " + shown;
    }
}
