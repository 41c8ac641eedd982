package io.headgate.autoscale.recommend;

import io.headgate.autoscale.forecast.ForecastModel;
import io.headgate.autoscale.forecast.LoadForecast;
import io.headgate.autoscale.forecast.RuleSet;
import io.headgate.autoscale.recommend.RecommenderInput.Usage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The demand history of one scaling target: the demand per minute and resource, the peaks of both windows and, if the
 * settings have one, the forecast. None of it depends on watermarks, loss budgets or sizes, so any number of
 * {@link SizeDecider}s can share it. Confined to its owner.
 */
public final class DemandHistory {
    private final ScalingTarget target;
    private final int latenessMinutes;
    private final List<ResourceDemand> resources = new ArrayList<>();

    /** The resources other than memory. */
    private final List<ResourceDemand> loads = new ArrayList<>();

    private final DemandWindow small;
    private final DemandWindow large;
    private final @Nullable ForecastLearner learner;

    private long minute = Long.MIN_VALUE;
    private boolean isForecastReady;

    /** NaN until it is computed for the current samples. */
    private double latestLoad = Double.NaN;

    /** Null if the size is not held. */
    private @Nullable String holdReason;

    /** When the last hold ended, since samples from during it may arrive later; null if there has been none. */
    private @Nullable Long heldUntilMillis;

    /** Creates an empty history. Of the settings, only the windows and the forecast's start-up time matter. */
    public DemandHistory(ScalingTarget target, RecommenderSettings settings) {
        this(target, settings, /* snapshot= */ null);
    }

    /** @throws IllegalArgumentException if the snapshot is damaged */
    DemandHistory(ScalingTarget target, RecommenderSettings settings, @Nullable ForecastSnapshot snapshot) {
        this.target = target;
        latenessMinutes = Minutes.in(settings.windows().lateness());
        for (ScalingResource resource : ScalingResource.values()) {
            if (target.unit().containsKey(resource)) {
                var demand = new ResourceDemand(resource, target, settings.windows());
                resources.add(demand);
                if (resource != ScalingResource.MEMORY) {
                    loads.add(demand);
                }
            }
        }
        small = new DemandWindow(resources, Minutes.in(settings.windows().small()));
        large = new DemandWindow(resources, Minutes.in(settings.windows().large()));
        RecommenderSettings.Forecast forecast = settings.forecast();
        learner = forecast == null ? null : new ForecastLearner(model(target, forecast), snapshot);
    }

    private static ForecastModel model(ScalingTarget target, RecommenderSettings.Forecast forecast) {
        RuleSet spending =
                target.unit().containsKey(ScalingResource.CPU) ? RuleSet.SPENDING_BELOW_LIMIT : RuleSet.SPENDING;
        // The model has no maximum size, because no rule could avoid the loss above it.
        return new ForecastModel(
                forecast.spendsBudget() ? spending : RuleSet.CAUTIOUS,
                Minutes.in(forecast.startUp()),
                units -> Math.max(units, target.sizes().atLeast(Math.max(units, target.least()))));
    }

    /** Sets the current minute, and settles the minutes for which no more samples can arrive. */
    public void advanceTo(long currentMinute) {
        if (currentMinute == minute) {
            return;
        }
        minute = currentMinute;
        long lastSettled = minute - latenessMinutes - 1;
        if (learner != null) {
            teach(learner, lastSettled);
            isForecastReady = learner.forecast().isReady(minute);
        }
        for (ResourceDemand demand : resources) {
            demand.close(lastSettled);
        }
        dropCaches();
    }

    /** Gives the forecast the minutes that are about to be settled. All resources have the same open minutes. */
    private void teach(ForecastLearner to, long lastSettled) {
        ResourceDemand any = resources.getFirst();
        for (long open = any.firstOpen(); open <= Math.min(lastSettled, any.lastOpen()); open++) {
            double load = completeLoad(open);
            if (load >= 0) {
                to.add(open, load);
            }
        }
    }

    /**
     * Returns the greater of CPU and requests in an open minute. It is NaN if a resource that usually has data is
     * missing, since the other may understate the load, except in an idle minute: a pool at zero reports no CPU usage.
     */
    private double completeLoad(long open) {
        double load = Double.NaN;
        boolean isComplete = true;
        for (ResourceDemand demand : loads) {
            double its = demand.raw(open);
            if (its >= 0) {
                load = load >= its ? load : its;
            } else {
                isComplete &= !demand.isKnown();
            }
        }
        return isComplete || load == 0 ? load : Double.NaN;
    }

