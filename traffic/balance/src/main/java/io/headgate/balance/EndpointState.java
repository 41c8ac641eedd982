package io.headgate.balance;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The runtime state of one endpoint: requests in flight, latency, failures and availability. Thread-safe: the
 * first three are updated without a lock, and availability changes only under the balancer's lock.
 *
 * <p>It outlives the {@link Balancer} it was taken from: a successor goes on with the same object as long as the pool
 * lists the id, so a request that began before a change of the pool ends where it is counted.
 */
public final class EndpointState {
    private final PeakLatency latency = new PeakLatency();

    /** As last configured; the only thing about an endpoint that a change of the pool replaces. */
    private volatile EndpointSpec spec;

    /** The balancer that decides over this endpoint now; null once the pool no longer lists it. */
    private volatile @Nullable Balancer owner;

    /** Position in {@link #owner}, -1 without one. */
    private volatile int index = -1;

    private final AtomicInteger inFlight = new AtomicInteger();

    /** The part of {@link #inFlight} that does not count towards the limit. */
    private final AtomicInteger exempt = new AtomicInteger();

    private volatile EndpointHealth health;

    /**
     * Whether it counts as missing while it is down: it was there when the pool began, or has passed since. Never gets
     * false again.
     */
    private boolean settled;

    /** Failures since the last success or return. */
    private final AtomicInteger failures = new AtomicInteger();

    /** Whether the last attempt could not connect, and when; the time has meaning only then. */
    private volatile boolean hasFailedToConnect;

    private volatile long connectFailedNanos;

    private volatile boolean ejected;

    /** Beginning and end of the ejection; have meaning while {@link #ejected}. */
    private long ejectedSinceNanos;

    private long ejectedUntilNanos;

    /** Ejections in a row as of the last one; {@link #returnedNanos} says since when it shrinks. */
    private int ejections;

    /** End of the last ejection; has meaning while {@link #ejections} is above 0 and not {@link #ejected}. */
    private long returnedNanos;

    /** When the endpoint last came into use; has meaning while {@link #available}. */
    private long availableSinceNanos;

    EndpointState(EndpointSpec spec, EndpointHealth health, long nowNanos) {
        this.spec = spec;
        this.health = health;
        this.settled = health == EndpointHealth.HEALTHY;
        this.availableSinceNanos = nowNanos;
    }

    /** The configured identity; never changes. */
    public String id() {
        return spec.id();
    }

    /** The position in the pool's newest balancer, or -1 once the pool no longer lists this endpoint. */
    public int index() {
        return index;
    }

    /** Requests begun and not yet ended. */
    public int inFlight() {
        return inFlight.get();
    }

    /** Returns whether the requests that are not exempt have reached {@code limit}. */
    public boolean isFull(int limit) {
        return inFlight.get() - exempt.get() >= limit;
    }

    /** Exempts a request that has begun, unless {@code limit} are exempt. {@link #endExemption} precedes its end. */
    public boolean tryExempt(int limit) {
        return exempt.getAndUpdate(count -> count < limit ? count + 1 : count) < limit;
    }

    public void endExemption() {
        exempt.decrementAndGet();
    }

    /** What active checks last said. */
    public EndpointHealth health() {
        return health;
    }

    /** Whether it is out of use because requests failed. */
    public boolean ejected() {
        return ejected;
    }

    EndpointSpec spec() {
        return spec;
    }

    int backupLevel() {
        return spec.backupLevel();
    }

    @Nullable
    Balancer owner() {
        return owner;
    }

    void adopt(Balancer newOwner, int newIndex, EndpointSpec newSpec, long nowNanos) {
        if (newSpec.takesNewWork() && !spec.takesNewWork()) {
            availableSinceNanos = nowNanos;
        }
        owner = newOwner;
        index = newIndex;
        spec = newSpec;
    }

    void abandon() {
        owner = null;
        index = -1;
    }

    /** It is one of those that the pool began with. */
    void settle() {
        settled = true;
    }

    boolean settled() {
        return settled;
    }

    /** Takes new work, is settled and has a verdict: counts in panic. */
    boolean known() {
        return spec.takesNewWork() && settled && health != EndpointHealth.PENDING;
    }

