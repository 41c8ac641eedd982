package io.headgate.node.status;

import com.fasterxml.jackson.annotation.JsonValue;
import io.headgate.configuration.model.Configuration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a node's lifecycle phase and active configuration. Immutable.
 *
 * @param inForce null until the first configuration is
 * @param rejected the last refusal, if it is newer than what is in force or the node file is still invalid
 * @param applied configurations that came into force, the first included
 * @param refused configurations that did not
 */
public record NodeState(
        Phase phase, @Nullable InForce inForce, @Nullable Rejected rejected, long applied, long refused) {

    public static final NodeState STARTING = new NodeState(Phase.STARTING, null, null, 0, 0);

    /** What a node is doing. Runs from first to last, never back. */
    public enum Phase {
        /** Not yet ready: no configuration is in force, or the first health checks are out. */
        STARTING,
        /** Takes requests. */
        SERVING,
        /** Told to stop: says so for a while, then takes nothing new and ends what is under way. */
        DRAINING;

        /** Lower case. */
        @JsonValue
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The configuration that every worker serves. */
    public record InForce(Configuration configuration, long revision, Instant appliedAt) {}

    /** A configuration that was refused, and why, at most {@link #MAX_PROBLEMS} of it. */
    public record Rejected(Instant at, List<String> problems) {
        /** A file can have a problem on every line; {@code headgate check} reports them all. */
        public static final int MAX_PROBLEMS = 20;

        public Rejected {
            problems = List.copyOf(problems.subList(0, Math.min(problems.size(), MAX_PROBLEMS)));
        }
    }

    public NodeState in(Phase next) {
        return new NodeState(next, inForce, rejected, applied, refused);
    }

    /** Activates a configuration. {@code remaining} is a rejection that it does not resolve, or null. */
    public NodeState with(InForce next, @Nullable Rejected remaining) {
        return new NodeState(phase, next, remaining, applied + 1, refused);
    }

    /** The same revision, with other endpoints or other objects from a cluster. */
    public NodeState with(Configuration refilled) {
        return inForce == null
                ? this
                : new NodeState(
                        phase,
                        new InForce(refilled, inForce.revision(), inForce.appliedAt()),
                        rejected,
                        applied,
                        refused);
    }

    public NodeState with(Rejected next) {
        return new NodeState(phase, inForce, next, applied, refused + 1);
    }
}
