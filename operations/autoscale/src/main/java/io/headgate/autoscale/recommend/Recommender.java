package io.headgate.autoscale.recommend;

import io.headgate.autoscale.recommend.Recommendation.Cause;
import io.headgate.autoscale.recommend.Recommendation.Limit;
import io.headgate.autoscale.recommend.Recommendation.WindowProposal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Recommends the size of one scaling target from its usage, with the two-window algorithm. It changes nothing itself,
 * and repeats a recommendation until {@link RecommenderInput.Resized} reports that the target has that size, so a lost
 * scaling action is retried and never applied twice.
 *
 * <p>Confined to its owner. The same inputs at the same times always give the same recommendations. Cost: constant time
 * for a sample; for an evaluation, as many steps as there are replicas, times the minutes of median and lateness.
 */
public final class Recommender {
    /** Without this part of the small window nothing gets smaller: it may have been in the rest that the peak was. */
    public static final double ENOUGH_KNOWN = 0.8;

    /** Early enough for every cool-down to be over, and late enough to compute with. */
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final ScalingTarget target;
    private final RecommenderSettings settings;
    private final DemandHistory demands;
    private final TwoWindowMerger windows;

    /** More than 0. */
    private double size;

    private long changedAtMillis = NEVER;
    private long evaluatedAtMillis = NEVER;

    /** The size that is needed when another site is lost; 0 for none. */
    private double reserved;

    private RecommenderInput.@Nullable Manual manual;

    /** Why the size is held; null if it is not. */
    private @Nullable String held;

    /** When that has last ended: samples of before may come later. Null if it never has. */
    private @Nullable Long heldUntilMillis;

    /** @param size that the target has, more than 0 */
    public Recommender(ScalingTarget target, RecommenderSettings settings, double size) {
        this.target = target;
        this.settings = settings;
        this.size = checkSize(size);
        demands = new DemandHistory(target, settings);
        windows = new TwoWindowMerger(Minutes.in(settings.windows().small()));
    }

    /** One that goes on where another one was. */
    public Recommender(ScalingTarget target, RecommenderSettings settings, RecommenderState state) {
        this(target, settings, state.size());
        changedAtMillis = state.changedAtMillis();
        evaluatedAtMillis = state.evaluatedAtMillis();
        reserved = state.reserved();
        manual = state.manual();
        held = state.held();
        heldUntilMillis = state.heldUntilMillis();
        windows.restore(state.lows());
        demands.restore(state);
    }

    /** @throws IllegalArgumentException if nothing can have this size */
    static double checkSize(double size) {
        if (!(size > 0) || Double.isInfinite(size)) {
            throw new IllegalArgumentException("size: " + size + " (expected: more than 0)");
        }
        return size;
    }

    /** What has to be stored so that another one can go on. */
    public RecommenderState state() {
        return new RecommenderState(
                size,
                changedAtMillis,
                evaluatedAtMillis,
                demands.recent(),
                demands.seen(),
                windows.lows(),
                demands.shortages(),
                demands.kills(),
                reserved,
                manual,
                held,
                heldUntilMillis);
    }

    /**
     * The greatest load of the large window, in cores and requests: what {@link FailoverReserve} shares out among other
     * sites. Of a resource of which nothing is known there is nothing.
     */
    public Map<ScalingResource, Double> peaks(long nowMillis) {
        long minute = Minutes.at(nowMillis);
        return demands.peaks(minute - Minutes.in(settings.windows().large()), minute, target.unit());
    }

    /**
     * Hears of something.
     *
     * @param nowMillis milliseconds since 1970
     * @return a recommendation when the size was looked at, be it that nothing is to change
     */
    public Optional<Recommendation> step(RecommenderInput input, long nowMillis) {
        demands.settle(Minutes.at(nowMillis));
        return switch (input) {
            case RecommenderInput.Fact fact -> {
                learn(fact, nowMillis);
                yield Optional.empty();
            }
            case RecommenderInput.Tick _ -> isDue(nowMillis) ? Optional.of(evaluate(nowMillis)) : Optional.empty();
            case RecommenderInput.Manual wish -> {
                manual = wish;
                yield Optional.of(evaluate(nowMillis));
            }
            case RecommenderInput.ManualEnd _ -> {
                manual = null;
                yield Optional.of(evaluate(nowMillis));
            }
            case RecommenderInput.Shortage(var requests) ->
                requests.isShort() ? Optional.of(answerShortage(requests, nowMillis)) : Optional.empty();
            case RecommenderInput.Kill _ -> Optional.of(answerKill(nowMillis));
        };
    }

    private void learn(RecommenderInput.Fact fact, long nowMillis) {
        switch (fact) {
            case RecommenderInput.Usage usage -> {
                if (held == null && (heldUntilMillis == null || usage.atMillis() >= heldUntilMillis)) {
                    demands.add(usage);
                }
            }
            case RecommenderInput.Resized(var now) -> {
                if (now != size) {
                    size = checkSize(now);
                    changedAtMillis = nowMillis;
                }
            }
            case RecommenderInput.Reserved(var floor) -> reserved = floor;
            case RecommenderInput.Hold(var reason) -> held = reason;
            case RecommenderInput.HoldEnd _ -> {
                heldUntilMillis = held == null ? heldUntilMillis : (Long) nowMillis;
                held = null;
            }
        }
    }

