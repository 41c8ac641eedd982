package io.headgate.demo;

import io.headgate.cli.CommandSpecs;
import io.headgate.cli.config.ApplyCommand;
import io.headgate.node.dns.DnsSiteRow;
import io.headgate.node.status.NodeState;
import io.headgate.telemetry.RowCells;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The demo's nodes, whose status it polls continuously. Confined to one thread. */
final class DemoNodes implements AutoCloseable {
    private static final Duration START_PATIENCE = Duration.ofMinutes(3);
    private static final int LOOK_MILLIS = 300;

    private final List<DemoNode> nodes;
    private final Thread looking;

    /** Nodes that do not run yet. */
    DemoNodes(List<DemoNode> nodes) {
        this.nodes = List.copyOf(nodes);
        looking = Thread.ofVirtual().name("demo-nodes").start(this::look);
    }

    /**
     * Starts them, and gives them their configuration.
     *
     * @param endpoints of their store
     * @param isStopped whether somebody has had enough
     * @param say told what a person would see
     */
    void begin(Path configuration, String endpoints, BooleanSupplier isStopped, Consumer<String> say)
            throws IOException, InterruptedException {
        for (DemoNode node : nodes) {
            node.start();
        }
        await("reached the store", DemoNodes::isLinked, isStopped);
        Applied applied = apply(configuration, "--wait", "30s", "--endpoints", endpoints);
        applied.said().forEach(say);
        if (applied.exitCode() != 0) {
            throw new IOException("the nodes did not load their configuration");
        }
    }

    /** Waits until they serve it, which they do when endpoints of both sites answer. */
    void awaitServing(BooleanSupplier isStopped) throws IOException, InterruptedException {
        await("served clients of both sites", DemoNodes::isServing, isStopped);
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

    private static boolean isLinked(@Nullable RowCells status) {
        RowCells shared = status == null ? null : status.part("shared");
        return shared != null && shared.flag("isUp");
    }

    private static boolean isServing(@Nullable RowCells status) {
        RowCells dns = status == null ? null : status.part("dns");
        return dns != null
                && dns.parent().text("state").equals(NodeState.Phase.SERVING.code())
                && dns.rows("hosts").stream()
                        .allMatch(host -> host.text("state").equals(DnsSiteRow.UP));
    }

    /** Waits until it is so of all nodes that have a status. */
    private void await(String what, Predicate<@Nullable RowCells> isSo, BooleanSupplier isStopped)
            throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + START_PATIENCE.toNanos();
        for (DemoNode node : nodes) {
            while (!node.isWitness() && !isSo.test(node.status())) {
                if (isStopped.getAsBoolean()) {
                    throw new IOException("interrupted during start-up");
                }
                if (deadlineNanos - System.nanoTime() <= 0) {
                    throw new IOException(node.name() + " has not " + what + " after " + START_PATIENCE.toSeconds()
                            + " s. See its log: " + node.log());
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS / 10);
            }
        }
    }

    /** What a command said, itself included. */
    record Applied(int exitCode, List<String> said) {}

    /** Does {@code headgate apply}, as a person would. */
    static Applied apply(Path file, String... options) {
        var out = new StringWriter();
        List<String> arguments = new ArrayList<>(List.of("apply", file.toString()));
        arguments.addAll(List.of(options));
        int exitCode = CommandSpecs.programWith("apply", new CommandLine(new ApplyCommand()))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(arguments.toArray(String[]::new));
        List<String> said = new ArrayList<>(List.of("$ headgate apply " + file.getFileName()));
        out.toString().lines().map("  "::concat).forEach(said::add);
        return new Applied(exitCode, said);
    }

    /** Ends all of them. */
    @Override
    public void close() {
        looking.interrupt();
        nodes.forEach(DemoNode::stop);
    }
}
