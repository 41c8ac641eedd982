package io.headgate.proxy.health;

import io.headgate.balance.Balancer;
import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointSpec;
import io.headgate.proxy.upstream.Pool;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds the health status of every endpoint, and tracks which updates each subscriber has received. Sans-I/O;
 * {@link HealthFeed} guards it with a lock.
 *
 * <p>An endpoint's status has two inputs: its health checks and, if it has a host name, name resolution. An endpoint
 * without an address is unhealthy regardless of its checks; once it resolves again, the checks decide.
 *
 * <p>Each change gets the next sequence number. A listener has received all changes up to some number, and those with a
 * greater one are pending. Only the latest change of each endpoint is kept, so no backlog builds up and a listener
 * never receives an older status after a newer one.
 *
 * <p>A listener is scheduled once by {@link #call}, and then {@linkplain #take takes} updates until none are left. It
 * is not scheduled again in the meantime:
 *
 * <pre>
 *           call: updates pending           take: more updates
 *   IDLE ───────────────────────▶ CALLED ◀──────────────────────┐
 *    ▲                              │  └─────────────────────────┘
 *    └──────────────────────────────┘
 *      take: nothing left; missed
 * </pre>
 *
 * @param <L> a listener, identified by {@code equals}
 */
final class HealthTable<L> {
    private final Map<HealthPeers.Endpoint, EndpointStatus> statuses = new HashMap<>();

    /** The pools whose endpoints are in {@link #statuses}, by name. */
    private Map<String, Pool> activePools = Map.of();

    /** The latest change of each endpoint that has changed, in sequence order. */
    private final SequencedMap<HealthPeers.Endpoint, Change> changes = new LinkedHashMap<>();

    /** The sequence number of the latest change; starts at 0 and increases by one. */
    private long newest;

    /** In subscription order, which is also the order of notification. */
    private final Map<L, Progress> listeners = new LinkedHashMap<>();

    private record Change(long number, HealthUpdate update) {}

    /** The inputs to one endpoint's health status. */
    private static final class EndpointStatus {
        boolean isChecked;
        boolean takesNewWork;

        /** The latest check status. It outlives a reconfigured check, until the new check reports a different one. */
        EndpointHealth checked;

        Resolution resolution = Resolution.UNKNOWN;
        /** Whether the endpoint has ever been healthy, or is one of its pool's initial endpoints. */
        boolean isSettled;

        EndpointStatus(EndpointHealth checked) {
            this.checked = checked;
            isSettled = checked == EndpointHealth.HEALTHY;
        }

        /** Returns the status that results from the checks and name resolution. */
        EndpointHealth health() {
            return switch (resolution) {
                case UNKNOWN -> EndpointHealth.PENDING;
                case SOMEWHERE -> checked;
                case NOWHERE -> EndpointHealth.UNHEALTHY;
            };
        }

        /** Must be called after the check status or the resolution has changed. */
        void updateSettled() {
            isSettled |= health() == EndpointHealth.HEALTHY;
        }
    }

    /** Whether an endpoint's host name resolves to an address. */
    enum Resolution {
        /** The first lookup has not completed. */
        UNKNOWN,
        SOMEWHERE,
        NOWHERE
    }

    /** A listener's position: {@code delivered} is acknowledged, and {@code taken} ends the batch in flight. */
    private static final class Progress {
        long delivered;
        long taken;
        boolean isCalled;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Endpoint status.

    /**
     * Sets the active pools. An endpoint keeps its status as long as its pool lists it. No update is published, because
     * a subscriber that adopts the same pools derives the same statuses.
     *
     * @param resolved the endpoints that have an address
     */
    void setPools(Collection<Pool> pools, Set<HealthPeers.Endpoint> resolved) {
        List<Pool> changed = changedPools(pools);
        Map<String, Pool> next = HashMap.newHashMap(pools.size());
        pools.forEach(pool -> next.put(pool.name(), pool));
        Map<HealthPeers.Endpoint, EndpointStatus> before = new HashMap<>();
        for (Pool pool : activePools.values()) {
            if (!pool.equals(next.get(pool.name()))) {
                for (EndpointSpec spec : pool.plan().endpoints()) {
                    var endpoint = new HealthPeers.Endpoint(pool.name(), spec.id());
                    before.put(endpoint, statuses.remove(endpoint));
                }
            }
        }
        activePools = next;
        for (Pool pool : changed) {
            Map<HealthPeers.Endpoint, EndpointStatus> all = new LinkedHashMap<>();
            EndpointHealth initial =
                    pool.plan().config().healthChecked() ? EndpointHealth.PENDING : EndpointHealth.HEALTHY;
            for (EndpointSpec spec : pool.plan().endpoints()) {
                var endpoint = new HealthPeers.Endpoint(pool.name(), spec.id());
                EndpointStatus status = before.get(endpoint);
                if (status == null) {
                    status = new EndpointStatus(initial);
                }
                status.isChecked = pool.health() != null;
                status.takesNewWork = spec.takesNewWork();
                all.put(endpoint, status);
            }
            settle(all.values());
            all.forEach((endpoint, status) -> {
                if (!status.isChecked) {
                    status.checked = EndpointHealth.HEALTHY;
                }
                if (status.resolution == Resolution.UNKNOWN && resolved.contains(endpoint)) {
                    status.resolution = Resolution.SOMEWHERE;
                }
                status.updateSettled();
            });
            statuses.putAll(all);
        }
        // Later subscribers must not receive updates that are no longer true.
        changes.values().removeIf(change -> !isCurrent(change.update));
    }

    /** Returns the pools that are new or have changed since the last {@link #setPools}. */
    List<Pool> changedPools(Collection<Pool> pools) {
        return pools.stream()
                .filter(pool -> !pool.equals(activePools.get(pool.name())))
                .toList();
    }

    private boolean isCurrent(HealthUpdate update) {
        EndpointStatus status = statuses.get(update.endpoint());
        return status != null && status.health() == update.to();
    }

    /** Treats all endpoints as initial ones if no settled endpoint takes new work, as {@link Balancer} does. */
    private static void settle(Collection<EndpointStatus> pool) {
        if (pool.stream().noneMatch(status -> status.isSettled && status.takesNewWork)) {
            pool.forEach(status -> status.isSettled = true);
        }
    }

    /**
     * Records the result of a health check. Ignores a late result for an endpoint that was removed or is no longer
     * checked.
     *
     * @param from the check's previous status; equal to {@code to} if the check starts from an inherited status
     */
    void checked(HealthPeers.Endpoint endpoint, EndpointHealth from, EndpointHealth to, String reason) {
        EndpointStatus status = statuses.get(endpoint);
        if (status == null || !status.isChecked) {
            return;
        }
        EndpointHealth before = status.health();
        status.checked = to;
        status.updateSettled();
        if (status.resolution == Resolution.SOMEWHERE && (from != to || before != to)) {
            recordChange(new HealthUpdate(endpoint, from, to, reason));
        }
    }

    /** Records the result of resolving an endpoint's host name. */
    void resolved(HealthPeers.Endpoint endpoint, boolean hasAddress, String reason) {
        EndpointStatus status = statuses.get(endpoint);
        if (status == null) {
            return;
        }
        EndpointHealth before = status.health();
        status.resolution = hasAddress ? Resolution.SOMEWHERE : Resolution.NOWHERE;
        status.updateSettled();
        if (status.health() != before) {
            recordChange(new HealthUpdate(endpoint, before, status.health(), reason));
        }
    }

    private void recordChange(HealthUpdate update) {
        newest++;
        changes.remove(update.endpoint());
        changes.put(update.endpoint(), new Change(newest, update));
    }

    /**
     * Returns an endpoint's status. An endpoint that joined an existing pool is PENDING until it first passes, so that
     * it does not count as lost capacity. An unknown endpoint is PENDING too.
     */
    EndpointHealth health(HealthPeers.Endpoint endpoint) {
        EndpointStatus status = statuses.get(endpoint);
        return status == null || !status.isSettled ? EndpointHealth.PENDING : status.health();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Subscriber progress.

    /** Subscribes {@code listener}. Its first batch contains all retained changes. */
    void join(L listener) {
        listeners.put(listener, new Progress());
    }

    void leave(L listener) {
        listeners.remove(listener);
    }

    /** Returns the idle listeners that have pending updates. Each must {@link #take} until none are left. */
    List<L> call() {
        List<L> called = new ArrayList<>();
        listeners.forEach((listener, progress) -> {
            if (!progress.isCalled && progress.delivered < newest) {
                progress.isCalled = true;
                called.add(listener);
            }
        });
        return called;
    }

    /** Acknowledges the listener's previous batch and returns its pending updates, oldest first. */
    List<HealthUpdate> take(L listener) {
        @Nullable Progress progress = listeners.get(listener);
        if (progress == null) {
            return List.of();
        }
        progress.delivered = progress.taken;
        progress.taken = newest;
        List<HealthUpdate> left = new ArrayList<>();
        for (Change change : changes.sequencedValues().reversed()) {
            if (change.number <= progress.delivered) {
                break;
            }
            left.add(change.update);
        }
        Collections.reverse(left);
        if (left.isEmpty()) {
            progress.delivered = newest;
            progress.isCalled = false;
        }
        return Collections.unmodifiableList(left);
    }

    /**
     * Records that delivery of the listener's last batch failed. The batch is retried with the next update.
     *
     * @return whether a newer update already exists, in which case the listener must {@link #take} again
     */
    boolean missed(L listener) {
        @Nullable Progress progress = listeners.get(listener);
        if (progress == null) {
            return false;
        }
        progress.isCalled = progress.taken < newest;
        progress.taken = progress.delivered;
        return progress.isCalled;
    }

    /** Returns the sequence number of the latest change. */
    long newest() {
        return newest;
    }

    /** Returns whether every listener has received all changes up to this sequence number. */
    boolean isDeliveredToAll(long number) {
        return listeners.values().stream().allMatch(progress -> progress.delivered >= number);
    }
}
