package io.headgate.bench.rollout;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.BlockingHttpConnection;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import io.headgate.bench.proxy.ProxyTestbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A node that is the only member of its store, and therefore both the canary and the controller of a rollout. */
record OneNodeFleet(HeadgateBuild build, ServerProcess server, Path directory, int port, int storePort)
        implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final long REQUEST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The seconds from the start of {@code headgate apply} to three events. */
    record Revert(double firstFailure, double recovery, double exit) {}

    /** Starts the node, which has no configuration yet. */
    static OneNodeFleet start(HeadgateBuild build, Path directory) throws IOException {
        List<Integer> ports = BenchPorts.free(4);
        Path file = Files.writeString(Files.createDirectories(directory).resolve("node.yaml"), """
                node: { name: edge, gossip: "127.0.0.1:%1$d" }
                store: {}
                member:
                  client: "http://127.0.0.1:%2$d"
                  peer: "http://127.0.0.1:%3$d"
                  cluster: { edge: "http://127.0.0.1:%3$d" }
                """.formatted(
                        ports.get(0), ports.get(1), ports.get(2)));
        ServerLaunch launch = build.launch(file)
                .with(List.of("--data", directory.resolve("data").toString()));
        var server =
                ServerProcess.start(build.name(), launch.onCore(ProxyTestbed.SUBJECT_CORE), directory.resolve("log"));
        return new OneNodeFleet(build, server, directory, ports.get(3), ports.get(1));
    }

    /** Applies the first revision, and waits until the node serves it. */
    void serve(ManyRoutes routes) throws IOException, InterruptedException {
        server.awaitWords("no configuration yet", LIMIT);
        run("apply", write(routes.headgate(port)), "--wait=3m");
        server.awaitAnswer(port, ManyRoutes.PATH);
    }

    /** Starts a harmless rollout, and waits until the node serves its candidate. */
    void beginRollout() throws IOException, InterruptedException {
        run("apply", write(ManyRoutes.HARMLESS), "--wait=0s");
        server.awaitWords("this node serves the candidate", LIMIT);
    }

    /** Aborts that rollout. Fails if it has already ended, because rounds would then have been measured without it. */
    void endRollout() throws IOException, InterruptedException {
        run("rollout", "abort");
    }

    /** Applies a change that fails every request, while a client sends 100 requests a second. */
    Revert applyHarmful() throws IOException, InterruptedException {
        var launch = new ServerLaunch(command("apply", write(ManyRoutes.HARMFUL), "--force"), Map.of());
        long startNanos = System.nanoTime();
        try (var connection = new BlockingHttpConnection(port);
                var apply = ServerProcess.start("apply", launch, directory.resolve("apply.log"))) {
            double firstFailure = secondsUntil(503, connection, apply, startNanos);
            double recovery = secondsUntil(200, connection, apply, startNanos);
            int exitCode = apply.awaitEnd(LIMIT).exitCode();
            if (exitCode != 1) {
                throw new BenchFailure("apply: exit code " + exitCode + " (expected: 1)\n" + apply.logTail());
            }
            return new Revert(firstFailure, recovery, (System.nanoTime() - startNanos) / 1e9);
        }
    }

    private static double secondsUntil(
            int status, BlockingHttpConnection connection, ServerProcess apply, long startNanos)
            throws IOException, InterruptedException {
        while (connection.get(ManyRoutes.PATH).status() != status) {
            long elapsedNanos = System.nanoTime() - startNanos;
            if (elapsedNanos > LIMIT.toNanos()) {
                throw new BenchFailure(
                        "no status " + status + " within " + LIMIT.toSeconds() + " s\n" + apply.logTail());
            }
            TimeUnit.NANOSECONDS.sleep(REQUEST_NANOS - elapsedNanos % REQUEST_NANOS);
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private String write(String configuration) throws IOException {
        return Files.writeString(directory.resolve("change.yaml"), configuration)
                .toString();
    }

    private void run(String... arguments) throws IOException, InterruptedException {
        var _ = ExternalCommand.output(command(arguments), Map.of(), (int) LIMIT.toSeconds());
    }

    private List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(List.of(build.launcher().toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--endpoints=127.0.0.1:" + storePort, "--timeout=1m"));
        return command;
    }

    @Override
    public void close() {
        server.close();
    }
}
