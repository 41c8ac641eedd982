package io.headgate.cli.config;

import io.headgate.cli.StoreClientOptions;
import io.headgate.configuration.objects.ConfigDiff;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigProposal;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.rollout.impact.ChangeInspector;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code headgate diff}: prints the differences between two revisions, or the changes that files would make. */
@Command(
        name = "diff",
        description = {
            "Show the changes that a revision of the shared configuration made, the differences between"
                    + " two revisions, or the changes that applying files would make, with their effect on traffic."
        },
        mixinStandardHelpOptions = true)
public final class ConfigDiffCommand implements Callable<Integer> {
    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Parameters(
            arity = "1..*",
            paramLabel = "REVISION|FILE",
            description = "One revision, two revisions, or configuration files.")
    private List<String> what = List.of();

    @Option(
            names = "--prune",
            description =
                    "Show objects that are not in the files as removed, as headgate apply --prune would remove them.")
    private boolean isWhole;

    @Option(names = "--carry", description = "Also compare the files that headgate apply --carry would store.")
    private boolean isCarrying;

    @Override
    public Integer call() throws InterruptedException {
        boolean areRevisions = what.size() <= 2 && what.stream().allMatch(each -> each.matches("[0-9]{1,18}"));
        return client.withStore(store -> {
            var shared = new ConfigRepository(store);
            List<ConfigDiff> diffs;
            if (areRevisions) {
                long last = Long.parseLong(what.getLast());
                long first = what.size() == 2 ? Long.parseLong(what.getFirst()) : Math.max(0, last - 1);
                diffs = new ConfigEditor(
                                shared, ConfigFiles.elsewhere(Path.of("").toAbsolutePath()))
                        .diff(first, last);
            } else {
                ConfigFiles files = ConfigFiles.read(what.stream().map(Path::of).toList());
                var edit = new EditRequest(files.objects(), Set.of(), isWhole, null, /* force= */ true);
                var editor = new ConfigEditor(shared, ConfigFiles.elsewhere(files.folder()));
                ConfigProposal proposal = editor.propose(isCarrying ? edit.carrying(new CarryKey(client)) : edit);
                diffs = proposal.diffs();
                new ChangeInspector(store, editor).warnings(proposal).forEach(client::warn);
            }
            client.print(diffs.isEmpty() ? "no difference\n" : ConfigDiff.text(diffs), diffs);
            return CommandLine.ExitCode.OK;
        });
    }
}
