package io.headgate.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ExitCode;

/**
 * The training run of the AOT cache for short commands. They talk to a node in another process, so that the cache
 * gets none of a server's classes.
 */
final class CommandTraining {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private CommandTraining() {}

    static void run(Path directory) throws Exception {
        int web = TrainingPorts.next();
        int adminPort = TrainingPorts.next();
        String admin = "127.0.0.1:" + adminPort;
        String store = "127.0.0.1:" + TrainingPorts.next();
        Path nodeFile = Files.writeString(
                directory.resolve("node.yaml"), """
            node: { name: train }
            member: { client: "http://%s", peer: "http://127.0.0.1:%d" }
            store: {}
            admin: { bind: "%s" }
            listeners: { web: { bind: "127.0.0.1:%d" } }
            """.formatted(store, TrainingPorts.next(), admin, web));
        Path shared = Files.writeString(directory.resolve("shared.yaml"), """
            listeners: { web: { bind: "127.0.0.1:80" } }
            hosts: { "*": { routes: [{ respond: { body: trained } }] } }
            """);
        execute("version");
        execute("check", ProxyTraining.writeUnservedConfiguration(directory).toString());
        Process node = start(nodeFile, directory.resolve("data"));
        try {
            ProxyTraining.awaitAnswer(node.onExit(), adminPort, "");
            execute("apply", shared.toString(), "--endpoints", store, "--timeout", TIMEOUT.toSeconds() + "s");
            ProxyTraining.awaitAnswer(node.onExit(), web, "trained");
            execute("status", "--admin", admin);
            execute("nodes", "--endpoints", store);
            execute("get", "--endpoints", store);
        } finally {
            boolean _ = node.destroyForcibly().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** Passes none of this JVM's options, which would make the node record a cache too. */
    private static Process start(Path nodeFile, Path data) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-Djava.library.path=" + System.getProperty("java.library.path"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "run",
                        nodeFile.toString(),
                        "--workers=1",
                        "--data=" + data)
                .inheritIO()
                .start();
    }

    private static void execute(String... arguments) throws IOException {
        int exitCode = Main.commandLine(arguments).execute(arguments);
        if (exitCode != ExitCode.OK) {
            throw new IOException("headgate " + String.join(" ", arguments) + ": exit code " + exitCode);
        }
    }
}
