package io.headgate.bench.delivery;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Starts Headgate as one node that runs from a file, with embedded topics. */
record HeadgateDelivery(HeadgateBuild headgate) implements DeliverySubject {
    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    /** Without subscriptions: an event that it accepts shows that the store has the configuration. */
    private static final String PROBE_TOPIC = "probe";

    @Override
    public Pipeline start(Path directory, String subscriberUrl) throws IOException, InterruptedException {
        return start(directory, List.of("orders"), List.of(unlimited("orders", subscriberUrl, "")));
    }

    /** Returns a subscription whose rate is no limit, with more settings that start with a comma. */
    static String unlimited(String topic, String url, String settings) {
        return subscription(topic, url, ", rate: 1000000/s, senders: 1, concurrency: " + CONCURRENCY + settings);
    }

    static String subscription(String topic, String url, String settings) {
        return "{ topic: %s, url: \"%s\", secret-files: []%s }".formatted(topic, url, settings);
    }

    /** Starts a node. The pipeline's URL is that of the first topic, and its last segment is the topic's name. */
    Pipeline start(Path directory, List<String> topics, List<String> subscriptions)
            throws IOException, InterruptedException {
        int port = BenchPorts.free(1).getFirst();
        var yaml = new StringBuilder("""
                listeners: { web: { bind: "127.0.0.1:%1$d", protocol: http } }
                hosts: { "*": { routes: [{ match: { path: / }, publish: { topics: [%2$s, %3$s] } }] } }
                delivery: { quota: 64GiB, allow-networks: [127.0.0.1/32] }
                topics: { %2$s: {}, %4$s }
                subscriptions:
                """.formatted(
                        port,
                        PROBE_TOPIC,
                        String.join(", ", topics),
                        topics.stream().map(topic -> topic + ": {}").collect(Collectors.joining(", "))));
        for (int i = 0; i < subscriptions.size(); i++) {
            yaml.append("  s")
                    .append(i)
                    .append(": ")
                    .append(subscriptions.get(i))
                    .append('\n');
        }
        Path file = Files.writeString(directory.resolve("front.yaml"), yaml);
        var launch = headgate.launch(
                List.of(file.toString(), "--data", directory.resolve("data").toString()));
        var node = ServerProcess.start(name(), launch, directory.resolve("log"));
        URI url = URI.create("http://127.0.0.1:" + port + "/" + topics.getFirst());
        try (var http = HttpClient.newHttpClient()) {
            node.awaitWords("ready:", START_LIMIT);
            node.await("202 for an event", START_LIMIT, () -> accepts(http, url.resolve(PROBE_TOPIC)));
            return new Pipeline(url, List.of(node));
        } catch (IOException | InterruptedException | RuntimeException failure) {
            node.close();
            throw failure;
        }
    }

    private static boolean accepts(HttpClient http, URI url) {
        var request = HttpRequest.newBuilder(url)
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .handle((response, _) -> response != null && response.statusCode() == 202)
                .join();
    }

    @Override
    public String name() {
        return headgate.name();
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return headgate.version();
    }

    @Override
    public int warmUpSeconds() {
        return 30;
    }

    @Override
    public boolean isPeer() {
        return false;
    }
}
