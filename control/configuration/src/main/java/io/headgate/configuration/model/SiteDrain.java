package io.headgate.configuration.model;

import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.dns.steering.SiteStates;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The schedule for draining all or some clients from a site: gradually from a start time or all at once, and optionally
 * for a limited time.
 *
 * @param since the start time, by the fleet's time
 * @param over the time over which clients are moved away; zero for all at once
 * @param percent the share of clients to move, {@code 1..100}
 * @param lasting how long after {@code since} the clients return; null if the drain lasts until it is removed
 */
public record SiteDrain(
        Instant since, Duration over, int percent, @Nullable Duration lasting) {
    /** Before what is checked by it. */
    public static final IntRange PERCENT = new IntRange(1, 100);

    public static final SiteDrain AT_ONCE = new SiteDrain(Instant.EPOCH, Duration.ZERO);

    /**
     * Resolvers cache responses for seconds, so a shorter drain is in effect immediate; a longer one is impractical.
     */
    public static final DurationBounds OVER = new DurationBounds(Duration.ofSeconds(10), Duration.ofHours(24));

    /** Bounds a timed drain: extending it further should take a new decision by an operator. */
    public static final DurationBounds LASTING = new DurationBounds(Duration.ofSeconds(10), Duration.ofDays(3));

    /** In how many steps clients leave. */
    private static final int STEPS = 100;

    /**
     * The gradual return of a site's clients after a drain. Unlike a drain, it keeps no client from a site that is the
     * only one left.
     *
     * @param since the start time, by the fleet's time
     * @param percent the share of the clients that are away until then, {@code 1..100}
     */
    public record Return(Instant since, Duration over, int percent) {
        public Return {
            PERCENT.check("percent", percent);
        }

        /** Returns one of all clients that starts at this time. */
        public static Return startingAt(Instant now, Duration over) {
            return new Return(now.truncatedTo(ChronoUnit.SECONDS), over, 100);
        }

        /** Returns the schedule whose {@link SiteDrain#share} is that of the clients that have come back. */
        public SiteDrain schedule() {
            return new SiteDrain(since, over, percent, /* lasting= */ null);
        }

        /** Returns the thousandths of the clients that are still away. */
        public int away(Instant now) {
            return schedule().remaining(Duration.between(since, now));
        }

        public Instant end() {
            return since.plus(over);
        }
    }

    /** Creates a drain of all clients that lasts until it is removed. */
    public SiteDrain(Instant since, Duration over) {
        this(since, over, 100, null);
    }

    public SiteDrain {
        PERCENT.check("percent", percent);
    }

    /** Returns a gradual drain of all clients that starts at this time. */
    public static SiteDrain slowly(Instant now, Duration over) {
        return new SiteDrain(now.truncatedTo(ChronoUnit.SECONDS), over);
    }

    /** Returns an immediate drain of a percentage of the clients, which lasts until it is removed. */
    public static SiteDrain part(int percent) {
        return new SiteDrain(Instant.EPOCH, Duration.ZERO, percent, /* lasting= */ null);
    }

    /** Like {@link #part(int)}, but limited to {@code lasting} from now unless that is null. */
    public static SiteDrain part(int percent, Instant now, @Nullable Duration lasting) {
        return lasting == null
                ? part(percent)
                : new SiteDrain(now.truncatedTo(ChronoUnit.SECONDS), Duration.ZERO, percent, lasting);
    }

    /**
     * Returns whether the drain covers all clients and never expires, so that other sites need not rely on this one.
     */
    public boolean isWhole() {
        return percent == 100 && lasting == null;
    }

    /** How many thousandths of the clients have left after a time. */
    public int share(Duration elapsed) {
        if (lasting != null && elapsed.compareTo(lasting) >= 0) {
            return 0;
        }
        return elapsed.isNegative() ? 0 : steps(elapsed) * (SiteStates.ALL_CLIENTS / STEPS) * percent / 100;
    }

    /** Returns the thousandths of the clients that have yet to move after a time. */
    public int remaining(Duration elapsed) {
        return finalShare() - share(elapsed);
    }

    /** Returns {@link #percent} in thousandths. */
    public int finalShare() {
        return percent * (SiteStates.ALL_CLIENTS / 100);
    }

    /**
     * Returns this drain with an earlier start, so that it continues from the thousandths of the clients that are away
     * at its own start. Its rate and the time of its expiry stay the same.
     */
    public SiteDrain continuingFrom(int away) {
        long steps = Math.min(STEPS, Math.ceilDiv(away * STEPS, finalShare()));
        Duration earlier = Duration.ofSeconds(Math.ceilDiv(over.toMillis() * steps, STEPS * 1_000L));
        Duration longer = lasting == null ? null : Collections.min(List.of(lasting.plus(earlier), LASTING.max()));
        return new SiteDrain(since.minus(earlier), over, percent, longer);
    }

    /** When more have left than after {@code elapsed}, or come back, counted from the beginning; null: never. */
    public @Nullable Duration next(Duration elapsed) {
        if (elapsed.isNegative()) {
            return over.isZero() ? Duration.ZERO : over.dividedBy(STEPS);
        }
        if (lasting != null && elapsed.compareTo(lasting) >= 0) {
            return null;
        }
        Duration step = elapsed.compareTo(over) >= 0
                ? null
                : over.multipliedBy(steps(elapsed) + 1).dividedBy(STEPS);
        return step == null || (lasting != null && lasting.compareTo(step) < 0) ? lasting : step;
    }

    /** After this nothing changes any more. */
    public Duration settled() {
        return lasting == null || lasting.compareTo(over) < 0 ? over : lasting;
    }

    private int steps(Duration elapsed) {
        return elapsed.compareTo(over) >= 0 ? STEPS : (int) (elapsed.toMillis() * STEPS / over.toMillis());
    }
}
