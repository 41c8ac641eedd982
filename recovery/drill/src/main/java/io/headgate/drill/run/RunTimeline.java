package io.headgate.drill.run;

import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.report.DrillReport.Moment;
import io.headgate.drill.report.DrillReport.PartTime;
import io.headgate.drill.run.RunStateMachine.Effect;
import io.headgate.drill.run.RunStateMachine.Input;
import io.headgate.probe.FailoverPhase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The start and end times of a drill run's steps, reconstructed by replaying its journal through the state machine.
 *
 * @param parts in the order in which they began
 * @param turns changes of direction, and of runners
 */
public record RunTimeline(List<PartTime> parts, List<Moment> turns) {
    public RunTimeline {
        parts = List.copyOf(parts);
        turns = List.copyOf(turns);
    }

    public static RunTimeline of(List<RunbookStep> steps, List<RunJournalEntry> journal) {
        var machine = new RunStateMachine(steps);
        Map<String, String> actions = new HashMap<>();
        steps.forEach(step -> actions.put(step.name(), step.action().word()));
        Map<String, PartTime> open = new HashMap<>();
        List<PartTime> parts = new ArrayList<>();
        List<Moment> turns = new ArrayList<>();
        for (RunJournalEntry entry : journal) {
            boolean wasBack = machine.isBack();
            boolean wasCommitted = machine.isCommitted();
            List<Effect> effects = machine.step(entry.input(), entry.millis());
            switch (entry.input()) {
                case Input.Taken(var runner, var _) ->
                    turns.add(new Moment(entry.millis(), runner + " started running the drill"));
                case Input.Ended ended -> {
                    PartTime begun = open.remove(ended.step() + " " + ended.attempt());
                    if (begun != null) {
                        parts.set(
                                parts.indexOf(begun),
                                new PartTime(
                                        begun.step(),
                                        begun.part(),
                                        begun.attempt(),
                                        begun.beginMillis(),
                                        entry.millis(),
                                        entry.facts().containsKey(StepOutcome.IGNORED)
                                                ? PartTime.IGNORED
                                                : entry.result(),
                                        entry.words(),
                                        begun.action()));
                    }
                }
                case Input.Skipped(var step, var by) ->
                    turns.add(new Moment(entry.millis(), by + " marked " + step + " as done"));
                case Input.Written _, Input.Tripped _, Input.Stopped _, Input.Tick _ -> {}
            }
            if (machine.isBack() != wasBack) {
                turns.add(new Moment(
                        entry.millis(),
                        (wasBack ? "rollback abandoned, continuing: " : "rolling back: ") + machine.why()));
            } else if (machine.isCommitted() && !wasCommitted) {
                turns.add(new Moment(entry.millis(), "a rollback is no longer possible"));
            }
            for (Effect effect : effects) {
                if (effect instanceof Effect.Begin(var step, var part, var attempt)) {
                    var begun = new PartTime(
                            step,
                            part.name().toLowerCase(Locale.ROOT),
                            attempt,
                            entry.millis(),
                            null,
                            "",
                            "",
                            actions.get(step));
                    open.put(step + " " + attempt, begun);
                    parts.add(begun);
                }
            }
        }
        return new RunTimeline(parts, turns);
    }

    /** When each phase of a failover was over, as far as the steps tell. */
    public Map<FailoverPhase, Instant> phases(List<RunbookStep> steps, Instant begun) {
        Map<FailoverPhase, Instant> ends = new EnumMap<>(FailoverPhase.class);
        ends.put(FailoverPhase.DETECT, begun);
        Map<String, StepAction> actions = new HashMap<>();
        steps.forEach(step -> actions.put(step.name(), step.action()));
        for (PartTime part : parts) {
            StepAction action = actions.get(part.step());
            Long end = part.endMillis();
            if (action == null
                    || end == null
                    || !part.part().equals("act")
                    || !part.result().equals("done")) {
                continue;
            }
            switch (action) {
                case StepAction.Fence _ -> {
                    ends.merge(FailoverPhase.DECIDE, Instant.ofEpochMilli(part.beginMillis()), RunTimeline::earlier);
                    ends.put(FailoverPhase.FENCE, Instant.ofEpochMilli(end));
                }
                case StepAction.Promote _ -> ends.put(FailoverPhase.PROMOTE, Instant.ofEpochMilli(end));
                case StepAction.Drain _, StepAction.Shift _ -> ends.put(FailoverPhase.ROUTE, Instant.ofEpochMilli(end));
                default -> {}
            }
        }
        return ends;
    }

    private static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    /** How long each step has usually taken in earlier runs, the median; those that were never done are missing. */
    public static Map<String, Duration> usual(List<DrillReport> reports) {
        Map<String, List<Long>> took = new TreeMap<>();
        for (DrillReport report : reports) {
            Map<String, Long> here = new HashMap<>();
            report.parts().stream()
                    .filter(part -> part.result().equals("done") && !part.part().equals("undo"))
                    .forEach(part -> here.merge(part.step(), part.tookMillis(), Long::sum));
            here.forEach((step, millis) ->
                    took.computeIfAbsent(step, _ -> new ArrayList<>()).add(millis));
        }
        Map<String, Duration> usual = new TreeMap<>();
        took.forEach((step, all) ->
                usual.put(step, Duration.ofMillis(all.stream().sorted().toList().get(all.size() / 2))));
        return usual;
    }
}
