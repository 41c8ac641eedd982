package io.headgate.demo;

import io.headgate.cli.CommandSpecs;
import io.headgate.cli.config.ApplyCommand;
import io.headgate.cli.config.DrainCommand;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.node.dns.DnsSiteRow;
import io.headgate.node.status.NodeState;
import io.headgate.telemetry.RowCells;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** The demo's nodes, whose status it polls continuously. Confined to one thread. */
final class DemoNodes implements AutoCloseable {
    private static final int LOOK_MILLIS = 500;

    private final DemoSession session;
    private final String endpoints;
    private final List<DemoNode> nodes;
    private final Thread looking;

    /** Writes the node files, and starts no node yet. */
    DemoNodes(DemoSession session, DemoCluster cluster) throws IOException {
        this.session = session;
        endpoints = cluster.endpoints();
        nodes = cluster.nodes(session);
        looking = Thread.ofVirtual().name("demo-nodes").start(this::look);
    }

    /** Returns east, west and the witness. */
    List<DemoNode> all() {
        return nodes;
    }

    /** Starts the nodes, applies their shared configuration as front.yaml, and returns the transcript of that. */
    List<String> begin(String configuration) throws IOException, InterruptedException {
        Path file = Files.writeString(session.directory().resolve("front.yaml"), configuration);
        for (DemoNode node : nodes) {
            node.start();
        }
        await("reaches the store", (node, _) -> node.reachesStore() ? "" : "it is not connected");
        return apply(file);
    }

    /** Waits until both nodes serve, with all endpoints healthy and both sites in DNS. */
    void awaitServing() throws IOException, InterruptedException {
        await("serves clients of both sites", DemoNodes::whyNotServing);
    }

    private void look() {
        try {
            while (true) {
                nodes.stream().filter(DemoNode::running).forEach(DemoNode::look);
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static String whyNotServing(DemoNode node, RowCells status) {
        if (!status.text("state").equals(NodeState.Phase.SERVING.code())) {
            return "its state is " + status.text("state");
        }
        for (RowCells endpoint : node.endpoints()) {
            if (!endpoint.text("health").equals("healthy")) {
                return "the endpoint " + endpoint.text("id") + " is " + endpoint.text("health");
            }
        }
        List<RowCells> sites = node.dnsSites();
        if (sites.isEmpty()) {
            return "it does not serve DNS";
        }
        return sites.stream()
                .filter(site -> !site.text("state").equals(DnsSiteRow.UP))
                .map(site -> "the site " + site.text("site") + " is " + site.text("state"))
                .collect(Collectors.joining(", "));
    }

    private void await(String expected, BiFunction<DemoNode, RowCells, String> violation)
            throws IOException, InterruptedException {
        for (DemoNode node : nodes) {
            if (!node.isWitness()) {
                session.await("the node " + node.name() + " " + expected, () -> {
                    RowCells status = node.status();
                    return status == null ? "its admin listener does not respond" : violation.apply(node, status);
                });
            }
        }
    }

    /** Runs {@code headgate apply}; see {@link #commit}. */
    List<String> apply(Path file) {
        return commit(
                "Applied " + file.getFileName() + " with headgate apply:",
                new CommandLine(new ApplyCommand()),
                List.of(file.toString()));
    }

    /** Runs {@code headgate undrain site}; see {@link #commit}. */
    List<String> undrain(String site) {
        return commit("Ran headgate undrain site " + site + ":", DrainCommand.undrain(), List.of("site", site));
    }

    /**
     * Changes the configuration without waiting for the nodes, and returns the heading and the command's output.
     * Thread-safe.
     *
     * @throws DemoFailure if the command fails
     */
    private List<String> commit(String heading, CommandLine command, List<String> operands) {
        List<String> arguments = new ArrayList<>(operands);
        arguments.addAll(List.of("--wait", "0s"));
        var out = new StringWriter();
        if (execute(command, arguments, out) != 0) {
            throw new DemoFailure(
                    "the store accepts headgate " + command.getCommandName() + " " + String.join(" ", operands),
                    out.toString().strip());
        }
        List<String> transcript = new ArrayList<>(List.of(heading));
        out.toString().lines().map("  "::concat).forEach(transcript::add);
        return transcript;
    }

    /** Runs {@code headgate apply} to the end of its rollout, and returns its exit code. Thread-safe. */
    int rollOut(Path file, Writer out) {
        return execute(new CommandLine(new ApplyCommand()), List.of(file.toString()), out);
    }

    private int execute(CommandLine command, List<String> operands, Writer out) {
        List<String> arguments = new ArrayList<>(List.of(command.getCommandName()));
        arguments.addAll(operands);
        arguments.addAll(List.of("--endpoints", endpoints, "--timeout", DurationBounds.format(DemoSession.TIMEOUT)));
        return CommandSpecs.programWith(command.getCommandName(), command)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(arguments.toArray(String[]::new));
    }

    /** Stops polling. The session stops the nodes. */
    @Override
    public void close() {
        looking.interrupt();
    }
}
