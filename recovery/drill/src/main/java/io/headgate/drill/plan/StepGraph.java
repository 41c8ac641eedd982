package io.headgate.drill.plan;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.drill.plan.StepReader.Read;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sorts a plan's steps by their dependencies, and rejects what no order can fix: cycles, a promotion without a
 * preceding fence, and steps that may run concurrently and change the same thing. Confined to one parse.
 */
public final class StepGraph {
    /** As the file has them. */
    private final List<Read> written;

    /** Each behind all that it is after; those of a circle are missing. */
    private final List<RunbookStep> ordered = new ArrayList<>();

    /** All that comes before a step, directly or not. */
    private final Map<String, Set<String>> before = new HashMap<>();

    private StepGraph(List<Read> written) {
        this.written = written;
    }

    /**
     * Reads and orders them.
     *
     * @param mostPercent of the clients that may move at once
     * @param fenced data stores that have to be fenced before they are promoted
     */
    static List<RunbookStep> read(List<Named> entries, StepReader reader, int mostPercent, Set<String> fenced) {
        List<Read> written = new ArrayList<>();
        String last = null;
        for (Named entry : entries) {
            Read read = reader.read(entry, last);
            written.add(read);
            last = entry.name();
        }
        var graph = new StepGraph(written);
        graph.order();
        graph.checkFences(fenced);
        graph.checkConflicts();
        graph.checkShares(mostPercent);
        return graph.ordered;
    }

    /** After a step means after the last part of it. */
    private Set<String> resolved(RunbookStep step, Map<String, String> lasts) {
        Set<String> names = new LinkedHashSet<>();
        step.after().forEach(name -> names.add(lasts.getOrDefault(name, name)));
        return names;
    }

    private void order() {
        Map<String, String> lasts = new HashMap<>();
        Map<String, Named> places = new LinkedHashMap<>();
        List<RunbookStep> waiting = new ArrayList<>();
        for (Read read : written) {
            lasts.put(read.entry().name(), read.last());
            read.parts().forEach(part -> places.put(part.name(), read.entry()));
            waiting.addAll(read.parts());
        }
        Set<String> refused = new HashSet<>(lasts.values());
        refused.removeAll(places.keySet());
        boolean isGoingOn = true;
        while (isGoingOn) {
            isGoingOn = false;
            for (RunbookStep step : List.copyOf(waiting)) {
                Set<String> after = resolved(step, lasts);
                after.removeAll(refused);
                if (before.keySet().containsAll(after)) {
                    Set<String> all = new HashSet<>(after);
                    after.forEach(name -> all.addAll(before.getOrDefault(name, Set.of())));
                    before.put(step.name(), all);
                    ordered.add(step.after(List.copyOf(after)));
                    waiting.remove(step);
                    isGoingOn = true;
                }
            }
        }
        if (!waiting.isEmpty()) {
            List<String> circle = circle(waiting, lasts);
            Named place = places.get(circle.getFirst());
            if (place != null) {
                place.refuseName(
                        Kind.CONFLICT,
                        "dependency cycle: " + String.join(" after ", circle)
                                + ". Change after in one of these steps.");
            }
        }
    }

    private List<String> circle(List<RunbookStep> waiting, Map<String, String> lasts) {
        Map<String, RunbookStep> byName = new HashMap<>();
        waiting.forEach(step -> byName.put(step.name(), step));
        List<String> path = new ArrayList<>();
        String name = waiting.getFirst().name();
        while (!path.contains(name)) {
            path.add(name);
            RunbookStep step = byName.get(name);
            name = step == null
                    ? name
                    : resolved(step, lasts).stream()
                            .filter(byName::containsKey)
                            .findFirst()
                            .orElse(name);
        }
        List<String> circle = new ArrayList<>(path.subList(path.indexOf(name), path.size()));
        circle.add(name);
        return circle;
    }

    private @Nullable Named place(RunbookStep step) {
        return written.stream()
                .filter(read ->
                        read.parts().stream().anyMatch(part -> part.name().equals(step.name())))
                .map(Read::entry)
                .findFirst()
                .orElse(null);
    }

    private void refuse(RunbookStep step, String message) {
        Named place = place(step);
        if (place != null) {
            place.refuseName(Kind.CONFLICT, message);
        }
    }

    private boolean isBefore(RunbookStep earlier, RunbookStep later) {
        return before.getOrDefault(later.name(), Set.of()).contains(earlier.name());
    }

    /** Two sites would take writes. */
    private void checkFences(Set<String> fenced) {
        for (RunbookStep step : ordered) {
            if (step.action() instanceof StepAction.Promote(var store)
                    && fenced.contains(store)
                    && ordered.stream()
                            .noneMatch(other ->
                                    other.action().equals(new StepAction.Fence(store)) && isBefore(other, step))) {
                refuse(
                        step,
                        "promotes " + store
                                + " while the source site may still accept writes. Put it after a step with fence: "
                                + store + ".");
            }
        }
    }

    /** What a step changes; null: nobody can know. */
    public static @Nullable String target(RunbookStep step) {
        return switch (step.action()) {
            case StepAction.Drain _, StepAction.Shift _ -> "client routing";
            case StepAction.Fence(var store) -> store;
            case StepAction.Promote(var store) -> store;
            case StepAction.Rejoin(var store) -> store;
            case StepAction.ScaleUp _,
                    StepAction.Wait _,
                    StepAction.Verify _,
                    StepAction.Command _,
                    StepAction.Call _,
                    StepAction.Confirm _ -> null;
        };
    }

    private void checkConflicts() {
        for (int i = 0; i < ordered.size(); i++) {
            RunbookStep step = ordered.get(i);
            String target = target(step);
            for (RunbookStep other : ordered.subList(0, i)) {
                if (target != null && target.equals(target(other)) && !isBefore(other, step)) {
                    refuse(
                            step,
                            "may run at the same time as " + other.name() + ", and both change " + target
                                    + ". Add after: " + other.name() + ".");
                    break;
                }
            }
        }
    }

    private void checkShares(int mostPercent) {
        for (RunbookStep step : ordered) {
            int moved = switch (step.action()) {
                case StepAction.Shift(var percent, var earlier) -> percent - earlier;
                case StepAction.Drain(var over) when over.isZero() -> 100;
                default -> 0;
            };
            if (moved > mostPercent) {
                refuse(
                        step,
                        moved + "% of the clients move at once (expected: at most " + mostPercent
                                + "%, the plan's blast-radius)");
            }
        }
    }
}
