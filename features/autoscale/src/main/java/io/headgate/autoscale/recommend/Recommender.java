package io.headgate.autoscale.recommend;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Recommends the size of one scaling target from its usage: a {@link DemandHistory} and one {@link SizeDecider}. It
 * changes nothing itself, and repeats a recommendation until {@link RecommenderInput.Resized} reports that the target
 * has that size, so a lost scaling action is retried and never applied twice.
 *
 * <p>Confined to its owner. The same inputs at the same times always give the same recommendations. Cost: constant time
 * for a sample; for an evaluation, as many steps as there are replicas, times the minutes of median and lateness.
 */
public final class Recommender {
    private final DemandHistory history;
    private final SizeDecider decider;

    /** @param size the target's current size, more than 0 */
    public Recommender(ScalingTarget target, RecommenderSettings settings, double size) {
        this(target, settings, size, /* state= */ null, /* forecast= */ null);
    }

    /** Creates a recommender that continues from a stored state. */
    public Recommender(ScalingTarget target, RecommenderSettings settings, RecommenderState state) {
        this(target, settings, state.size(), state, /* forecast= */ null);
    }

    /**
     * Creates a recommender that continues from what was stored.
     *
     * @param size the target's current size; ignored if there is a {@code state}
     * @param forecast the latest stored snapshot; ignored unless the settings have a forecast
     * @throws IllegalArgumentException if the snapshot is damaged
     */
    public Recommender(
            ScalingTarget target,
            RecommenderSettings settings,
            double size,
            @Nullable RecommenderState state,
            @Nullable ForecastSnapshot forecast) {
        history = new DemandHistory(target, settings, forecast);
        decider = new SizeDecider(history, settings, size);
        if (state != null) {
            history.restore(state);
            decider.restore(state);
        }
    }

    /** Returns the state that a successor needs, except for the {@linkplain #forecastSnapshot forecast}. */
    public RecommenderState state() {
        return decider.state();
    }

    /**
     * Returns a snapshot of the forecast if one is due: {@link #state} only covers what was learned in the last hour.
     *
     * @param storedMinute the {@link ForecastSnapshot#lastMinute} of the stored snapshot; {@link Long#MIN_VALUE} if
     *     there is none
     */
    public Optional<ForecastSnapshot> forecastSnapshot(long storedMinute) {
        return history.forecastSnapshot(storedMinute);
    }

    /** Returns the size that was last reported. */
    public double size() {
        return decider.size();
    }

    /**
     * Returns the peak load of the large window, in cores and requests, which {@link FailoverReserve} distributes among
     * the other sites. A resource without data is absent.
     */
    public Map<ScalingResource, Double> peaks(long nowMillis) {
        return history.loadPeaks(Minutes.at(nowMillis));
    }

    /**
     * Processes one input.
     *
     * @param nowMillis milliseconds since 1970
     * @return a recommendation if the size was evaluated, even one that changes nothing
     */
    public Optional<Recommendation> step(RecommenderInput input, long nowMillis) {
        history.advanceTo(Minutes.at(nowMillis));
        boolean wasEvaluated = switch (input) {
            case RecommenderInput.Fact fact -> {
                learn(fact, nowMillis);
                yield false;
            }
            case RecommenderInput.Trigger trigger -> react(trigger, nowMillis);
        };
        return wasEvaluated ? Optional.of(decider.recommendation()) : Optional.empty();
    }

    private void learn(RecommenderInput.Fact fact, long nowMillis) {
        switch (fact) {
            case RecommenderInput.Usage usage -> history.add(usage);
            case RecommenderInput.Resized(var size) -> decider.resized(size, nowMillis);
            case RecommenderInput.Reserved(var size) -> decider.reserve(size);
            case RecommenderInput.Hold(var reason) -> history.hold(reason);
            case RecommenderInput.HoldEnd _ -> history.endHold(nowMillis);
        }
    }

    /** Returns whether the trigger led to a decision. */
    private boolean react(RecommenderInput.Trigger trigger, long nowMillis) {
        switch (trigger) {
            case RecommenderInput.Tick _ -> {
                if (!decider.isDue(nowMillis)) {
                    return false;
                }
                decider.evaluate(nowMillis);
            }
            case RecommenderInput.Shortage(var requests) -> {
                if (!requests.isShort()) {
                    return false;
                }
                double demand = requests.demand(history.latestLoad());
                if (requests.refused() > 0) {
                    decider.onRejections(demand, nowMillis);
                }
                decider.onShortage(demand, nowMillis);
            }
            case RecommenderInput.Kill _ -> decider.onKill(nowMillis);
            case RecommenderInput.Manual manual -> decider.override(manual, nowMillis);
            case RecommenderInput.ManualEnd _ -> decider.override(null, nowMillis);
        }
        return true;
    }
}
