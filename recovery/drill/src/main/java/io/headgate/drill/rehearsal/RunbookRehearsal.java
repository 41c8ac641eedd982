package io.headgate.drill.rehearsal;

import io.headgate.base.ErrorText;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.plan.StepCondition;
import io.headgate.drill.plan.StepGraph;
import io.headgate.drill.report.DrillReport.PartTime;
import io.headgate.drill.run.DataStoreFailover;
import io.headgate.drill.run.DrillRun;
import io.headgate.drill.run.PlanCommandRunner;
import io.headgate.drill.run.PlanExecutor;
import io.headgate.drill.run.StepOutcome;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a plan's steps in a rehearsal, one after the other, against the copies in the sandbox. It stops at the first
 * failure and rolls nothing back, because the copies are discarded. Confined to one thread.
 *
 * <p>A step runs only if it cannot reach production. The others are reported as not run, with the reason.
 */
final class RunbookRehearsal {
    /** The parts of the sandbox that steps act on. */
    interface StepEnvironment {
        /** Runs a synthetic check, and returns what failed; null if it passed. */
        @Nullable
        String journeyProblem(String name) throws IOException, InterruptedException;

        /** Makes the sandbox's proxy send a share of the source site's clients away. */
        void drain(int percent) throws IOException, InterruptedException;

        PlanCommandRunner.Result run(List<String> command, Map<String, String> environment, Duration timeout)
                throws IOException, InterruptedException;
    }

    private final DrillRun run;
    private final Map<String, DataStore> pairs;
    private final StepEnvironment sandbox;
    private final Consumer<String> progress;
    private final InstantSource clock = InstantSource.system();
    private final Map<String, String> facts = new HashMap<>();
    private final List<PartTime> parts = new ArrayList<>();
    private long epoch;

    /** @param pairs the data stores whose copies have a primary and a standby, by name */
    RunbookRehearsal(DrillRun run, Map<String, DataStore> pairs, StepEnvironment sandbox, Consumer<String> progress) {
        this.run = run;
        this.pairs = pairs;
        this.sandbox = sandbox;
        this.progress = progress;
    }

    /** Returns one part for each step of the plan. */
    List<PartTime> run() throws InterruptedException {
        String failed = "";
        for (RunbookStep step : run.plan().steps()) {
            long beginMillis = clock.millis();
            String reason = failed.isEmpty() ? reasonNotToRun(step) : "step " + failed + " has failed";
            StepOutcome outcome = reason.isEmpty() ? attempt(step) : new StepOutcome.Done(reason);
            String result =
                    !reason.isEmpty() ? PartTime.NOT_RUN : outcome instanceof StepOutcome.Done ? "done" : "failed";
            long endMillis = reason.isEmpty() ? clock.millis() : beginMillis;
            parts.add(new PartTime(
                    step.name(),
                    "act",
                    /* attempt= */ 1,
                    beginMillis,
                    endMillis,
                    result,
                    outcome.words(),
                    step.action().word()));
            progress.accept(step.name() + ", " + result.replace('-', ' ') + ": " + outcome.words());
            if (result.equals("failed")) {
                failed = step.name();
            }
        }
        return List.copyOf(parts);
    }

    private String reasonNotToRun(RunbookStep step) {
        if (!step.scope().includes(RunKind.REHEARSAL)) {
            return "it is not part of a planned failover";
        }
        return switch (step.action()) {
            case StepAction.Fence _, StepAction.Promote _, StepAction.Rejoin _ ->
                pairs.containsKey(StepGraph.target(step))
                        ? ""
                        : "the copy of " + StepGraph.target(step) + " has no standby";
            case StepAction.Drain _, StepAction.Shift _ ->
                run.plan().configuration() == null ? "" : "a plan with a configuration file cannot move clients";
            case StepAction.Command _, StepAction.Call _ ->
                step.scope().rehearsal().isEmpty() ? "the step has no rehearse key" : "";
            case StepAction.Confirm _ -> "a rehearsal asks no questions";
            case StepAction.ScaleUp _ -> "a rehearsal does not scale production";
            case StepAction.Wait _ -> "a rehearsal does not wait";
            case StepAction.Verify _ -> "";
        };
    }

    private StepOutcome attempt(RunbookStep step) throws InterruptedException {
        try {
            String problem = problem(step.requires());
            if (problem != null) {
                return new StepOutcome.Failed("requires: " + problem);
            }
            StepOutcome outcome = act(step);
            if (!(outcome instanceof StepOutcome.Done(var words, var learned))) {
                return outcome;
            }
            facts.putAll(learned);
            problem = problem(step.ensures());
            boolean skipsCommand = !step.requires().command().isEmpty()
                    || !step.ensures().command().isEmpty();
            return problem == null
                    ? new StepOutcome.Done(
                            words + (skipsCommand ? " (the command in requires or ensures was not run)" : ""))
                    : new StepOutcome.Failed("ensures: " + problem);
        } catch (DataStoreException | ConfigRejectedException | IOException e) {
            return new StepOutcome.Failed(ErrorText.of(e));
        }
    }

    private DataStoreFailover moves(String store) {
        return new DataStoreFailover(Objects.requireNonNull(pairs.get(store)), run.from(), run.to());
    }

    private StepOutcome act(RunbookStep step) throws IOException, InterruptedException {
        epoch++;
        return switch (step.action()) {
            case StepAction.Fence(var store) -> moves(store).fence(epoch, /* isPresumedGone= */ false);
            case StepAction.Promote(var store) -> moves(store).promote(epoch, facts, step.timeout());
            case StepAction.Rejoin(var store) -> moves(store).rejoin(epoch, /* mayFence= */ false);
            case StepAction.Drain _ -> drain(100);
            case StepAction.Shift(var percent, var _) -> drain(percent);
            case StepAction.Verify(var journeys) -> {
                String problem = journeyProblem(journeys);
                yield problem == null
                        ? new StepOutcome.Done(String.join(", ", journeys) + " passed")
                        : new StepOutcome.Failed(problem);
            }
            case StepAction.Command _, StepAction.Call _ -> {
                Map<String, String> environment = PlanExecutor.environment(run, step, epoch);
                PlanCommandRunner.Result result = sandbox.run(step.scope().rehearsal(), environment, step.timeout());
                yield result.exitCode() == 0
                        ? new StepOutcome.Done(result.words())
                        : new StepOutcome.Failed(result.words());
            }
            case StepAction.Confirm _, StepAction.Wait _, StepAction.ScaleUp _ ->
                throw new IllegalStateException(step.name() + " is never rehearsed");
        };
    }

    private StepOutcome drain(int percent) throws IOException, InterruptedException {
        sandbox.drain(percent);
        return new StepOutcome.Done(percent + "% of " + run.from() + "'s clients go to " + run.to());
    }

    /** A condition is checked once, without its command and its duration. */
    private @Nullable String problem(StepCondition gate) throws IOException, InterruptedException {
        for (var lag : gate.lag().entrySet()) {
            String problem = pairs.containsKey(lag.getKey())
                    ? moves(lag.getKey()).lagProblem(lag.getValue(), /* isPresumedGone= */ false)
                    : null;
            if (problem != null) {
                return problem;
            }
        }
        return journeyProblem(gate.journeys());
    }

    private @Nullable String journeyProblem(List<String> journeys) throws IOException, InterruptedException {
        for (String name : journeys) {
            String problem = sandbox.journeyProblem(name);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }
}
