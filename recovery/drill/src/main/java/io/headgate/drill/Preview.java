package io.headgate.drill;

import io.headgate.drill.plan.Action;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.Step;
import io.headgate.drill.plan.Undo;
import io.headgate.drill.report.DrillPage;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.run.RunMachine;
import io.headgate.drill.run.Runbook;
import io.headgate.drill.run.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a run would do, without doing it.
 *
 * @param lines in the order in which steps begin; those of one group may run at once
 * @param expectedMillis the whole of it, from earlier runs; null: some steps have never been done
 */
public record Preview(List<Line> lines, @Nullable Long expectedMillis) {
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

    public Preview {
        lines = List.copyOf(lines);
    }

    /**
     * What a run of this kind would do.
     *
     * @param reports of earlier runs, for the times
     */
    public static Preview of(DrillPlan plan, RunKind kind, List<DrillReport> reports) {
        Map<String, Duration> usual = Timeline.usual(reports.stream()
                .filter(report -> report.run().plan().equals(plan.name()))
                .toList());
        Map<String, Integer> groups = new HashMap<>();
        Map<String, Long> ends = new HashMap<>();
        List<Line> lines = new ArrayList<>();
        boolean isKnown = true;
        long last = 0;
        for (Step step : Runbook.of(plan, kind, kind == RunKind.FAILBACK ? plan.to() : plan.from())) {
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
        return new Preview(lines, isKnown ? last : null);
    }

    private static String words(Action action) {
        return switch (action) {
            case Action.Drain(var over) -> "clients leave within " + DrillPage.shown(over.toMillis());
            case Action.Shift(var percent, var _) -> percent + "% of the clients move";
            case Action.Wait(var time) -> "wait " + DrillPage.shown(time.toMillis());
            case Action.Fence(var store) -> "end writes to " + store;
            case Action.Promote(var store) -> "take writes to " + store;
            case Action.Rejoin(var store) -> "follow again: " + store;
            case Action.Verify(var journeys) -> "try " + String.join(", ", journeys);
            case Action.Command(var arguments) -> "run " + String.join(" ", arguments);
            case Action.Call(var request) -> request.method() + " " + request.url();
            case Action.Confirm(var question) -> "ask: " + question;
        };
    }

    private static String undo(Step step) {
        if (step.action() instanceof Action.Promote) {
            return "until the first write";
        }
        return switch (step.undo()) {
            case Undo.By(var action) -> words(action);
            case Undo.Nothing _ -> "nothing to do";
            case Undo.Usual _ -> RunMachine.isUndoable(step) ? "by itself" : "-";
        };
    }
}
