package io.headgate.autoscale.recommend;

import io.headgate.autoscale.recommend.RecommenderInput.Usage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A storable snapshot of a {@link Recommender}. A recommender restored from it continues as if it had not stopped;
 * without it, the large window takes a day to fill again.
 *
 * @param size of the target
 * @param changedAtMillis when it last changed
 * @param evaluatedAtMillis when the windows were last looked at
 * @param recent samples of minutes that are not settled
 * @param seen of each resource
 * @param lows the least that the small window has asked for, since any minute of twice its length
 * @param shortages demand that triggers have found
 * @param kills sizes that were too small for somebody's memory
 * @param reserved what has to be there for another site
 * @param manual a person's wish; null for none
 * @param held why the size is held; null if it is not
 * @param heldUntilMillis when that has last ended: samples from before are no demand; null if it never has
 */
public record RecommenderState(
        double size,
        long changedAtMillis,
        long evaluatedAtMillis,
        List<Usage> recent,
        Map<ScalingResource, Seen> seen,
        List<DemandPeak> lows,
        List<DemandPeak> shortages,
        List<DemandPeak> kills,
        double reserved,
        RecommenderInput.@Nullable Manual manual,
        @Nullable String held,
        @Nullable Long heldUntilMillis) {
    /** The peaks of one resource, and of which minutes something is known. */
    public record Seen(long closedMinute, long lastMinute, List<DemandPeak> peaks, List<Long> present) {
        public Seen {
            peaks = List.copyOf(peaks);
            present = List.copyOf(present);
        }
    }

    public RecommenderState {
        recent = List.copyOf(recent);
        seen = Map.copyOf(seen);
        lows = List.copyOf(lows);
        shortages = List.copyOf(shortages);
        kills = List.copyOf(kills);
    }
}
