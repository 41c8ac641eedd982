package io.headgate.autoscale.activation;

import io.headgate.autoscale.control.PoolLoad;
import io.headgate.autoscale.control.PoolLoad.Minute;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Averages periodic samples of a pool's in-flight requests into a {@link PoolLoad}. Sans-I/O; guarded by this object's
 * lock.
 *
 * <p>How many requests are in progress is asked ten times a second: over a minute that is the average to a few parts in
 * a hundred, and costs the requests nothing.
 */
final class PoolLoadMeter {
    private static final long MINUTE_MILLIS = 60_000;

    /** What counts as of late. */
    private static final int RECENT = 20;

    private final Deque<Minute> minutes = new ArrayDeque<>();
    private final Deque<Long> recent = new ArrayDeque<>();
    private long begunMinute = -1;
    private long minute;
    private long sum;
    private int count;
    private long lastMillis;
    private Counts last = new Counts(0, 0, 0, 0, 0);

    /**
     * What a door has counted.
     *
     * @param inProgress those that wait included
     */
    record Counts(long admitted, long inProgress, long waiting, long refused, long overQuota) {
        Counts plus(QueueLoad other) {
            return new Counts(admitted, inProgress + other.inProgress(), waiting + other.waiting(), refused, overQuota);
        }
    }

    /** Records a request to another process of the node. */
    synchronized void usedAt(long millis) {
        lastMillis = Math.max(lastMillis, millis);
    }

    synchronized void sample(Counts counts, long nowMillis) {
        long now = Math.floorDiv(nowMillis, MINUTE_MILLIS);
        if (begunMinute < 0) {
            // The minute that has begun before is not known.
            begunMinute = now + 1;
            minute = now;
        }
        if (now != minute) {
            if (minute >= begunMinute && count > 0) {
                minutes.addLast(new Minute(minute, (double) sum / count));
                if (minutes.size() > PoolLoad.MINUTES) {
                    minutes.removeFirst();
                }
            }
            minute = now;
            sum = 0;
            count = 0;
        }
        sum += counts.inProgress();
        count++;
        recent.addLast(counts.inProgress());
        if (recent.size() > RECENT) {
            recent.removeFirst();
        }
        boolean isUsed =
                counts.inProgress() > 0 || counts.admitted() != last.admitted() || counts.refused() != last.refused();
        lastMillis = isUsed ? nowMillis : lastMillis;
        last = counts;
    }

    synchronized PoolLoad use() {
        return new PoolLoad(
                begunMinute,
                List.copyOf(minutes),
                recent.stream().mapToLong(Long::longValue).average().orElse(0),
                lastMillis,
                last.admitted(),
                last.refused(),
                last.overQuota(),
                last.waiting());
    }
}
