package io.headgate.autoscale.recommend;

import io.headgate.autoscale.recommend.Input.Usage;
import io.headgate.autoscale.recommend.Recommendation.Wish;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All that is known of a target's demand: of each resource, and what triggers have found. Confined to its owner. */
final class Demands {
    private final Settings settings;
    private final Map<Resource, Demand> resources = new EnumMap<>(Resource.class);

    /** Demand that found no capacity. */
    private final Extremes shortages = Extremes.greatest();

    /** Sizes whose memory was not enough: all of it was in use. */
    private final Extremes kills = Extremes.greatest();

    Demands(Target target, Settings settings) {
        this.settings = settings;
        for (Resource resource : target.unit().keySet()) {
            resources.put(resource, new Demand(resource, target, settings.windows()));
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
        Demand demand = resources.get(usage.resource());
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
        for (Map.Entry<Resource, Demand> each : resources.entrySet()) {
            if (each.getKey() != Resource.MEMORY) {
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
    Wish wish(long from, long minute, double size) {
        boolean wasKilled = kills.since(minute - Minutes.in(settings.windows().large())) >= 0;
        Watermarks memory = settings.memory().watermarks(wasKilled);
        Wish most = null;
        for (Map.Entry<Resource, Demand> each : resources.entrySet()) {
            Watermarks watermarks = each.getKey() == Resource.MEMORY ? memory : settings.load();
            most = greater(most, each.getKey(), watermarks, each.getValue().since(from, minute), size);
        }
        most = greater(most, Resource.REQUESTS, settings.load(), shortages.peak(from), size);
        return greater(most, Resource.MEMORY, memory, kills.peak(from), size);
    }

    private static @Nullable Wish greater(
            @Nullable Wish most, Resource resource, Watermarks watermarks, @Nullable Peak peak, double size) {
        if (peak == null) {
            return most;
        }
        double wanted = watermarks.wanted(peak.units(), size);
        double need = peak.units() / watermarks.aim();
        if (most == null) {
            return new Wish(wanted, need, resource, peak);
        }
        return wanted > most.size() || (wanted == most.size() && need > most.need())
                ? new Wish(wanted, Math.max(need, most.need()), resource, peak)
                : new Wish(most.size(), Math.max(need, most.need()), most.resource(), most.peak());
    }

    /** The greatest load of a time, in cores and requests; memory stays where it is when clients go elsewhere. */
    Map<Resource, Double> peaks(long from, long minute, Map<Resource, Double> unit) {
        var peaks = new EnumMap<Resource, Double>(Resource.class);
        resources.forEach((resource, demand) -> {
            Peak peak = resource == Resource.MEMORY ? null : demand.since(from, minute);
            if (peak != null) {
                peaks.put(resource, peak.units() * unit.getOrDefault(resource, 1.0));
            }
        });
        return peaks;
    }

    /** Of how much of a window something is known, by the resource of which least is; 0 if nothing is. */
    double known(long from, long minute) {
        return resources.values().stream()
                .filter(Demand::isKnown)
                .mapToDouble(demand -> demand.known(from, minute))
                .min()
                .orElse(0);
    }

    List<Usage> recent() {
        var all = new ArrayList<Usage>();
        resources.values().forEach(demand -> all.addAll(demand.recent()));
        return all;
    }

    Map<Resource, State.Seen> seen() {
        var seen = new EnumMap<Resource, State.Seen>(Resource.class);
        resources.forEach((resource, demand) -> seen.put(resource, demand.seen()));
        return seen;
    }

    List<Peak> shortages() {
        return shortages.list();
    }

    List<Peak> kills() {
        return kills.list();
    }

    void restore(State state) {
        shortages.restore(state.shortages());
        kills.restore(state.kills());
        resources.forEach((resource, demand) -> {
            State.Seen seen = state.seen().get(resource);
            if (seen != null) {
                demand.restore(seen, state.recent());
            }
        });
    }
}
