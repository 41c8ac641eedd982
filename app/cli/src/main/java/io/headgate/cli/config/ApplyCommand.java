package io.headgate.cli.config;

import io.headgate.cli.ConfigCommit;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.objects.ConfigDiff;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigEditor.Outcome;
import io.headgate.fleet.config.ConfigRepository;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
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
                    + " the files are kept, unless --prune is set."
        },
        mixinStandardHelpOptions = true)
public final class ApplyCommand implements Callable<Integer> {
    @Mixin
    private ConfigCommit commit = new ConfigCommit();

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
        if (!isPreview) {
            return commit.run(read.folder(), "", (editor, signature) -> editor.apply(wish, signature));
        }
        return commit.client().withStore(store -> {
            Outcome outcome =
                    commit.editor(new ConfigRepository(store), read.folder()).preview(wish);
            outcome.warnings().forEach(warning -> commit.client().warn(warning.toString()));
            commit.client().print(ConfigDiff.text(outcome.diffs()), outcome.diffs());
            return 0;
        });
    }
}
