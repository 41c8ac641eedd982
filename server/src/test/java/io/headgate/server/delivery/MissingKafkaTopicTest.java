package io.headgate.server.delivery;

import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.KafkaBroker;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("exhaustive")
@Tag("system-delivery")
final class MissingKafkaTopicTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @Test
    void aPublisherGets404AndSubscriptionsAreUnresolved(@TempDir Path directory) throws Exception {
        try (var broker = KafkaBroker.start(directory.resolve("kafka"))) {
            int port = FreePorts.next();
            Path file = Files.writeString(
                    directory.resolve("front.yaml"), """
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    hosts: { "*": { routes: [{ publish: orders }] } }
                    topics: { orders: { kafka: { brokers: ["%s"] } } }
                    delivery: { allow-networks: [127.0.0.0/8] }
                    subscriptions: { audit: { topic: orders, url: "http://127.0.0.1:%d/" } }
                    """.formatted(port, broker.address(), FreePorts.next()));
            var publish = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port))
                    .version(HttpClient.Version.HTTP_1_1)
                    .POST(HttpRequest.BodyPublishers.ofString("{}"))
                    .build();
            List<String> arguments = List.of(
                    "run", file.toString(), "--data", directory.resolve("data").toString());
            try (var http = HttpClient.newHttpClient();
                    var node = new NodeProcess(directory, Map.of(), arguments)) {
                Await.until(LIMIT, node::said, () -> node.said().contains("ready: "));

                // Until the broker has responded for the first time, the topic is only unavailable.
                Await.until(
                        LIMIT,
                        node::said,
                        () -> http.send(publish, HttpResponse.BodyHandlers.discarding())
                                        .statusCode()
                                == 404);
                Await.until(LIMIT, node::said, () -> node.said().contains("subscriptions cannot be delivered: audit"));
            }
        }
    }
}
