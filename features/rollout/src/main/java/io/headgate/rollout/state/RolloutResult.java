package io.headgate.rollout.state;

import com.fasterxml.jackson.annotation.JsonValue;
import io.headgate.rollout.analysis.SignalAnomaly;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * The end of a rollout. Stored as JSON.
 *
 * @param reason empty for a promotion after the last stage
 * @param evidence the findings that caused a rollback
 * @param revision the revision that a promotion created; otherwise 0
 * @param time in ISO 8601
 */
public record RolloutResult(Kind kind, String reason, List<Evidence> evidence, long revision, String time) {
    public RolloutResult {
        Objects.requireNonNull(kind);
        evidence = List.copyOf(evidence);
    }

    /** How a rollout has ended. */
    public enum Kind {
        PROMOTED,
        /** A gate has failed. */
        ROLLED_BACK,
        /** An operator or a later revision has ended it. */
        ABORTED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * An alarm on a node that served the candidate.
     *
     * @param comparedWith some of the nodes on the stable revision that had traffic, but no such anomaly
     */
    public record Evidence(String node, SignalAnomaly anomaly, List<String> comparedWith) {
        public Evidence {
            comparedWith = List.copyOf(comparedWith);
        }

        public String words() {
            return node + ": " + anomaly.words()
                    + (comparedWith.isEmpty() ? "" : "; not on the stable " + String.join(", ", comparedWith));
        }
    }

    /** Returns the result of an abort. */
    public static RolloutResult aborted(String reason, Instant now) {
        return new RolloutResult(Kind.ABORTED, reason, List.of(), 0, timeOf(now));
    }

    /** Returns the value of {@link #time} for an instant. */
    public static String timeOf(Instant now) {
        return now.truncatedTo(ChronoUnit.MILLIS).toString();
    }
}
