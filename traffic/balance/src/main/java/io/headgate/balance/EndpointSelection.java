package io.headgate.balance;

import java.util.function.Predicate;

/**
 * Selects among the endpoints of a whole pool, or of one of its sites. Part of a {@link Balancer}, and confined to its
 * event loop.
 *
 * <p>A site is treated as if it were the whole pool, with two exceptions, because tied traffic has nowhere else to go.
 * {@link NewWorkPolicy#IN_NEED} has no effect. Ejected endpoints are usable while none is available: the limit on
 * ejections counts the whole pool, so it does not keep a site from being emptied.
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
 * <p>The usable endpoints lie in arrays that change only when health, ejection or slow start do: {@code O(n)} then, and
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

    private final Balancer balancer;
    private final BalancerPlan plan;
    private final BalancerPlan.Scope scope;

    /** The scope's members, in the pool's order. A position here is not an index in the pool. */
    private final EndpointState[] endpoints;

    private final EndpointTier own;
    private final EndpointTier others;
    private final boolean byKey;

    /** Stays empty. */
    private final TriedEndpoints nothing = new TriedEndpoints();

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
    private long ownShare;

    EndpointSelection(Balancer balancer, BalancerPlan.Scope scope, long seed) {
        this.balancer = balancer;
        this.scope = scope;
        plan = balancer.plan();
        endpoints = new EndpointState[scope.members().length];
        own = scope.newOwnTier(seed);
        others = scope.newOthersTier(seed);
        byKey = plan.config().policy() instanceof BalancingPolicy.Maglev;
    }

    /**
     * Chooses an endpoint for new work. Allocates nothing. Nothing is counted before {@link Balancer#begin}.
     *
     * @param hash of the request's key; used by {@link BalancingPolicy.Maglev} only
     * @param randomBits 64 uniformly random bits; used by the random policies only, and for sharing between sites
     * @param tried endpoints that have failed the request, to avoid if there are others, usable or not; with none left
     *     one of them is chosen again
     * @return an index, {@link Balancer#NONE} or {@link Balancer#FULL}
     */
    public int pick(long hash, long randomBits, TriedEndpoints tried, long nowNanos) {
        balancer.checkNotRetired();
        balancer.advance(nowNanos);
        boolean ownFirst = others.size() == 0 || goesToOwnSite(byKey ? hash : randomBits);
        var first = ownFirst ? own : others;
        var second = ownFirst ? others : own;
        int index = choose(first, second, hash, randomBits, tried, nowNanos);
        if (index < 0 && tried.count() > 0) {
            index = whoeverIsLeft(byKey ? hash : randomBits, tried);
            if (index < 0) {
                index = choose(first, second, hash, randomBits, nothing, nowNanos);
            }
        }
        if (index >= 0) {
            return index;
        }
        return first.size() + second.size() == 0 ? Balancer.NONE : Balancer.FULL;
    }

    private boolean goesToOwnSite(long bits) {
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
    private int whoeverIsLeft(long bits, TriedEndpoints tried) {
        int left = -1;
        boolean usesAll = plan.config().whenAllDown() == AllDownPolicy.USE_ALL;
        int index = (int) Math.unsignedMultiplyHigh(KeyHash.mix(bits), endpoints.length);
        for (int i = 0; i < endpoints.length; i++) {
            var state = endpoints[index];
            if ((usesAll ? state.spec().takesNewWork() : state.available() && standsBy(state))
                    && !full(state)
                    && !tried.contains(state)
                    && (left < 0 || isBetter(state, endpoints[left]))) {
                left = index;
            }
            index = index + 1 == endpoints.length ? 0 : index + 1;
        }
        return left < 0 ? -1 : endpoints[left].index();
    }

    private boolean isBetter(EndpointState state, EndpointState than) {
        int order = state.rank().compareTo(than.rank());
        if (order == 0) {
            order = Integer.compare(state.backupLevel(), than.backupLevel());
        }
        return order < 0 || (order == 0 && scope.inOwnTier(state.index()) && !scope.inOwnTier(than.index()));
    }

    private boolean full(EndpointState state) {
        return state.inFlight() >= plan.config().limits().requests();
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
        if (persisted) {
            return state.serving() && (state.backupLevel() <= activeLevel || !hasAvailableInUse());
        }
        return own.slotOf(index) >= 0 || others.slotOf(index) >= 0;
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
        ownShare = ownShare();
        fill(own, nowNanos);
        fill(others, nowNanos);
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
        return isForNeed(state) ? state.backupLevel() > activeLevel : state.backupLevel() != activeLevel;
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

    private void fill(EndpointTier tier, long nowNanos) {
        tier.clear();
        for (int index : tier.configured()) {
            var state = balancer.endpoint(index);
            if (isLeftOut(state)) {
                continue;
            }
            if (state.available()) {
                tier.add(state, state.spec().weight() * slowStartPermille(state, nowNanos));
            } else if ((state.rank().compareTo(reach) <= 0 && mayHelpOut(state)) || isLastResort(state)) {
                tier.add(state, state.spec().weight() * FULL_PERMILLE);
            }
        }
        tier.filled();
    }

    private boolean isLastResort(EndpointState state) {
        return !scope.isWhole() && available == 0 && state.ejected() && state.health() == EndpointHealth.HEALTHY;
    }

    private int slowStartPermille(EndpointState state, long nowNanos) {
        long stepNanos = plan.config().slowStart().toNanos() / SLOW_START_STEPS;
        long elapsedNanos = nowNanos - state.availableSinceNanos();
        if (stepNanos == 0 || elapsedNanos >= stepNanos * SLOW_START_STEPS) {
            return FULL_PERMILLE;
        }
        long step = elapsedNanos / stepNanos;
        balancer.wakeBy(state.availableSinceNanos() + (step + 1) * stepNanos, nowNanos);
        return (int) (FIRST_PERMILLE + (FULL_PERMILLE - FIRST_PERMILLE) * step / SLOW_START_STEPS);
    }
}
