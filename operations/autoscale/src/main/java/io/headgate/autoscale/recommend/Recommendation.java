package io.headgate.autoscale.recommend;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The size that the {@link Recommender} proposes for a target, with the reasons.
 *
 * @param size that it should have
 * @param before that it has
 * @param cause what decided
 * @param small what the small window asks for; null if it has nothing to say
 * @param large likewise
 * @param row of the merge table; null unless the windows decided
 * @param isRising whether the small window's recommendation rises
 * @param limits what kept the size from being another, in the order in which it did
 */
public record Recommendation(
        double size,
        double before,
        Cause cause,
        @Nullable WindowProposal small,
        @Nullable WindowProposal large,
        @Nullable WindowMergeRule row,
        boolean isRising,
        List<Limit> limits) {
    /** What decides about a size. */
    public enum Cause {
        WINDOWS("based on peak usage"),
        /** Nothing is known of the load. */
        NOTHING_KNOWN("no load data"),
        SHORTAGE("requests exceeded capacity"),
        KILL("a replica ran out of memory"),
        MANUAL("manual override"),
        HOLD("held while the site is drained, lost or in a drill");

        private final String words;

        Cause(String words) {
            this.words = words;
        }
    }

    /** What may keep a size from being what was asked for. */
    public enum Limit {
        TOO_LITTLE_KNOWN("no scale-down: too little data in the small window"),
        COOL_DOWN("no scale-down during the cool-down"),
        GREATEST_STEP("limited to the maximum step"),
        LEAST("limited by the minimum size"),
        RESERVE("limited by the failover reserve"),
        MOST("limited by the maximum size");

        private final String words;

        Limit(String words) {
            this.words = words;
        }
    }

    /**
     * What a window asks for.
     *
     * @param size to have; the current one if that fits
     * @param need the size by the peak alone, as if there were none yet
     * @param resource that asks for most
     * @param peak its greatest use
     */
    public record WindowProposal(double size, double need, ScalingResource resource, DemandPeak peak) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%s for a peak of %s (%s) at %s",
                    shown(size),
                    shown(peak.units()),
                    resource.name().toLowerCase(Locale.ROOT),
                    Instant.ofEpochMilli(peak.atMillis()));
        }
    }

    public Recommendation {
        limits = List.copyOf(limits);
    }

    /** One that the windows have not decided about. */
    static Recommendation of(Cause cause, double size, double before, List<Limit> limits) {
        return new Recommendation(size, before, cause, null, null, null, /* isRising= */ false, limits);
    }

    /** The same, with what the windows asked for. */
    Recommendation by(
            WindowProposal largeWish, @Nullable WindowProposal smallWish, WindowMergeRule itsRow, boolean rising) {
        return new Recommendation(size, before, cause, smallWish, largeWish, itsRow, rising, limits);
    }

    public boolean isChange() {
        return size != before;
    }

    /** One line for people: {@code 100 to 151, based on peak usage: ...}. */
    public String why() {
        var parts = new ArrayList<String>();
        if (large != null) {
            parts.add("large window: " + large);
        }
        if (small != null) {
            parts.add("small window: " + small + (isRising ? ", rising" : ""));
        }
        if (row != null) {
            parts.add("rule " + row.name().toLowerCase(Locale.ROOT).replace('_', '/'));
        }
        limits.forEach(limit -> parts.add(limit.words));
        return (isChange() ? shown(before) + " to " + shown(size) : "stays at " + shown(size)) + ", " + cause.words
                + (parts.isEmpty() ? "" : ": " + String.join("; ", parts));
    }

    private static String shown(double units) {
        return units == Math.rint(units)
                ? String.format(Locale.ROOT, "%.0f", units)
                : String.format(Locale.ROOT, "%.2f", units);
    }
}
