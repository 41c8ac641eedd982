package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.stats.ConnectionActivity;
import io.headgate.server.testing.RunningNode;
import io.headgate.testkit.Await;
import io.headgate.testkit.StubBackend;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the route action {@code stats} on a node. */
@Tag("slow")
final class StatsRouteTest {
    private final RunningNode node = new RunningNode();
    private final StubBackend backend = StubBackend.start(_ -> StubBackend.Reply.of(200, "ok"));

    @BeforeEach
    void serve() throws IOException {
        node.apply("""
                listeners:
                  web: { bind: "127.0.0.1:8080", header-underscores: drop }
                hosts:
                  "*":
                    routes:
                      - { match: { path: /stats }, stats: html }
                      - { match: { path: /nginx_status }, stats: nginx }
                      - { match: { path: /metrics }, stats: prometheus }
                      - { match: { path: /denied }, stats: html, access: { allow: [192.0.2.0/24] } }
                      - { match: { path: /limited }, stats: html, limits: [once] }
                      - { match: { path: /role, headers: { x_role: admin } }, stats: html }
                      - { match: { path: /down }, pool: down }
                      - { name: app, pool: app }
                limits:
                  once: { rate: 1/h, burst: 1 }
                pools:
                  app: { endpoints: ["127.0.0.1:%d"] }
                  down: { endpoints: ["unix:/nonexistent/<b>,.sock"] }
                """.formatted(backend.port()), /* adminBind= */ null);
    }

    @AfterEach
    void stop() {
        node.close();
        backend.close();
    }

    private HttpResponse<String> send(String method, String target, String... headers) throws Exception {
        return node.send(method, node.proxy.localAddress("web"), target, headers);
    }

    private String get(String target) throws Exception {
        return send("GET", target).body();
    }

    private Socket connect(String text) throws IOException {
        var address = node.proxy.localAddress("web");
        var socket = new Socket(address.getAddress(), address.getPort());
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    @Test
    void nginxIsTheTextOfStubStatus() throws Exception {
        try (Socket _ = connect("");
                Socket _ = connect("");
                Socket _ = connect("GET / HT")) {
            Await.until("the connections", () -> {
                ConnectionActivity activity = node.proxy.connectionActivity();
                return activity.reading == 1 && activity.waiting == 2;
            });

            assertThat(get("/nginx_status"))
                    .isEqualTo("Active connections: 4 \nserver accepts handled requests\n 4 4 1 \n"
                            + "Reading: 1 Writing: 1 Waiting: 2 \n");
        }
        Await.until("newer numbers", () -> get("/nginx_status").startsWith("Active connections: 1 \n"));
    }

    @Test
    void thePagesShowTheTrafficAndNothingElseOfTheNode() throws Exception {
        assertThat(get("/")).isEqualTo("ok");
        String endpoint = "127.0.0.1:" + backend.port();

        assertThat(get("/stats/config"))
                .contains("Pool app", endpoint, "1 of 1 up", "&lt;b&gt;")
                .doesNotContain("<b>", "<script", "<form");
        assertThat(get("/stats?;csv").lines())
                .anyMatch(line -> line.startsWith("# pxname,svname,qcur,"))
                .anyMatch(line -> line.startsWith("web,FRONTEND,,,1,,,1,"))
                .anyMatch(line -> line.startsWith("app," + endpoint + ",0,,0,,,1,,,,,,0,0,,,no check,1,1,0,"))
                .anyMatch(line -> line.startsWith("app,BACKEND,0,,0,,,1,,,,,,0,0,,,UP,1,1,0,"))
                .anyMatch(line -> line.startsWith("down,\"unix:/nonexistent/<b>,.sock\","));
        assertThat(get("/stats;csv")).startsWith("# pxname");
        assertThat(get("/metrics").lines().filter(line -> !line.startsWith("#")))
                .allMatch(line -> line.matches("headgate_(listener|pool|endpoint|route)_.*"))
                .anyMatch(line -> line.matches("headgate_endpoint_requests_total.*pool=\"app\".*} 1.0"))
                .anyMatch(line -> line.matches("headgate_route_responses_total.code=\"2xx\".*route=\"app\"} 1.0"));
    }

    @Test
    void theRouteIsReadOnlyAndItsRestrictionsApply() throws Exception {
        assertThat(send("HEAD", "/stats").statusCode()).isEqualTo(200);
        assertThat(send("POST", "/stats").statusCode()).isEqualTo(405);
        assertThat(send("GET", "/denied").statusCode()).isEqualTo(403);
        assertThat(send("GET", "/limited").statusCode()).isEqualTo(200);
        assertThat(send("GET", "/limited").statusCode()).isEqualTo(429);
        assertThat(send("GET", "/role", "x_role", "admin").body())
                .as("a header that the listener drops selects no route")
                .isEqualTo("ok");
    }
}
