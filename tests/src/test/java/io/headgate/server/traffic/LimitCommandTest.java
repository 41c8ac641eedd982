package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.Main;
import io.headgate.server.testing.RunningNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks the output of {@code headgate limit} for a node that has rejected a client twice. */
final class LimitCommandTest {
    private static final String FRONT = """
            listeners: { web: { bind: "127.0.0.1:8080" } }
            limits:
              per-key: { rate: 1/d, key: "header:x-key" }
              idle: { rate: 5/s, shadow: true }
            hosts: { "*": { routes: [{ pool: api, limits: [per-key] }, { match: { path: /b }, pool: api, limits: [idle] }] } }
            pools: { api: { endpoints: ["127.0.0.1:1"] } }
            """;

    private final RunningNode node = new RunningNode();

    @BeforeEach
    void refuseTwice() throws IOException, InterruptedException {
        node.apply(FRONT, RunningNode.ANY_PORT);
        InetSocketAddress web = node.proxy.localAddress("web");
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + web.getPort() + "/"))
                .header("x-key", "0123456789")
                .build();
        for (int status : new int[] {503, 429, 429}) {
            assertThat(node.client
                            .send(request, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(status);
        }
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private String headgate(int exitCode, String... arguments) {
        var said = new StringWriter();
        CommandLine commandLine =
                Main.commandLine(arguments).setOut(new PrintWriter(said)).setErr(new PrintWriter(said));
        String admin = "127.0.0.1:" + node.admin.address().orElseThrow().getPort();
        String[] all =
                Stream.concat(Stream.of(arguments), Stream.of("--admin", admin)).toArray(String[]::new);
        assertThat(commandLine.execute(all)).as(said.toString()).isEqualTo(exitCode);
        return said.toString();
    }

    @Test
    void limitsAreListedWithWhatTheyLetThroughAndRefused() {
        assertThat(headgate(0, "limit", "list")).isEqualTo("""
                LIMIT    RATE  BURST  BY            ADMITTED  REFUSED  DELAYED  KEYS
                per-key  1/d       1  header:x-key         1        2        0     1
                idle     5/s       5  client               0        0        0     0
                """);
    }

    @Test
    void theKeysThatAreRefusedMostAreNamed() {
        assertThat(headgate(0, "limit", "top", "per-key"))
                .matches("KEY +REFUSED +FINGERPRINT\n0123[.]{3} +2 +fp-[0-9a-f]{16}\n");
        assertThat(headgate(0, "limit", "top", "idle")).isEqualTo("no requests have been rejected\n");
        assertThat(headgate(0, "limit", "show", "idle")).contains("shadow mode: requests are counted but not rejected");
    }

    /** Its only endpoint cannot be reached, and requests that nobody serves are over at once. */
    @Test
    void limitsOnConcurrencyHaveATableOfTheirOwn() throws IOException, InterruptedException {
        node.apply(
                FRONT.replace("idle: {", "live: { concurrency: 7, shadow: true }\n  idle: {")
                        .replace("limits: [idle]", "limits: [idle, live]"),
                RunningNode.ANY_PORT);
        InetSocketAddress web = node.proxy.localAddress("web");
        node.client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + web.getPort() + "/b"))
                        .build(),
                HttpResponse.BodyHandlers.discarding());
        assertThat(headgate(0, "limit", "list")).endsWith("""

                LIMIT  AT A TIME  LIVE  WAITING  ADMITTED  REFUSED  DELAYED
                live           7     0        0         1        0        0
                """);
        assertThat(headgate(0, "limit", "show", "live")).contains("shadow mode: requests are counted but not rejected");
        assertThat(headgate(0, "limit", "top", "live")).isEqualTo("no requests have been rejected\n");
    }

    @Test
    void anUnknownLimitIsAnsweredWithThoseThatThereAre() {
        assertThat(headgate(1, "limit", "show", "per-kee")).contains("unknown limit per-kee (expected: per-key, idle)");
    }
}
