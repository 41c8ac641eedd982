package io.headgate.cli.rollout;

import io.headgate.cli.StoreClientOptions;
import io.headgate.rollout.control.RolloutActions;
import io.headgate.rollout.split.CanaryAction;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutView;
import io.headgate.store.Store;
import io.headgate.telemetry.DisplayText;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code headgate rollout}: shows and directs a staged rollout or a backend canary. */
@Command(
        name = "rollout",
        description = "Show, pause, promote or abort a staged rollout or a backend canary.",
        subcommands = {
            RolloutCommand.Status.class,
            RolloutCommand.Pause.class,
            RolloutCommand.Promote.class,
            RolloutCommand.Abort.class,
            RolloutCommand.Retry.class
        },
        mixinStandardHelpOptions = true)
public final class RolloutCommand {
    private static final String NAME = "The pool of a backend canary (default: the rollout of the configuration).";

    @Command(
            name = "status",
            description = "Show the running or last rollout with its evidence, and the backend canaries.",
            mixinStandardHelpOptions = true)
    static final class Status implements Callable<Integer> {
        @Mixin
        private StoreClientOptions client = new StoreClientOptions();

        @Mixin
        private RolloutNodeOptions admin = new RolloutNodeOptions();

        @Parameters(arity = "0..1", paramLabel = "NAME", description = NAME)
        private @Nullable String canary;

        @Option(
                names = "--watch",
                description = "Follow the rollout to its end, and exit with 1 unless it is promoted.")
        private boolean isWatching;

        @Override
        public Integer call() throws InterruptedException {
            if (canary != null) {
                return new CanaryClient(client, admin).status(canary, isWatching);
            }
            if (admin.isGiven()) {
                return admin.run(client, node -> new NodeRolloutClient(client, node).status(isWatching));
            }
            return client.withStore(store -> {
                Rollout rollout = new RolloutRepository(store).latest().orElse(null);
                if (rollout == null) {
                    CanaryClient.printWith(client, "no rollout has run yet\n", Map.of(), CanaryClient.all(store));
                    return CommandLine.ExitCode.OK;
                }
                int exitCode = isWatching
                        ? new RolloutWatcher(client, store).await(rollout, /* timeout= */ null)
                        : CommandLine.ExitCode.OK;
                RolloutView view = view(
                        store,
                        isWatching ? new RolloutRepository(store).latest().orElse(rollout) : rollout);
                CanaryClient.printWith(client, RolloutText.of(view), view, CanaryClient.all(store));
                return exitCode;
            });
        }
    }

    @Command(
            name = "pause",
            description = "Keep the rollout in its current stage. Its gates still roll it back.",
            mixinStandardHelpOptions = true)
    static final class Pause implements Callable<Integer> {
        @Mixin
        private StoreClientOptions client = new StoreClientOptions();

        @Mixin
        private RolloutNodeOptions admin = new RolloutNodeOptions();

        @Parameters(arity = "0..1", paramLabel = "NAME", description = NAME)
        private @Nullable String canary;

        @Override
        public Integer call() throws InterruptedException {
            if (canary != null) {
                return new CanaryClient(client, admin).change(canary, CanaryAction.PAUSE);
            }
            if (admin.isGiven()) {
                return admin.run(client, node -> new NodeRolloutClient(client, node).change("pause"));
            }
            return client.withStore(store -> print(client, store, new RolloutActions(store).pause()));
        }
    }

    @Command(
            name = "promote",
            description = "Resume a paused rollout, or else skip the rest of its current stage.",
            mixinStandardHelpOptions = true)
    static final class Promote implements Callable<Integer> {
        @Mixin
        private StoreClientOptions client = new StoreClientOptions();

        @Mixin
        private RolloutNodeOptions admin = new RolloutNodeOptions();

        @Parameters(arity = "0..1", paramLabel = "NAME", description = NAME)
        private @Nullable String canary;

        @Option(names = "--full", description = "Skip all remaining stages, and give the change to every node now.")
        private boolean isFull;

        @Override
        public Integer call() throws InterruptedException {
            if (canary != null) {
                return new CanaryClient(client, admin)
                        .change(canary, isFull ? CanaryAction.PROMOTE_FULLY : CanaryAction.PROMOTE);
            }
            if (admin.isGiven()) {
                return admin.run(client, node -> new NodeRolloutClient(client, node).change("promote?full=" + isFull));
            }
            return client.withStore(store -> {
                var actions = new RolloutActions(store);
                return print(
                        client,
                        store,
                        isFull ? actions.promote(client.author(), client.clock().instant()) : actions.advance());
            });
        }
    }

    @Command(
            name = "abort",
            description = "End the rollout, and return all nodes to the stable revision.",
            mixinStandardHelpOptions = true)
    static final class Abort implements Callable<Integer> {
        @Mixin
        private StoreClientOptions client = new StoreClientOptions();

        @Mixin
        private RolloutNodeOptions admin = new RolloutNodeOptions();

        @Parameters(arity = "0..1", paramLabel = "NAME", description = NAME)
        private @Nullable String canary;

        @Override
        public Integer call() throws InterruptedException {
            if (canary != null) {
                return new CanaryClient(client, admin).change(canary, CanaryAction.ABORT);
            }
            if (admin.isGiven()) {
                return admin.run(client, node -> new NodeRolloutClient(client, node).change("abort"));
            }
            return client.withStore(store -> {
                Rollout aborted = new RolloutActions(store)
                        .abort(client.author() + " ended it", client.clock().instant());
                client.warn(new RolloutWatcher(client, store).awaitRevert(aborted));
                return print(client, store, aborted);
            });
        }
    }

    @Command(
            name = "retry",
            description = "Start a failed or aborted backend canary again, at its first step.",
            mixinStandardHelpOptions = true)
    static final class Retry implements Callable<Integer> {
        @Mixin
        private StoreClientOptions client = new StoreClientOptions();

        @Mixin
        private RolloutNodeOptions admin = new RolloutNodeOptions();

        @Parameters(
                paramLabel = "NAME",
                description = "The pool of the backend canary. To repeat a rollout, use apply --force.")
        private String canary = "";

        @Override
        public Integer call() throws InterruptedException {
            return new CanaryClient(client, admin).change(canary, CanaryAction.RETRY);
        }
    }

    private static RolloutView view(Store store, Rollout rollout) {
        return RolloutView.of(rollout, new RolloutRepository(store).analyses(rollout));
    }

    private static int print(StoreClientOptions client, Store store, Rollout rollout) {
        client.print(DisplayText.text(rollout.words()) + "\n", view(store, rollout));
        return CommandLine.ExitCode.OK;
    }
}
