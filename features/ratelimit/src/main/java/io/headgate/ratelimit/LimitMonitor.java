package io.headgate.ratelimit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects rate limits that need an operator's attention: those that reject requests continuously, and those with more
 * keys than they can track. Sans-I/O; confined to one thread.
 */
final class LimitMonitor {
    /** A burst of a few minutes is what a limit is for. */
    static final int MINUTES = 10;

    private static final long MINUTE_NANOS = 60_000_000_000L;

    /** What a limit has counted since its beginning. */
    record Counts(long refused, long crowdedOut) {}

    private static final class Seen {
        private Counts counts;
        /** The number of consecutive minutes in which the limit has rejected a request. */
        private int minutes;

        private boolean isCrowded;

        private Seen(Counts counts) {
            this.counts = counts;
        }
    }

    private final Map<String, Seen> limits = new HashMap<>();
    private boolean hasLooked;
    private long nextNanos;

    /**
     * Looks once a minute; gives what is news then.
     *
     * @param counts by the limits' names
     */
    List<LimitAlert> step(Map<String, Counts> counts, long nowNanos) {
        if (hasLooked && nextNanos - nowNanos > 0) {
            return List.of();
        }
        hasLooked = true;
        nextNanos = nowNanos + MINUTE_NANOS;
        limits.keySet().retainAll(counts.keySet());
        List<LimitAlert> news = new ArrayList<>();
        counts.forEach((name, now) -> {
            Seen seen = limits.get(name);
            if (seen == null) {
                limits.put(name, new Seen(now));
            } else {
                follow(name, seen, now, news);
                seen.counts = now;
            }
        });
        return Collections.unmodifiableList(news);
    }

    private static void follow(String name, Seen seen, Counts now, List<LimitAlert> news) {
        if (now.refused() > seen.counts.refused()) {
            seen.minutes++;
            if (seen.minutes == MINUTES) {
                news.add(new LimitAlert.Saturated(name, MINUTES));
            }
        } else {
            if (seen.minutes >= MINUTES) {
                news.add(new LimitAlert.Relieved(name));
            }
            seen.minutes = 0;
        }
        boolean isCrowded = now.crowdedOut() > seen.counts.crowdedOut();
        if (isCrowded && !seen.isCrowded) {
            news.add(new LimitAlert.Crowded(name));
        }
        seen.isCrowded = isCrowded;
    }
}
