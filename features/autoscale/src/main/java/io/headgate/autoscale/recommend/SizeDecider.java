package io.headgate.autoscale.recommend;

import io.headgate.autoscale.forecast.CurrentSize;
import io.headgate.autoscale.forecast.ForecastPolicy;
import io.headgate.autoscale.forecast.ForecastProposal;
import io.headgate.autoscale.forecast.LoadForecast;
import io.headgate.autoscale.recommend.Recommendation.Cause;
import io.headgate.autoscale.recommend.Recommendation.Limit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides the size of a target under one setting, from a {@link DemandHistory} that several deciders may share. It asks
 * the policy for a size, and then applies holds, manual overrides, the cool-down, the failover reserve and the bounds.
 *
 * <p>The caller advances the history to the current minute before each decision. A decision returns only the size, and
 * {@link #recommendation} builds the reasons on demand, because a backtest makes up to 30 decisions for each minute of
 * a trace. Confined to its owner.
 */
public final class SizeDecider {
    /** The fraction of the small window that must have data for a scale-down: the peak may have been in the rest. */
    private static final double MIN_COVERAGE = 0.8;

    /** Limits the demand that the forecast infers from rejected requests, which retries inflate. */
    private static final double MAX_ESTIMATE_FACTOR = 2;

    /** Early enough for every cool-down to be over, and late enough not to overflow. */
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final DemandHistory history;
    private final ScalingTarget target;
    private final RecommenderSettings settings;
    private final TwoWindowPolicy windows;
    private final @Nullable ForecastPolicy forecastPolicy;
    private final long evaluationMillis;
    private final long coolDownMillis;
    private final double greatestStep;

    /** More than 0. */
    private double size;

    private long changedAtMillis = NEVER;
    private long evaluatedAtMillis = NEVER;

    /**
     * Whether the last change was a scale-up for the load, which the forecast keeps for some hours. One for an
     * override, the reserve, the minimum or memory may be undone as soon as its cause is gone.
     */
    private boolean wasRaisedForLoad;

    /** The largest size that the load has asked for and the target has not reached yet; 0 for none. */
    private double pendingForLoad;

    /** The size that is needed if another site is lost; 0 for none. */
    private double reserved;

    private RecommenderInput.@Nullable Manual manual;

    /** {@link #NEVER} unless the last call was an evaluation that kept the size. */
    private long steadyUntilMinute = NEVER;

    private double steadyUpToLoad;

    /** Whether the forecast made the last evaluation. */
    private boolean wasForecast;

    // The last decision.
    private Cause cause = Cause.NOTHING_KNOWN;
    private @Nullable Limit scaleDownBlock;
    private double wanted;
    private double decided;

    /** The argument of the last {@link #fit}, which most decisions repeat; NaN after the size or reserve changed. */
    private double fitUnits = Double.NaN;

    private double fitSize;

    /** The latest load that the forecast was asked about. */
    private double forecastInput;

    /**
     * Creates a decider for the history's target.
     *
     * @param settings each of its windows must be one of the history's two, and a forecast needs a history that learns
     *     one
     * @param size the target's current size, more than 0
     */
    public SizeDecider(DemandHistory history, RecommenderSettings settings, double size) {
        this.history = history;
        this.settings = settings;
        this.size = checkSize(size);
        target = history.target();
        windows = new TwoWindowPolicy(history, settings);
        RecommenderSettings.Forecast forecast = settings.forecast();
        forecastPolicy = forecast == null ? null : new ForecastPolicy(forecast.lossBudget());
        evaluationMillis = settings.pace().evaluation().toMillis();
        coolDownMillis = settings.pace().coolDown().toMillis();
        greatestStep = settings.pace().greatestStep();
    }

    /** @throws IllegalArgumentException if no target can have this size */
    static double checkSize(double size) {
        if (!(size > 0) || Double.isInfinite(size)) {
            throw new IllegalArgumentException("size: " + size + " (expected: more than 0)");
        }
        return size;
    }

    /** Returns the size that was last reported. */
    public double size() {
        return size;
    }

    /** Records that the target has reached a size. */
    public void resized(double next, long nowMillis) {
        if (next != size) {
            wasRaisedForLoad = checkSize(next) > size && next <= pendingForLoad;
            pendingForLoad = wasRaisedForLoad && next < pendingForLoad ? pendingForLoad : 0;
            size = next;
            dropCaches();
            changedAtMillis = nowMillis;
        }
    }

    void reserve(double floor) {
        reserved = floor;
        dropCaches();
    }

    private void dropCaches() {
        fitUnits = Double.NaN;
        steadyUntilMinute = NEVER;
    }

    /** Sets or, with null, ends the manual override, and evaluates. */
    void override(RecommenderInput.@Nullable Manual next, long nowMillis) {
        manual = next;
        evaluate(nowMillis);
    }

    /** Returns whether the next periodic evaluation is due. */
    public boolean isDue(long nowMillis) {
        return hasPassed(evaluationMillis, evaluatedAtMillis, nowMillis);
    }

    /**
     * Returns a number that changes with the part of the history that evaluations depend on. Deciders with the same
     * history, windows and policy return the same number.
     */
    public long inputRevision() {
        LoadForecast learned = history.forecast();
        return learned != null && usesForecast() ? -learned.revision() : windows.revision();
    }

    /**
     * Returns the minute before which evaluations keep the size, as the last one did, unless the {@link #inputRevision}
     * changes, a sample exceeds {@link #steadyUpToLoad} or the history is held. A caller may leave them out, if it
     * reports the last of them to {@link #skipped}.
     */
    public long steadyUntilMinute() {
        return steadyUntilMinute;
    }

    /** Returns a load in units of size; infinite if the {@link #inputRevision} covers the load. */
    public double steadyUpToLoad() {
        return wasForecast ? steadyUpToLoad : Double.POSITIVE_INFINITY;
    }

    /** Records, before the next evaluation, the time of the last one that was left out. */
    public void skipped(long atMillis) {
        evaluatedAtMillis = atMillis;
        if (!wasForecast) {
            windows.repeat(Minutes.at(atMillis));
        }
    }

    private boolean isCoolingDown(long nowMillis) {
        return !hasPassed(coolDownMillis, changedAtMillis, nowMillis);
    }

    /** Also true if the clock has been set back by that much, so that scaling does not wait for it to catch up. */
    private static boolean hasPassed(long millis, long sinceMillis, long nowMillis) {
        return Math.abs(nowMillis - sinceMillis) >= millis;
    }

    /** Runs a periodic evaluation, and returns the size that the target should have. */
    public double evaluate(long nowMillis) {
        evaluatedAtMillis = nowMillis;
        if (isImposed(nowMillis)) {
            return imposed();
        }
        wasForecast = usesForecast();
        if (!wasForecast) {
            return evaluateWindows(nowMillis);
        }
        ForecastProposal proposal = forecast(history.latestLoad());
        double forLoad = proposal.size();
        steadyUpToLoad = proposal.loadCovered();
        double forMemory = windows.proposeForMemory(size, reserved);
        if (forMemory > forLoad) {
            return decideUnlessBlocked(Cause.WINDOWS, forMemory, nowMillis);
        }
        decideUnlessBlocked(Cause.FORECAST, forLoad, nowMillis);
        if (decided == size && fit(forLoad) == size && forecastPolicy != null && !windows.watchesMemory()) {
            steadyUntilMinute = forecastPolicy.steadyUntilMinute(history.minute(), current());
        }
        return decided;
    }

    private CurrentSize current() {
        return new CurrentSize(size, Minutes.at(changedAtMillis), wasRaisedForLoad);
    }

    private double evaluateWindows(long nowMillis) {
        double proposed = windows.propose(size, reserved);
        if (Double.isNaN(proposed)) {
            return decide(Cause.NOTHING_KNOWN, size, null);
        }
        if (decideUnlessBlocked(Cause.WINDOWS, proposed, nowMillis) == size && fit(proposed) == size) {
            steadyUntilMinute = windows.steadyUntilMinute();
        }
        return decided;
    }

    /**
     * Reacts to requests that found no capacity, and returns the size that the target should have. The measured load
     * takes effect at once. The demand of the rejected requests is an estimate, which retries inflate, so its effect is
     * limited, and it is ignored until the last change can have helped.
     *
     * @param demand the estimated load including those requests, in units of size; infinite if it cannot be estimated
     */
    public double onShortage(double demand, long nowMillis) {
        if (isImposed(nowMillis)) {
            return imposed();
        }
        double load = history.latestLoad();
        boolean trustsEstimate = !isCoolingDown(nowMillis);
        if (usesForecast()) {
            double proposed = forecast(trustsEstimate ? Math.max(load, limited(demand)) : load)
                    .size();
            return decide(Cause.SHORTAGE, Math.max(size, proposed), null);
        }
        double used = Math.max(size, fit(settings.load().wanted(load, size)));
        boolean isStep = trustsEstimate && fit(settings.load().wanted(demand, size)) > used;
        decide(Cause.SHORTAGE, isStep ? target.sizes().above(used) : used, null);
        if (decided != size) {
            windows.retainForLoad(decided);
        }
        return decided;
    }

    /** Lets a forecast that spends its budget learn the demand of rejected requests, as in {@link #onShortage}. */
    void onRejections(double demand, long nowMillis) {
        RecommenderSettings.Forecast forecast = settings.forecast();
        if (forecast != null && forecast.spendsBudget() && !isCoolingDown(nowMillis)) {
            history.addRejectedDemand(limited(demand));
        }
    }

    private double limited(double estimatedDemand) {
        double full = Math.max(history.latestLoad(), size);
        return Double.isInfinite(estimatedDemand) ? full : Math.min(estimatedDemand, MAX_ESTIMATE_FACTOR * full);
    }

    /** Reacts to a replica that ran out of memory. Where replicas share the load, one more relieves the others. */
    void onKill(long nowMillis) {
        if (isImposed(nowMillis)) {
            imposed();
        } else if (target.shape() == ScalingTarget.Shape.REPLICA_SIZE) {
            windows.addKill(size);
            decide(Cause.KILL, size * settings.memory().afterKill(), null);
        } else if (decide(Cause.KILL, target.sizes().above(size), null) != size) {
            // Under the forecast, only the windows' memory demand keeps the next evaluation from undoing the step.
            if (usesForecast()) {
                windows.addKill(decided / settings.memory().afterKill());
            } else {
                windows.retainForLoad(decided);
            }
        }
    }

    /** Returns whether a manual override or a hold determines the size. Drops an override that has expired. */
    private boolean isImposed(long nowMillis) {
        if (manual != null && nowMillis >= manual.untilMillis()) {
            manual = null;
        }
        return manual != null || history.isHeld();
    }

    private double imposed() {
        return manual == null ? decide(Cause.HOLD, size, null) : decide(Cause.MANUAL, manual.size(), null);
    }

    private boolean usesForecast() {
        return forecastPolicy != null && history.isForecastReady();
    }

    private ForecastProposal forecast(double latestLoad) {
        LoadForecast learned = history.forecast();
        if (forecastPolicy == null || learned == null) {
            throw new IllegalStateException("the policy has no forecast");
        }
        forecastInput = latestLoad;
        double load = Math.max(latestLoad, history.latestRejectedDemand());
        return forecastPolicy.propose(learned, history.minute(), load, current());
    }

    private double decideUnlessBlocked(Cause by, double proposed, long nowMillis) {
        if (fit(proposed) < size) {
            if (windows.coverage() < MIN_COVERAGE) {
                return decide(by, size, Limit.TOO_LITTLE_KNOWN);
            }
            if (isCoolingDown(nowMillis)) {
                return decide(by, size, Limit.COOL_DOWN);
            }
        }
        return decide(by, proposed, null);
    }

    /** Records a decision, and returns the allowed size for it. */
    private double decide(Cause by, double units, @Nullable Limit block) {
        // Storing a reference takes a barrier of the garbage collector, and these two rarely change.
        if (cause != by || scaleDownBlock != block) {
            cause = by;
            scaleDownBlock = block;
        }
        wanted = units;
        steadyUntilMinute = NEVER;
        decided = by == Cause.HOLD ? size : fit(withinGreatestStep());
        if (decided > size) {
            boolean isForLoad =
                    (by == Cause.FORECAST || by == Cause.SHORTAGE) && units > Math.max(reserved, target.least());
            pendingForLoad = isForLoad ? Math.max(pendingForLoad, decided) : 0;
        }
        return decided;
    }

    private double withinGreatestStep() {
        if (cause == Cause.MANUAL || Double.isInfinite(greatestStep)) {
            return wanted;
        }
        double most = Math.max(size * greatestStep, target.sizes().above(size));
        double least = Math.min(size / greatestStep, target.sizes().below(size));
        return Math.clamp(wanted, least, most);
    }

    private double fit(double units) {
        if (units != fitUnits) {
            fitUnits = units;
            fitSize = target.fit(units, size, reserved);
        }
        return fitSize;
    }

    /** Returns the last decision with its reasons. Must be called before this decider or the history changes. */
    Recommendation recommendation() {
        var recommendation = Recommendation.of(cause, decided, size, limits(), forecastSentence());
        return cause == Cause.WINDOWS ? windows.explain(recommendation) : recommendation;
    }

    private List<Limit> limits() {
        var limits = new ArrayList<Limit>();
        if (cause == Cause.HOLD) {
            return limits;
        }
        if (scaleDownBlock != null) {
            limits.add(scaleDownBlock);
        }
        double stepped = withinGreatestStep();
        if (stepped != wanted) {
            limits.add(Limit.GREATEST_STEP);
        }
        if (stepped < Math.max(reserved, target.least())) {
            limits.add(reserved > target.least() ? Limit.RESERVE : Limit.LEAST);
        } else if (stepped > target.most()) {
            limits.add(Limit.MOST);
        }
        return limits;
    }

    private @Nullable String forecastSentence() {
        if (forecastPolicy == null) {
            return null;
        }
        return switch (cause) {
            case FORECAST, SHORTAGE, WINDOWS, NOTHING_KNOWN ->
                usesForecast()
                        ? forecast(forecastInput).explanation()
                        : "the forecast has too little history, so the two windows decide";
            case KILL, MANUAL, HOLD -> null;
        };
    }

    /** Returns the state of this decider and of its history. */
    RecommenderState state() {
        return new RecommenderState(
                size,
                changedAtMillis,
                evaluatedAtMillis,
                history.recentSamples(),
                history.seen(),
                windows.lows(),
                windows.shortages(),
                windows.kills(),
                reserved,
                manual,
                history.holdReason(),
                history.heldUntilMillis(),
                forecastPolicy == null
                        ? null
                        : new RecommenderState.Learned(wasRaisedForLoad, pendingForLoad, history.learnedLoads()));
    }

    void restore(RecommenderState state) {
        size = state.size();
        changedAtMillis = state.changedAtMillis();
        evaluatedAtMillis = state.evaluatedAtMillis();
        reserve(state.reserved());
        manual = state.manual();
        RecommenderState.Learned learned = state.learned();
        if (learned != null) {
            wasRaisedForLoad = learned.wasRaisedForLoad();
            pendingForLoad = learned.pendingForLoad();
        }
        windows.restore(state);
    }
}
