package io.headgate.cli.drill;

import static io.headgate.telemetry.TextTable.Column.text;

import io.headgate.cli.StoreClientOptions;
import io.headgate.drill.WriterAdministration;
import io.headgate.drill.WriterAdministration.WriterStatus;
import io.headgate.drill.routing.RoutingRollout;
import io.headgate.drill.routing.WriterDifference;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.store.Store;
import io.headgate.telemetry.TextTable;
import io.headgate.writer.WriterRecord;
import java.io.Console;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate drill writer}: shows or sets the site that accepts a data store's writes. */
@Command(
        name = "writer",
        description = {
            "Show the writer of each data store, and the nodes that have another record.",
            "Use --set after restoring a backup of the store, or after a failover outside Headgate."
        },
        mixinStandardHelpOptions = true)
final class DrillWriterCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "A data store (default: all).")
    private @Nullable String name;

    @Option(
            names = "--set",
            paramLabel = "SITE",
            description = "Record this site as the writer, overriding every node's record. It must have the primary.")
    private @Nullable String site;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean isYes;

    /** The JSON and YAML output. */
    record Writers(List<WriterStatus> dataStores, List<String> absentNodes) {}

    @Override
    public Integer call() throws InterruptedException {
        if (site != null && name == null) {
            throw new ParameterException(spec.commandLine(), "--set requires the NAME of a data store");
        }
        return client.withStore(store -> name != null && site != null ? set(store, name, site) : show(store));
    }

    private int set(Store store, String dataStore, String writer) throws InterruptedException {
        var writers = new WriterAdministration(store);
        WriterStatus before = writers.validate(dataStore, writer);
        if (!isYes && !confirm(before, writer)) {
            return client.failed("Nothing was changed. Answer yes at a terminal, or add --yes.");
        }
        WriterRecord record = writers.set(dataStore, writer, client.author(), client.clock());
        client.warn("recorded " + record.describe() + "; waiting for the nodes");
        RoutingRollout.await(client.timeout(), () -> new RoutingRollout(store).withoutWriter(dataStore, _ -> true))
                .ifPresent(client::warn);
        return show(store);
    }

    @SuppressWarnings("SystemConsoleNull") // Java 25 has no console without a terminal.
    private boolean confirm(WriterStatus before, String writer) {
        client.warn("The store has " + WriterDifference.describe(before.record()) + " for " + before.name()
                + ". All traffic that follows it will go to " + writer
                + ". Fencing agents will stop any other primary, and promote " + writer + " even if it lacks writes.");
        Console console = System.console();
        return console != null
                && console.isTerminal()
                && "yes"
                        .equalsIgnoreCase(String.valueOf(console.readLine("Type yes to continue: "))
                                .strip());
    }

    private int show(Store store) {
        var writers = new WriterAdministration(store);
        List<WriterStatus> all = name == null ? writers.all() : List.of(writers.named(name));
        List<String> absent = NodeRegistry.absent(store).stream()
                .map(NodeRegistry.Entry::node)
                .toList();
        var stores = new TextTable(text("DATA STORE"), text("WRITER"), text("RECORD"));
        var nodes = new TextTable(text("NODE"), text("DATA STORE"), text("RECORD"), text("DIFFERENCE"));
        for (WriterStatus each : all) {
            stores.row(
                    each.name(),
                    Objects.requireNonNullElse(each.writer(), "-"),
                    WriterDifference.describe(each.record()));
            each.differing()
                    .forEach(node -> nodes.row(
                            node.node(),
                            each.name(),
                            WriterDifference.describe(node.record()),
                            node.conflicts() ? "conflicts; use --set" : "behind"));
        }
        client.print(
                (all.isEmpty() ? "no data store is configured or has a writer record\n" : stores.render())
                        + (nodes.isEmpty() ? "" : "\n" + nodes.render())
                        + (absent.isEmpty() ? "" : "\nnot reporting: " + String.join(", ", absent) + "\n"),
                new Writers(all, absent));
        return CommandLine.ExitCode.OK;
    }
}
