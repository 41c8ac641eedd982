package io.headgate.drill.run;

import io.headgate.drill.plan.Action;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.Gate;
import io.headgate.drill.plan.Practice;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.Step;
import io.headgate.drill.plan.StepScope;
import io.headgate.drill.plan.Undo;
import io.headgate.failover.StoreSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The steps of a run: those of its plan that apply to its kind, and those that the kind adds. Stateless. */
public final class Runbook {
    /** A rejoin may need a new base backup. */
    static final Duration REJOINED = Duration.ofHours(12);

    private static final Duration CONFIRM_TIMEOUT = Duration.ofHours(4);
    private static final Duration MAX_LAG = Duration.ofSeconds(5);
    private static final Duration SHIFT_TIMEOUT = Duration.ofMinutes(1);

    private Runbook() {}

    /** Returns the steps in an order in which each follows those that it depends on. */
    public static List<Step> of(Run run) {
        return of(run.plan(), run.kind(), run.from());
    }

    /** @param from the source site of the run */
    public static List<Step> of(DrillPlan plan, RunKind kind, String from) {
        List<Step> steps = included(from.equals(plan.from()) ? plan.steps() : plan.failbackSteps(), kind);
        return switch (kind) {
            case FAILOVER, REHEARSAL -> steps;
            case DISASTER -> behind(confirmation(plan, from), steps);
            case FAILBACK -> behind(rejoins(plan, /* attempts= */ 3, /* awaitsLag= */ true), steps);
            case REJOIN -> rejoins(plan, /* attempts= */ 1, /* awaitsLag= */ false);
            case PRACTICE -> practice(plan);
        };
    }

    /** A step that depended on an omitted one depends on that one's predecessors instead. */
    private static List<Step> included(List<Step> steps, RunKind kind) {
        Map<String, List<String>> omitted = new HashMap<>();
        List<Step> included = new ArrayList<>();
        for (Step step : steps) {
            List<String> after = step.after().stream()
                    .flatMap(name -> omitted.getOrDefault(name, List.of(name)).stream())
                    .toList();
            if (step.scope().includes(kind)) {
                included.add(step.after(after));
            } else {
                omitted.put(step.name(), after);
            }
        }
        return included;
    }

    /** An operator must confirm that the source site is down, unless all its data stores stop writing by themselves. */
    private static List<Step> confirmation(DrillPlan plan, String from) {
        List<String> stores = plan.steps().stream()
                .flatMap(step -> step.action() instanceof Action.Fence(var store) ? Stream.of(store) : Stream.empty())
                .filter(store -> !isGuarded(plan.stores().get(store)))
                .distinct()
                .toList();
        String question = "Is " + from + " down, so that nothing there takes writes any more? Writes to "
                + String.join(" and ", stores)
                + " that it has not replicated are lost, and so are any later ones there.";
        return stores.isEmpty()
                ? List.of()
                : List.of(Step.of("presumed-gone", List.of(), new Action.Confirm(question), CONFIRM_TIMEOUT));
    }

    private static boolean isGuarded(@Nullable StoreSpec store) {
        return switch (store) {
            case StoreSpec.Postgres postgres -> postgres.guardLease() != null;
            case StoreSpec.Patroni patroni -> !patroni.hasStandbyCluster();
            case StoreSpec.Commands commands -> commands.isGuarded();
            case StoreSpec.Headgate _ -> true;
            case null -> false;
        };
    }

    /** Returns the data stores that the plan promotes. */
    public static List<String> promotedStores(DrillPlan plan) {
        return plan.steps().stream()
                .flatMap(step -> step.action() instanceof Action.Promote(var store) ? Stream.of(store) : Stream.empty())
                .distinct()
                .toList();
    }

    private static List<Step> rejoins(DrillPlan plan, int attempts, boolean awaitsLag) {
        List<Step> steps = new ArrayList<>();
        for (String store : promotedStores(plan)) {
            var caughtUp = new Gate(List.of(), new LinkedHashMap<>(Map.of(store, MAX_LAG)), List.of(), Duration.ZERO);
            String name = "rejoin-" + store;
            boolean isTaken = plan.steps().stream().map(Step::name).anyMatch(name::equals);
            steps.add(new Step(
                    isTaken && awaitsLag ? name + " first" : name,
                    new LinkedHashSet<>(),
                    new Action.Rejoin(store),
                    Gate.OPEN,
                    awaitsLag ? caughtUp : Gate.OPEN,
                    REJOINED,
                    attempts,
                    new Undo.Usual(),
                    StepScope.ALWAYS));
        }
        return steps;
    }

    private static List<Step> behind(List<Step> first, List<Step> steps) {
        List<String> names = first.stream().map(Step::name).toList();
        List<Step> all = new ArrayList<>(first);
        steps.forEach(step -> all.add(step.after().isEmpty() ? step.after(names) : step));
        return all;
    }

    private static List<Step> practice(DrillPlan plan) {
        Practice practice = plan.practice();
        if (practice == null) {
            throw new IllegalArgumentException(plan.name() + ": no practice (expected: practice: { share: 5%, ... })");
        }
        List<String> journeys = plan.services().stream()
                .flatMap(service -> service.journeys().stream())
                .distinct()
                .toList();
        var away = new Step(
                "away",
                new LinkedHashSet<>(),
                new Action.Shift(practice.percent(), /* before= */ 0),
                Gate.OPEN,
                new Gate(journeys, new LinkedHashMap<>(), List.of(), practice.lasting()),
                SHIFT_TIMEOUT,
                /* attempts= */ 1,
                new Undo.Usual(),
                StepScope.ALWAYS);
        return List.of(away, Step.of("back", List.of("away"), new Action.Shift(0, practice.percent()), SHIFT_TIMEOUT));
    }
}
