package io.headgate.configuration.model;

import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.dns.steering.SiteStates;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * The schedule for draining all or some clients from a site: gradually from a start time or all at once, and optionally
 * for a limited time.
 *
 * @param since the start time, by the clock of the process that requested the drain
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

    /** Creates a drain of all clients that lasts until it is removed. */
    public SiteDrain(Instant since, Duration over) {
        this(since, over, 100, null);
    }

    public SiteDrain {
        PERCENT.check("percent", percent);
    }

    /** From now on. */
    public static SiteDrain slowly(Duration over) {
        return new SiteDrain(Instant.now().truncatedTo(ChronoUnit.SECONDS), over);
    }

    /**
     * Returns an immediate drain of a percentage of the clients.
     *
     * @param lasting null if the drain lasts until it is removed
     */
    public static SiteDrain part(int percent, @Nullable Duration lasting) {
        return new SiteDrain(
                lasting == null ? Instant.EPOCH : Instant.now().truncatedTo(ChronoUnit.SECONDS),
                Duration.ZERO,
                percent,
                lasting);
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
