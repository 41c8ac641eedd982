package io.headgate.autoscale.recommend;

import io.headgate.autoscale.recommend.Recommendation.WindowProposal;
import io.headgate.autoscale.recommend.RecommenderInput.Usage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The demand history of one scaling target: a {@link ResourceDemand} per resource, and the demand implied by shortages
 * and out-of-memory kills. Confined to its owner.
 */
final class DemandHistory {
    private final RecommenderSettings settings;
    private final Map<ScalingResource, ResourceDemand> resources = new EnumMap<>(ScalingResource.class);

    /** Demand that found no capacity. */
    private final MonotonicQueue shortages = MonotonicQueue.greatest();

    /** Sizes whose memory was not enough: all of it was in use. */
    private final MonotonicQueue kills = MonotonicQueue.greatest();

    DemandHistory(ScalingTarget target, RecommenderSettings settings) {
        this.settings = settings;
        for (ScalingResource resource : target.unit().keySet()) {
            resources.put(resource, new ResourceDemand(resource, target, settings.windows()));
        }
    }

    /** Settles what is too old for samples to come. */
    void settle(long nowMinute) {
        long last = nowMinute - Minutes.in(settings.windows().lateness()) - 1;
        resources.values().forEach(demand -> demand.close(last));
        long oldest = nowMinute - Minutes.in(settings.windows().large());
        shortages.forgetBefore(oldest);
        kills.forgetBefore(oldest);
    }

    void add(Usage usage) {
        ResourceDemand demand = resources.get(usage.resource());
        if (demand != null) {
            demand.add(usage);
        }
    }

    void addShortage(double units, long minute) {
        shortages.add(minute, units);
    }

    void addKill(double size, long minute) {
        kills.add(minute, size);
    }

    /** The load of the last minutes, in units of size, not smoothed. */
    double latestLoad(long minute) {
        double most = 0;
        for (Map.Entry<ScalingResource, ResourceDemand> each : resources.entrySet()) {
            if (each.getKey() != ScalingResource.MEMORY) {
                most = Math.max(most, each.getValue().latest(minute));
            }
        }
        return most;
    }

    /**
     * What a window asks for: the most that any resource does. Null if nothing is known.
     *
     * @param from the window's first minute
     * @param size that the target has
     */
    @Nullable
    WindowProposal wish(long from, long minute, double size) {
        boolean wasKilled = kills.since(minute - Minutes.in(settings.windows().large())) >= 0;
        Watermarks memory = settings.memory().watermarks(wasKilled);
        WindowProposal most = null;
        for (Map.Entry<ScalingResource, ResourceDemand> each : resources.entrySet()) {
            Watermarks watermarks = each.getKey() == ScalingResource.MEMORY ? memory : settings.load();
            most = greater(most, each.getKey(), watermarks, each.getValue().since(from, minute), size);
        }
        most = greater(most, ScalingResource.REQUESTS, settings.load(), shortages.peak(from), size);
        return greater(most, ScalingResource.MEMORY, memory, kills.peak(from), size);
    }

    private static @Nullable WindowProposal greater(
            @Nullable WindowProposal most,
            ScalingResource resource,
            Watermarks watermarks,
            @Nullable DemandPeak peak,
            double size) {
        if (peak == null) {
            return most;
        }
        double wanted = watermarks.wanted(peak.units(), size);
        double need = peak.units() / watermarks.aim();
        if (most == null) {
            return new WindowProposal(wanted, need, resource, peak);
        }
        return wanted > most.size() || (wanted == most.size() && need > most.need())
                ? new WindowProposal(wanted, Math.max(need, most.need()), resource, peak)
                : new WindowProposal(most.size(), Math.max(need, most.need()), most.resource(), most.peak());
    }

    /** The greatest load of a time, in cores and requests; memory stays where it is when clients go elsewhere. */
    Map<ScalingResource, Double> peaks(long from, long minute, Map<ScalingResource, Double> unit) {
        var peaks = new EnumMap<ScalingResource, Double>(ScalingResource.class);
        resources.forEach((resource, demand) -> {
            DemandPeak peak = resource == ScalingResource.MEMORY ? null : demand.since(from, minute);
            if (peak != null) {
                peaks.put(resource, peak.units() * unit.getOrDefault(resource, 1.0));
            }
        });
        return peaks;
    }

    /** Of how much of a window something is known, by the resource of which least is; 0 if nothing is. */
    double known(long from, long minute) {
        return resources.values().stream()
                .filter(ResourceDemand::isKnown)
                .mapToDouble(demand -> demand.known(from, minute))
                .min()
                .orElse(0);
    }

    List<Usage> recent() {
        var all = new ArrayList<Usage>();
        resources.values().forEach(demand -> all.addAll(demand.recent()));
        return all;
    }

    Map<ScalingResource, RecommenderState.Seen> seen() {
        var seen = new EnumMap<ScalingResource, RecommenderState.Seen>(ScalingResource.class);
        resources.forEach((resource, demand) -> seen.put(resource, demand.seen()));
        return seen;
    }

    List<DemandPeak> shortages() {
        return shortages.list();
    }

    List<DemandPeak> kills() {
        return kills.list();
    }

    void restore(RecommenderState state) {
        shortages.restore(state.shortages());
        kills.restore(state.kills());
        resources.forEach((resource, demand) -> {
            RecommenderState.Seen seen = state.seen().get(resource);
            if (seen != null) {
                demand.restore(seen, state.recent());
            }
        });
    }
}
