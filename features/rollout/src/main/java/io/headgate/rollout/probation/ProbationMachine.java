package io.headgate.rollout.probation;

import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutProgress;
import io.headgate.rollout.state.RolloutProgress.Mode;
import io.headgate.rollout.state.RolloutRequest;
import io.headgate.rollout.state.RolloutResult;
import io.headgate.rollout.state.RolloutResult.Kind;
import io.headgate.rollout.state.RolloutStage;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a standalone node's probation, and its transitions. Sans-I/O and immutable, so the caller can store the
 * next state, try to activate a file, and keep the previous state if that fails.
 *
 * <pre>
 *            proposed            begun               promoted
 *   (any) -----------&gt; WAITING ---------&gt; TESTING ------------&gt; accepted
 *                         |                  |                     ^
 *                         | held: stopped    | held: an alarm,     | promoted, by an operator
 *                         |                  | an abort, a crash   |
 *                         `------------------+----------------&gt; HELD
 * </pre>
 *
 * <p>A waiting or tested file that the operator replaces is withdrawn, which is no verdict on it.
 *
 * @param accepted the text of the accepted file; null if that has no policy
 * @param rollout the running or last probation, or null. Its request's hash is that of its file's objects, followed by
 *     that of the text.
 * @param isHeld whether that file must not be activated
 */
record ProbationMachine(@Nullable String accepted, @Nullable Rollout rollout, boolean isHeld) {
    static final ProbationMachine WITHOUT_POLICY =
            new ProbationMachine(/* accepted= */ null, /* rollout= */ null, /* isHeld= */ false);

    /** The name of the only node, and of its process. */
    static final String NODE = "this node";

    ProbationMachine {
        if (isHeld && (rollout == null || rollout.running())) {
            throw new IllegalArgumentException("a file is held without the result of a rollout");
        }
    }

    boolean isRunning() {
        return rollout != null && rollout.running();
    }

    /** Returns whether a file waits for the baseline. */
    boolean isWaiting() {
        return isRunning() && latest().progress().stage() < 0;
    }

    /** Returns whether a file is on probation. */
    boolean isTesting() {
        return isRunning() && !isWaiting();
    }

    boolean isPaused() {
        return isRunning() && latest().progress().mode() == Mode.PAUSED;
    }

    /**
     * Returns whether the latest rollout is that of a file. A generator may rewrite a file without changing it, so one
     * that has been served is recognised by its objects. One that was stopped is checked again after any edit.
     */
    boolean concerns(String text, boolean isValid) {
        if (rollout == null) {
            return false;
        }
        String hash = rollout.request().hash();
        boolean isJudged = (isHeld || isTesting()) && rollout.progress().stage() >= 0;
        return hash.endsWith(ConfigFileVersion.hashOf(text))
                || (isValid && isJudged && hash.startsWith(FileChange.objectsHash(text)));
    }

    Rollout latest() {
        return Objects.requireNonNull(rollout);
    }

    /** Starts the rollout of another file, which replaces a running one. */
    ProbationMachine proposed(RolloutRequest request) {
        long number = rollout == null ? 1 : rollout.number() + 1;
        return running(new Rollout(
                number, Long.toString(number), request, RolloutProgress.BASELINE, /* result= */ null, List.of()));
    }

    /** Puts the waiting file on probation. */
    ProbationMachine begun() {
        return with(latest().progress()
                .with(List.of(RolloutStage.pending("probation", List.of(NODE))))
                .entering(0, Map.of(NODE, NODE)));
    }

    ProbationMachine with(RolloutProgress progress) {
        return running(latest().with(progress));
    }

    private ProbationMachine running(Rollout next) {
        return new ProbationMachine(accepted, next, /* isHeld= */ false);
    }

    /** Ends the rollout against its file, which stays inactive until it is promoted or another rollout starts. */
    ProbationMachine held(Kind kind, String reason, List<RolloutResult.Evidence> evidence, Instant now) {
        var result = new RolloutResult(kind, reason, evidence, 0, RolloutResult.timeOf(now));
        return new ProbationMachine(accepted, latest().ended(result), /* isHeld= */ true);
    }

    /** Ends a running rollout without a verdict. */
    ProbationMachine withdrawn(String reason, Instant now) {
        return isRunning()
                ? new ProbationMachine(
                        accepted, latest().ended(RolloutResult.aborted(reason, now)), /* isHeld= */ false)
                : this;
    }

    /** Ends the rollout in favour of its file, or overrules its result. */
    ProbationMachine promoted(String reason, long revision, Instant now) {
        var result = new RolloutResult(Kind.PROMOTED, reason, List.of(), revision, RolloutResult.timeOf(now));
        return new ProbationMachine(accepted, latest().ended(result), /* isHeld= */ false);
    }

    /** Makes a version the accepted one. */
    ProbationMachine accepting(ConfigFileVersion version) {
        return new ProbationMachine(version.configuration().rollout() == null ? null : version.text(), rollout, isHeld);
    }

    /**
     * Returns the state in which a new process starts from this stored one.
     *
     * @param isSuccessor whether the process that stored it is still running, and hands over
     */
    ProbationMachine recovered(boolean isSuccessor, Instant now) {
        return isTesting() && !isSuccessor
                ? held(Kind.ROLLED_BACK, "the node crashed or was killed during the probation", List.of(), now)
                : withdrawn("another process has taken over", now);
    }
}
