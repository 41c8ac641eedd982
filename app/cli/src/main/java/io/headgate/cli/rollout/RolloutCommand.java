package io.headgate.cli.rollout;

import io.headgate.cli.ConfigCommit;
import io.headgate.cli.StoreClientOptions;
import io.headgate.rollout.control.RolloutActions;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutView;
import io.headgate.store.Store;
import io.headgate.telemetry.DisplayText;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code headgate rollout}: shows and directs a staged rollout. */
@Command(
        name = "rollout",
        description = "Show, pause, promote or abort the staged rollout that headgate apply has started.",
        subcommands = {
            RolloutCommand.Status.class,
            RolloutCommand.Pause.class,
            RolloutCommand.Promote.class,
            RolloutCommand.Abort.class
        },
        mixinStandardHelpOptions = true)
public final class RolloutCommand {
    @Command(
            name = "status",
            description = "Show the running or last rollout: its stages, its nodes and its evidence.",
            mixinStandardHelpOptions = true)
    static final class Status implements Callable<Integer> {
        @Mixin
        private StoreClientOptions client = new StoreClientOptions();

        @Mixin
        private RolloutNodeOptions admin = new RolloutNodeOptions();

        @Option(
                names = "--watch",
                description = "Follow the rollout to its end, and exit with 1 unless it is promoted.")
        private boolean isWatching;

        @Override
        public Integer call() throws InterruptedException {
            if (admin.isGiven()) {
                return admin.run(client, node -> new NodeRolloutClient(client, node).status(isWatching));
            }
            return client.withStore(store -> {
                Rollout rollout = new RolloutRepository(store).latest().orElse(null);
                if (rollout == null) {
                    client.print("no rollout has run yet\n", Map.of());
                    return CommandLine.ExitCode.OK;
                }
                int exitCode = isWatching
                        ? new RolloutWatcher(client, store).await(rollout, /* timeout= */ null)
                        : CommandLine.ExitCode.OK;
                RolloutView view = view(
                        store,
                        isWatching ? new RolloutRepository(store).latest().orElse(rollout) : rollout);
                client.print(RolloutText.of(view), view);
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

        @Override
        public Integer call() throws InterruptedException {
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

        @Option(names = "--full", description = "Skip all remaining stages, and give the change to every node now.")
        private boolean isFull;

        @Override
        public Integer call() throws InterruptedException {
            if (admin.isGiven()) {
                return admin.run(client, node -> new NodeRolloutClient(client, node).change("promote?full=" + isFull));
            }
            return client.withStore(store -> {
                var actions = new RolloutActions(store);
                return print(
                        client,
                        store,
                        isFull ? actions.promote(ConfigCommit.user(), Instant.now()) : actions.advance());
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

        @Override
        public Integer call() throws InterruptedException {
            if (admin.isGiven()) {
                return admin.run(client, node -> new NodeRolloutClient(client, node).change("abort"));
            }
            return client.withStore(store -> {
                Rollout aborted = new RolloutActions(store).abort(ConfigCommit.user() + " ended it", Instant.now());
                client.warn(new RolloutWatcher(client, store).awaitRevert(aborted));
                return print(client, store, aborted);
            });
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
