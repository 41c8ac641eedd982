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
        WINDOWS("the windows"),
        /** Nothing is known of the load. */
        NOTHING_KNOWN("nothing known of its load"),
        SHORTAGE("requests without capacity"),
        KILL("a replica out of memory"),
        MANUAL("a person"),
        HOLD("held while its site does not serve as always");

        private final String words;

        Cause(String words) {
            this.words = words;
        }
    }

    /** What may keep a size from being what was asked for. */
    public enum Limit {
        TOO_LITTLE_KNOWN("not smaller: too little is known of the small window"),
        COOL_DOWN("not smaller: it has changed just now"),
        GREATEST_STEP("by the greatest step"),
        LEAST("not below its least size"),
        RESERVE("not below what it needs when another site is lost"),
        MOST("not above its greatest size");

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
                    "%s for a peak of %s by %s at %s",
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

    /** One line for people: {@code 100 to 151, by the windows: ...}. */
    public String why() {
        var parts = new ArrayList<String>();
        if (large != null) {
            parts.add("large window: " + large);
        }
        if (small != null) {
            parts.add("small window: " + small + (isRising ? ", rising" : ""));
        }
        if (row != null) {
            parts.add("row " + row.name().toLowerCase(Locale.ROOT).replace('_', '/'));
        }
        limits.forEach(limit -> parts.add(limit.words));
        return (isChange() ? shown(before) + " to " + shown(size) : "stays " + shown(size)) + ", by " + cause.words
                + (parts.isEmpty() ? "" : ": " + String.join("; ", parts));
    }

    private static String shown(double units) {
        return units == Math.rint(units)
                ? String.format(Locale.ROOT, "%.0f", units)
                : String.format(Locale.ROOT, "%.2f", units);
    }
}