    private boolean isDue(long nowMillis) {
        return hasPassed(settings.pace().evaluation(), evaluatedAtMillis, nowMillis);
    }

    private boolean isCooling(long nowMillis) {
        return !hasPassed(settings.pace().coolDown(), changedAtMillis, nowMillis);
    }

    /** Also if the clock has been put back since: nobody should wait until it has caught up. */
    private static boolean hasPassed(Duration time, long sinceMillis, long nowMillis) {
        return Math.abs(nowMillis - sinceMillis) >= time.toMillis();
    }

    private Recommendation evaluate(long nowMillis) {
        evaluatedAtMillis = nowMillis;
        Recommendation ordered = ordered(nowMillis);
        return ordered == null ? merged(nowMillis) : ordered;
    }

    /** What a person wants, or the size as it is while that is held; null if the load decides. */
    private @Nullable Recommendation ordered(long nowMillis) {
        if (manual != null && nowMillis >= manual.untilMillis()) {
            manual = null;
        }
        if (manual != null) {
            return settled(Cause.MANUAL, manual.size(), new ArrayList<>());
        }
        return held == null ? null : Recommendation.of(Cause.HOLD, size, size, List.of());
    }

    /** What the two windows ask for. */
    private Recommendation merged(long nowMillis) {
        long minute = Minutes.at(nowMillis);
        long from = minute - Minutes.in(settings.windows().small());
        WindowProposal large =
                demands.wish(minute - Minutes.in(settings.windows().large()), minute, size);
        WindowProposal small = demands.wish(from, minute, size);
        if (large == null) {
            return settled(Cause.NOTHING_KNOWN, size, new ArrayList<>());
        }
        double wantedSmall = small == null ? size : small.size();
        boolean isRising = small != null && windows.isRising(small.need(), minute);
        WindowMergeRule row = WindowMergeRule.of(fit(large.size()), fit(wantedSmall), size);
        double picked = TwoWindowMerger.pick(row, isRising, large.size(), wantedSmall, size);
        var limits = new ArrayList<Limit>();
        if (fit(picked) < size) {
            if (demands.known(from, minute) < ENOUGH_KNOWN) {
                limits.add(Limit.TOO_LITTLE_KNOWN);
            } else if (isCooling(nowMillis)) {
                limits.add(Limit.COOL_DOWN);
            }
        }
        return settled(Cause.WINDOWS, limits.isEmpty() ? picked : size, limits).by(large, small, row, isRising);
    }

    /**
     * Requests without capacity. What the others use asks for its size at once. What these would use is an estimate,
     * and clients that are refused come again, so it asks for one step only, and for no other until that can have
     * helped.
     */
    private Recommendation answerShortage(RequestCounts requests, long nowMillis) {
        Recommendation ordered = ordered(nowMillis);
        if (ordered != null) {
            return ordered;
        }
        long minute = Minutes.at(nowMillis);
        double load = demands.latestLoad(minute);
        double used = Math.max(size, fit(settings.load().wanted(load, size)));
        double demanded = fit(settings.load().wanted(requests.demand(load), size));
        boolean isStep = demanded > used && !isCooling(nowMillis);
        return upwards(
                Cause.SHORTAGE, isStep ? Math.min(demanded, target.sizes().above(used)) : used, minute);
    }

    /** All of its memory was in use. Where replicas share the load one more relieves the others. */
    private Recommendation answerKill(long nowMillis) {
        Recommendation ordered = ordered(nowMillis);
        if (ordered != null) {
            return ordered;
        }
        long minute = Minutes.at(nowMillis);
        if (target.shape() == ScalingTarget.Shape.REPLICAS) {
            return upwards(Cause.KILL, target.sizes().above(size), minute);
        }
        demands.addKill(size, minute);
        return settled(Cause.KILL, size * settings.memory().afterKill(), new ArrayList<>());
    }

    /** Remembered as demand, so that the next evaluation does not undo it. */
    private Recommendation upwards(Cause cause, double wanted, long minute) {
        Recommendation answer = settled(cause, wanted, new ArrayList<>());
        if (answer.isChange()) {
            demands.addShortage(answer.size() * settings.load().aim(), minute);
        }
        return answer;
    }

    private double fit(double wanted) {
        return wanted == size && target.allows(size, reserved) ? size : target.fit(wanted, reserved);
    }

    /** The size that there is for these units, by no more than the greatest step, and always within the bounds. */
    private Recommendation settled(Cause cause, double wanted, List<Limit> limits) {
        double step = settings.pace().greatestStep();
        double most = Math.max(size * step, target.sizes().above(size));
        double least = Math.min(size / step, target.sizes().below(size));
        double near = cause == Cause.MANUAL ? wanted : Math.clamp(wanted, least, most);
        if (near != wanted) {
            limits.add(Limit.GREATEST_STEP);
        }
        if (near < Math.max(reserved, target.least())) {
            limits.add(reserved > target.least() ? Limit.RESERVE : Limit.LEAST);
        } else if (near > target.most()) {
            limits.add(Limit.MOST);
        }
        return Recommendation.of(cause, fit(near), size, limits);
    }
}
