package io.headgate.drill.run;

import io.headgate.autoscale.control.CapacityRequest;
import io.headgate.autoscale.control.FailoverCapacity;
import io.headgate.autoscale.control.TargetCapacity;
import io.headgate.autoscale.control.TargetCapacity.State;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.SiteCapacity;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Performs and rolls back the step that scales a run's target site. Thread-safe.
 *
 * @param isForced whether missing capacity is only a warning
 * @param progress receives a line whenever the step waits for something else
 */
record CapacitySteps(Store store, TargetCheck recheck, boolean isForced, Consumer<String> progress) {
    private static final Duration POLL = Duration.ofMillis(250);

    /** The fact that later steps may have moved clients. */
    private static final String SCALED = "target-scaled";

    private static CapacityRequest request(DrillRun run) {
        return SiteCapacity.request("drill " + run.id(), run.plan(), run.kind(), run.from(), run.begun());
    }

    void renew(DrillRun run, LeaderLease lease) {
        SiteCapacity.of(run.plan(), store).request(lease, request(run), lease.time());
    }

    void finish(DrillRun run, LeaderLease lease) {
        CapacityRequest request = request(run);
        boolean hasLeft = run.kind() != RunKind.PRACTICE && request.percent() == 100;
        SiteCapacity.of(run.plan(), store).finish(lease, request, hasLeft);
    }

    /** Requests the capacity, and waits until the target's nodes have it. */
    StepOutcome scaleUp(StepTask task) throws InterruptedException {
        DrillRun run = task.run();
        CapacityRequest request = request(run);
        FailoverCapacity capacity = SiteCapacity.of(run.plan(), store);
        capacity.request(task.turn(), request, task.turn().time());
        Duration timeout = capacity.timeout(run.to());
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        List<String> deadPools = poolsThatLaterStepsRepair(run);
        String shown = "";
        while (true) {
            List<NodeReport> nodes = NodeReport.all(store);
            List<TargetCapacity> targets = capacity.progress(request, nodes).stream()
                    .map(target -> deadPools.contains(target.pool()) ? deferred(target, run.to()) : target)
                    .toList();
            String blocked = describe(targets, State.BLOCKED);
            String pending = describe(targets, State.PENDING);
            boolean isLate = deadlineNanos - System.nanoTime() <= 0;
            if (!isForced && !blocked.isEmpty()) {
                return failed(blocked);
            }
            if (!isForced && isLate && !pending.isEmpty()) {
                return failed("after " + DurationBounds.format(timeout) + ", " + pending);
            }
            if (pending.isEmpty() || isLate) {
                String problem = recheck.problem(task, nodes);
                return problem == null ? done(targets) : new StepOutcome.Failed(problem);
            }
            String waiting = targets.stream()
                    .filter(target -> target.state() == State.PENDING)
                    .map(target -> "pool " + target.pool() + " " + target.detail())
                    .collect(Collectors.joining("; "));
            if (!waiting.equals(shown)) {
                shown = waiting;
                progress.accept(task.step().name() + ", waiting: " + waiting);
            }
            Thread.sleep(POLL);
        }
    }

    /** Health checks may fail until a promotion or a command. The step that moves clients waits for these pools. */
    private List<String> poolsThatLaterStepsRepair(DrillRun run) {
        var steps = new TargetPreparation(Runbook.of(run));
        return steps.mayStartEndpoints() || steps.promotesFirst()
                ? NodeTraffic.deadPools(run.to(), NodeReport.all(store))
                : List.of();
    }

    private static TargetCapacity deferred(TargetCapacity target, String site) {
        return target.state() == State.PENDING
                ? new TargetCapacity(
                        target.target(),
                        target.pool(),
                        State.LIMITED,
                        "has no healthy endpoint at " + site + " before the later steps, so its growth is not awaited",
                        "")
                : target;
    }

    private static String describe(List<TargetCapacity> targets, State state) {
        return targets.stream()
                .filter(target -> target.state() == state)
                .map(TargetCapacity::describe)
                .collect(Collectors.joining("; "));
    }

    private static StepOutcome failed(String why) {
        return new StepOutcome.Failed("no clients were moved: " + why + ". To move them anyway, add --force.");
    }

    private static StepOutcome done(List<TargetCapacity> targets) {
        String words = targets.stream()
                .map(target -> (target.state() == State.READY ? "" : "warning: ") + target.describe())
                .collect(Collectors.joining("; "));
        return new StepOutcome.Done(words, Map.of(SCALED, "true"));
    }

    StepOutcome release(StepTask task) {
        List<RunJournalEntry> journal = new DrillStore(store).journal(task.run().id());
        boolean wasSkipped = journal.stream()
                .anyMatch(entry -> entry.input() instanceof RunStateMachine.Input.Skipped skipped
                        && skipped.step().equals(Runbook.SCALE_TARGET));
        FailoverCapacity.release(
                task.turn(),
                request(task.run()).id(),
                wasSkipped || task.facts().containsKey(SCALED));
        return new StepOutcome.Done("released the capacity at " + task.run().to());
    }
}
