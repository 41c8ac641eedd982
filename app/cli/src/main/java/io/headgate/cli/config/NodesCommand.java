package io.headgate.cli.config;

import io.headgate.autoscale.control.ScalingController;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.cli.StoreClientOptions;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeRow;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.rollout.state.NodeAnalysis;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.store.Bytes;
import io.headgate.store.Store;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.StatusColumn;
import io.headgate.telemetry.TextTable;
import io.headgate.telemetry.TextTable.Column;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code headgate nodes}: lists the nodes that share the configuration, the revision that each serves, and those that
 * are missing.
 */
@Command(
        name = "nodes",
        description = {
            "List the nodes that share the configuration and the revision that each serves. A lost or"
                    + " stopped node stays listed until it returns or is removed."
        },
        subcommands = NodesCommand.Remove.class,
        mixinStandardHelpOptions = true)
public final class NodesCommand implements Callable<Integer> {
    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Override
    public Integer call() throws InterruptedException {
        return client.withStore(store -> {
            Consumer<Bytes> warn = key -> client.warn(UnparsableRecordException.describe(key));
            List<NodeReport> nodes = NodeReport.withPlaceholders(store, warn);
            List<NodeRegistry.Entry> absent = NodeRegistry.absentBeside(nodes, store, warn);
            ConfigRevision newest = nodes.isEmpty() ? ConfigRevision.NONE : new ConfigRepository(store).newest();
            SortedMap<String, Long> candidates = candidates(store);
            Relation<NodeReport> present = NodeRow.present(newest, Instant.now())
                    .with(StatusColumn.optionalCount(
                            "candidate",
                            "The rollout whose candidate the node serves on top of its revision; null for none.",
                            node -> candidates.get(node.node())));
            List<RowCells> rows = new ArrayList<>();
            nodes.forEach(node -> rows.add(RowCells.of(present, present.json(node))));
            absent.forEach(node -> rows.add(RowCells.of(NodeRow.ABSENT, NodeRow.ABSENT.json(node))));
            client.print(
                    rows.isEmpty()
                            ? "no nodes are registered\n"
                            : TextTable.of(rows).render()
                                    + rollout(candidates)
                                    + zones(nodes)
                                    + scaling(ScalingController.orders(store)),
                    rows.stream().map(RowCells::json).toList());
            return CommandLine.ExitCode.OK;
        });
    }

    /** Returns the nodes that serve a candidate, each with the number of its rollout. */
    private SortedMap<String, Long> candidates(Store store) {
        var repository = new RolloutRepository(store);
        SortedMap<String, Long> candidates = new TreeMap<>();
        try {
            repository
                    .latest()
                    .ifPresent(rollout -> repository.analyses(rollout).stream()
                            .filter(node -> node.serving() == NodeAnalysis.Serving.CANDIDATE)
                            .forEach(node -> candidates.put(node.node(), rollout.number())));
        } catch (UnparsableRecordException damaged) {
            client.warn(String.valueOf(damaged.getMessage()));
        }
        return candidates;
    }

    private static String rollout(SortedMap<String, Long> candidates) {
        if (candidates.isEmpty()) {
            return "";
        }
        var table = new TextTable(Column.number("ROLLOUT"), Column.text("NODES THAT SERVE ITS CANDIDATE"));
        table.row(Long.toString(candidates.firstEntry().getValue()), String.join(" ", candidates.keySet()));
        return "\n" + table.render();
    }

    /** {@code headgate nodes remove}. */
    @Command(
            name = "remove",
            description = "Remove lost or stopped nodes from the node registry.",
            mixinStandardHelpOptions = true)
    static final class Remove implements Callable<Integer> {
        @Mixin
        private StoreClientOptions client = new StoreClientOptions();

        @Parameters(arity = "1..*", paramLabel = "NODE", description = "Node name, as listed by headgate nodes.")
        private List<String> names = List.of();

        @Override
        public Integer call() throws InterruptedException {
            return client.withStore(store -> {
                List<NodeRegistry.Entry> removed = new ArrayList<>();
                for (String name : names) {
                    removed.add(NodeRegistry.remove(store, name));
                }
                client.print(
                        removed.stream()
                                .map(node -> "removed " + node.node() + " (" + node.words() + ")\n")
                                .collect(Collectors.joining()),
                        removed);
                return CommandLine.ExitCode.OK;
            });
        }
    }

    /** How many replicas the nodes have pools have; nothing where none are scaled. */
    private static String scaling(SortedMap<String, ScalingDecision> orders) {
        var table = new TextTable(
                Column.text("SCALING"), Column.number("REPLICAS"), Column.text("STATE"), Column.text("WHY"));
        orders.forEach(
                (target, order) -> table.row(target, Integer.toString(order.size()), order.state(), order.words()));
        return table.isEmpty() ? "" : "\n" + table.render();
    }

    /** Renders which nodes serve which serial of each zone that is read from local files; empty if there is none. */
    private static String zones(List<NodeReport> nodes) {
        var bySerial = new TreeMap<String, SortedMap<Long, List<String>>>();
        for (NodeReport node : nodes) {
            for (var zone : Objects.requireNonNullElse(node.zones(), List.<NodeReport.ZoneSerial>of())) {
                bySerial.computeIfAbsent(zone.zone(), _ -> new TreeMap<>())
                        .computeIfAbsent(zone.serial(), _ -> new ArrayList<>())
                        .add(node.node());
            }
        }
        var table = new TextTable(Column.text("ZONE"), Column.number("SERIAL"), Column.text("NODES"));
        bySerial.forEach((zone, serials) -> serials.forEach(
                (serial, serving) -> table.row(zone, Long.toString(serial), String.join(" ", serving))));
        return table.isEmpty() ? "" : "\n" + table.render();
    }
}
