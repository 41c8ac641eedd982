package io.headgate.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.QuickJava;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.PackedClassPath;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a node in its own process keeps serving, and exits on request, whatever happens to the files that it
 * reads and writes.
 */
@Tag("system-node")
class UnreadableFilesTest {
    @TempDir
    Path folder;

    private final HttpClient client = HttpClient.newHttpClient();
    private @Nullable Process node;
    private int port;

    @AfterEach
    void stop() throws InterruptedException {
        client.close();
        if (node != null) {
            node.destroyForcibly().waitFor();
        }
    }

    private void write(String body, String hosts) throws IOException {
        Path next = Files.writeString(folder.resolve("next.yaml"), """
                access-log: { path: "-" }
                drain: 1s
                listeners: { web: { bind: "127.0.0.1:%d" } }
                hosts:
                  "*": { routes: [{ respond: { body: %s } }] }
                """.formatted(port, body) + hosts);
        Files.move(
                next,
                folder.resolve("front.yaml"),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    /** Its standard output is a pipe that nobody reads. */
    private Process start(String... options) throws Exception {
        port = FreePorts.next();
        write("one", "");
        List<String> command = QuickJava.headgate(
                List.of(options),
                "run",
                folder.resolve("front.yaml").toString(),
                "--data",
                folder.resolve("data").toString(),
                "--workers",
                "1");
        var builder =
                new ProcessBuilder(command).redirectError(folder.resolve("log").toFile());
        builder.environment().put("CLASSPATH", PackedClassPath.get());
        Process started = builder.start();
        node = started;
        await("ready:");
        return started;
    }

    private void await(String event) throws Exception {
        // Filling the heap takes many collections, which are slow on a busy machine.
        Await.until(Duration.ofMinutes(3), () -> event + " in " + said(), () -> said().contains(event));
    }

    private String said() {
        try {
            return Files.readString(folder.resolve("log"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private String get(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(20))
                .build();
        return client.send(request, BodyHandlers.ofString(UTF_8)).body();
    }

    @Test
    @Tag("exhaustive")
    void aFileThatNeedsMoreMemoryThanThereIsIsRefused() throws Exception {
        start("-Xmx64m");
        write(
                "two",
                IntStream.range(0, 100_000)
                        .mapToObj(i -> "  h" + i + ".example.com: { routes: [{ respond: { status: 200 } }] }\n")
                        .collect(Collectors.joining()));
        await("rejected:");
        assertThat(said()).contains("memory");
        assertThat(get("/")).isEqualTo("one");
        write("three", "");
        await("revision 2 is active");
        assertThat(get("/")).isEqualTo("three");
    }

    @Test
    void anAccessLogThatNobodyTakesHoldsUpNeitherEditsNorTheEnd() throws Exception {
        Process started = start();
        // A line each, of some thousand characters: more than the pipe, the batch under way and 512 that wait have room
        // for.
        String path = "/" + "a".repeat(7_000);
        for (int i = 0; i < 3_500; i++) {
            get(path);
        }
        write("two", "");
        await("revision 2 is active");
        write("three", "");
        await("revision 3 is active");
        assertThat(get("/")).isEqualTo("three");
        started.destroy();
        assertThat(started.waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .as("it ends: %s", said())
                .isTrue();
    }
}
