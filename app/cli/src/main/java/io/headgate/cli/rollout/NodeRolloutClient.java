package io.headgate.cli.rollout;

import io.headgate.cli.StoreClientOptions;
import io.headgate.rollout.split.BackendCanary;
import io.headgate.rollout.state.RolloutResult;
import io.headgate.rollout.state.RolloutView;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;

/** Runs the subcommands of {@code headgate rollout} on a node's admin API. Its methods return the exit code. */
record NodeRolloutClient(StoreClientOptions output, RolloutNodeOptions.Session node) {
    private static final String PATH = "/v1/rollout";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Set<String> RUNNING = Set.of("running", "paused");

    /** Prints the latest rollout. With {@code isWatching}, waits for its end, and fails unless it is promoted. */
    int status(boolean isWatching) throws IOException, InterruptedException {
        List<BackendCanary> canaries = CanaryClient.all(node);
        // A standalone node can have canaries without a rollout policy.
        RolloutView view = (canaries.isEmpty()
                        ? node.find(PATH, RolloutView.class)
                        : node.findIfUsed(PATH, RolloutView.class))
                .orElse(null);
        if (view == null) {
            CanaryClient.printWith(output, "no rollout has run yet\n", Map.of(), canaries);
            return CommandLine.ExitCode.OK;
        }
        String printed = "";
        while (isWatching && RUNNING.contains(view.state())) {
            if (!view.summary().equals(printed)) {
                printed = view.summary();
                output.warn(printed);
            }
            Thread.sleep(POLL_INTERVAL);
            view = node.find(PATH + "?number=" + view.number(), RolloutView.class)
                    .orElseThrow(() -> new IOException("the node no longer knows the rollout"));
        }
        CanaryClient.printWith(output, RolloutText.of(view), view, CanaryClient.all(node));
        return !isWatching || view.state().equals(RolloutResult.Kind.PROMOTED.toString())
                ? CommandLine.ExitCode.OK
                : CommandLine.ExitCode.SOFTWARE;
    }

    /** Posts to a route below {@code /v1/rollout}, and prints the new state. */
    int change(String route) throws IOException {
        RolloutView view = node.post(PATH + "/" + route, RolloutView.class);
        output.print(DisplayText.text(view.summary()) + "\n", view);
        return CommandLine.ExitCode.OK;
    }
}
