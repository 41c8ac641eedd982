package io.headgate.proxy.upstream;

import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointLimits;
import io.headgate.proxy.resolve.EndpointDestination;
import io.headgate.proxy.resolve.SharedAddress;
import io.headgate.proxy.stats.EndpointStats;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The state of one endpoint that all workers share, apart from that of the load balancer: its limits, addresses, health
 * status and counters. Thread-safe. A reload replaces it only if the existing connections can no longer be used.
 */
final class SharedEndpoint {
    private final Pool.Endpoint endpoint;
    private final ConnectionLimiter<ConnectionPool.QueuedRequest> limiter;

    /** One for each worker that has UDP sessions. */
    private final List<UdpEvictionQueue> evictionQueues;

    /** The counters that the workers have handed over. Guarded by its own lock. */
    private final EndpointStats totals;

    private final AtomicLong bindings = new AtomicLong();

    /** Written by any worker. */
    private volatile int streamsAllowed = MultiplexedConnection.UNKNOWN_STREAMS;

    // Written under the lock of SharedPools; the volatile fields are read by any thread.
    private volatile List<SharedAddress> addresses = List.of();
    private volatile boolean isClosedAsDown;
    private boolean isResolved;
    private @Nullable Runnable addressListener;

    /** The latest status from active health checks; null until it is first set. */
    private @Nullable EndpointHealth checked;

    /** @param predecessor the earlier state of the same endpoint, whose connections still count */
    SharedEndpoint(Pool.Endpoint endpoint, EndpointLimits limits, @Nullable SharedEndpoint predecessor) {
        this.endpoint = endpoint;
        limiter = predecessor == null ? new ConnectionLimiter<>(limits) : predecessor.limiter.successor();
        evictionQueues = predecessor == null ? new CopyOnWriteArrayList<>() : predecessor.evictionQueues;
        totals = predecessor == null ? new EndpointStats() : predecessor.totals;
    }

    Pool.Endpoint endpoint() {
        return endpoint;
    }

    ConnectionLimiter<ConnectionPool.QueuedRequest> limiter() {
        return limiter;
    }

    List<UdpEvictionQueue> evictionQueues() {
        return evictionQueues;
    }

    /** Numbers the bindings of all workers in the order of their creation. */
    long nextBinding() {
        return bindings.getAndIncrement();
    }

    int streamsAllowed() {
        return streamsAllowed;
    }

    void streamsAllowed(int advertised) {
        streamsAllowed = advertised;
    }

    /** Returns the same list until the addresses change. */
    List<SharedAddress> addresses() {
        return addresses;
    }

    /** Reads the addresses. Until {@link #retire}, {@code onChange} runs on a resolver thread when they change. */
    void followAddresses(Runnable onChange) {
        if (endpoint.destination() instanceof EndpointDestination.Named(var name, var _)) {
            // Subscribe before reading the addresses, so that no change is missed.
            addressListener = onChange;
            name.subscribe(onChange);
        }
        readAddresses();
    }

    void readAddresses() {
        isResolved = endpoint.destination() instanceof EndpointDestination.Named(var name, var _)
                && name.isFirstLookupDone();
        addresses = SharedAddress.update(addresses, endpoint.destination().socketAddresses());
    }

    void retire() {
        if (addressListener != null && endpoint.destination() instanceof EndpointDestination.Named(var name, var _)) {
            name.unsubscribe(addressListener);
        }
    }

    /** Records the status from active health checks. */
    void checked(EndpointHealth health, String reason) {
        checked = health;
        synchronized (totals) {
            totals.healthReason = reason;
        }
    }

    /**
     * Returns the health status for the balancer. An endpoint without an address is unavailable, regardless of earlier
     * health checks.
     *
     * @param known the balancer's current status
     */
    EndpointHealth health(EndpointHealth known, boolean hasChecks) {
        if (checked == null) {
            checked = known;
        }
        if (addresses.isEmpty()) {
            return isResolved ? EndpointHealth.UNHEALTHY : EndpointHealth.PENDING;
        }
        return hasChecks ? checked : EndpointHealth.HEALTHY;
    }

    /** Returns whether the endpoint has been unhealthy since its connections were closed for that reason. */
    boolean isClosedAsDown() {
        return isClosedAsDown;
    }

    void closedAsDown(boolean isClosed) {
        isClosedAsDown = isClosed;
    }

    /** Moves a worker's counters here, where they outlive its connection pool. */
    void takeCounters(EndpointStats ofWorker) {
        synchronized (totals) {
            ofWorker.moveCountersTo(totals);
        }
    }

    void copyCountersTo(EndpointStats row) {
        synchronized (totals) {
            totals.copyCountersTo(row);
        }
    }
}
