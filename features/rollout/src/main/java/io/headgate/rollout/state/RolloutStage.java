package io.headgate.rollout.state;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;

/**
 * One stage of a rollout. Stored as JSON.
 *
 * @param name such as {@code node east-1} or {@code site west}
 * @param nodes those that get the candidate in this stage
 * @param requests the successful requests that the change concerned on these nodes, once the stage has ended
 */
public record RolloutStage(String name, List<String> nodes, Verdict verdict, long requests) {
    public RolloutStage {
        nodes = List.copyOf(nodes);
    }

    /** The result of a stage. */
    public enum Verdict {
        PENDING,
        PASSED,
        /** No check failed, but there was too little traffic to judge the change by it. */
        UNVERIFIED,
        /** An operator ended the stage, or none of its nodes was running. */
        SKIPPED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns a stage that has not ended. */
    public static RolloutStage pending(String name, List<String> nodes) {
        return new RolloutStage(name, nodes, Verdict.PENDING, 0);
    }

    /** Describes its verdict. */
    public String words() {
        return switch (verdict) {
            case PENDING, SKIPPED -> verdict.toString();
            case PASSED -> "passed with " + requests + " requests";
            case UNVERIFIED -> "unverified: no check failed, but " + requests + " requests are too few to judge";
        };
    }
}
