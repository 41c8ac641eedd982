package io.headgate.drill.report;

import io.headgate.configuration.yaml.DurationBounds;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Formats durations for the HTML and terminal reports, so that both show the same values. Stateless. */
public final class ReportTime {
    private static final long SECOND = 1_000;
    private static final long MINUTE = 60_000;

    private ReportTime() {}

    /** Returns {@code 40ms}, {@code 4.7s} or {@code 125s}; {@code -} for null. Only zero is shown as zero. */
    public static String format(@Nullable Long millis) {
        if (millis == null) {
            return "-";
        }
        long rounded = round(millis, millis);
        if (rounded > 0 && rounded < SECOND) {
            return rounded + "ms";
        }
        if (rounded < MINUTE) {
            long tenths = rounded % SECOND / 100;
            return rounded / SECOND + (tenths == 0 ? "" : "." + tenths) + "s";
        }
        return DurationBounds.format(Duration.ofMillis(rounded));
    }

    /** Rounds {@code millis} to the precision with which {@code totalMillis} is shown. */
    static long round(long millis, long totalMillis) {
        long unit = totalMillis < SECOND ? 1 : totalMillis < MINUTE ? 100 : SECOND;
        return Math.round((double) millis / unit) * unit;
    }

    /** Returns the duration of a run; null while it has not ended. */
    public static @Nullable Long millisOf(RunRecord run) {
        String ended = run.ended();
        return ended == null
                ? null
                : Duration.between(Instant.parse(run.begun()), Instant.parse(ended))
                        .toMillis();
    }
}
