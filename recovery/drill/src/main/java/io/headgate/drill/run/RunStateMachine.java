package io.headgate.drill.run;

import io.headgate.base.Backoff;
import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.plan.StepRollback;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which steps of a drill run start, stop or roll back next. Sans-I/O; confined to one thread. The same inputs
 * at the same times always produce the same state, so any runner can continue a run from its journal.
 *
 * <pre>
 *            a step fails, a guard trips, somebody says so
 *   FORWARD ────────────────────────────────────────────────▶ BACK ──▶ PUT_BACK
 *    │  ▲                                                       │
 *    │  └───────────────────────────────────────────────────────┘
 *    ▼         the new primary has taken a write after all
 *   DONE
 * </pre>
 *
 * <p>A step begins when all that it is {@linkplain RunbookStep#after after} are done, and is put back when nothing that
 * came after it is left: so the old site never takes writes again before the new one has stopped. Once {@link
 * Input.Written} is in, there is only forward: what fails is tried until it works, or until a person says that it is
 * done.
 */
public final class RunStateMachine {
    /** What fails is tried again after this, then after twice as long, and so on: */
    static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    /** up to this, so that a person who has mended something does not wait for long. */
    static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    /** How a run has ended. */
    enum Ending {
        /** Every step is done. */
        DONE,
        /** Every step that had changed something is put back. */
        PUT_BACK
    }

    /** What the machine is told. */
    sealed interface Input {
        /** A runner begins, or goes on for one that is gone: what was under way is nobody's any more. */
        record Taken(String runner, long epoch) implements Input {}

        /** Something that was begun is over, also if it was told to cease. */
        record Ended(String step, StepPhase part, int attempt, StepOutcome outcome) implements Input {}

        /** The new primary has taken a write. */
        record Written(String store) implements Input {}

        /** A guard has not held for longer than it may. */
        record Tripped(String why) implements Input {}

        /** Somebody wants everything put back. */
        record Stopped(String by) implements Input {}

        /** Somebody says that a step is done, or put back, or does not matter. */
        record Skipped(String step, String by) implements Input {}

        /** Time has passed. */
        record Tick() implements Input {}
    }

    /** What the machine wants done. Inputs are durable before that. */
    sealed interface Effect {
        /** Carry that out, and say when it is over. */
        record Begin(String step, StepPhase part, int attempt) implements Effect {}

        /** Stop what is under way of a step as soon as possible, and say when it is over. */
        record Cease(String step) implements Effect {}

        /** Tick then. Replaces the one before. */
        record WakeAt(long millis) implements Effect {}

        /** The run is over. */
        record End(Ending ending) implements Effect {}
    }

    /** How a step stands. */
    private static final class StepProgress {
        final RunbookStep step;

        /** What is under way, or comes next of what has begun; null: nothing. */
        @Nullable
        StepPhase part;

        boolean isUnderWay;

        /** Whether what is under way was told to cease. */
        boolean isCeasing;

        /** Whether somebody wants it to count as done. */
        boolean isSkipped;

        /** The number of the last beginning. */
        int attempt;

        /** Failures of this part in a row. */
        int failures;

        /** When it may be tried again. */
        long dueMillis;

        /** Whether it may have changed something that is not put back. */
        boolean hasActed;

        boolean isDone;

        /** What was said of it last. */
        String words = "";

        StepProgress(RunbookStep step) {
            this.step = step;
        }

        void isAt(@Nullable StepPhase next) {
            part = next;
            failures = 0;
            dueMillis = 0;
        }
    }

    private final SequencedMap<String, StepProgress> courses = new LinkedHashMap<>();
    private boolean isBack;

    /** Whether there is only forward. Never false again. */
    private boolean isCommitted;

    private String why = "";
    private @Nullable Ending ending;

    /** @param steps each behind all that it is after */
    RunStateMachine(List<RunbookStep> steps) {
        for (RunbookStep step : steps) {
            if (!courses.keySet().containsAll(step.after())
                    || courses.put(step.name(), new StepProgress(step)) != null) {
                throw new IllegalArgumentException(
                        step.name() + " after " + step.after() + " (expected: steps in order, each once)");
            }
        }
    }

    /**
     * Takes one input.
     *
     * @param nowMillis by the wall clock, since a run outlives its runners
     */
    List<Effect> step(Input input, long nowMillis) {
        List<Effect> effects = new ArrayList<>();
        if (ending != null) {
            return effects;
        }
        switch (input) {
            case Input.Taken _ -> {
                courses.values().forEach(this::orphan);
                repeatScaleUp();
            }
            case Input.Ended(var step, var _, var attempt, var outcome) -> {
                StepProgress course = courses.get(step);
                if (course != null && course.isUnderWay && course.attempt == attempt) {
                    ended(course, outcome, nowMillis);
                }
            }
            case Input.Written(var store) -> {
                if (promoted().contains(store)) {
                    commit(store + " has accepted a write at the target site");
                }
            }
            case Input.Tripped(var reason) -> turnBack(reason);
            case Input.Stopped(var by) -> turnBack("stopped by " + by);
            case Input.Skipped(var step, var _) -> skip(step);
            case Input.Tick() -> {}
        }
        if (isBack) {
            goBack(effects, nowMillis);
        } else {
            goOn(effects, nowMillis);
        }
        wake(effects, nowMillis);
        return effects;
    }

    /** Whoever had it under way is gone. */
    private void orphan(StepProgress course) {
        course.isUnderWay = false;
        course.isCeasing = false;
        if (course.isSkipped) {
            skipped(course);
        }
    }

    /** The capacity may have expired while the run had no runner. Nothing waits for it once an outage has begun. */
    private void repeatScaleUp() {
        StepProgress scaleUp = courses.get(Runbook.SCALE_TARGET);
        if (scaleUp != null && scaleUp.isDone && !isBack && !mayHaveAffectedClients()) {
            scaleUp.isDone = false;
            // A step that was checking its condition starts again afterwards.
            courses.values().stream()
                    .filter(course -> Runbook.mayAffectClients(course.step))
                    .forEach(course -> course.isAt(null));
        }
    }

    private boolean mayHaveAffectedClients() {
        return courses.values().stream().anyMatch(course -> course.hasActed && Runbook.mayAffectClients(course.step));
    }

    /** Returns whether an operator has skipped a step that has not ended yet. */
    boolean isSkipping(String step) {
        StepProgress course = courses.get(step);
        return course != null && course.isSkipped;
    }

    /** Returns whether the run has asked for capacity at its target, and has not begun to roll that back. */
    boolean holdsCapacity() {
        StepProgress scaleUp = courses.get(Runbook.SCALE_TARGET);
        return scaleUp != null && scaleUp.hasActed && scaleUp.part != StepPhase.UNDO;
    }

    private void commit(String reason) {
        isCommitted = true;
        if (isBack) {
            isBack = false;
            why = reason;
        }
    }

    private void turnBack(String reason) {
        if (!isCommitted && !isBack) {
            isBack = true;
            why = reason;
        }
    }

    private void ended(StepProgress course, StepOutcome outcome, long nowMillis) {
        StepPhase part = course.part;
        course.isUnderWay = false;
        course.isCeasing = false;
        course.words = outcome.words();
        if (course.isSkipped) {
            skipped(course);
        } else if (part == StepPhase.UNDO) {
            undone(course, outcome, nowMillis);
        } else if (isBack) {
            course.isAt(null);
        } else if (outcome instanceof StepOutcome.Done) {
            proceed(course);
        } else {
            failed(course, nowMillis);
        }
    }

    private void proceed(StepProgress course) {
        StepPhase next =
                course.part == StepPhase.CHECK ? StepPhase.ACT : course.part == StepPhase.ACT ? StepPhase.PROVE : null;
        if (next == StepPhase.PROVE && course.step.ensures().isOpen()) {
            next = null;
        }
        course.isAt(next);
        course.isDone = next == null;
    }

    private void failed(StepProgress course, long nowMillis) {
        rest(course, nowMillis);
        int attempts = course.part == StepPhase.ACT ? course.step.attempts() : 1;
        if (course.failures >= attempts) {
            turnBack(course.step.name() + ": " + course.words);
        }
    }

    private static void rest(StepProgress course, long nowMillis) {
        course.failures++;
        course.dueMillis = nowMillis + Backoff.delay(FIRST_PAUSE.toMillis(), LONGEST_PAUSE.toMillis(), course.failures);
    }

    private void undone(StepProgress course, StepOutcome outcome, long nowMillis) {
        switch (outcome) {
            case StepOutcome.Done _ -> {
                course.hasActed = false;
                course.isAt(null);
            }
            case StepOutcome.Failed _ -> rest(course, nowMillis);
            case StepOutcome.TooLate(var words) -> {
                course.isAt(null);
                commit(words);
            }
        }
    }

    /** Two sites could write if others were skipped. One that was given up need not follow: it may be gone. */
    private boolean canBeSkipped(RunbookStep step) {
        return switch (step.action()) {
            case StepAction.Fence _, StepAction.Promote _ -> false;
            case StepAction.Rejoin _ -> isCommitted;
            default -> true;
        };
    }

    private void skip(String name) {
        StepProgress course = courses.get(name);
        if (course == null || !canBeSkipped(course.step)) {
            return;
        }
        if (course.isUnderWay) {
            course.isSkipped = true;
        } else if (course.part != null || isBack) {
            skipped(course);
        }
    }

    private void skipped(StepProgress course) {
        course.isSkipped = false;
        course.isAt(null);
        if (isBack) {
            course.hasActed = false;
        } else {
            course.isDone = true;
        }
    }

    private void goOn(List<Effect> effects, long nowMillis) {
        boolean isWhole = true;
        for (StepProgress course : courses.values()) {
            if (course.part == StepPhase.UNDO && !course.isUnderWay) {
                course.isAt(null);
            }
            if (!course.isDone && course.part == null && areDone(course.step.after())) {
                boolean isChecked = course.hasActed || course.step.requires().isOpen();
                course.isAt(isChecked ? StepPhase.ACT : StepPhase.CHECK);
            }
            if (course.isUnderWay && course.isSkipped) {
                cease(course, effects);
            }
            begin(course, effects, nowMillis);
            isWhole &= course.isDone;
        }
        if (isWhole) {
            end(Ending.DONE, effects);
        }
    }

    private boolean areDone(Iterable<String> names) {
        for (String name : names) {
            StepProgress course = courses.get(name);
            if (course == null || !course.isDone) {
                return false;
            }
        }
        return true;
    }

    private void goBack(List<Effect> effects, long nowMillis) {
        boolean isWhole = true;
        for (StepProgress course : courses.sequencedValues().reversed()) {
            if (course.part != StepPhase.UNDO || course.isSkipped) {
                if (course.isUnderWay) {
                    cease(course, effects);
                } else {
                    course.isAt(null);
                }
            }
            if (course.part == null && course.hasActed && isLast(course.step.name())) {
                course.isDone = false;
                if (isUndoable(course.step)) {
                    course.isAt(StepPhase.UNDO);
                } else {
                    course.hasActed = false;
                }
            }
            begin(course, effects, nowMillis);
            isWhole &= !course.hasActed && !course.isUnderWay;
        }
        if (isWhole) {
            end(Ending.PUT_BACK, effects);
        }
    }

    /** Whether nothing is left of what came after it. */
    private boolean isLast(String name) {
        return courses.values().stream()
                .filter(other -> other.step.after().contains(name))
                .noneMatch(other -> other.hasActed || other.isUnderWay);
    }

    /** Whether there may be something to put back. */
    public static boolean isUndoable(RunbookStep step) {
        return switch (step.action()) {
            case StepAction.Drain _,
                    StepAction.Shift _,
                    StepAction.Fence _,
                    StepAction.Promote _,
                    StepAction.ScaleUp _ -> true;
            case StepAction.Command _, StepAction.Call _ -> step.undo() instanceof StepRollback.By;
            case StepAction.Wait _, StepAction.Verify _, StepAction.Confirm _, StepAction.Rejoin _ -> false;
        };
    }

    private static void cease(StepProgress course, List<Effect> effects) {
        if (!course.isCeasing) {
            course.isCeasing = true;
            effects.add(new Effect.Cease(course.step.name()));
        }
    }

    private void begin(StepProgress course, List<Effect> effects, long nowMillis) {
        StepPhase part = course.part;
        if (part == null || course.isUnderWay || course.dueMillis > nowMillis) {
            return;
        }
        course.isUnderWay = true;
        course.attempt++;
        if (part == StepPhase.ACT) {
            course.hasActed = true;
            if (course.step.action() instanceof StepAction.Rejoin(var store)
                    && promoted().contains(store)) {
                commit(store + " has started to rejoin at the source site");
            }
        }
        effects.add(new Effect.Begin(course.step.name(), part, course.attempt));
    }

    private void end(Ending how, List<Effect> effects) {
        ending = how;
        effects.add(new Effect.End(how));
    }

    private void wake(List<Effect> effects, long nowMillis) {
        courses.values().stream()
                .filter(course -> course.part != null && !course.isUnderWay && course.dueMillis > nowMillis)
                .mapToLong(course -> course.dueMillis)
                .min()
                .ifPresent(millis -> effects.add(new Effect.WakeAt(millis)));
    }

    /** Null while the run goes on. */
    @Nullable
    Ending ending() {
        return ending;
    }

    /** Whether there is only forward. */
    boolean isCommitted() {
        return isCommitted;
    }

    /** Whether everything is being put back, or was. */
    boolean isBack() {
        return isBack;
    }

    /** Why the direction was changed last; empty if it never was. */
    String why() {
        return why;
    }

    /** All steps, in their order. */
    List<RunStatus.StepStatus> views() {
        return courses.values().stream()
                .map(course -> new RunStatus.StepStatus(
                        course.step.name(),
                        state(course),
                        course.attempt,
                        course.words,
                        canBeSkipped(course.step) && (course.part != null || isBack)))
                .toList();
    }

    private static String state(StepProgress course) {
        StepPhase part = course.part;
        if (part == null) {
            return course.isDone ? "done" : course.attempt == 0 ? "waiting" : course.hasActed ? "begun" : "put back";
        }
        String what = words(part);
        return course.failures == 0 ? what : what + ", failed " + course.failures + " times";
    }

    /** What is done in a part, for people. */
    static String words(StepPhase part) {
        return switch (part) {
            case CHECK -> "checking";
            case ACT -> "doing";
            case PROVE -> "proving";
            case UNDO -> "putting back";
        };
    }

    /** The promoted stores whose first write is waited for. */
    List<String> promoted() {
        return courses.values().stream()
                .filter(course -> course.hasActed)
                .flatMap(course -> course.step.action() instanceof StepAction.Promote(var store)
                        ? Stream.of(store)
                        : Stream.empty())
                .toList();
    }
}
