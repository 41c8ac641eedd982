package io.headgate.sql.plan.rewrite;

import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.RecheckStep;
import java.util.ArrayList;
import java.util.List;

/** Derives the {@link RecheckStep}s of a lock from its input, before that is rewritten into joins and index lookups. */
public final class Rechecks {
    private Rechecks() {}

    /** Returns the steps of a lock, followed by tests of some more conjuncts. */
    public static List<RecheckStep> of(LogicalPlan.Lock lock, List<Expr> conjuncts) {
        var steps = new ArrayList<RecheckStep>();
        if (lock.recheck() != null) {
            steps.addAll(lock.recheck());
        } else {
            collect(lock.input(), lock.targets(), steps);
        }
        conjuncts.forEach(conjunct -> steps.add(new RecheckStep.Test(conjunct)));
        return steps;
    }

    /** Adds the steps of a plan if it contains a locked scan, and returns whether it does. */
    private static boolean collect(LogicalPlan plan, List<LogicalPlan.LockTarget> targets, List<RecheckStep> steps) {
        return switch (plan) {
            case LogicalPlan.Scan scan ->
                targets.stream().anyMatch(target -> target.rowId().equals(scan.rowId()));
            case LogicalPlan.Sort sort -> collect(sort.input(), targets, steps);
            case LogicalPlan.Filter filter ->
                collect(filter.input(), targets, steps) && addTests(filter.condition(), steps);
            case LogicalPlan.Project project -> {
                boolean isLocked = collect(project.input(), targets, steps);
                for (Assignment each : isLocked ? project.assignments() : List.<Assignment>of()) {
                    if (!each.value().equals(each.variable())) {
                        steps.add(new RecheckStep.Compute(each.variable(), each.value()));
                    }
                }
                yield isLocked;
            }
            case LogicalPlan.Join join -> {
                boolean isLeftLocked = collect(join.left(), targets, steps);
                if (!collect(join.right(), targets, steps) && !isLeftLocked) {
                    yield false;
                }
                yield join.kind() == LogicalPlan.Join.Kind.LEFT
                        ? steps.add(new RecheckStep.Pad(join.right().outputs(), join.condition()))
                        : addTests(join.condition(), steps);
            }
            default -> false;
        };
    }

    private static boolean addTests(Expr condition, List<RecheckStep> steps) {
        Conjuncts.of(condition).forEach(conjunct -> steps.add(new RecheckStep.Test(conjunct)));
        return true;
    }
}
