package io.headgate.drill.rehearsal;

import io.headgate.configuration.error.ConfigRefused;
import io.headgate.drill.plan.Action;
import io.headgate.drill.plan.Gate;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.Step;
import io.headgate.drill.plan.StepGraph;
import io.headgate.drill.report.DrillReport.PartTime;
import io.headgate.drill.run.Outcome;
import io.headgate.drill.run.PlanExecutor;
import io.headgate.drill.run.Programs;
import io.headgate.drill.run.Run;
import io.headgate.drill.run.StoreMoves;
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
    interface Sandbox {
        /** Runs a synthetic check, and returns what failed; null if it passed. */
        @Nullable
        String journeyProblem(String name) throws IOException, InterruptedException;

        /** Makes the sandbox's proxy send a share of the source site's clients away. */
        void drain(int percent) throws IOException, InterruptedException;

        Programs.Result run(List<String> command, Map<String, String> environment, Duration timeout)
                throws IOException, InterruptedException;
    }

    private final Run run;
    private final Map<String, DataStore> pairs;
    private final Sandbox sandbox;
    private final Consumer<String> progress;
    private final InstantSource clock = InstantSource.system();
    private final Map<String, String> facts = new HashMap<>();
    private final List<PartTime> parts = new ArrayList<>();
    private long epoch;

    /** @param pairs the data stores whose copies have a primary and a standby, by name */
    RunbookRehearsal(Run run, Map<String, DataStore> pairs, Sandbox sandbox, Consumer<String> progress) {
        this.run = run;
        this.pairs = pairs;
        this.sandbox = sandbox;
        this.progress = progress;
    }

    /** Returns one part for each step of the plan. */
    List<PartTime> run() throws InterruptedException {
        String failed = "";
        for (Step step : run.plan().steps()) {
            long beginMillis = clock.millis();
            String reason = failed.isEmpty() ? reasonNotToRun(step) : "step " + failed + " has failed";
            Outcome outcome = reason.isEmpty() ? attempt(step) : new Outcome.Done(reason);
            String result = !reason.isEmpty() ? PartTime.NOT_RUN : outcome instanceof Outcome.Done ? "done" : "failed";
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

    private String reasonNotToRun(Step step) {
        if (!step.scope().includes(RunKind.REHEARSAL)) {
            return "it is not part of a planned failover";
        }
        return switch (step.action()) {
            case Action.Fence _, Action.Promote _, Action.Rejoin _ ->
                pairs.containsKey(StepGraph.target(step))
                        ? ""
                        : "the copy of " + StepGraph.target(step) + " has no standby";
            case Action.Drain _, Action.Shift _ ->
                run.plan().configuration() == null ? "" : "a plan with a configuration file cannot move clients";
            case Action.Command _, Action.Call _ ->
                step.scope().rehearsal().isEmpty() ? "it has no rehearsal form (the key rehearse)" : "";
            case Action.Confirm _ -> "a rehearsal asks no questions";
            case Action.Wait _ -> "a rehearsal does not wait";
            case Action.Verify _ -> "";
        };
    }

    private Outcome attempt(Step step) throws InterruptedException {
        try {
            String problem = problem(step.requires());
            if (problem != null) {
                return new Outcome.Failed("requires: " + problem);
            }
            Outcome outcome = act(step);
            if (!(outcome instanceof Outcome.Done(var words, var learned))) {
                return outcome;
            }
            facts.putAll(learned);
            problem = problem(step.ensures());
            boolean skipsCommand = !step.requires().command().isEmpty()
                    || !step.ensures().command().isEmpty();
            return problem == null
                    ? new Outcome.Done(
                            words + (skipsCommand ? " (the command in requires or ensures was not run)" : ""))
                    : new Outcome.Failed("ensures: " + problem);
        } catch (DataStoreException | ConfigRefused | IOException e) {
            return new Outcome.Failed(String.valueOf(e.getMessage()));
        }
    }

    private StoreMoves moves(String store) {
        return new StoreMoves(Objects.requireNonNull(pairs.get(store)), run.from(), run.to());
    }

    private Outcome act(Step step) throws IOException, InterruptedException {
        epoch++;
        return switch (step.action()) {
            case Action.Fence(var store) -> moves(store).fence(epoch, /* isPresumedGone= */ false);
            case Action.Promote(var store) -> moves(store).promote(epoch, facts, step.timeout());
            case Action.Rejoin(var store) -> moves(store).rejoin(epoch, /* mayFence= */ false);
            case Action.Drain _ -> drain(100);
            case Action.Shift(var percent, var _) -> drain(percent);
            case Action.Verify(var journeys) -> {
                String problem = journeyProblem(journeys);
                yield problem == null
                        ? new Outcome.Done(String.join(", ", journeys) + " passed")
                        : new Outcome.Failed(problem);
            }
            case Action.Command _, Action.Call _ -> {
                Map<String, String> environment = PlanExecutor.environment(run, step, epoch);
                Programs.Result result = sandbox.run(step.scope().rehearsal(), environment, step.timeout());
                yield result.exitCode() == 0 ? new Outcome.Done(result.words()) : new Outcome.Failed(result.words());
            }
            case Action.Confirm _, Action.Wait _ ->
                throw new IllegalStateException(step.name() + " is never rehearsed");
        };
    }

    private Outcome drain(int percent) throws IOException, InterruptedException {
        sandbox.drain(percent);
        return new Outcome.Done(percent + "% of " + run.from() + "'s clients go to " + run.to());
    }

    /** A condition is checked once, without its command and its duration. */
    private @Nullable String problem(Gate gate) throws IOException, InterruptedException {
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
