package io.headgate.cli.config;

import io.headgate.autoscale.control.ScalingController;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.cli.StoreClientOptions;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.objects.ConfigDiff;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Change;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.telemetry.DisplayText;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code headgate why}: shows the revisions that changed an object of the shared configuration. */
@Command(
        name = "why",
        description = "Show the change history of one object of the shared configuration, newest first: author,"
                + " time, message and diff.",
        mixinStandardHelpOptions = true)
public final class WhyCommand implements Callable<Integer> {
    private static final int MOST = 10;

    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Parameters(
            arity = "1..2",
            paramLabel = "OBJECT",
            description = "The object, such as site east, pool api or pools/api.")
    private List<String> words = List.of();

    @Override
    public Integer call() throws InterruptedException {
        ConfigObjectId id =
                words.size() == 1 ? ConfigObjectId.parse(words.getFirst()) : named(words.getFirst(), words.getLast());
        return client.withStore(store -> {
            List<Change> changes = new ConfigEditor(
                            new ConfigRepository(store),
                            ConfigFiles.elsewhere(Path.of("").toAbsolutePath()))
                    .changes(id, MOST);
            if (changes.isEmpty()) {
                return client.failed(id + " not found in the latest revision. Run headgate get to list the objects.");
            }
            var text = new StringBuilder();
            for (Change change : changes) {
                text.append(DisplayText.text("revision " + change.revision() + ", " + change.time() + ", "
                                + change.author() + (change.message().isEmpty() ? "" : ": " + change.message())))
                        .append('\n');
                text.append(ConfigDiff.text(List.of(change.difference())));
            }
            ScalingDecision size = id.kind().equals(ObjectKind.SCALING.key())
                    ? ScalingController.orders(store).get(id.name())
                    : null;
            client.print(size == null ? text.toString() : sizes(size) + text, changes);
            return CommandLine.ExitCode.OK;
        });
    }

    /** How the load has changed what there is, newest first. */
    private static String sizes(ScalingDecision order) {
        var text = new StringBuilder(
                        DisplayText.text(order.size() + " replicas, " + order.state() + ": " + order.words()))
                .append('\n');
        for (ScalingDecision.Past past : order.past()) {
            text.append(DisplayText.text(Instant.ofEpochMilli(past.atMillis()).truncatedTo(ChronoUnit.SECONDS) + ", "
                            + past.from() + " to " + past.to() + " replicas: " + past.why()))
                    .append('\n');
        }
        return text.append('\n').toString();
    }

    /** People say site, the configuration says sites. */
    static ConfigObjectId named(String kind, String name) {
        return new ConfigObjectId(ConfigObjectId.NAMED.contains(kind + "s") ? kind + "s" : kind, name);
    }
}
