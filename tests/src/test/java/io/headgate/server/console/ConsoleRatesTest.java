package io.headgate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.DurableFiles;
import io.headgate.server.console.ConsoleClient.Page;
import io.headgate.server.testing.LiveCommand;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests current rates and the marks on charts, on a node that runs from a file in this process. */
@Tag("system-console")
class ConsoleRatesTest {
    private final int port = FreePorts.next();
    private final int web = FreePorts.next();
    private final int dead = FreePorts.next();
    private final ConsoleClient console = new ConsoleClient(port);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final StubBackend backend = StubBackend.start(_ -> StubBackend.Reply.of(401));
    private final Path file;

    ConsoleRatesTest(@TempDir Path directory) {
        file = directory.resolve("front.yaml");
    }

    private void write(boolean isDrained, String rate) throws IOException {
        DurableFiles.replaceTarget(
                file, """
            admin: { bind: "127.0.0.1:%d" }
            listeners: { web: { bind: "127.0.0.1:%d" } }
            announce: 0s
            limits: { logins: { rate: %s, burst: 1 } }
            hosts:
              idle.test: { routes: [{ respond: { body: ok } }] }
              "*":
                routes:
                  - { name: quiet, match: { path: /quiet }, respond: { body: ok } }
                  - { name: login, match: { path: /login }, limits: [logins], respond: { body: ok } }
                  - { name: gone, match: { path: /gone }, pool: gone }
                  - { name: app, pool: app, timeout: 50s }
            pools:
              app: { endpoints: ["127.0.0.1:%d"] }
              gone: { endpoints: ["127.0.0.1:%d"] }
              spare: { endpoints: ["127.0.0.1:%d", { address: "127.0.0.1:%d", drain: %s }] }
            """.formatted(port, web, rate, backend.port(), dead, dead, backend.port(), isDrained));
    }

    /** Sends requests until a page shows their effect, so that the test does not depend on the machine's speed. */
    private Page await(String page, String pattern) throws Exception {
        URI root = URI.create("http://127.0.0.1:" + web);
        var last = new AtomicReference<>(console.get(page));
        Await.until(ConsoleFleet.TIMEOUT, () -> pattern + " in " + last.get().text(), () -> {
            for (String each : List.of("/", "/login", "/gone")) {
                http.send(HttpRequest.newBuilder(root.resolve(each)).build(), HttpResponse.BodyHandlers.discarding());
            }
            last.set(console.get(page));
            return Pattern.compile(pattern).matcher(last.get().text()).find();
        });
        return last.get();
    }

    @AfterEach
    void stop() {
        console.close();
        http.close();
        backend.close();
    }

    @Test
    void theOverviewListsCausesWithoutTheirSymptoms() throws Exception {
        // A backend that never accepts keeps the first request in flight.
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String text = """
                admin: { bind: "127.0.0.1:%d" }
                listeners: { web: { bind: "127.0.0.1:%d" } }
                announce: 0s
                drain: 1s
                limits: { slots: { concurrency: %d } }
                authenticators:
                  staff: { jwt: { issuer: "https://id.test", audience: [api], jwks: "http://127.0.0.1:%d/keys" } }
                hosts:
                  "*":
                    routes:
                      - { name: login, match: { path: /login }, auth: staff, respond: { body: ok } }
                      - { name: hasty, match: { path: /gone }, pool: other, timeout: 5ms }
                      - { name: app, pool: app, limits: [slots] }
                pools: { app: { endpoints: ["127.0.0.1:%5$d"] }, other: { endpoints: ["127.0.0.1:%5$d"] } }
                """;
            DurableFiles.replaceTarget(file, text.formatted(port, web, 9, backend.port(), silent.getLocalPort()));
            try (LiveCommand node = LiveCommand.start(
                    "run",
                    file.toString(),
                    "--workers",
                    "1",
                    "--warm-up",
                    "off",
                    "--data",
                    file.resolveSibling("data").toString())) {
                node.await("ready:");
                DurableFiles.replaceTarget(file, text.formatted(port, web, 1, backend.port(), silent.getLocalPort()));
                node.await("revision 2 is active");
                try (var first = new Socket(InetAddress.getLoopbackAddress(), web)) {
                    first.getOutputStream()
                            .write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    console.await("limits", "full on");
                    assertThat(await(
                                            "overview",
                                            "critical Concurrency limit slots rejects .* Revision 2 set this limit")
                                    .text())
                            .contains(
                                    "critical Authenticator staff cannot fetch its keys",
                                    "Route hasty of * returns server errors")
                            .doesNotContain("Route app of", "route login", "of pool other");
                }
            }
        }
    }

    @Test
    void pagesShowCurrentRatesAndMarkTheChangesOfTheFile() throws Exception {
        write(false, "1/h");
        try (LiveCommand node = LiveCommand.start(
                "run",
                file.toString(),
                "--workers",
                "2",
                "--data",
                file.resolveSibling("data").toString())) {
            node.await("ready:");
            await("route?host=*&name=login", "Rejected [5-9][0-9.]+% by Headgate");
            write(false, "2/h");
            node.await("revision 2 is active");
            write(true, "2/h");
            node.await("revision 3 is active");

            Page app = await("route?host=*&name=app", "4xx 100% client errors Rejected 0% by Headgate");
            assertThat(app.links()).contains("tail?host=*&route=app", "errors?host=*&route=app");
            assertThat(app.text()).contains("Timeout 50s");
            await("pool?name=app", "4xx 100% client errors 5xx 0% server errors No response 0%");
            await("pool?name=gone", "No response 100%");
            await("limit?name=logins", "Rejected [0-9.k]+/s");
            await("traffic", "Hosts .* [*] web 3 of 4 with errors .* idle.test");
            assertThat(await("host?name=*", "Revision 2: limits/logins by reload of front.yaml Show . other change")
                            .text())
                    .doesNotContain("is drained by reload");
            assertThat(await("host?name=*&changes=all", "pools/spare .* limits/logins")
                            .text())
                    .containsSubsequence(
                            "Main reasons of recent errors",
                            "429",
                            "Revision 3: endpoint 127.0.0.1:" + backend.port() + " of pool spare is drained",
                            "pools/spare",
                            "Revision 2: limits/logins by reload of front.yaml",
                            "Routes",
                            "/login",
                            "/quiet");
        }
    }
}
