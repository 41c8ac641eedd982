package io.headgate.kubernetes.node;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.headgate.admin.AdminServer;
import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.base.task.TaskSupervisor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;

/**
 * Serves the kubelet's probes over plain HTTP. Every pod can reach the port, so it reveals nothing except readiness.
 * Thread-safe.
 */
final class ProbeServer implements AutoCloseable {
    private final HttpServer server;
    private final BooleanSupplier isReady;

    ProbeServer(InetSocketAddress address, BooleanSupplier isReady, TaskSupervisor tasks) throws IOException {
        this.isReady = isReady;
        AdminServer.limitHttpServers();
        try {
            server = HttpServer.create(address, /* backlog= */ 0);
        } catch (IOException e) {
            throw new IOException(
                    "--probe-port: " + AddressText.of(address) + ": " + ErrorText.of(e) + ". Use a free port.", e);
        }
        server.createContext("/", this::handle);
        server.setExecutor(tasks.executor("kubernetes-probes"));
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            switch (exchange.getRequestURI().getRawPath()) {
                case "/healthz" -> respond(exchange, 200, "ok");
                case "/readyz" -> {
                    boolean ready = isReady.getAsBoolean();
                    respond(exchange, ready ? 200 : 503, ready ? "ok" : "not ready");
                }
                case null, default -> respond(exchange, 404, "not found");
            }
        }
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        switch (exchange.getRequestMethod()) {
            case "GET" -> {
                byte[] body = (text + "\n").getBytes(StandardCharsets.US_ASCII);
                exchange.getResponseHeaders().set("Content-Type", "text/plain");
                exchange.sendResponseHeaders(status, body.length);
                exchange.getResponseBody().write(body);
            }
            case "HEAD" -> exchange.sendResponseHeaders(status, -1);
            default -> {
                exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                exchange.sendResponseHeaders(405, -1);
            }
        }
    }

    @Override
    public void close() {
        server.stop(/* delay= */ 0);
    }
}