    /** Adds a sample, unless it is too late, in the future, or from a time when the size was held. */
    public void add(Usage usage) {
        if (holdReason != null || (heldUntilMillis != null && usage.atMillis() < heldUntilMillis)) {
            return;
        }
        for (ResourceDemand demand : resources) {
            if (demand.resource() == usage.resource()) {
                demand.add(usage);
                dropCaches();
            }
        }
    }

    /**
     * Counts rejected requests as load for the forecast. A concurrency limit keeps the measured load at the size, so a
     * rule that accepts some loss would otherwise never see it.
     *
     * @param demand the load including those requests, in units of size
     */
    void addRejectedDemand(double demand) {
        if (learner != null && holdReason == null) {
            learner.addRejectedDemand(minute, demand);
        }
    }

    /** Returns the greatest such demand of the minutes that are not settled; 0 for none. */
    double latestRejectedDemand() {
        return learner == null ? 0 : learner.rejectedDemandSince(minute - latenessMinutes);
    }

    private void dropCaches() {
        small.reset(minute);
        large.reset(minute);
        latestLoad = Double.NaN;
    }

    void hold(String reason) {
        holdReason = reason;
    }

    void endHold(long nowMillis) {
        if (holdReason != null) {
            heldUntilMillis = nowMillis;
            holdReason = null;
        }
    }

    boolean isHeld() {
        return holdReason != null;
    }

    ScalingTarget target() {
        return target;
    }

    long minute() {
        return minute;
    }

    boolean measuresMemory() {
        return loads.size() < resources.size();
    }

    /** @throws IllegalArgumentException if neither the small nor the large window has this length */
    DemandWindow window(Duration length) {
        if (Minutes.in(length) == small.minutes()) {
            return small;
        }
        if (Minutes.in(length) == large.minutes()) {
            return large;
        }
        throw new IllegalArgumentException(
                "window: " + length + " (expected: " + small.minutes() + " or " + large.minutes() + " minutes)");
    }

    /** Returns the greatest unsmoothed load of the minutes that are not settled, in units of size; 0 without data. */
    double latestLoad() {
        if (Double.isNaN(latestLoad)) {
            double most = 0;
            for (ResourceDemand demand : loads) {
                most = Math.max(most, demand.latest(minute));
            }
            latestLoad = most;
        }
        return latestLoad;
    }

    /** Returns the peaks of the large window that ends at this minute, in cores and requests. */
    Map<ScalingResource, Double> loadPeaks(long endMinute) {
        var peaks = new EnumMap<ScalingResource, Double>(ScalingResource.class);
        for (ResourceDemand demand : loads) {
            DemandPeak peak = demand.since(endMinute - large.minutes(), endMinute);
            if (peak != null) {
                peaks.put(demand.resource(), peak.units() * target.unit().getOrDefault(demand.resource(), 1.0));
            }
        }
        return peaks;
    }

    boolean isForecastReady() {
        return isForecastReady;
    }

    @Nullable
    LoadForecast forecast() {
        return learner == null ? null : learner.forecast();
    }

    Optional<ForecastSnapshot> forecastSnapshot(long storedMinute) {
        return learner == null ? Optional.empty() : learner.snapshotIfDue(storedMinute);
    }

    List<DemandPeak> learnedLoads() {
        return learner == null ? List.of() : learner.journal();
    }

    @Nullable
    String holdReason() {
        return holdReason;
    }

    @Nullable
    Long heldUntilMillis() {
        return heldUntilMillis;
    }

    List<Usage> recentSamples() {
        var all = new ArrayList<Usage>();
        resources.forEach(demand -> all.addAll(demand.recent()));
        return all;
    }

    Map<ScalingResource, RecommenderState.Seen> seen() {
        var seen = new EnumMap<ScalingResource, RecommenderState.Seen>(ScalingResource.class);
        resources.forEach(demand -> seen.put(demand.resource(), demand.seen()));
        return seen;
    }

    /** Restores a history that has not been advanced yet. */
    void restore(RecommenderState state) {
        holdReason = state.held();
        heldUntilMillis = state.heldUntilMillis();
        for (ResourceDemand demand : resources) {
            RecommenderState.Seen seen = state.seen().get(demand.resource());
            if (seen != null) {
                demand.restore(seen, state.recent());
            }
        }
        RecommenderState.Learned learned = state.learned();
        if (learner != null && learned != null) {
            learner.replay(learned.loads());
        }
    }
}
