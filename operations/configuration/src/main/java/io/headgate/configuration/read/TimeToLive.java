package io.headgate.configuration.read;

import io.headgate.configuration.yaml.DurationRange;
import io.headgate.configuration.yaml.Value;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** How long resolvers may keep a record: whole seconds. */
final class TimeToLive {
    static final DurationRange RANGE = new DurationRange(Duration.ZERO, Duration.ofDays(365));

    private TimeToLive() {}

    /** Seconds. */
    static @Nullable Integer read(Value value) {
        Duration duration = value.duration(RANGE);
        if (duration == null) {
            return null;
        }
        return duration.toMillis() % 1_000 == 0
                ? Integer.valueOf((int) duration.toSeconds())
                : value.wrong("whole seconds, " + RANGE);
    }
}
