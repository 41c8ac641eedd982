package io.headgate.autoscale.recommend;

import static io.headgate.autoscale.recommend.DemandWindow.NO_DATA;
import static io.headgate.autoscale.recommend.ScalingResource.CPU;
import static io.headgate.autoscale.recommend.ScalingResource.MEMORY;
import static io.headgate.autoscale.recommend.ScalingResource.REQUESTS;

import io.headgate.autoscale.recommend.Recommendation.WindowProposal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The two-window algorithm under one setting: converts the peaks of the small and the large window to sizes, and merges
 * them by {@link WindowMergeRule}. It also remembers the demand that shortages and out-of-memory kills revealed, which
 * depends on the sizes that this setting chose. Confined to its owner.
 */
final class TwoWindowPolicy {
    private final DemandHistory history;
    private final Watermarks load;
    private final double loadAim;
    private final RecommenderSettings.Headroom headroom;
    private final TwoWindowMerger merger;
    private final Window small;

    /** The same object as {@link #small} if they have the same length. */
    private final Window large;

    /** Demand that found no capacity. */
    private final MonotonicQueue shortages = MonotonicQueue.greatest();

    /** Sizes whose memory was full. */
    private final MonotonicQueue kills = MonotonicQueue.greatest();

    // The inputs of the last proposal, from which explain() derives its reasons.
    private boolean includesLoad;
    private double size;
    private double reserved;
    private boolean isRising;

    /** The first minute in which a shortage or kill that the last proposal used has left its window. */
    private long expiryMinute;

    TwoWindowPolicy(DemandHistory history, RecommenderSettings settings) {
        this.history = history;
        load = settings.load();
        loadAim = load.aim();
        headroom = settings.memory();
        small = new Window(history.window(settings.windows().small()));
        DemandWindow largeDemand = history.window(settings.windows().large());
        large = largeDemand == small.demand ? small : new Window(largeDemand);
        merger = new TwoWindowMerger(Minutes.in(settings.windows().small()));
    }

    /** Returns the size that all resources need, before rounding; NaN if the large window has no data. */
    double propose(double size, double reserved) {
        return merge(/* includesLoad= */ true, size, reserved);
    }

    /** As {@link #propose}, for memory alone. */
    double proposeForMemory(double size, double reserved) {
        return watchesMemory() ? merge(/* includesLoad= */ false, size, reserved) : Double.NaN;
    }

    boolean watchesMemory() {
        return history.measuresMemory() || !kills.isEmpty();
    }

    private double merge(boolean includesLoad, double size, double reserved) {
        this.includesLoad = includesLoad;
        this.size = size;
        this.reserved = reserved;
        shortages.forgetBefore(large.demand.firstMinute());
        kills.forgetBefore(large.demand.firstMinute());
        expiryMinute = Long.MAX_VALUE;
        large.update();
        if (small != large) {
            small.update();
        }
        if (!large.hasData()) {
            return Double.NaN;
        }
        isRising = small.hasData() && merger.isRising(small.need, history.minute());
        // Every rule picks one of the two or the current size, and the latter only if they differ.
        return large.wanted == small.wanted
                ? small.wanted
                : TwoWindowMerger.pick(rule(), isRising, large.wanted, small.wanted, size);
    }

    /** Returns a number that increases when a peak of either window changes. */
    long revision() {
        return small.demand.revision() + large.demand.revision();
    }

    /** Returns the first minute in which the same peaks and size may lead to another proposal than the last. */
    long steadyUntilMinute() {
        return small.hasData() && isRising ? Math.min(expiryMinute, merger.risesUntilMinute()) : expiryMinute;
    }

    /** Has the effect of making the last proposal again in a minute before {@link #steadyUntilMinute}. */
    void repeat(long minute) {
        if (small.hasData()) {
            merger.repeat(small.need, minute);
        }
    }

