package io.headgate.autoscale.recommend;

import io.headgate.autoscale.forecast.ForecastModel;
import io.headgate.autoscale.forecast.LoadForecast;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Feeds a {@link LoadForecast}, and keeps a journal of the last loads that it was given. A forecast is too large to
 * store every few minutes, so it is stored as an occasional {@link ForecastSnapshot}, and the journal covers the time
 * since. Confined to its owner.
 */
final class ForecastLearner {
    /** The interval between snapshots, and a margin for one that is stored late. */
    private static final int JOURNAL_MINUTES = ForecastSnapshot.INTERVAL_MINUTES + 30;

    private final LoadForecast forecast;
    private final Deque<DemandPeak> journal = new ArrayDeque<>();

    /** The demand that rejected requests revealed, by minute. It is not stored until its minute is in the journal. */
    private final NavigableMap<Long, Double> rejectedDemand = new TreeMap<>();

    /** The last minute that the forecast was given; only increases. */
    private long lastMinute;

    /** @throws IllegalArgumentException if the snapshot is damaged */
    ForecastLearner(ForecastModel model, @Nullable ForecastSnapshot snapshot) {
        forecast = snapshot == null
                ? new LoadForecast(model)
                : LoadForecast.fromBytes(model, Base64.getDecoder().decode(snapshot.base64()));
        lastMinute = snapshot == null ? Long.MIN_VALUE : snapshot.lastMinute();
    }

    LoadForecast forecast() {
        return forecast;
    }

    /** Adds the load of a minute, unless the forecast already has that minute or a later one. */
    void add(long minute, double measured) {
        if (minute <= lastMinute) {
            return;
        }
        double load =
                rejectedDemand.isEmpty() ? measured : Math.max(measured, rejectedDemand.getOrDefault(minute, 0.0));
        forecast.add(minute, load);
        lastMinute = minute;
        if (journal.size() == JOURNAL_MINUTES) {
            journal.removeFirst();
        }
        journal.addLast(new DemandPeak(load, minute * Minutes.MILLIS));
    }

    /** Raises the load of the current minute to the demand that rejected requests revealed. */
    void addRejectedDemand(long minute, double demand) {
        rejectedDemand.merge(minute, demand, Math::max);
        rejectedDemand.headMap(minute - JOURNAL_MINUTES).clear();
    }

    /** Returns the greatest such demand from a minute on; 0 for none. */
    double rejectedDemandSince(long minute) {
        return rejectedDemand.isEmpty()
                ? 0
                : rejectedDemand.tailMap(minute).values().stream().reduce(0.0, Math::max);
    }

    /** Returns the last loads, oldest first. */
    List<DemandPeak> journal() {
        return List.copyOf(journal);
    }

    /** Adds the loads of a stored journal that are newer than the snapshot. */
    void replay(List<DemandPeak> loads) {
        loads.forEach(load -> add(Minutes.at(load.atMillis()), load.units()));
    }

    /** @param storedMinute the last minute of the stored snapshot; {@link Long#MIN_VALUE} if there is none */
    Optional<ForecastSnapshot> snapshotIfDue(long storedMinute) {
        if (lastMinute < storedMinute + ForecastSnapshot.INTERVAL_MINUTES) {
            return Optional.empty();
        }
        return Optional.of(new ForecastSnapshot(lastMinute, Base64.getEncoder().encodeToString(forecast.toBytes())));
    }
}
