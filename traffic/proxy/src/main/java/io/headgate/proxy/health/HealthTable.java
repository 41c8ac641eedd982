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
 * Holds the health status of every endpoint, and tracks which updates each subscriber has received. Sans-I/O; {@link
 * HealthFeed} guards it with a lock.
 *
 * <p>Two things speak about an endpoint: its checks, and its name, if it has one. Without an address an endpoint is
 * down, whatever its checks say; once there is an address again, it stands as they say. Each change gets the next
 * number. A listener has heard everything up to some number, so what it has to be told is what has a greater one. Of an
 * endpoint that has changed twice since, it is told the second change only: nothing waits in a queue, and no listener
 * can hear an old verdict after a new one.
 *
 * <p>A listener is called once, and then {@linkplain #take takes} until nothing is left. While it does, it is not
 * called again:
 *
 * <pre>
 *           call: there is news             take: there is some
 *   IDLE ───────────────────────▶ CALLED ◀──────────────────────┐
 *    ▲                              │  └─────────────────────────┘
 *    └──────────────────────────────┘
 *      take: nothing left; missed
 * </pre>
 *
 * @param <L> a listener, by identity or whatever its {@code equals} says
 */
final class HealthTable<L> {
    private final Map<HealthPeers.Endpoint, EndpointStatus> standings = new HashMap<>();

    /** The pools that {@link #standings} is about, by name. */
    private Map<String, Pool> covered = Map.of();

    /** The last change of each endpoint that has changed, by ascending numbers. */
    private final SequencedMap<HealthPeers.Endpoint, Change> changes = new LinkedHashMap<>();

    /** The number of the last change; grows by one. */
    private long newest;

    /** In the order in which they have joined, which is that in which they are called. */
    private final Map<L, Progress> listeners = new LinkedHashMap<>();

    private record Change(long number, HealthUpdate verdict) {}

    /** What is known of one endpoint. */
    private static final class EndpointStatus {
        boolean isChecked;
        boolean takesNewWork;

        /**
         * What checks said last. It outlives a check: the endpoint is used as before until a new one says otherwise.
         */
        EndpointHealth checked;

        Resolution place = Resolution.UNKNOWN;
        /** Whether it has ever been healthy, or was there when its pool began. */
        boolean isSettled;

        EndpointStatus(EndpointHealth checked) {
            this.checked = checked;
            isSettled = checked == EndpointHealth.HEALTHY;
        }

        /** What follows from its checks and its name. */
        EndpointHealth health() {
            return switch (place) {
                case UNKNOWN -> EndpointHealth.PENDING;
                case SOMEWHERE -> checked;
                case NOWHERE -> EndpointHealth.UNHEALTHY;
            };
        }

        /** To be called when either has changed. */
        void judge() {
            isSettled |= health() == EndpointHealth.HEALTHY;
        }
    }

    /** Where an endpoint's name leads. */
    enum Resolution {
        /** It has not been looked for yet. */
        UNKNOWN,
        SOMEWHERE,
        NOWHERE
    }

    /** What a listener has heard; {@code taken} is what it was given last, and hears now. */
    private static final class Progress {
        long heard;
        long taken;
        boolean isCalled;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // What is found.

    /**
     * These pools are in force and no others. What is known of an endpoint stays as long as its pool lists it. Nobody
     * is told: whoever adopts the same pools knows as much.
     *
     * @param located the endpoints that have an address
     */
    void cover(Collection<Pool> pools, Set<HealthPeers.Endpoint> located) {
        List<Pool> changed = uncovered(pools);
        Map<String, Pool> next = HashMap.newHashMap(pools.size());
        pools.forEach(pool -> next.put(pool.name(), pool));
        Map<HealthPeers.Endpoint, EndpointStatus> before = new HashMap<>();
        for (Pool pool : covered.values()) {
            if (!pool.equals(next.get(pool.name()))) {
                for (EndpointSpec spec : pool.plan().endpoints()) {
                    var endpoint = new HealthPeers.Endpoint(pool.name(), spec.id());
                    before.put(endpoint, standings.remove(endpoint));
                }
            }
        }
        covered = next;
        for (Pool pool : changed) {
            Map<HealthPeers.Endpoint, EndpointStatus> all = new LinkedHashMap<>();
            EndpointHealth initial =
                    pool.plan().config().healthChecked() ? EndpointHealth.PENDING : EndpointHealth.HEALTHY;
            for (EndpointSpec spec : pool.plan().endpoints()) {
                var endpoint = new HealthPeers.Endpoint(pool.name(), spec.id());
                EndpointStatus standing = before.get(endpoint);
                if (standing == null) {
                    standing = new EndpointStatus(initial);
                }
                standing.isChecked = pool.health() != null;
                standing.takesNewWork = spec.takesNewWork();
                all.put(endpoint, standing);
            }
            settle(all.values());
            all.forEach((endpoint, standing) -> {
                if (!standing.isChecked) {
                    standing.checked = EndpointHealth.HEALTHY;
                }
                if (standing.place == Resolution.UNKNOWN && located.contains(endpoint)) {
                    standing.place = Resolution.SOMEWHERE;
                }
                standing.judge();
            });
            standings.putAll(all);
        }
        // What is not so any more must not be told to those who come later.
        changes.values().removeIf(change -> !stands(change.verdict));
    }

    /** Returns the pools that are new or have changed since the last {@link #cover}. */
    List<Pool> uncovered(Collection<Pool> pools) {
        return pools.stream()
                .filter(pool -> !pool.equals(covered.get(pool.name())))
                .toList();
    }

    private boolean stands(HealthUpdate verdict) {
        EndpointStatus standing = standings.get(verdict.endpoint());
        return standing != null && standing.health() == verdict.to();
    }

    /** As a {@link Balancer} does it: where there is no endpoint that others could join, all begin the pool. */
    private static void settle(Collection<EndpointStatus> pool) {
        if (pool.stream().noneMatch(standing -> standing.isSettled && standing.takesNewWork)) {
            pool.forEach(standing -> standing.isSettled = true);
        }
    }

    /**
     * A check has found an endpoint so. Of one that is not checked, or not there any more, a last result may come late:
     * it changes nothing.
     *
     * @param from what the check said before; the same as {@code to} when it goes on from what others have found
     */
    void checked(HealthPeers.Endpoint endpoint, EndpointHealth from, EndpointHealth to, String why) {
        EndpointStatus standing = standings.get(endpoint);
        if (standing == null || !standing.isChecked) {
            return;
        }
        EndpointHealth before = standing.health();
        standing.checked = to;
        standing.judge();
        if (standing.place == Resolution.SOMEWHERE && (from != to || before != to)) {
            note(new HealthUpdate(endpoint, from, to, why));
        }
    }

    /** The name of an endpoint has been looked for. */
    void located(HealthPeers.Endpoint endpoint, boolean hasAddress, String why) {
        EndpointStatus standing = standings.get(endpoint);
        if (standing == null) {
            return;
        }
        EndpointHealth before = standing.health();
        standing.place = hasAddress ? Resolution.SOMEWHERE : Resolution.NOWHERE;
        standing.judge();
        if (standing.health() != before) {
            note(new HealthUpdate(endpoint, before, standing.health(), why));
        }
    }

    private void note(HealthUpdate verdict) {
        newest++;
        changes.remove(verdict.endpoint());
        changes.put(verdict.endpoint(), new Change(newest, verdict));
    }

    /**
     * How an endpoint stands. One that has joined others and has never passed has no verdict yet, so that nobody misses
     * it; nor has one that is not there.
     */
    EndpointHealth health(HealthPeers.Endpoint endpoint) {
        EndpointStatus standing = standings.get(endpoint);
        return standing == null || !standing.isSettled ? EndpointHealth.PENDING : standing.health();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Who has heard what.

    /** From now on {@code listener} is called, first for what has been found until now. */
    void join(L listener) {
        listeners.put(listener, new Progress());
    }

    void leave(L listener) {
        listeners.remove(listener);
    }

    /** The listeners to call now: each of them is to {@link #take} until there is nothing left. */
    List<L> call() {
        List<L> called = new ArrayList<>();
        listeners.forEach((listener, its) -> {
            if (!its.isCalled && its.heard < newest) {
                its.isCalled = true;
                called.add(listener);
            }
        });
        return called;
    }

    /** A listener has heard what it took before. Gives what is left for it, oldest first. */
    List<HealthUpdate> take(L listener) {
        @Nullable Progress its = listeners.get(listener);
        if (its == null) {
            return List.of();
        }
        its.heard = its.taken;
        its.taken = newest;
        List<HealthUpdate> left = new ArrayList<>();
        for (Change change : changes.sequencedValues().reversed()) {
            if (change.number <= its.heard) {
                break;
            }
            left.add(change.verdict);
        }
        Collections.reverse(left);
        if (left.isEmpty()) {
            its.heard = newest;
            its.isCalled = false;
        }
        return left;
    }

    /**
     * A listener could not hear what it took, and is to be told again with the next news.
     *
     * @return whether there are some already, so that it is to {@link #take} once more
     */
    boolean missed(L listener) {
        @Nullable Progress its = listeners.get(listener);
        if (its == null) {
            return false;
        }
        its.isCalled = its.taken < newest;
        its.taken = its.heard;
        return its.isCalled;
    }

    /** The number of the last change. */
    long newest() {
        return newest;
    }

    /** Whether every listener has heard all changes up to this number. */
    boolean haveAllHeard(long number) {
        return listeners.values().stream().allMatch(its -> its.heard >= number);
    }
}