    AvailabilityRank rank() {
        return switch (health) {
            case HEALTHY -> ejected ? AvailabilityRank.IN_DOUBT : AvailabilityRank.AVAILABLE;
            case PENDING -> AvailabilityRank.IN_DOUBT;
            case UNHEALTHY -> AvailabilityRank.DOWN;
        };
    }

    /** The rank that decides the active backup level: at the start, no result yet counts as a good one. */
    AvailabilityRank rankForLevel() {
        return settled && health == EndpointHealth.PENDING ? AvailabilityRank.AVAILABLE : rank();
    }

    /** Takes new work, healthy and not ejected: used. */
    boolean available() {
        return spec.takesNewWork() && serving();
    }

    /** Healthy and not ejected, whether or not it takes new work. */
    boolean serving() {
        return rank() == AvailabilityRank.AVAILABLE;
    }

    void health(EndpointHealth verdict, long nowNanos) {
        if (verdict == EndpointHealth.HEALTHY && health != EndpointHealth.HEALTHY) {
            availableSinceNanos = nowNanos;
        }
        health = verdict;
        settled |= verdict == EndpointHealth.HEALTHY;
    }

    /** Counts a request unless {@code limit} are in flight already. */
    boolean begin(int limit) {
        for (int count = inFlight.get(); count - exempt.get() < limit; count = inFlight.get()) {
            if (inFlight.compareAndSet(count, count + 1)) {
                return true;
            }
        }
        return false;
    }

    /** Ends a request without an outcome; see {@link Balancer#record}. */
    public void end() {
        if (inFlight.decrementAndGet() < 0) {
            inFlight.incrementAndGet();
            throw new IllegalStateException(id() + ": end without begin (expected: as many as begun)");
        }
    }

    void record(EndpointOutcome outcome, long latencyNanos, long nowNanos, double halfLivesPerNano) {
        switch (outcome) {
            case SUCCESS -> {
                if (failures.get() != 0) {
                    failures.set(0);
                }
                latency.observe(latencyNanos, nowNanos, halfLivesPerNano);
            }
            case FAILURE, CONNECT_FAILURE -> {
                connectFailedNanos = nowNanos;
                hasFailedToConnect = outcome == EndpointOutcome.CONNECT_FAILURE;
                failures.incrementAndGet();
                latency.observeFailure(latencyNanos, nowNanos, halfLivesPerNano);
            }
            case CANCELLED -> {}
        }
    }

    /** Returns whether connect failures would have it ejected now, if the limit on ejections allowed that. */
    boolean isUnreachable(EjectionPolicy ejection, long nowNanos) {
        return failures.get() >= ejection.consecutiveFailures()
                && hasFailedToConnect
                && nowNanos - connectFailedNanos < ejection.base().toNanos();
    }

    int failures() {
        return failures.get();
    }

    double latencyNanos(long nowNanos, double halfLivesPerNano) {
        return latency.at(nowNanos, halfLivesPerNano);
    }

    /** Takes it out of use, and says for how long. */
    Duration eject(EjectionPolicy ejection, long nowNanos) {
        if (ejections > 0) {
            long forgiven = (nowNanos - returnedNanos) / ejection.base().toNanos();
            ejections = (int) Math.max(0, ejections - forgiven);
        }
        ejections = Math.min(ejections + 1, EjectionPolicy.MAX_MULTIPLE);
        var duration = ejection.base().multipliedBy(ejections);
        ejected = true;
        ejectedSinceNanos = nowNanos;
        ejectedUntilNanos = nowNanos + duration.toNanos();
        return duration;
    }

    long ejectedUntilNanos() {
        return ejectedUntilNanos;
    }

    /**
     * Whether a check that began then and passed ends the ejection. Only the first in a row ends so: when requests fail
     * again soon after, they know more than the check.
     */
    boolean isAcquittedBy(long checkBegunNanos) {
        return ejected && ejections == 1 && checkBegunNanos - ejectedSinceNanos > 0;
    }

    void takeBack(long nowNanos) {
        ejected = false;
        failures.set(0);
        returnedNanos = nowNanos;
        availableSinceNanos = nowNanos;
    }

    long availableSinceNanos() {
        return availableSinceNanos;
    }
}
