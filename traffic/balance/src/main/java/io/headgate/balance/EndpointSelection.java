package io.headgate.balance;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects among the endpoints of a whole pool, or of one of its sites. Part of a {@link Balancer}, whose lock guards
 * the mutable fields. Thread-safe: a pick reads one immutable {@link Usable}.
 *
 * <p>A site is treated as if it were the whole pool, with two exceptions, because tied traffic has nowhere else to go.
 * {@link NewWorkPolicy#IN_NEED} has no effect. Ejected endpoints are usable while none is available: the limit on
 * ejections counts the whole pool, so it does not keep a site from being emptied. The second exception also applies to
 * a pool that has endpoints at {@linkplain BalancerPlan#excludedSites excluded sites}.
 *
 * <h2>Who is usable</h2>
 *
 * <p>Endpoints that take new work (weight above 0, not draining) have an {@link AvailabilityRank}. Usually the
 * <i>available</i> ones are usable: healthy and not ejected. If they are fewer than {@link BalancerConfig#panicPercent}
 * of the <i>known</i> ones, the few would only be overrun: this is <i>panic</i>, and the next rank is usable as well,
 * and the last if that is not enough. With none available {@link AllDownPolicy} decides whether the same holds or
 * nobody is usable.
 *
 * <p>Known are those with a verdict. One that joins a pool later becomes known when it first passes: until then it is
 * not missed and, as long as others are available, not usable. So adding ten endpoints that are still starting to a
 * pool of two does not start a panic, and a node that starts while most checks fail wrongly spreads its requests all
 * the same.
 *
 * <p>Endpoints that take new work {@link NewWorkPolicy#IN_NEED} only are <i>spared</i>, as if they were not there, as
 * long as the others are available in such numbers that there would be no panic among them.
 *
 * <p>A request that every usable endpoint has failed goes to whoever is left, by rank, unless {@link
 * AllDownPolicy#REFUSE} says otherwise. That the others are full is no reason: their limits would mean nothing if the
 * load went on to endpoints that are worse.
 *
 * <h2>Backups</h2>
 *
 * <p>One {@linkplain EndpointSpec#backupLevel backup level} is <i>active</i>: the lowest among the endpoints of the
 * best rank, where those of {@link NewWorkPolicy#IN_NEED} count last. Endpoints of other levels <i>stand by</i>. Panic,
 * sparing and sites apply to the active level as if it were the whole pool. A request that has failed at all usable
 * endpoints may go to an available one that stands by, also under {@link AllDownPolicy#REFUSE}. Endpoints that have an
 * available backup do not count towards the limit on ejections, which would otherwise keep that backup idle.
 *
 * <p>An endpoint that the pool began with holds its level until its first check has a result, so that a backup does
 * not get work merely because its check was faster.
 *
 * <h2>Whose site</h2>
 *
 * <p>Endpoints of the own site carry all new work as long as their available weight times {@link
 * BalancerConfig#spillOverPercent} covers their known weight, and proportionally less below that, if others are
 * available to take the rest. With none available anywhere, the own site is tried first. Whatever the shares say, a
 * request goes to the other tier before it goes where it has been tried, or to a worse rank. Under Maglev the key
 * decides which tier, so that a partial failure of the own site moves the same keys away and back.
 *
 * <h2>Cost</h2>
 *
 * <p>The usable endpoints are listed on first use after health, ejection or slow start change: {@code O(n)} then, and
 * per pick what the {@link BalancingPolicy} says. Picks cost {@code O(n)} only while nearly all usable endpoints are at
 * their limit, or have failed the request. Slow start moves weights in {@value #SLOW_START_STEPS} steps.
 */
public final class EndpointSelection {
    private static final int SLOW_START_STEPS = 32;
    private static final int FULL_PERMILLE = 1000;
    private static final int FIRST_PERMILLE = 100;

    /** Share of new work for the own site when it is all of it; shares are in 2^-32. */
    private static final long WHOLE = 1L << 32;

    /** Makes the bits that decide the tier independent of those that decide within it. */
    private static final long TIER_SALT = 0x5851F42D4C957F2DL;

    /** Stays empty. */
    private static final TriedEndpoints NOTHING = new TriedEndpoints();

    /**
     * The usable endpoints, as of one {@link #refresh}.
     *
     * @param hasAvailable whether one of them is available
     * @param hasUnchecked whether an endpoint that takes new work has not had its first health check
     */
    record Usable(
            EndpointTier own,
            EndpointTier others,
            long ownShare,
            int activeLevel,
            boolean hasAvailable,
            boolean hasUnchecked) {
        boolean isEmpty() {
            return own.size() + others.size() == 0;
        }
    }

    private final Balancer balancer;
    private final BalancerPlan plan;
    private final BalancerPlan.Scope scope;

    /** The scope's members, in the pool's order. A position here is not an index in the pool. */
    private final EndpointState[] endpoints;

    private final boolean byKey;

    /** Null from a refresh until the next use. Written under the lock, read by any thread. */
    private volatile @Nullable Usable usable;

    // The pool indexes after which round robin continues in each tier.
    private int lastOwn;
    private int lastOther;

    private long refreshedNanos;

    // What refresh derives from the endpoints.
    private int known;
    private int available;

    /** The backup level in use. */
    private int activeLevel;

    /** Whether there are available endpoints, but all stand by for a level that awaits its first result. */
    private boolean awaitsFirstResult;

    /** The worst rank in use. */
    private AvailabilityRank reach = AvailabilityRank.AVAILABLE;

    private boolean panic;
    private boolean spares;

    EndpointSelection(Balancer balancer, BalancerPlan.Scope scope, long seed) {
        this.balancer = balancer;
        this.scope = scope;
        plan = balancer.plan();
        endpoints = new EndpointState[scope.members().length];
        // The seed keeps nodes from starting at the same endpoint.
        lastOwn = (int)
                Math.unsignedMultiplyHigh(KeyHash.mix(seed), plan.endpoints().size());
        lastOther = lastOwn;
        byKey = plan.config().policy() instanceof BalancingPolicy.Maglev;
    }

    /**
     * Chooses an endpoint for new work. Nothing is counted before {@link Balancer#tryBegin}.
     *
     * @param hash of the request's key; used by {@link BalancingPolicy.Maglev} only
     * @param randomBits 64 uniformly random bits; used by the random policies only, and for sharing between sites
     * @param tried endpoints that have failed the request, to avoid if there are others, usable or not; with none left
     *     one of them is chosen again
     * @return an index, {@link Balancer#NONE} or {@link Balancer#FULL}
     */
    public int pick(long hash, long randomBits, TriedEndpoints tried, long nowNanos) {

        balancer.advance(nowNanos);
        Usable now = usable();
        boolean ownFirst = now.others.size() == 0 || goesToOwnSite(now.ownShare, byKey ? hash : randomBits);
        var first = ownFirst ? now.own : now.others;
        var second = ownFirst ? now.others : now.own;
        int index = choose(first, second, hash, randomBits, tried, nowNanos);
        if (index < 0 && tried.count() > 0) {
            index = bestRemaining(now.activeLevel, byKey ? hash : randomBits, tried);
            if (index < 0) {
                index = choose(first, second, hash, randomBits, NOTHING, nowNanos);
            }
        }
        if (index >= 0) {
            return index;
        }
        return first.size() + second.size() == 0 ? Balancer.NONE : Balancer.FULL;
    }

    private static boolean goesToOwnSite(long ownShare, long bits) {
        return ownShare == WHOLE || KeyHash.mix(bits ^ TIER_SALT) >>> 32 < ownShare;
    }

    private static int choose(
            EndpointTier first, EndpointTier second, long hash, long randomBits, TriedEndpoints tried, long nowNanos) {
        int index = first.choose(hash, randomBits, tried, nowNanos);
        return index >= 0 ? index : second.choose(hash, randomBits, tried, nowNanos);
    }

    /**
     * The best of all that take new work, or -1: by rank, by backup level, by site, then the first from a place that
     * the bits decide.
     */
    private int bestRemaining(int level, long bits, TriedEndpoints tried) {
        int left = -1;
        boolean usesAll = plan.config().whenAllDown() == AllDownPolicy.USE_ALL;
        int index = (int) Math.unsignedMultiplyHigh(KeyHash.mix(bits), endpoints.length);
        for (int i = 0; i < endpoints.length; i++) {
            var state = endpoints[index];
            if ((usesAll ? state.spec().takesNewWork() : state.available() && standsBy(state, level))
                    && !full(state)
                    && !tried.contains(state)
                    && (left < 0 || isBetter(index, left))) {
                left = index;
            }
            index = index + 1 == endpoints.length ? 0 : index + 1;
        }
        return left < 0 ? -1 : scope.members()[left];
    }

    private boolean isBetter(int position, int otherPosition) {
        var state = endpoints[position];
        var than = endpoints[otherPosition];
        int order = state.rank().compareTo(than.rank());
        if (order == 0) {
            order = Integer.compare(state.backupLevel(), than.backupLevel());
        }
        return order < 0
                || (order == 0
                        && scope.inOwnTier(scope.members()[position])
                        && !scope.inOwnTier(scope.members()[otherPosition]));
    }

    private boolean full(EndpointState state) {
        return state.isFull(plan.config().limits().requests());
    }

    /**
     * Whether an endpoint would take a request, as of the last {@link #pick} or {@link Balancer#advance}.
     *
     * @param persisted whether the request belongs to a session there: draining endpoints take those, but unhealthy and
     *     ejected ones do not, even in panic, nor do backups while a lower level is available. Otherwise whether the
     *     endpoint is usable, as for the first {@link #pick} of a request.
     */
    public boolean accepts(int index, boolean persisted) {
        var state = balancer.endpoint(index);
        if (full(state) || !contains(index)) {
            return false;
        }
        if (!persisted) {
            return isUsable(index);
        }
        Usable now = usable();
        return state.serving() && (state.backupLevel() <= now.activeLevel || !now.hasAvailable);
    }

    /** Returns whether an endpoint is usable, full or not. */
    public boolean isUsable(int index) {
        Usable now = usable();
        return now.own.slotOf(index) >= 0 || now.others.slotOf(index) >= 0;
    }

    /** Returns whether no endpoint is usable, full or not. */
    public boolean isEmpty() {
        return usable().isEmpty();
    }

    /**
     * Returns whether an endpoint that takes new work is healthy and not ejected, full or not. Without health checks,
     * the limit on ejections keeps endpoints in use that accept no connection, and those do not count.
     */
    public boolean hasAvailable(long nowNanos) {
        balancer.advance(nowNanos);
        boolean hasAvailable = usable().hasAvailable;
        EjectionPolicy ejection = plan.config().ejection();
        if (!hasAvailable || ejection == null || plan.config().healthChecked()) {
            return hasAvailable;
        }
        for (int index : scope.members()) {
            EndpointState state = balancer.endpoint(index);
            if (state.available() && !state.isUnreachable(ejection, nowNanos)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether no endpoint is usable, but one may become so by its first health check. */
    public boolean awaitsFirstCheck() {
        Usable now = usable();
        return now.isEmpty() && now.hasUnchecked;
    }

    /** Returns whether an endpoint belongs to this selection, usable or not. */
    public boolean contains(int index) {
        return scope.contains(index);
    }

    boolean inPanic() {
        return panic;
    }

    /** Returns the event for a change to the present value of {@link #inPanic}. */
    BalanceEvent panicEvent() {
        int availableAtLevel = countAtActiveLevel(EndpointState::available);
        int knownAtLevel = countAtActiveLevel(EndpointState::known);
        return panic
                ? new BalanceEvent.PanicEntered(availableAtLevel, knownAtLevel)
                : new BalanceEvent.PanicLeft(availableAtLevel, knownAtLevel);
    }

    /** Derives the usable set from the state of the endpoints. */
    void refresh(long nowNanos) {
        known = 0;
        available = 0;
        for (int i = 0; i < endpoints.length; i++) {
            endpoints[i] = balancer.endpoint(scope.members()[i]);
            known += endpoints[i].known() ? 1 : 0;
            available += endpoints[i].available() ? 1 : 0;
        }
        activeLevel = activeLevel();
        awaitsFirstResult = available > 0 && countAtActiveLevel(EndpointState::available) == 0;
        spares = spares();
        reach = reach();
        panic = reach != AvailabilityRank.AVAILABLE && known > 0 && !awaitsFirstResult;
        refreshedNanos = nowNanos;
        for (var state : endpoints) {
            scheduleSlowStart(state);
        }
        Usable before = usable;
        if (before != null) {
            lastOwn = before.own.lastServed(lastOwn);
            lastOther = before.others.lastServed(lastOther);
            usable = null;
        }
    }

    Usable usable() {
        Usable now = usable;
        return now == null ? listUsable() : now;
    }

    private Usable listUsable() {
        synchronized (balancer.lock()) {
            Usable now = usable;
            if (now == null) {
                now = new Usable(
                        scope.newOwnTier(balancer::endpoint, this::effectiveWeight, lastOwn),
                        scope.newOthersTier(balancer::endpoint, this::effectiveWeight, lastOther),
                        ownShare(),
                        activeLevel,
                        hasAvailableInUse(),
                        hasUnchecked());
                usable = now;
            }
            return now;
        }
    }

    private boolean hasUnchecked() {
        for (var state : endpoints) {
            if (state.spec().takesNewWork() && state.health() == EndpointHealth.PENDING) {
                return true;
            }
        }
        return false;
    }

    private boolean isForNeed(EndpointState state) {
        return scope.isWhole() && state.spec().newWork() == NewWorkPolicy.IN_NEED;
    }

    private int activeLevel() {
        EndpointState best = null;
        for (var state : endpoints) {
            if (state.spec().takesNewWork() && (best == null || decidesLevelBefore(state, best))) {
                best = state;
            }
        }
        return best == null ? 0 : best.backupLevel();
    }

    private boolean decidesLevelBefore(EndpointState state, EndpointState other) {
        if (state.rankForLevel() != other.rankForLevel()) {
            return state.rankForLevel().compareTo(other.rankForLevel()) < 0;
        }
        if (isForNeed(state) != isForNeed(other)) {
            return !isForNeed(state);
        }
        return state.backupLevel() < other.backupLevel();
    }

    /** Those of a lower level that are there for need belong to the active level, where they may be spared. */
    boolean standsBy(EndpointState state) {
        return standsBy(state, activeLevel);
    }

    private boolean standsBy(EndpointState state, int level) {
        return isForNeed(state) ? state.backupLevel() > level : state.backupLevel() != level;
    }

    /** Whether endpoints that are there for need are left out. */
    private boolean spares() {
        int others = 0;
        int availableOthers = 0;
        for (var state : endpoints) {
            if (!isForNeed(state) && !standsBy(state)) {
                others += state.known() ? 1 : 0;
                availableOthers += state.available() ? 1 : 0;
            }
        }
        return availableOthers > 0
                && availableOthers * 100 >= others * plan.config().panicPercent();
    }

    private boolean isLeftOut(EndpointState state) {
        return standsBy(state) || (spares && isForNeed(state));
    }

    private int countAtActiveLevel(Predicate<EndpointState> isCounted) {
        int count = 0;
        for (var state : endpoints) {
            count += !standsBy(state) && isCounted.test(state) ? 1 : 0;
        }
        return count;
    }

    private AvailabilityRank reach() {
        if (spares || (!hasAvailableInUse() && plan.config().whenAllDown() == AllDownPolicy.REFUSE)) {
            return AvailabilityRank.AVAILABLE;
        }
        if (awaitsFirstResult) {
            return AvailabilityRank.IN_DOUBT;
        }
        return AvailabilityRank.reach(
                countAtActiveLevel(EndpointState::available),
                countAtActiveLevel(state -> state.rank() == AvailabilityRank.IN_DOUBT && mayHelpOut(state)),
                countAtActiveLevel(EndpointState::known),
                plan.config().panicPercent());
    }

    /** Whether new work may go there although it is not available, if its rank is used. */
    private boolean mayHelpOut(EndpointState state) {
        return hasAvailableInUse() ? state.known() : state.spec().takesNewWork();
    }

    private boolean hasAvailableInUse() {
        return available > 0 && !awaitsFirstResult;
    }

    private long ownShare() {
        long ownKnown = 0;
        long ownAvailable = 0;
        long othersAvailable = 0;
        for (var state : endpoints) {
            int weight = isLeftOut(state) ? 0 : state.spec().weight();
            boolean isOwn = scope.inOwnTier(state.index());
            ownKnown += isOwn && state.known() ? weight : 0;
            ownAvailable += isOwn && state.available() ? weight : 0;
            othersAvailable += !isOwn && state.available() ? weight : 0;
        }
        if (othersAvailable == 0) {
            return WHOLE;
        }
        if (ownAvailable == 0) {
            return 0;
        }
        double share = (double) ownAvailable * plan.config().spillOverPercent() / (100.0 * ownKnown);
        return share >= 1 ? WHOLE : (long) (share * WHOLE);
    }

    /** Returns the configured weight times the slow start's permille; 0 if the endpoint is not usable. */
    private int effectiveWeight(EndpointState state) {
        if (isLeftOut(state)) {
            return 0;
        }
        if (state.available()) {
            return state.spec().weight()
                    * (FIRST_PERMILLE + (FULL_PERMILLE - FIRST_PERMILLE) * slowStartStep(state) / SLOW_START_STEPS);
        }
        boolean helpsOut = (state.rank().compareTo(reach) <= 0 && mayHelpOut(state)) || isLastResort(state);
        return helpsOut ? state.spec().weight() * FULL_PERMILLE : 0;
    }

    private boolean isLastResort(EndpointState state) {
        boolean isPart = !scope.isWhole() || endpoints.length < plan.endpoints().size();
        return isPart && available == 0 && state.ejected() && state.health() == EndpointHealth.HEALTHY;
    }

    private long stepNanos() {
        return plan.config().slowStart().toNanos() / SLOW_START_STEPS;
    }

    private int slowStartStep(EndpointState state) {
        return stepNanos() == 0
                ? SLOW_START_STEPS
                : Math.clamp((refreshedNanos - state.availableSinceNanos()) / stepNanos(), 0, SLOW_START_STEPS);
    }

    private void scheduleSlowStart(EndpointState state) {
        int step = slowStartStep(state);
        if (step < SLOW_START_STEPS && state.available() && !isLeftOut(state)) {
            balancer.wakeBy(state.availableSinceNanos() + (step + 1) * stepNanos(), refreshedNanos);
        }
    }
}
