package io.headgate.drill.run;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;

import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.plan.StepCondition;
import io.headgate.drill.plan.StepRollback;
import io.headgate.drill.plan.StepScope;
import io.headgate.property.TestCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** Generates runbooks that a plan could contain: data store failovers, traffic shifts and commands, in any order. */
final class RandomRunbook {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private RandomRunbook() {}

    static List<RunbookStep> draw(TestCase tc) {
        List<RunbookStep> steps = new ArrayList<>();
        int stores = tc.draw(integers(0, 2), "stores");
        int others = tc.draw(integers(stores == 0 ? 1 : 0, 3), "others");
        for (int i = 0; i < stores; i++) {
            add(tc, steps, "fence-" + i, new StepAction.Fence("store-" + i), List.of());
            add(tc, steps, "promote-" + i, new StepAction.Promote("store-" + i), List.of("fence-" + i));
        }
        String shifted = "";
        for (int i = 0; i < others; i++) {
            if (tc.draw(booleans(), "shifts")) {
                int before = shifted.isEmpty() ? 0 : 10 * i;
                add(
                        tc,
                        steps,
                        "shift-" + i,
                        new StepAction.Shift(10 * i + 10, before),
                        shifted.isEmpty() ? List.of() : List.of(shifted));
                shifted = "shift-" + i;
            } else {
                add(tc, steps, "command-" + i, new StepAction.Command(List.of("command-" + i)), List.of());
            }
        }
        return steps;
    }

    private static void add(TestCase tc, List<RunbookStep> steps, String name, StepAction action, List<String> needed) {
        SequencedSet<String> after = new LinkedHashSet<>(needed);
        for (RunbookStep earlier : steps) {
            if (tc.draw(booleans(), name + " after " + earlier.name())) {
                after.add(earlier.name());
            }
        }
        var lag = new LinkedHashMap<String, Duration>();
        lag.put("any", Duration.ZERO);
        StepCondition gate = new StepCondition(List.of(), lag, List.of(), Duration.ZERO);
        steps.add(new RunbookStep(
                name,
                after,
                action,
                tc.draw(booleans(), "requires") ? gate : StepCondition.OPEN,
                tc.draw(booleans(), "ensures") ? gate : StepCondition.OPEN,
                TIMEOUT,
                tc.draw(integers(1, 3), "attempts"),
                action instanceof StepAction.Command ? new StepRollback.By(action) : new StepRollback.Usual(),
                StepScope.ALWAYS));
    }
}
