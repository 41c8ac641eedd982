package io.headgate.cli.config;

import io.headgate.cli.ConfigCommit;
import io.headgate.cli.rollout.RolloutWatcher;
import io.headgate.cli.rollout.StagingFlags;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.objects.ConfigDiff;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigEditor.Outcome;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.rollout.submit.ChangeSubmitter;
import io.headgate.rollout.submit.StagingOptions;
import io.headgate.rollout.submit.Submission;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code headgate apply}: creates or updates objects in the shared configuration. */
@Command(
        name = "apply",
        description = {
            "Apply configuration files to the shared configuration, atomically. Objects that are not in"
                    + " the files are kept, unless --prune is set. With a rollout policy, the change reaches the nodes"
                    + " in stages, and is rolled back if it does harm."
        },
        mixinStandardHelpOptions = true)
public final class ApplyCommand implements Callable<Integer> {
    @Mixin
    private ConfigCommit commit = new ConfigCommit();

    @Mixin
    private StagingFlags staging = new StagingFlags();

    @Parameters(
            arity = "0..*",
            paramLabel = "FILE",
            description = "Configuration files, or directories that contain them.")
    private List<Path> files = List.of();

    @Option(names = "--prune", description = "Remove every object that is not in the files.")
    private boolean isWhole;

    @Option(
            names = "--remove",
            paramLabel = "OBJECT",
            split = ",",
            description = "Remove an object, such as pools/old.")
    private List<String> removed = List.of();

    @Option(
            names = "--base",
            paramLabel = "REVISION",
            description = "Revision that the files are based on. The change is rejected if it would overwrite a"
                    + " later change (default: the latest revision).")
    private @Nullable Long base;

    @Option(
            names = "--carry",
            description =
                    "Store the zone files, maps, certificates, error pages and secrets that the files name with the"
                            + " revision, so that nodes need no copies.")
    private boolean isCarrying;

    @Option(names = "--dry-run", description = "Validate the files and show the changes without applying them.")
    private boolean isPreview;

    @Override
    public Integer call() throws InterruptedException {
        if (files.isEmpty() && removed.isEmpty()) {
            return commit.client().failed("nothing to apply. Pass at least one FILE, or --remove.");
        }
        ConfigFiles read;
        try {
            read = files.isEmpty()
                    ? new ConfigFiles(new TreeMap<>(), Path.of("").toAbsolutePath(), /* hasImport= */ false)
                    : ConfigFiles.read(files);
        } catch (ConfigRejectedException refused) {
            return commit.client().failed(refused.reasons().toArray(String[]::new));
        }
        Set<ConfigObjectId> gone = new HashSet<>();
        removed.forEach(name -> gone.add(ConfigObjectId.parse(name)));
        var edit = new EditRequest(read.objects(), gone, isWhole, base, commit.force()).withImport(read.hasImport());
        EditRequest wish = isCarrying ? edit.carrying(new CarryKey(commit.client())) : edit;
        StagingOptions options = staging.options();
        Duration wait = commit.requestedWait();
        return commit.client().withStore(store -> {
            var submitter = new ChangeSubmitter(
                    store, commit.editor(new ConfigRepository(store), read.folder()), ThreadLocalRandom.current());
            if (isPreview) {
                return print(submitter.preview(wish, options, commit.signature("")));
            }
            return switch (submitter.submit(wish, options, commit.signature(""))) {
                case Submission.Direct(var outcome, var notes) -> commit.report(store, outcome, notes);
                case Submission.Staged staged -> {
                    var _ = print(staged);
                    yield new RolloutWatcher(commit.client(), store).await(staged.rollout(), wait);
                }
            };
        });
    }

    private int print(Submission submission) {
        Outcome outcome = submission.outcome();
        commit.warn(outcome, submission.notes());
        if (isPreview && submission instanceof Submission.Staged staged) {
            commit.client()
                    .warn("this change would be rolled out in stages of "
                            + staged.rollout().request().bakeSeconds() + " s");
        }
        commit.client().print(ConfigDiff.text(outcome.diffs()), outcome.diffs());
        return 0;
    }
}
