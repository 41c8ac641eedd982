package io.headgate.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.RunningNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares {@code /http/explain} with what the proxy does. Each route responds with its own name. */
class RoutingApiTest {
    private static final String CONFIGURATION = """
        listeners: { web: { bind: "127.0.0.1:80" } }
        hosts:
          "*.shop.test":
            route-order: %s
            routes:
              - { name: api, match: { path: /api }, respond: { body: api } }
              - { name: cart, match: { path: /api/cart, method: [POST] }, respond: { body: cart } }
              - { name: beta, match: { path: /api, headers: { x-beta: secret-value } }, respond: { body: beta } }
              - { name: debug, match: { path: /status, query: { debug: "1" } }, respond: { body: debug } }
              - { name: office, match: { path: /status, client: [10.0.0.0/8] }, respond: { body: office } }
              - { name: docs, match: { path: /docs, not: { path: /docs/old } }, respond: { body: docs } }
              - { name: image, match: { path: { regex: ".*[.]png" } }, respond: { body: image } }
        """;

    private final RunningNode node = new RunningNode();

    @AfterEach
    void stop() {
        node.close();
    }

    private JsonNode explain(String method, String url, String header) throws Exception {
        String query = "?client=127.0.0.1&method=%s&url=%s&headers=%s"
                .formatted(method, URLEncoder.encode(url, UTF_8), URLEncoder.encode(header, UTF_8));
        return new JsonMapper().readTree(node.ask("/http/explain" + query).body());
    }

    private String send(String method, String host, String target, String header) throws IOException {
        InetSocketAddress address = node.proxy.localAddress("web");
        try (var socket = new Socket(address.getAddress(), address.getPort())) {
            String head = "%s %s HTTP/1.1\r\nHost: %s\r\n%s\r\nConnection: close\r\n\r\n"
                    .formatted(method, target, host, header);
            socket.getOutputStream().write(head.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void theExplanationReadsARequestAsTheListenerDoes() throws Exception {
        node.apply("""
            listeners: { web: { bind: "127.0.0.1:80", header-underscores: drop } }
            hosts:
              shop.test:
                route-order: file
                routes:
                  - { match: { headers: { x_role: admin } }, respond: { status: 403 } }
                  - { match: { path: /%C3%A4 }, respond: { status: 202 } }
            """, RunningNode.ANY_PORT);

        assertThat(explain("GET", "http://shop.test/ä", "x_role: admin")
                        .path("outcome")
                        .asString())
                .contains("202");
        assertThat(send("GET", "shop.test", "/ä", "x_role: admin")).startsWith("HTTP/1.1 202");
    }

    @Test
    void theExplanationAndTheMetricsShowATie() throws Exception {
        node.apply("""
            sites: { east: {}, west: {} }
            data-stores: { orders: { initial-writer: east } }
            listeners: { web: { bind: "127.0.0.1:80" } }
            hosts: { shop.test: { follows: orders, routes: [{ name: all, pool: shop }] } }
            pools: { shop: { endpoints: { east: ["127.0.0.1:1"], west: ["127.0.0.1:2"] } } }
            """, RunningNode.ANY_PORT);
        assertThat(explain("GET", "http://shop.test/", "").path("outcome").asString())
                .endsWith("It follows the data store orders, so it uses only endpoints at east.");
        node.proxy.followWriters(Map.of("orders", ""));
        assertThat(explain("GET", "http://shop.test/", "").path("outcome").asString())
                .endsWith("503 no-writer.");
        assertThat(send("GET", "shop.test", "/", "a: b")).startsWith("HTTP/1.1 503");
        assertThat(node.ask("/metrics").body())
                .containsPattern("headgate_route_writer_rejections_total.*no-writer.* 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"specific", "file"})
    void theExplainedRouteIsTheOneThatResponds(String order) throws Exception {
        node.apply(CONFIGURATION.formatted(order), RunningNode.ANY_PORT);
        List<String> targets = List.of(
                "/",
                "/api",
                "/apis",
                "/api/cart/1",
                "/x/../api",
                "/%61pi",
                "/api/a.png",
                "/status",
                "/status?debug=1",
                "/docs/a",
                "/docs/old/a",
                "/docs/old;a/b",
                "/api/%2e%2e%2fstatus",
                "/%00");
        for (String host : List.of("WWW.shop.test:8080", "shop.test")) {
            for (String target : targets) {
                for (String method : List.of("GET", "POST")) {
                    for (String header : List.of("x-beta: secret-value", "x-beta: other")) {
                        JsonNode explained = explain(method, "http://" + host + target, header);
                        String response = send(method, host, target, header);
                        String[] outcome = explained.path("outcome").asString().split("[ :]", -1);
                        assertThat(response)
                                .as("%s %s%s with %s: %s", method, host, target, header, explained)
                                .contains(
                                        explained.path("route").isNull()
                                                ? List.of("HTTP/1.1 " + outcome[0], outcome[1])
                                                : List.of("\r\n\r\n"
                                                        + explained
                                                                .path("route")
                                                                .asString()));
                    }
                }
            }
        }
    }

    @Test
    void eachOtherRouteHasItsReasonButNoValueOfAHeaderIsShown() throws Exception {
        node.apply(CONFIGURATION.formatted("specific"), RunningNode.ANY_PORT);

        JsonNode cart = explain("GET", "http://www.shop.test/api/cart", "x-beta: secret-value");
        assertThat(cart.findValuesAsString("reason"))
                .startsWith(
                        "It is the most specific route that matches.",
                        "It matches, but beta takes precedence.",
                        "The method is not POST.",
                        "The path does not match.");
        assertThat(cart.toString()).contains("prefix /api, header x-beta").doesNotContain("secret-value");
        assertThat(explain("GET", "http://www.shop.test/status", "").findValuesAsString("reason"))
                .startsWith(
                        "The query parameter debug is missing or has another value.",
                        "The client address is not in its networks.");
        assertThat(explain("GET", "http://www.shop.test/docs/old", "").findValuesAsString("reason"))
                .startsWith("A further condition fails: not.");
    }

    @Test
    void aMalformedRequestIsRejected() throws Exception {
        node.apply(CONFIGURATION.formatted("file"), RunningNode.ANY_PORT);

        assertThat(explain("GET", "shop.test/a b", "").path("error").asString())
                .contains("url: shop.test/a b (expected:");
        assertThat(explain("GET", "http://shop.test", "no colon").path("error").asString())
                .contains("name: value");
        assertThat(node.ask("/http/explain?url=http://a/&listener=wbe").body()).contains("expected: one of web");
        assertThat(node.ask("/http/explain?url=http://a/&client=localhost").statusCode())
                .isEqualTo(400);
    }
}
