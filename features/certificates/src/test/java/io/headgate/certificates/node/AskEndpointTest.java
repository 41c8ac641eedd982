package io.headgate.certificates.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpServer;
import io.headgate.apiclient.OutboundProxySource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class AskEndpointTest {
    @Test
    void onlyA2xxResponseAllowsAName() throws IOException {
        List<String> requests = new CopyOnWriteArrayList<>();
        List<String> accepted = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            accepted.add(String.valueOf(exchange.getRequestHeaders().getFirst("Accept")));
            requests.add(exchange.getRequestURI().toString());
            exchange.getResponseHeaders().set("Location", "/200");
            exchange.sendResponseHeaders(
                    Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), -1);
            exchange.close();
        });
        server.start();
        var endpoint = new AskEndpoint(OutboundProxySource.NONE);
        String base = "http://127.0.0.1:" + server.getAddress().getPort();
        try {
            assertThat(endpoint.allows(URI.create(base + "/204?key=a%20b"), "a.test"))
                    .isTrue();
            assertThat(endpoint.allows(URI.create(base + "/302"), "a.test")).isFalse();
            assertThat(endpoint.allows(URI.create(base + "/404"), "a.test")).isFalse();
            assertThatIOException()
                    .isThrownBy(() -> endpoint.allows(URI.create(base + "/503"), "a.test"))
                    .withMessage("status 503");
        } finally {
            server.stop(0);
        }
        assertThat(accepted).containsOnly("*/*");
        assertThat(requests)
                .containsExactly(
                        "/204?key=a%20b&domain=a.test",
                        "/302?domain=a.test", "/404?domain=a.test", "/503?domain=a.test");
    }
}
