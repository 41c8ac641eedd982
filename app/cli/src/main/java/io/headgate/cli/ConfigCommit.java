package io.headgate.cli;

import io.headgate.base.Backoff;
import io.headgate.base.HostName;
import io.headgate.configuration.objects.ConfigDiff;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.delivery.node.BacklogGuard;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.Outcome;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.RolloutStatus;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options and steps shared by commands that change the shared configuration: commit the change, print the diff and
 * wait for the nodes.
 */
public final class ConfigCommit {
    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(10);
    private static final Backoff RETRIES = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final DurationBounds WAIT = new DurationBounds(Duration.ZERO, Duration.ofHours(1));

    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Option(
            names = {"-m", "--message"},
            paramLabel = "TEXT",
            description = "Reason for the change, shown by headgate history.")
    private String message = "";

    @Option(
            names = "--force",
            description = "Apply the change even if it leaves a host without endpoints for new clients, drains the"
                    + " last site, mixes an import with other objects, or removes a subscription with undelivered"
                    + " events, which are then discarded. Also allows endpoints that are not reachable yet, and retries"
                    + " a change that was rolled back.")
    private boolean force;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "How long to wait for every node to serve the change; 0 does not wait (default: 10s, or until"
                    + " the end of a rollout).")
    private @Nullable Duration wait;

    public StoreClientOptions client() {
        return client;
    }

    public boolean force() {
        return force;
    }

    /** Returns an editor that protects backlogs. Files that the configuration names may be in {@code folder}. */
    public ConfigEditor editor(ConfigRepository shared, Path folder) {
        return new ConfigEditor(
                shared, ConfigFiles.elsewhere(folder), new BacklogGuard(client.access(), client.timeout()));
    }

    /** Returns the value of {@code --wait}, after validating it; null if it was not given. */
    public @Nullable Duration requestedWait() {
        if (wait != null) {
            client.check("--wait", wait, WAIT);
        }
        return wait;
    }

    /** Attributes the change, with the user's message or else with {@code otherwise}. */
    public Attribution signature(String otherwise) {
        return client.attribution(message.isEmpty() ? otherwise : message);
    }

    /** Attributes a change to the current OS user, at the current time. */
    public static Attribution signed(String message) {
        return new Attribution(Instant.now().truncatedTo(ChronoUnit.MILLIS).toString(), user(), message);
    }

    /** Returns the current OS user and the host name, as {@code user@host}. */
    public static String user() {
        return System.getProperty("user.name", "") + "@" + HostName.local();
    }

    /**
     * Changes it.
     *
     * @param folder where files that the configuration names may be
     * @param message unless the user gives one
     */
    public int run(Path folder, String message, BiFunction<ConfigEditor, Attribution, Outcome> change)
            throws InterruptedException {
        return run(folder, message, change, (_, _) -> List.of());
    }

    /** Like {@link #run(Path, String, BiFunction)}, and prints the notes that {@code after} returns for the result. */
    public int run(
            Path folder,
            String message,
            BiFunction<ConfigEditor, Attribution, Outcome> change,
            BiFunction<Store, Outcome, List<String>> after)
            throws InterruptedException {
        var _ = requestedWait();
        return client.withStore(store -> {
            Outcome outcome = change.apply(editor(new ConfigRepository(store), folder), signature(message));
            return report(store, outcome, after.apply(store, outcome));
        });
    }

    /** Prints a committed change, waits for the nodes, and returns the exit code. */
    public int report(Store store, Outcome outcome, List<String> notes) throws InterruptedException {
        warn(outcome, notes);
        if (outcome.after().number() == outcome.before().number()) {
            client.print("revision " + outcome.after().number() + ": nothing to change\n", outcome.after());
            return CommandLine.ExitCode.OK;
        }
        client.print("revision " + outcome.after().number() + "\n" + ConfigDiff.text(outcome.diffs()), outcome.diffs());
        int exitCode = await(client, store, outcome.after().number(), Objects.requireNonNullElse(wait, DEFAULT_WAIT));
        new ConfigRepository(store).collectGarbage(outcome.after());
        return exitCode;
    }

    /** Prints the warnings of a change, and further notes. */
    public void warn(Outcome outcome, List<String> notes) {
        outcome.warnings().forEach(warning -> client.warn(warning.toString()));
        notes.forEach(client::warn);
    }

    /**
     * Reports whether each node serves or rejects a revision, until all have responded or the timeout expires. Fails
     * unless all serve it or the timeout is zero. A lost node is named and not waited for: it may be gone for good, or
     * cut off from the store and serving its last revision.
     */
    public static int await(StoreClientOptions client, Store store, long revision, Duration timeout)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        Set<String> told = new HashSet<>();
        try (ProgressReporter work = client.waiting(() -> "waiting for the nodes")) {
            for (int failures = 1; ; failures++) {
                try {
                    reportLostNodes(client, store);
                    return poll(client, new RolloutStatus(store, revision), timeout, deadlineNanos, told, work);
                } catch (Unavailable unavailable) {
                    if (unavailable.reason() == Unavailable.Reason.DENIED || deadlineNanos - System.nanoTime() <= 0) {
                        return client.failed("revision " + revision + " is stored, but the nodes' reports cannot be"
                                + " read: " + unavailable.getMessage() + ". Check them with headgate nodes.");
                    }
                    Thread.sleep(RETRIES.delay(failures));
                }
            }
        }
    }

    private static void reportLostNodes(StoreClientOptions client, Store store) {
        for (NodeRegistry.Entry node : NodeRegistry.absent(store)) {
            if (node.state() == NodeRegistry.State.LOST) {
                client.warn(node.node() + " is " + node.words() + "; it will load this revision when it returns");
            }
        }
    }

    /** @param told the nodes whose result has been printed */
    private static int poll(
            StoreClientOptions client,
            RolloutStatus answers,
            Duration timeout,
            long deadlineNanos,
            Set<String> told,
            ProgressReporter work)
            throws InterruptedException {
        while (true) {
            boolean isRefused = false;
            List<String> missing = new ArrayList<>();
            List<RolloutStatus.NodeAnswer> results = answers.now();
            for (RolloutStatus.NodeAnswer said : results) {
                NodeReport node = said.node();
                switch (said.answer()) {
                    case SERVES -> {
                        if (told.add(node.node())) {
                            client.warn(node.node() + " serves this revision");
                        }
                    }
                    case REFUSES -> {
                        isRefused = true;
                        if (told.add(node.node())) {
                            reportRejection(client, node);
                        }
                    }
                    case NONE -> missing.add(node.node() + " (at revision " + node.revision() + ")");
                }
            }
            if (timeout.isZero()) {
                // Whether a node has responded by now is a race, which must not decide the exit code.
                return CommandLine.ExitCode.OK;
            }
            if (missing.isEmpty()) {
                return isRefused ? CommandLine.ExitCode.SOFTWARE : CommandLine.ExitCode.OK;
            }
            work.isAt(() -> "waiting for " + ProblemCollector.listed(missing));
            if (deadlineNanos - System.nanoTime() <= 0) {
                return client.failed("timed out: the revision is not yet served by " + String.join(", ", missing));
            }
            Thread.sleep(RolloutStatus.pollDelay(results.size(), deadlineNanos - System.nanoTime()));
        }
    }

    /** Prints a single problem on the node's line, and several on a line each. */
    private static void reportRejection(StoreClientOptions client, NodeReport node) {
        String heading = node.node() + " rejected the change and stays at revision " + node.revision() + ":";
        if (node.problems().size() == 1) {
            client.warn(heading + " " + node.problems().getFirst());
        } else {
            client.warn(heading);
            node.problems().forEach(problem -> client.warn("  " + problem));
        }
    }
}
