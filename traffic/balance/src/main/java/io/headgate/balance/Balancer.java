package io.headgate.balance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects an endpoint of one pool for each request, and tracks the endpoints' load and health for that purpose.
 * Thread-safe; a node has one instance per pool. No method performs I/O; times are monotonic nanoseconds.
 *
 * <p>Selecting, beginning and ending a request take no lock. The lock is taken when the set of usable endpoints or
 * their weights change, and by the first selection after that.
 *
 * <p>An {@link EndpointSelection} decides which endpoints are usable. There is one for the whole pool and, if the plan
 * is {@linkplain BalancerPlan#withSites for tied traffic}, one for each site. They share the endpoints' state.
 */
public final class Balancer {
    /** From {@link #pick}: no endpoint is usable. */
    public static final int NONE = -1;

    /** From {@link #pick}: every usable endpoint has as many requests in flight as its limit allows. */
    public static final int FULL = -2;

    /** Events kept for {@link #takeEvents}; the oldest go first when nobody takes them. */
    static final int MAX_EVENTS = 1024;

    /** Common to a balancer and its successors. Guards all writes, and reads of fields that are not volatile. */
    private final Object lock;

    private final BalancerPlan plan;
    private final EndpointState[] endpoints;
    private final EndpointSelection whole;

    /** Empty unless the plan has sites. */
    private final Map<String, EndpointSelection> bySite = new HashMap<>();

    /** The selection at a site without endpoints; null until it is needed. */
    private volatile @Nullable EndpointSelection nowhere;

    /** The site whose panic and backup level are reported as the pool's; null for the whole pool. */
    private @Nullable String reportedSite;

    private final double halfLivesPerNano;
    private final ArrayDeque<BalanceEvent> events;

    private volatile boolean hasEvents;

    /** Whether a successor has taken over; the usable set then no longer changes. */
    private boolean retired;

    // What refresh derives from the endpoints.
    private int known;
    private int available;
    private int ejected;

    /** The highest level with an available endpoint; 0 if there is none. */
    private int lastAvailableLevel;

    /** As last reported. */
    private boolean panic;

    /** When time alone changes something next: an ejection ends, a weight grows. Has meaning while {@link #timed}. */
    private volatile long wakeNanos;

    private volatile boolean timed;

    /** Creates the first balancer of a pool. */
    public Balancer(BalancerPlan plan, long nowNanos) {
        this(plan, new Object(), new ArrayDeque<>(), nowNanos);
        var initial = plan.config().healthChecked() ? EndpointHealth.PENDING : EndpointHealth.HEALTHY;
        for (int i = 0; i < endpoints.length; i++) {
            var spec = plan.endpoints().get(i);
            endpoints[i] = new EndpointState(spec, initial, nowNanos);
            endpoints[i].adopt(this, i, spec, nowNanos);
        }
        settle();
        refresh(nowNanos);
    }

    private Balancer(BalancerPlan plan, Object lock, ArrayDeque<BalanceEvent> events, long nowNanos) {
        this.lock = lock;
        this.plan = plan;
        this.endpoints = new EndpointState[plan.endpoints().size()];
        this.whole = new EndpointSelection(this, plan.whole(), nowNanos);
        plan.sites().forEach((site, scope) -> bySite.put(site, new EndpointSelection(this, scope, nowNanos)));
        this.halfLivesPerNano = plan.halfLivesPerNano();
        this.events = events;
        this.hasEvents = !events.isEmpty();
    }

    /**
     * The balancer of the pool as it is configured now. What is known of an endpoint carries over by its id: requests
     * in flight, latency, health, ejection, slow start. Where the new plan has no health checks, all are healthy. This
     * balancer is retired: workers that have not switched yet still select among the endpoints that are usable now.
     */
    public Balancer successor(BalancerPlan newPlan, long nowNanos) {
        synchronized (lock) {
            checkNotRetired();
            whole.usable();
            bySite.values().forEach(EndpointSelection::usable);
            retired = true;
            timed = false;
            return handOver(newPlan, nowNanos);
        }
    }

    private Balancer handOver(BalancerPlan newPlan, long nowNanos) {
        var next = new Balancer(newPlan, lock, events, nowNanos);
        next.panic = panic;
        next.reportedSite = reportedSite;
        boolean checked = newPlan.config().healthChecked();
        for (int i = 0; i < next.endpoints.length; i++) {
            var spec = newPlan.endpoints().get(i);
            int before = plan.indexOf(spec.id());
            var state = before >= 0
                    ? endpoints[before]
                    : new EndpointState(spec, checked ? EndpointHealth.PENDING : EndpointHealth.HEALTHY, nowNanos);
            if (!checked) {
                state.health(EndpointHealth.HEALTHY, nowNanos);
            }
            state.adopt(next, i, spec, nowNanos);
            next.endpoints[i] = state;
        }
        for (var state : endpoints) {
            if (state.owner() == this) {
                state.abandon();
            }
        }
        next.settle();
        next.refresh(nowNanos);
        return next;
    }

    /** Where there is no endpoint that others could join, all begin the pool. */
    private void settle() {
        for (var state : endpoints) {
            if (state.settled() && state.spec().takesNewWork()) {
                return;
            }
        }
        for (var state : endpoints) {
            state.settle();
        }
    }

    /** Returns the selection among all endpoints, for untied traffic. */
    public EndpointSelection whole() {
        return whole;
    }

    /** Returns the selection among one site's endpoints. It is empty unless the plan has that site. */
    public EndpointSelection at(String site) {
        EndpointSelection found = bySite.get(site);
        return found == null ? nowhere() : found;
    }

    /** Returns a selection without endpoints. */
    public EndpointSelection nowhere() {
        EndpointSelection empty = nowhere;
        if (empty == null) {
            empty = new EndpointSelection(this, plan.nowhere(), /* seed= */ 0);
            nowhere = empty;
        }
        return empty;
    }

    /** Calls {@link EndpointSelection#pick} for the whole pool. */
    public int pick(long hash, long randomBits, TriedEndpoints tried, long nowNanos) {
        return whole.pick(hash, randomBits, tried, nowNanos);
    }

    /** Calls {@link EndpointSelection#accepts} for the whole pool. */
    public boolean accepts(int index, boolean persisted) {
        return whole.accepts(index, persisted);
    }

    /** Makes panic and its events describe one site, because all traffic goes there, or with null the whole pool. */
    public void reportOn(@Nullable String site) {
        synchronized (lock) {
            reportedSite = site;
            reportPanic();
        }
    }

    private void reportPanic() {
        EndpointSelection reported = reportedSite == null ? whole : at(reportedSite);
        if (panic != reported.inPanic()) {
            panic = !panic;
            tell(reported.panicEvent());
        }
    }

    private boolean standsBy(EndpointState state) {
        return (reportedSite == null ? whole : at(plan.siteOf(state.spec().site()))).standsBy(state);
    }

    /**
     * Counts a request as in flight at an endpoint. Each one is ended once, by {@link #end}.
     *
     * @return null if the endpoint is at its limit, which another thread may have reached since the pick
     */
    public @Nullable EndpointState tryBegin(int index) {
        return endpoints[index].begin(plan.config().limits().requests()) ? endpoints[index] : null;
    }

    /** Like {@link #tryBegin}, but ignores the limit. */
    public EndpointState begin(int index) {
        endpoints[index].begin(Integer.MAX_VALUE);
        return endpoints[index];
    }

    /**
     * Counts a request as no longer in flight, and learns from it. Any balancer of the pool may be called,
     * retired or not: it counts where the endpoint is now.
     *
     * @param state what {@link #begin} returned
     * @param latencyNanos from begin to the head of the response, or to the failure; not used if cancelled
     * @throws IllegalStateException if the endpoint has no request in flight
     */
    public void end(EndpointState state, EndpointOutcome outcome, long latencyNanos, long nowNanos) {
        state.end();
        record(state, outcome, latencyNanos, nowNanos);
    }

    /** Like {@link #end}, but leaves the request in flight: for a relayed connection that has been established. */
    public void record(EndpointState state, EndpointOutcome outcome, long latencyNanos, long nowNanos) {
        state.record(outcome, latencyNanos, nowNanos, halfLivesPerNano);
        if ((outcome == EndpointOutcome.FAILURE || outcome == EndpointOutcome.CONNECT_FAILURE) && isFailing(state)) {
            synchronized (lock) {
                var owner = state.owner();
                if (owner != null) {
                    owner.ejectIfFailing(state, nowNanos);
                }
            }
        }
    }

    private static boolean isFailing(EndpointState state) {
        var owner = state.owner();
        var ejection = owner == null ? null : owner.plan.config().ejection();
        return ejection != null && state.failures() >= ejection.consecutiveFailures();
    }

    private void ejectIfFailing(EndpointState state, long nowNanos) {
        var ejection = plan.config().ejection();
        int failures = state.failures();
        if (ejection == null || failures < ejection.consecutiveFailures()) {
            return;
        }
        advance(nowNanos);
        if (state.available() && (isExemptFromCap(state) || cappedEjections() < ejectionCap())) {
            var duration = state.eject(ejection, nowNanos);
            tell(new BalanceEvent.Ejected(state.id(), failures, duration));
            refresh(nowNanos);
        }
    }

    /** What an active check says. Ignored if the pool has no health checks: a last result may come late. */
    public void health(int index, EndpointHealth health, long nowNanos) {
        synchronized (lock) {
            checkNotRetired();
            if (plan.config().healthChecked() && endpoints[index].health() != health) {
                endpoints[index].health(health, nowNanos);
                refresh(nowNanos);
            }
        }
    }

    /**
     * An active check has passed that began at {@code begunNanos}. It ends an ejection that began before, if that is
     * the first in a row: the endpoint was restarted, say. When requests go on failing, the next ejection lasts its
     * full time.
     */
    public void checkPassed(int index, long begunNanos, long nowNanos) {
        synchronized (lock) {
            checkNotRetired();
            if (endpoints[index].isAcquittedBy(begunNanos)) {
                takeBack(endpoints[index], nowNanos);
                refresh(nowNanos);
            }
        }
    }

    /**
     * Lets time pass: ends ejections and raises weights that are due. {@link #pick} does this by itself; a timer may,
     * so that the views and events of a pool without traffic are right too.
     */
    public void advance(long nowNanos) {
        if (isDue(nowNanos)) {
            synchronized (lock) {
                if (isDue(nowNanos)) {
                    refresh(nowNanos);
                }
            }
        }
    }

    private boolean isDue(long nowNanos) {
        return timed && wakeNanos - nowNanos <= 0;
    }

    /** Endpoints in the plan, indexes {@code 0..size - 1}. */
    public int size() {
        return endpoints.length;
    }

    /** The live state of an endpoint. */
    public EndpointState endpoint(int index) {
        return endpoints[index];
    }

    /** The index of an endpoint, or -1 if the pool does not list it. */
    public int indexOf(String id) {
        return plan.indexOf(id);
    }

    /** What this balancer was made of. */
    public BalancerPlan plan() {
        return plan;
    }

    /** Endpoints that take new work, are healthy and not ejected. */
    public int availableCount() {
        synchronized (lock) {
            return available;
        }
    }

    /** Endpoints that take new work and are missed when they are not available. */
    public int knownCount() {
        synchronized (lock) {
            return known;
        }
    }

    /** Endpoints that would be known and available, had requests not failed there. */
    public int ejectedCount() {
        synchronized (lock) {
            return ejected;
        }
    }

    /** Whether endpoints are in use that are not available, because too few are. */
    public boolean inPanic() {
        synchronized (lock) {
            return panic;
        }
    }

    /** All endpoints as they are now, by index. Allocates. */
    public List<EndpointView> views(long nowNanos) {
        var views = new ArrayList<EndpointView>(endpoints.length);
        synchronized (lock) {
            for (var state : endpoints) {
                views.add(new EndpointView(
                        state.spec(),
                        state.settled() ? state.health() : EndpointHealth.PENDING,
                        state.ejected(),
                        state.available() && !standsBy(state),
                        state.inFlight(),
                        state.failures(),
                        (long) state.latencyNanos(nowNanos, halfLivesPerNano)));
            }
        }
        return views;
    }

    /** Events since the last call, oldest first; beyond {@value #MAX_EVENTS} only the newest. */
    public List<BalanceEvent> takeEvents() {
        if (!hasEvents) {
            return List.of();
        }
        synchronized (lock) {
            var taken = List.copyOf(events);
            events.clear();
            hasEvents = false;
            return taken;
        }
    }

    private void tell(BalanceEvent event) {
        if (events.size() == MAX_EVENTS) {
            events.removeFirst();
        }
        events.addLast(event);
        hasEvents = true;
    }

    Object lock() {
        return lock;
    }

    private void checkNotRetired() {
        if (retired) {
            throw new IllegalStateException("balancer: retired (expected: its successor is asked)");
        }
    }

    /** Derives everything from the endpoints again. The one place where the usable set changes. */
    private void refresh(long nowNanos) {
        takeBackDue(nowNanos);
        count();
        while (cappedEjections() > ejectionCap()) {
            takeBack(soonestBack(), nowNanos);
            count();
        }
        timed = false;
        for (var state : endpoints) {
            if (state.ejected()) {
                wakeBy(state.ejectedUntilNanos(), nowNanos);
            }
        }
        whole.refresh(nowNanos);
        for (var site : bySite.values()) {
            site.refresh(nowNanos);
        }
        reportPanic();
    }

    private void takeBackDue(long nowNanos) {
        boolean ejecting = plan.config().ejection() != null;
        for (var state : endpoints) {
            boolean wanted = ejecting && state.known();
            if (state.ejected() && (!wanted || state.ejectedUntilNanos() - nowNanos <= 0)) {
                takeBack(state, nowNanos);
            }
        }
    }

    private void takeBack(EndpointState state, long nowNanos) {
        state.takeBack(nowNanos);
        tell(new BalanceEvent.Returned(state.id()));
    }

    /** Of the ejected endpoints that count towards the cap, the one whose time is up first. There must be one. */
    private EndpointState soonestBack() {
        EndpointState soonest = endpoints[0];
        for (var state : endpoints) {
            boolean sooner = state.ejectedUntilNanos() - soonest.ejectedUntilNanos() < 0;
            if (countsTowardsCap(state) && (sooner || !countsTowardsCap(soonest))) {
                soonest = state;
            }
        }
        return soonest;
    }

    private void count() {
        known = 0;
        available = 0;
        ejected = 0;
        lastAvailableLevel = 0;
        for (var state : endpoints) {
            lastAvailableLevel = Math.max(lastAvailableLevel, state.available() ? state.backupLevel() : 0);
            known += state.known() ? 1 : 0;
            available += state.available() ? 1 : 0;
            ejected += state.ejected() ? 1 : 0;
        }
    }

    private int ejectionCap() {
        var ejection = plan.config().ejection();
        return ejection == null ? 0 : known * ejection.maxEjectedPercent() / 100;
    }

    private int cappedEjections() {
        int count = 0;
        for (var state : endpoints) {
            count += countsTowardsCap(state) ? 1 : 0;
        }
        return count;
    }

    private boolean countsTowardsCap(EndpointState state) {
        return state.ejected() && !isExemptFromCap(state);
    }

    private boolean isExemptFromCap(EndpointState state) {
        var ejection = plan.config().ejection();
        return state.backupLevel() < lastAvailableLevel && ejection != null && ejection.maxEjectedPercent() > 0;
    }

    void wakeBy(long atNanos, long nowNanos) {
        if (!timed || atNanos - nowNanos < wakeNanos - nowNanos) {
            wakeNanos = atNanos;
            timed = true;
        }
    }
}
