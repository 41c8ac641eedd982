package io.headgate.drill;

import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.plan.StepRollback;
import io.headgate.drill.report.DrillPage;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.run.RunStateMachine;
import io.headgate.drill.run.RunTimeline;
import io.headgate.drill.run.Runbook;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A dry run of a drill: the steps in the order in which they would start, and the expected duration.
 *
 * @param lines in the order in which steps begin; those of one group may run at once
 * @param expectedMillis the whole of it, from earlier runs; null: some steps have never been done
 */
public record RunPreview(List<Line> lines, @Nullable Long expectedMillis) {
    /**
     * A step.
     *
     * @param group counted from 1
     * @param does for people: {@code promote orders}
     * @param undo how it is put back, for people
     * @param expectedMillis its usual time; null: it has never been done
     */
    public record Line(
            int group,
            String step,
            String does,
            List<String> after,
            String undo,
            @Nullable Long expectedMillis) {
        public Line {
            after = List.copyOf(after);
        }
    }

    public RunPreview {
        lines = List.copyOf(lines);
    }

    /**
     * What a run of this kind would do.
     *
     * @param reports of earlier runs, for the times
     * @param scalesFirst whether the target site has autoscaled pools
     */
    public static RunPreview of(DrillPlan plan, RunKind kind, List<DrillReport> reports, boolean scalesFirst) {
        Map<String, Duration> usual = RunTimeline.usual(reports.stream()
                .filter(report -> report.run().plan().equals(plan.name()))
                .toList());
        Map<String, Integer> groups = new HashMap<>();
        Map<String, Long> ends = new HashMap<>();
        List<Line> lines = new ArrayList<>();
        boolean isKnown = true;
        long last = 0;
        for (RunbookStep step :
                Runbook.of(plan, kind, kind == RunKind.FAILBACK ? plan.to() : plan.from(), scalesFirst)) {
            int group = 1;
            long begin = 0;
            for (String earlier : step.after()) {
                group = Math.max(group, groups.getOrDefault(earlier, 0) + 1);
                begin = Math.max(begin, ends.getOrDefault(earlier, 0L));
            }
            Duration took = usual.get(step.name());
            isKnown &= took != null;
            long end = begin + (took == null ? 0 : took.toMillis());
            groups.put(step.name(), group);
            ends.put(step.name(), end);
            last = Math.max(last, end);
            lines.add(new Line(
                    group,
                    step.name(),
                    words(step.action()),
                    List.copyOf(step.after()),
                    undo(step),
                    took == null ? null : (Long) took.toMillis()));
        }
        lines.sort(Comparator.comparingInt(Line::group));
        return new RunPreview(lines, isKnown ? last : null);
    }

    private static String words(StepAction action) {
        return switch (action) {
            case StepAction.Drain(var over) -> "drain clients over " + DrillPage.shown(over.toMillis());
            case StepAction.Shift(var percent, var _) -> "move " + percent + "% of the clients";
            case StepAction.ScaleUp _ -> "scale the target's pools for the load that moves";
            case StepAction.Wait(var time) -> "wait " + DrillPage.shown(time.toMillis());
            case StepAction.Fence(var store) -> "fence " + store;
            case StepAction.Promote(var store) -> "promote " + store;
            case StepAction.Rejoin(var store) -> "rejoin " + store;
            case StepAction.Verify(var journeys) -> "verify " + String.join(", ", journeys);
            case StepAction.Command(var arguments) -> "run " + String.join(" ", arguments);
            case StepAction.Call(var request) -> request.method() + " " + request.url();
            case StepAction.Confirm(var question) -> "ask: " + question;
        };
    }

    private static String undo(RunbookStep step) {
        if (step.action() instanceof StepAction.Promote) {
            return "until the first write";
        }
        return switch (step.undo()) {
            case StepRollback.By(var action) -> words(action);
            case StepRollback.Nothing _ -> "nothing to do";
            case StepRollback.Usual _ -> RunStateMachine.isUndoable(step) ? "automatic" : "-";
        };
    }
}
