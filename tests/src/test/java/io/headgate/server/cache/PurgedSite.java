package io.headgate.server.cache;

import static io.headgate.configuration.model.AdminConfig.Token.hash;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.PrivateFiles;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A backend of the host {@code shop.test}, whose responses stay fresh for an hour and show when they were fetched. */
final class PurgedSite implements AutoCloseable {
    /** The body of every response. */
    final AtomicInteger edition = new AtomicInteger(1);

    /** Tags each response with the last segment of its path. */
    final StubBackend backend = StubBackend.start(request -> Reply.of(200, edition.toString())
            .header("Cache-Control", "max-age=3600")
            .header("Surrogate-Key", request.target().getRawPath().replaceAll(".*/", "")));

    private final Path directory;

    PurgedSite(Path directory) {
        this.directory = directory;
    }

    /** Returns the part of a configuration that every node has. */
    String routes() {
        return """
                cache: { disk: 16MiB }
                hosts: { shop.test: { routes: [{ pool: app, cache: { ignore-query: [utm_*] } }] } }
                pools: { app: { endpoints: ["127.0.0.1:%d"] } }
                """.formatted(backend.port());
    }

    String write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private synchronized String tokenFile(String token) throws IOException {
        Path file = directory.resolve(token + ".token");
        if (Files.notExists(file)) {
            PrivateFiles.replace(file, token.getBytes(UTF_8));
        }
        return file.toString();
    }

    /** The addresses and the data directory of one node. */
    final class Edge {
        final int webPort = FreePorts.next();
        final int adminPort = FreePorts.next();
        final Path data = directory.resolve("data-" + webPort);

        /** Returns the node's own keys. The admin endpoint has the tokens {@code operate} and {@code read}. */
        String addresses() {
            return """
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    admin:
                      bind: "127.0.0.1:%d"
                      tokens: { cms: { role: operate, sha256: "%s" }, viewer: { role: read, sha256: "%s" } }
                    """.formatted(webPort, adminPort, hash("operate"), hash("read"));
        }

        List<String> run(String file) {
            return List.of("run", file, "--workers", "1", "--data", data.toString());
        }

        /** Returns the body of the response. */
        String get(String target) throws IOException {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), webPort)) {
                socket.setSoTimeout((int) Await.LIMIT.toMillis());
                socket.getOutputStream()
                        .write(("GET " + target + " HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\n\r\n")
                                .getBytes(UTF_8));
                String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
                return response.substring(response.lastIndexOf('\n') + 1);
            }
        }

        /** Returns the bodies of several responses, joined. */
        String getAll(String... targets) throws IOException {
            var bodies = new StringBuilder();
            for (String target : targets) {
                bodies.append(get(target));
            }
            return bodies.toString();
        }

        /** Waits until the disk tier has this many files. */
        void awaitFiles(int count) throws Exception {
            Await.until(count + " files", () -> {
                try (Stream<Path> files = Files.find(data.resolve("cache"), 9, (_, its) -> its.isRegularFile())) {
                    return files.filter(file -> file.getFileName().toString().matches("[0-9a-f-]{16,}"))
                                    .count()
                            >= count;
                }
            });
        }

        Run command(String token, String... arguments) throws IOException {
            var admin = Stream.of("--admin", "127.0.0.1:" + adminPort, "--token-file", tokenFile(token));
            return RunningStore.headgate(
                    Stream.concat(Stream.of(arguments), admin).toArray(String[]::new));
        }

        Run tryPurge(String... arguments) throws IOException {
            return command(
                    "operate",
                    Stream.concat(Stream.of("cache", "purge"), Stream.of(arguments))
                            .toArray(String[]::new));
        }

        /** Purges, and returns the output. */
        String purge(String... arguments) throws IOException {
            Run run = tryPurge(Stream.concat(Stream.of(arguments), Stream.of("--timeout", "2m"))
                    .toArray(String[]::new));
            assertThat(run.exitCode()).as(run.err()).isZero();
            return run.out().strip();
        }
    }

    @Override
    public void close() {
        backend.close();
    }
}
