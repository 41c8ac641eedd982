package io.headgate.drill.run;

import io.headgate.drill.run.RunStateMachine.Input;
import java.util.Locale;
import java.util.Map;

/**
 * One entry of a drill run's journal: an input of its state machine, with a timestamp. Stored as JSON.
 *
 * @param number from 1, without a gap
 * @param millis by the wall clock of who wrote it; never less than in the line before
 * @param what the sort of input, as {@link #of} writes it
 * @param step empty where there is none
 * @param part likewise
 * @param attempt 0 where there is none
 * @param result of what has ended: {@code done}, {@code failed} or {@code too-late}
 * @param words what was said of it, or who has said it
 * @param epoch of a runner that begins; 0 otherwise
 * @param facts of {@link StepOutcome.Done}; none otherwise
 */
public record RunJournalEntry(
        long number,
        long millis,
        String what,
        String step,
        String part,
        int attempt,
        String result,
        String words,
        long epoch,
        Map<String, String> facts) {
    /** A line is for people, who have the output of a command where it ran. */
    private static final int MOST_WORDS = 2_000;

    private static final String DONE = "done";
    private static final String FAILED = "failed";
    private static final String TOO_LATE = "too-late";

    static RunJournalEntry of(long number, long millis, Input input) {
        return switch (input) {
            case Input.Taken(var runner, var epoch) ->
                new RunJournalEntry(number, millis, "taken", "", "", 0, "", runner, epoch, Map.of());
            case Input.Ended(var step, var part, var attempt, var outcome) ->
                new RunJournalEntry(
                        number,
                        millis,
                        "ended",
                        step,
                        part.name().toLowerCase(Locale.ROOT),
                        attempt,
                        result(outcome),
                        cut(outcome.words()),
                        0,
                        outcome instanceof StepOutcome.Done(var _, var facts) ? facts : Map.of());
            case Input.Written(var store) -> said(number, millis, "written", "", store);
            case Input.Tripped(var why) -> said(number, millis, "tripped", "", why);
            case Input.Stopped(var by) -> said(number, millis, "stopped", "", by);
            case Input.Skipped(var step, var by) -> said(number, millis, "skipped", step, by);
            case Input.Tick() -> said(number, millis, "tick", "", "");
        };
    }

    private static RunJournalEntry said(long number, long millis, String what, String step, String words) {
        return new RunJournalEntry(number, millis, what, step, "", 0, "", cut(words), 0, Map.of());
    }

    private static String cut(String words) {
        return words.length() <= MOST_WORDS ? words : words.substring(0, MOST_WORDS) + "...";
    }

    private static String result(StepOutcome outcome) {
        return switch (outcome) {
            case StepOutcome.Done _ -> DONE;
            case StepOutcome.Failed _ -> FAILED;
            case StepOutcome.TooLate _ -> TOO_LATE;
        };
    }

    /** @throws IllegalStateException if a newer release has written something that this one does not know */
    Input input() {
        return switch (what) {
            case "taken" -> new Input.Taken(words, epoch);
            case "ended" -> new Input.Ended(step, StepPhase.valueOf(part.toUpperCase(Locale.ROOT)), attempt, outcome());
            case "written" -> new Input.Written(words);
            case "tripped" -> new Input.Tripped(words);
            case "stopped" -> new Input.Stopped(words);
            case "skipped" -> new Input.Skipped(step, words);
            case "tick" -> new Input.Tick();
            default ->
                throw new IllegalStateException("line " + number + " of the journal has the unknown type " + what
                        + ". Use the release that started this drill.");
        };
    }

    private StepOutcome outcome() {
        return switch (result) {
            case DONE -> new StepOutcome.Done(words, facts);
            case TOO_LATE -> new StepOutcome.TooLate(words);
            default -> new StepOutcome.Failed(words);
        };
    }
}
