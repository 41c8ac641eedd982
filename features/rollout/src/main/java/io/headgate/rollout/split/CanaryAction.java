package io.headgate.rollout.split;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.rollout.split.BackendCanary.State;
import java.time.Instant;
import java.util.List;

/** A change that an operator makes to a backend canary. */
public enum CanaryAction {
    /** Keeps it at its step. */
    PAUSE,
    /** Resumes it if it is paused, or else skips the rest of its step. */
    PROMOTE,
    /** Gives it all clients. */
    PROMOTE_FULLY,
    /** Returns all clients to the old pool, even after a promotion. */
    ABORT,
    /** Starts a failed or aborted canary again. */
    RETRY;

    /**
     * Changes a canary in the store, and returns its new state. Blocks.
     *
     * @throws ConfigRejectedException if there is no such canary, or its state does not allow this
     */
    public BackendCanary apply(CanaryRepository repository, String name, String operator, Instant now) {
        while (true) {
            BackendCanary current = find(repository.all(), name);
            BackendCanary next = applyTo(current, operator, now);
            if (repository.replace(name, current, next, _ -> {})) {
                return next;
            }
        }
    }

    /**
     * Returns the canary with a name.
     *
     * @throws ConfigRejectedException if there is none
     */
    public static BackendCanary find(List<BackendCanary> canaries, String name) {
        List<String> names = canaries.stream().map(BackendCanary::name).toList();
        if (!names.contains(name)) {
            throw new ConfigRejectedException(List.of("there is no canary " + name
                    + (names.isEmpty()
                            ? ". Declare one with the key canary on a route."
                            : " (expected: the pool of a canary: " + ProblemCollector.listed(names) + ")")));
        }
        return canaries.get(names.indexOf(name));
    }

    private BackendCanary applyTo(BackendCanary canary, String operator, Instant now) {
        boolean hasReturned = canary.percent() == 0;
        boolean isAllowed = switch (this) {
            case PAUSE, PROMOTE, PROMOTE_FULLY -> canary.active();
            case ABORT -> true;
            case RETRY -> hasReturned;
        };
        if (!isAllowed) {
            throw new ConfigRejectedException(List.of("canary " + canary.name() + " is in the state " + canary.state()
                    + (hasReturned
                            ? ". To start it again, run headgate rollout retry " + canary.name() + "."
                            : this == RETRY ? " (expected: failed or aborted)" : " (expected: running or paused)")));
        }
        boolean isAdvancing = this == PROMOTE_FULLY || (this == PROMOTE && canary.state() == State.RUNNING);
        if (isAdvancing && canary.reason().equals(CanaryMachine.UNAVAILABLE)) {
            throw new ConfigRejectedException(List.of("canary " + canary.name() + " cannot get more clients, because "
                    + canary.reason() + ". See headgate status."));
        }
        return switch (this) {
            case PAUSE -> canary.with(State.PAUSED, canary.percent(), canary.reason());
            case PROMOTE ->
                canary.state() == State.PAUSED
                        ? canary.with(State.RUNNING, canary.percent(), canary.reason())
                        : canary.advanced();
            case PROMOTE_FULLY -> canary.with(State.PROMOTED, 100, operator + " skipped the remaining steps");
            // A failed canary keeps its evidence.
            case ABORT -> hasReturned ? canary : canary.with(State.ABORTED, 0, operator + " ended it");
            case RETRY -> canary.restarted(now);
        };
    }
}
