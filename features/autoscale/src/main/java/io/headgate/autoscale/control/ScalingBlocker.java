package io.headgate.autoscale.control;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One reason why the size of a target does not follow its load. Part of the stored {@link ScalingDecision}.
 *
 * @param cause the {@linkplain Cause#word word} of a cause; a string, so that a node can read those of later releases
 * @param detail the explanation for operators
 * @param untilMillis when the control loop tries again or resumes, in milliseconds since 1970; null if not scheduled
 */
public record ScalingBlocker(
        String cause, String detail, @Nullable Long untilMillis) {
    /** The causes, most important first. docs/reference/autoscaling-control.md describes them. */
    public enum Cause {
        NO_QUORUM,
        NO_LEADER,
        COMPETING_AUTOSCALER,
        PAUSED,
        BACKOFF,
        ACTUATOR,
        MISSING_METRICS,
        HELD,
        OVERRIDE,
        FAILOVER,
        AT_MAXIMUM,
        COOL_DOWN,
        ADVISE_ONLY;

        /** Returns the name in status and metrics, such as {@code at-maximum}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        private boolean isFault() {
            return switch (this) {
                case NO_QUORUM, COMPETING_AUTOSCALER, PAUSED, BACKOFF, ACTUATOR, MISSING_METRICS -> true;
                // Every target is without a leader for a moment after a start.
                case NO_LEADER, HELD, OVERRIDE, FAILOVER, AT_MAXIMUM, COOL_DOWN, ADVISE_ONLY -> false;
            };
        }
    }

    public static ScalingBlocker of(Cause cause, String detail) {
        return new ScalingBlocker(cause.word(), detail, /* untilMillis= */ null);
    }

    public boolean hasCause(Cause other) {
        return cause.equals(other.word());
    }

    /** Joins the details into one line, which starts with {@code PROBLEM:} if any cause is a fault. */
    public static String describe(List<ScalingBlocker> blockers) {
        boolean hasFault = Arrays.stream(Cause.values())
                .filter(Cause::isFault)
                .anyMatch(fault -> blockers.stream().anyMatch(each -> each.hasCause(fault)));
        return blockers.stream()
                .map(ScalingBlocker::detail)
                .collect(Collectors.joining("; ", hasFault ? "PROBLEM: " : "", ""));
    }
}
