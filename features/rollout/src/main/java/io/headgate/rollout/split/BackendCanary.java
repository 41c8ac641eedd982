package io.headgate.rollout.split;

import com.fasterxml.jackson.annotation.JsonValue;
import io.headgate.configuration.rollout.CanaryConfig;
import io.headgate.configuration.rollout.CanaryDeclaration;
import io.headgate.rollout.state.RolloutResult;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The progress of a backend canary. Stored as JSON, in the store and in each node's data directory.
 *
 * @param name that of the canary pool
 * @param definition as in {@link CanaryDeclaration}
 * @param revision the revision whose declaration it reflects; 0 on a standalone node
 * @param started the time of its start, which also tells one run from the next
 * @param percent the share of the clients that the canary gets
 * @param reason why it holds or has ended; may be empty
 * @param evidence the alarms of a failed canary
 */
public record BackendCanary(
        String name,
        String oldPool,
        String definition,
        long revision,
        List<Integer> steps,
        String started,
        State state,
        int percent,
        String reason,
        List<CanaryEvidence> evidence) {
    /** The phase of a canary. Its word is stored. */
    public enum State {
        RUNNING,
        /** Stays at its step, and can still fail. */
        PAUSED,
        PROMOTED,
        FAILED,
        ABORTED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public BackendCanary {
        Stream.of(name, oldPool, definition, started, state, reason).forEach(Objects::requireNonNull);
        steps = List.copyOf(steps);
        evidence = List.copyOf(evidence);
        if (steps.isEmpty() || percent < 0 || percent > 100) {
            throw new IllegalArgumentException("percent: " + percent + " of " + steps + " (expected: 0..100)");
        }
    }

    /** Returns a canary at its first step. */
    static BackendCanary start(CanaryDeclaration declared, long revision, Instant now) {
        CanaryConfig config = declared.config();
        return new BackendCanary(
                config.pool(),
                config.oldPool(),
                declared.definition(),
                revision,
                config.steps(),
                RolloutResult.timeOf(now),
                State.RUNNING,
                config.steps().getFirst(),
                "",
                List.of());
    }

    /** Returns whether it is being judged. */
    public boolean active() {
        return state == State.RUNNING || state == State.PAUSED;
    }

    /** Returns whether it is about the pool as it is declared, and not about another version of it. */
    boolean appliesTo(CanaryDeclaration declared) {
        return name.equals(declared.name()) && definition.equals(declared.definition());
    }

    boolean reflects(CanaryDeclaration declared) {
        return appliesTo(declared)
                && oldPool.equals(declared.config().oldPool())
                && steps.equals(declared.config().steps());
    }

    /** Returns the same progress with the settings of a revision. */
    BackendCanary reflecting(CanaryConfig config, long newest) {
        return new BackendCanary(
                name, config.oldPool(), definition, newest, config.steps(), started, state, percent, reason, evidence);
    }

    BackendCanary restarted(Instant now) {
        return new BackendCanary(
                name,
                oldPool,
                definition,
                revision,
                steps,
                RolloutResult.timeOf(now),
                State.RUNNING,
                steps.getFirst(),
                "",
                List.of());
    }

    /** Returns it at the next step, or promoted after the last. */
    BackendCanary advanced() {
        int next = steps.stream().filter(step -> step > percent).findFirst().orElse(100);
        return with(next == 100 ? State.PROMOTED : State.RUNNING, next, "");
    }

    BackendCanary with(State next, int share, String why) {
        return new BackendCanary(name, oldPool, definition, revision, steps, started, next, share, why, List.of());
    }

    /** @param how follows the step in the reason; may be empty */
    BackendCanary failed(String how, List<CanaryEvidence> alarms) {
        return new BackendCanary(
                name,
                oldPool,
                definition,
                revision,
                steps,
                started,
                State.FAILED,
                0,
                "it did worse than " + oldPool + " at " + percent + "%" + how,
                alarms);
    }

    /** Describes it in one line, without its evidence. */
    public String words() {
        String why = reason.isEmpty() ? "" : ": " + reason;
        return "canary " + name
                + switch (state) {
                    case RUNNING -> (reason.isEmpty() ? " is at " : " holds at ") + percent + "%" + why;
                    case PAUSED -> " is paused at " + percent + "%" + why;
                    case PROMOTED -> " is promoted and gets all clients" + why;
                    case FAILED -> " failed, and all clients use " + oldPool + why;
                    case ABORTED -> " is aborted, and all clients use " + oldPool + why;
                };
    }
}