    private WindowMergeRule rule() {
        ScalingTarget target = history.target();
        return WindowMergeRule.of(
                target.fit(large.wanted, size, reserved), target.fit(small.wanted, size, reserved), size);
    }

    /** Returns the fraction of the small window that has data. */
    double coverage() {
        return small.demand.coverage();
    }

    /** Records the load that needs this size, so that the next evaluation does not undo an immediate scale-up. */
    void retainForLoad(double size) {
        shortages.add(history.minute(), size * loadAim);
    }

    /** Records that the memory of this size was full. */
    void addKill(double size) {
        kills.add(history.minute(), size);
    }

    /** Adds the reasons for the last proposal. */
    Recommendation explain(Recommendation recommendation) {
        return recommendation.withWindows(large.proposal(), small.proposal(), rule(), isRising);
    }

    List<DemandPeak> lows() {
        return merger.lows();
    }

    List<DemandPeak> shortages() {
        return shortages.list();
    }

    List<DemandPeak> kills() {
        return kills.list();
    }

    void restore(RecommenderState state) {
        merger.restore(state.lows());
        shortages.restore(state.shortages());
        kills.restore(state.kills());
    }

    private Watermarks memory() {
        return headroom.watermarks(/* wasKilled= */ !kills.isEmpty());
    }

    /** The last proposal of one window: the greatest of any resource. Reused, so that evaluations do not allocate. */
    private final class Window {
        private final DemandWindow demand;

        /** The current size if there is no data. */
        private double wanted;

        private double need = NO_DATA;

        Window(DemandWindow demand) {
            this.demand = demand;
        }

        boolean hasData() {
            return need != NO_DATA;
        }

        /** A greater peak never wants a smaller size, so only the greatest under each pair of watermarks matters. */
        void update() {
            double loadPeak = includesLoad ? greatest(demand.loadPeak(), shortages) : NO_DATA;
            need = loadPeak / loadAim;
            wanted = loadPeak == NO_DATA || load.fits(loadPeak, size) ? size : need;
            double memoryPeak = greatest(demand.memoryPeak(), kills);
            if (memoryPeak != NO_DATA) {
                Watermarks memory = memory();
                wanted = Math.max(hasData() ? wanted : 0, memory.wanted(memoryPeak, size));
                need = Math.max(need, memoryPeak / memory.aim());
            }
        }

        private double greatest(double measured, MonotonicQueue revealed) {
            int index = revealed.since(demand.firstMinute());
            if (index < 0) {
                return measured;
            }
            expiryMinute = Math.min(expiryMinute, revealed.minute(index) + demand.minutes() + 1);
            return Math.max(measured, revealed.value(index));
        }

        /** Returns the last proposal with the peak that determined it; null if there is no data. */
        @Nullable
        WindowProposal proposal() {
            WindowProposal best = null;
            if (includesLoad) {
                best = greater(best, CPU, demand.peak(CPU));
                best = greater(best, REQUESTS, demand.peak(REQUESTS));
            }
            best = greater(best, MEMORY, demand.peak(MEMORY));
            if (includesLoad) {
                best = greater(best, REQUESTS, shortages.peak(demand.firstMinute()));
            }
            return greater(best, MEMORY, kills.peak(demand.firstMinute()));
        }

        private @Nullable WindowProposal greater(
                @Nullable WindowProposal best, ScalingResource resource, @Nullable DemandPeak peak) {
            if (peak == null) {
                return best;
            }
            Watermarks marks = resource == MEMORY ? memory() : load;
            double itsWanted = marks.wanted(peak.units(), size);
            double itsNeed = peak.units() / marks.aim();
            double mostNeed = best == null ? itsNeed : Math.max(best.need(), itsNeed);
            return best == null || itsWanted > best.size() || (itsWanted == best.size() && itsNeed > best.need())
                    ? new WindowProposal(itsWanted, mostNeed, resource, peak)
                    : new WindowProposal(best.size(), mostNeed, best.resource(), best.peak());
        }
    }
}
