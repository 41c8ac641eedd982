package io.headgate.bench.sql;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.BenchAdminClient;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Starts Headgate as a database under test: one node with a single-member store on disk, serving the PostgreSQL
 * protocol.
 */
record HeadgateSql(HeadgateBuild headgate) implements SqlSubject {
    /** Who may look only may not make tables. */
    private static final String TOKEN = "bench-sql";

    @Override
    public String name() {
        return headgate.name();
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return headgate.version();
    }

    /**
     * A node that asks an endpoint, too.
     *
     * @param port where it answers HTTP
     */
    record Door(RunningDatabase sql, int port) implements AutoCloseable {
        @Override
        public void close() {
            sql.close();
        }
    }

    @Override
    public RunningDatabase start(Path folder) throws IOException, InterruptedException {
        return start(folder, BenchPorts.free(1).getFirst()).sql();
    }

    /** @param endpoint port of whoever answers the requests that come to it */
    Door start(Path folder, int endpoint) throws IOException, InterruptedException {
        var own = Files.createDirectory(folder.resolve(name()));
        var ports = BenchPorts.free(5);
        int client = ports.get(0);
        int admin = ports.get(2);
        int sql = ports.get(3);
        var node = Files.writeString(own.resolve("node.yaml"), """
                node: { name: n1 }
                member: { client: "http://127.0.0.1:%d", peer: "http://127.0.0.1:%d", cache-bytes: 134217728 }
                store: {}
                admin: { bind: "127.0.0.1:%d", tokens: { bench: { role: operate, sha256: %s } } }
                sql: { bind: "127.0.0.1:%d" }
                """.formatted(client, ports.get(1), admin, hash(), sql));
        var front = Files.writeString(own.resolve("front.yaml"), """
                listeners: { web: { bind: "127.0.0.1:%d", protocol: http } }
                hosts: { "*": { routes: [{ match: { path: / }, pool: web }] } }
                pools: { web: { endpoints: ["127.0.0.1:%d"] } }
                """.formatted(ports.get(4), endpoint));
        var run = headgate.launch(node);
        var command = new ArrayList<>(run.command());
        command.addAll(List.of("--data", own.resolve("data").toString()));
        var server = ServerProcess.start(name(), new ServerLaunch(command, run.environment()), own.resolve("log"));
        try {
            server.awaitWords("serves the store's clients", RunningDatabase.READY_LIMIT);
            ExternalCommand.output(
                    headgate.launcher().toString(),
                    "apply",
                    front.toString(),
                    "--wait",
                    "0s",
                    "--endpoints",
                    "127.0.0.1:" + client);
            server.awaitWords("ready:", RunningDatabase.READY_LIMIT);
            return new Door(
                    new RunningDatabase(
                            "jdbc:postgresql://127.0.0.1:" + sql + "/headgate?user=bench&sslmode=disable&password="
                                    + TOKEN,
                            server,
                            BenchAdminClient.of(admin, TOKEN)),
                    ports.get(4));
        } catch (IOException | InterruptedException | RuntimeException failure) {
            server.close();
            throw failure;
        }
    }

    private static String hash() {
        try {
            var hash = MessageDigest.getInstance("SHA-256").digest(TOKEN.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }

    @Override
    public int warmUpSeconds() {
        return 40;
    }

    @Override
    public boolean isPeer() {
        return false;
    }
}
