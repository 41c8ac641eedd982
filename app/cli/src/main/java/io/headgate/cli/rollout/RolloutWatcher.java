package io.headgate.cli.rollout;

import io.headgate.cli.ConfigCommit;
import io.headgate.cli.ProgressReporter;
import io.headgate.cli.StoreClientOptions;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.rollout.state.NodeAnalysis;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutProgress;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutResult;
import io.headgate.rollout.state.RolloutStage;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Follows a rollout to its end, and prints its progress to standard error. Confined to one thread. */
public final class RolloutWatcher {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** How long the nodes get to serve the result. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

    private final StoreClientOptions client;
    private final Store store;
    private final RolloutRepository repository;

    private String printedState = "";
    private int printedVerdicts;

    public RolloutWatcher(StoreClientOptions client, Store store) {
        this.client = client;
        this.store = store;
        repository = new RolloutRepository(store);
    }

    /**
     * Returns the exit code: 0 if the rollout is promoted and all nodes serve the revision.
     *
     * @param timeout null to wait without a limit; zero not to wait, and to succeed
     */
    public int await(Rollout started, @Nullable Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        Rollout rollout = started;
        try (ProgressReporter work = client.waiting(() -> "")) {
            while (rollout.running()) {
                print(rollout);
                if (timeout != null && System.nanoTime() - startNanos >= timeout.toNanos()) {
                    String advice = "rollout " + rollout.number()
                            + " continues; follow it with headgate rollout status --watch";
                    client.warn(timeout.isZero() ? advice : "timed out: " + advice);
                    return timeout.isZero() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
                }
                Rollout current = rollout;
                work.isAt(() -> baked(current));
                Thread.sleep(POLL_INTERVAL);
                rollout = reread(rollout);
                if (rollout == null) {
                    return client.failed("rollout " + started.number()
                            + " has ended, and another has replaced it. See headgate history.");
                }
            }
        }
        return end(rollout);
    }

    /** Returns null if the rollout is no longer the latest. Outlasts an election or a restart of the store. */
    private @Nullable Rollout reread(Rollout known) {
        try {
            return repository
                    .latest()
                    .filter(latest -> latest.id().equals(known.id()))
                    .orElse(null);
        } catch (Unavailable unavailable) {
            if (unavailable.reason() == Unavailable.Reason.DENIED) {
                throw unavailable;
            }
            say("waiting for the store; nodes that cannot reach it revert to the stable revision");
            return known;
        }
    }

    private String baked(Rollout rollout) {
        try {
            int seconds = repository.analyses(rollout).stream()
                    .filter(node -> node.serving() == NodeAnalysis.Serving.CANDIDATE)
                    .mapToInt(NodeAnalysis::seconds)
                    .min()
                    .orElse(0);
            return rollout.progress().stage() < 0
                    ? ""
                    : "  watched for " + seconds + " of " + rollout.request().bakeSeconds() + " s";
        } catch (Unavailable _) {
            return "";
        }
    }

    private void print(Rollout rollout) {
        RolloutProgress progress = rollout.progress();
        List<RolloutStage> stages = progress.stages();
        for (;
                printedVerdicts < stages.size()
                        && stages.get(printedVerdicts).verdict() != RolloutStage.Verdict.PENDING;
                printedVerdicts++) {
            client.warn("rollout " + rollout.number() + ": " + progress.stageWords(printedVerdicts) + ": "
                    + stages.get(printedVerdicts).words());
        }
        if (rollout.running()) {
            say(rollout.words());
        }
    }

    private void say(String state) {
        if (!state.equals(printedState)) {
            printedState = state;
            client.warn(state);
        }
    }

    private int end(Rollout rollout) throws InterruptedException {
        print(rollout);
        RolloutResult result = Objects.requireNonNull(rollout.result());
        if (result.kind() == RolloutResult.Kind.PROMOTED) {
            client.warn(rollout.words());
            return ConfigCommit.await(client, store, result.revision(), SETTLE_TIMEOUT);
        }
        List<String> lines = new ArrayList<>(List.of(rollout.words()));
        result.evidence().forEach(evidence -> lines.add("  " + evidence.words()));
        lines.add(awaitRevert(rollout));
        return client.failed(lines.toArray(String[]::new));
    }

    /** Waits until no node reports the candidate of a finished rollout, and describes the result. */
    String awaitRevert(Rollout rollout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
        while (true) {
            List<String> remaining = repository.analyses(rollout).stream()
                    .filter(node -> node.serving() == NodeAnalysis.Serving.CANDIDATE)
                    .map(NodeAnalysis::node)
                    .toList();
            if (remaining.isEmpty()) {
                return "no node serves the change, and no revision was created";
            }
            if (deadlineNanos - System.nanoTime() <= 0) {
                return "these nodes have not reverted yet: " + ProblemCollector.listed(remaining)
                        + ". See headgate nodes.";
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
