package io.headgate.server.scale;

import com.sun.net.httpserver.HttpServer;
import io.headgate.apiclient.RemoteApiException;
import io.headgate.server.testing.KubernetesServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * A fake scheduler and single-node kubelet for the pods of the namespace {@code shop}. Each pod is a server on its own
 * loopback address, which {@link SliceTranslator} substitutes for the pod's address. A terminating pod keeps serving
 * for a few seconds, as pods designed to run behind a load balancer do.
 */
final class FakeKubelet implements AutoCloseable {
    private static final String PODS = "/api/v1/namespaces/shop/pods";
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration LAST_SECONDS = Duration.ofSeconds(3);

    /** Of a request, but for health checks. */
    private static final Duration WORK = Duration.ofMillis(100);

    private final KubernetesServer cluster;
    private final int port;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    /** By the names of pods. Confined to the thread. */
    private final Map<String, HttpServer> running = new TreeMap<>();

    /** When pods were told to end. Confined to the thread. */
    private final Map<String, Long> endingNanos = new TreeMap<>();

    /** The last part of the next pod's address. Confined to the thread. */
    private int next = 2;

    /** @param port of the containers */
    FakeKubelet(KubernetesServer cluster, int port) throws InterruptedException {
        this.cluster = cluster;
        this.port = port;
        cluster.make("/api/v1/nodes", "{\"metadata\":{\"name\":\"played\"}}");
        thread = Thread.ofPlatform().name("kubelet").start(this::run);
    }

    private void run() {
        try {
            while (!closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                for (JsonNode pod : pods()) {
                    look(pod.path("metadata"));
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException _) {
            // It is closed.
        }
        running.values().forEach(server -> server.stop(0));
    }

    /** None while the API server is away. */
    private JsonNode pods() throws InterruptedException {
        try {
            return cluster.ask("GET", PODS).path("items");
        } catch (RemoteApiException _) {
            return JsonNodeFactory.instance.missingNode();
        }
    }

    private void look(JsonNode metadata) throws InterruptedException, IOException {
        String name = metadata.path("name").asString("");
        try {
            if (metadata.has("deletionTimestamp")) {
                end(name);
            } else if (!running.containsKey(name)) {
                start(name);
            }
        } catch (RemoteApiException e) {
            // A pod without a node is gone as soon as it is deleted.
            if (e.status() != 404) {
                throw e;
            }
        }
    }

    private void start(String name) throws InterruptedException, IOException {
        int number = next++;
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0." + number, port), /* backlog= */ 1_000);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            if (!exchange.getRequestURI().getPath().equals("/")) {
                work();
            }
            byte[] answer = name.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        server.start();
        running.put(name, server);
        cluster.make(PODS + "/" + name + "/binding", """
                {"metadata": {"name": "%s"}, "target": {"kind": "Node", "name": "played"}}""".formatted(name));
        cluster.change(PODS + "/" + name + "/status", """
                {"status": {
                   "phase": "Running", "podIP": "10.9.0.%1$d", "podIPs": [{"ip": "10.9.0.%1$d"}],
                   "conditions": [{"type": "Ready", "status": "True"}]}}""".formatted(number));
    }

    private static void work() {
        try {
            TimeUnit.NANOSECONDS.sleep(WORK.toNanos());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void end(String name) throws InterruptedException {
        long sinceNanos = endingNanos.computeIfAbsent(name, _ -> System.nanoTime());
        if (System.nanoTime() - sinceNanos >= LAST_SECONDS.toNanos()) {
            HttpServer server = running.remove(name);
            if (server != null) {
                server.stop(0);
            }
            cluster.ask("DELETE", PODS + "/" + name + "?gracePeriodSeconds=0");
        }
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
