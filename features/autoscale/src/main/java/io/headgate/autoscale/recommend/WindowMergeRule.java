package io.headgate.autoscale.recommend;

/**
 * A row of the table that merges the recommendations of the small and the large window, from "Smarter Auto-Scaling for
 * ClickHouse: The Two-Window Approach". Each row is one combination of the two windows asking for a larger size, a
 * smaller size or no change.
 */
public enum WindowMergeRule {
    /** One step to the longer peak, instead of several. */
    UP_UP(Pick.LARGE),
    /** An old peak alone is no reason: what there was lately fits. */
    UP_NONE(Pick.SMALL),
    UP_DOWN(Pick.LARGE_IF_RISING),
    /** Impossible, since the large window contains the small one. */
    NONE_UP(Pick.NEITHER),
    NONE_NONE(Pick.SMALL),
    NONE_DOWN(Pick.LARGE_IF_RISING),
    /** Impossible as well. */
    DOWN_UP(Pick.NEITHER),
    /** The small window has nothing to say: the target is idle or stopped. */
    DOWN_NONE(Pick.LARGE),
    /** The load has been less for long enough. */
    DOWN_DOWN(Pick.SMALL);

    /** Whose recommendation is taken. */
    enum Pick {
        LARGE,
        SMALL,
        /** The large window's while the small one's rises, as before a daily peak; otherwise the small one's. */
        LARGE_IF_RISING,
        NEITHER
    }

    /** Cached, because {@link #values} copies the array on every call. */
    private static final WindowMergeRule[] ROWS = values();

    private final Pick pick;

    WindowMergeRule(Pick pick) {
        this.pick = pick;
    }

    Pick pick() {
        return pick;
    }

    /**
     * Selects the rule for the two windows' recommendations.
     *
     * @param large its recommendation, {@code small} likewise, both compared with the current size
     */
    static WindowMergeRule of(double large, double small, double size) {
        return ROWS[3 * column(large, size) + column(small, size)];
    }

    private static int column(double wanted, double size) {
        return 1 - (int) Math.signum(wanted - size);
    }
}
