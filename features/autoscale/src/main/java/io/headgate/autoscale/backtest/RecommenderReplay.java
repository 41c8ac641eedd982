package io.headgate.autoscale.backtest;

import io.headgate.autoscale.recommend.AllowedSizes;
import io.headgate.autoscale.recommend.DemandHistory;
import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.recommend.RecommenderInput.Usage;
import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.autoscale.recommend.ScalingTarget;
import io.headgate.autoscale.recommend.SizeDecider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs the recommender of live scaling on one service of a backtest: one {@link DemandHistory}, shared by a
 * {@link SizeDecider} for each setting. It takes the place of the control loop:
 *
 * <ul>
 *   <li>Demand above the serving capacity is a shortage. A trace has the whole demand, so none has to be estimated.
 *   <li>A decider learns of a scale-up only when the new capacity serves. Until then shortages are not reported, and
 *       an evaluation can only add more capacity.
 * </ul>
 *
 * <p>In most minutes, no setting has a shortage or an evaluation that could change its size. Those are skipped.
 *
 * <p>Confined to its owner.
 */
final class RecommenderReplay {
    /** A service in steps of size, practically without a maximum. */
    static final ScalingTarget TARGET = new ScalingTarget(
            "",
            ScalingTarget.Shape.REPLICA_SIZE,
            Map.of(ScalingResource.REQUESTS, 1.0),
            new AllowedSizes.Steps(1),
            1,
            1e15);

    private final DemandHistory history;
    private final int startUpMinutes;
    private final List<LoopGroup> groups = new ArrayList<>();

    RecommenderReplay(BacktestOptions options) {
        history = new DemandHistory(
                TARGET, SettingsGrid.of(PolicyKind.FORECAST, options).getFirst());
        startUpMinutes = Minutes.in(options.startUp());
    }

    /** Adds a setting, whose decisions go to {@code run}, before the first minute. */
    void add(RecommenderSettings settings, PolicyRun run) {
        if (groups.isEmpty() || !groups.getLast().accepts(settings)) {
            groups.add(new LoopGroup(settings));
        }
        groups.getLast().loops.add(new SimulatedLoop(new SizeDecider(history, settings, run.size()), run));
    }

    /** Replays the next minutes. */
    void play(DemandChunk chunk) {
        for (int i = 0; i < chunk.demand().length; i++) {
            play(chunk.demand()[i], chunk.first() + i, chunk);
        }
    }

    private void play(double demand, long minute, DemandChunk chunk) {
        history.advanceTo(minute);
        if (demand >= 0) {
            history.add(new Usage("", ScalingResource.REQUESTS, demand, minute * Minutes.MILLIS));
        }
        for (LoopGroup group : groups) {
            group.step(demand, minute, chunk);
        }
    }

    /** The loops that are evaluated in the same minutes and depend on the same part of the history. */
    private static final class LoopGroup {
        private final RecommenderSettings like;
        private final int intervalMinutes;
        private final List<SimulatedLoop> loops = new ArrayList<>();
        private long dueMinute = Long.MIN_VALUE;

        /** The deciders' input revision when they were last due. */
        private long revision;

        // The least of any loop.
        private double size;
        private double steadyUpToLoad;
        private long readyMinute;
        private long steadyUntilMinute = Long.MIN_VALUE;

        LoopGroup(RecommenderSettings like) {
            this.like = like;
            intervalMinutes = Minutes.in(like.pace().evaluation());
        }

        boolean accepts(RecommenderSettings settings) {
            return settings.windows().equals(like.windows())
                    && settings.pace().equals(like.pace())
                    && (settings.forecast() == null) == (like.forecast() == null);
        }

        void step(double demand, long minute, DemandChunk chunk) {
            boolean isDue = minute >= dueMinute;
            boolean isRevised = false;
            if (isDue) {
                dueMinute = minute + intervalMinutes;
                long before = revision;
                revision = loops.getFirst().decider.inputRevision();
                isRevised = revision != before;
            }
            if (isRevised
                    || demand > size
                    || demand > steadyUpToLoad
                    || minute >= readyMinute
                    || (isDue && minute >= steadyUntilMinute)) {
                stepLoops(demand, minute, isDue, isRevised, chunk);
            }
        }

        private void stepLoops(double demand, long minute, boolean isDue, boolean isRevised, DemandChunk chunk) {
            double leastSize = Double.POSITIVE_INFINITY;
            double leastLoad = Double.POSITIVE_INFINITY;
            long firstReady = Long.MAX_VALUE;
            long firstUnsteady = Long.MAX_VALUE;
            for (SimulatedLoop loop : loops) {
                loop.react(demand, minute, chunk);
                // Only the forecast has a finite steady load, and it is due every minute, so it misses no demand.
                if (isDue
                        && (isRevised
                                || minute >= loop.decider.steadyUntilMinute()
                                || demand > loop.decider.steadyUpToLoad())) {
                    loop.evaluate(minute, intervalMinutes, chunk);
                }
                leastSize = loop.run.size() < leastSize ? loop.run.size() : leastSize;
                leastLoad = Math.min(leastLoad, loop.decider.steadyUpToLoad());
                firstReady = Math.min(firstReady, loop.readyMinute);
                firstUnsteady = Math.min(firstUnsteady, loop.decider.steadyUntilMinute());
            }
            size = leastSize;
            steadyUpToLoad = leastLoad;
            readyMinute = firstReady;
            steadyUntilMinute = firstUnsteady;
        }
    }

    /** The control loop of one setting. */
    private final class SimulatedLoop {
        private static final long NOT_GROWING = Long.MAX_VALUE;

        private final SizeDecider decider;
        private final PolicyRun run;

        private long evaluatedMinute = Long.MAX_VALUE;

        /** The minute from which all new capacity serves; {@link #NOT_GROWING} if none is starting. */
        private long readyMinute = NOT_GROWING;

        SimulatedLoop(SizeDecider decider, PolicyRun run) {
            this.decider = decider;
            this.run = run;
        }

        /** Reports new capacity that serves, and a shortage. */
        void react(double demand, long minute, DemandChunk chunk) {
            if (minute >= readyMinute) {
                readyMinute = NOT_GROWING;
                decider.resized(run.size(), minute * Minutes.MILLIS);
            }
            if (demand > decider.size() && readyMinute == NOT_GROWING) {
                apply(decider.onShortage(demand, minute * Minutes.MILLIS), minute, chunk);
            }
        }

        void evaluate(long minute, int intervalMinutes, DemandChunk chunk) {
            if (minute - intervalMinutes > evaluatedMinute) {
                decider.skipped((minute - intervalMinutes) * Minutes.MILLIS);
            }
            evaluatedMinute = minute;
            apply(decider.evaluate(minute * Minutes.MILLIS), minute, chunk);
        }

        private void apply(double size, long minute, DemandChunk chunk) {
            if (readyMinute == NOT_GROWING ? size == decider.size() : size <= run.size()) {
                return;
            }
            if (size > run.size() && startUpMinutes > 0) {
                readyMinute = minute + startUpMinutes;
            } else {
                decider.resized(size, minute * Minutes.MILLIS);
            }
            run.order(size, minute, chunk);
        }
    }
}
