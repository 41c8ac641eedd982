package io.headgate.delivery.publish;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.ReferencedFiles;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.EventCodec;
import io.headgate.delivery.model.TopicLog;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.SubscriptionDefinition;
import io.headgate.events.TopicDefinition;
import io.headgate.events.TopicEntry;
import io.headgate.events.machine.MemoryEventStore;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.trace.RequestTrace;
import io.headgate.proxy.trace.Span;
import io.headgate.proxy.trace.TracePlan;
import io.headgate.proxy.trace.TraceSink;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import io.headgate.testkit.TrustingTls;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A proxy that publishes into a store in memory, and a client. The topic {@code orders} has one partition, events of at
 * most 1 KiB and a subscription that never reads; {@code clicks} has four partitions and the defaults.
 */
final class PublishTestbed implements AutoCloseable {
    static final Path CERTIFICATES =
            Path.of("../../control/configuration/src/test/resources/io/headgate/configuration");

    private final MemoryEventStore store = new MemoryEventStore(() -> 1_000);
    private final Map<String, CompletableFuture<TopicLog>> logs = new ConcurrentHashMap<>();
    private final Proxy proxy = new Proxy(TestWorkers.orElse(1), IoTransport.NIO, _ -> {});
    private final SnapshotCompiler compiler = new SnapshotCompiler(
            "", PersistenceSecretSource.lasting(new byte[32]), List.of(new PublishProvider(this::log)));
    private final ReferencedFiles files =
            new ReferencedFiles(CERTIFICATES.toAbsolutePath(), Instant.now(), _ -> {}, new ConfigCache());
    private final int port = FreePorts.next();
    private final SortedMap<ConfigObjectId, Member> objects = ConfigFiles.objects("front.yaml", """
            listeners:
              web: { bind: "127.0.0.1:%d", protocol: https, certificates: [{ cert: shop-with-key.pem }] }
            hosts:
              localhost:
                routes:
                  - { name: orders, match: { path: /orders }, publish: orders }
                  - { match: { path: /topics }, publish: { topics: [orders, clicks] } }
                  - { match: { path: /denied }, publish: orders, access: { deny: [all] } }
                  - name: signed
                    match: { path: /signed }
                    publish: { topic: orders, verify: { provider: standard-webhooks, secret-files: [webhook.secret] } }
                  - match: { path: /stamped }
                    publish: orders
                    headers: { request: { set: { event-client: { template: "${client}" } }, remove: [event-key] } }
            topics:
              orders: { max-event-size: 1KiB }
              clicks: { partitions: 4 }
            """.formatted(port));
    private final HttpClient client;
    private long revision;

    PublishTestbed(HttpClient.Version version) throws Exception {
        client = HttpClient.newBuilder()
                .version(version)
                .sslContext(TrustingTls.context())
                .build();
        setQuota(1 << 30);
        var batcher = new AppendBatcher(store);
        for (TopicEntry topic : store.read(new EventQuery.ReadCatalog(0)).topics()) {
            String name = topic.definition().name();
            logs.put(name, CompletableFuture.completedFuture(new EmbeddedTopicLog(store, batcher, name, topic.id())));
        }
        reload();
    }

    /** Gives each request a trace context, and samples none. */
    void trace() {
        var unused = new TraceSink() {
            @Override
            public void accept(RequestTrace request) {}

            @Override
            public void accept(Span span) {}
        };
        proxy.traceBy(new TracePlan(unused, 0, /* isOptIn= */ false, /* restarts= */ false, CidrSet.NONE));
    }

    void setQuota(long bytes) {
        store.apply(new EventCommand.Configure(
                1,
                bytes,
                List.of(topic("orders", 1), topic("clicks", 4)),
                List.of(new SubscriptionDefinition("billing", "orders"))));
    }

    private static TopicDefinition topic(String name, int partitions) {
        Duration day = Duration.ofDays(1);
        return new TopicDefinition(name, partitions, /* external= */ "", day, day, day);
    }

    /** Replaces one object of the configuration, as {@code headgate apply} does. */
    void apply(String id, String json) throws Exception {
        objects.put(ConfigObjectId.parse(id), ConfigObjects.member(id, json));
        reload();
    }

    private void reload() throws Exception {
        ConfigResult result = ConfigReader.read(ConfigObjects.join(SourcePosition.wholeFile("shared"), objects), files);
        if (!(result instanceof ConfigResult.Valid valid)) {
            throw new AssertionError(result);
        }
        proxy.swap(compiler.compile(valid.configuration(), ++revision));
    }

    CompletableFuture<TopicLog> log(String topic) {
        return Objects.requireNonNull(logs.get(topic));
    }

    void setLog(String topic, CompletableFuture<TopicLog> log) {
        logs.put(topic, log);
    }

    HttpResponse<String> post(String path, String body, String... headers) throws Exception {
        return send("POST", path, BodyPublishers.ofString(body), headers);
    }

    HttpResponse<String> send(String method, String path, BodyPublisher body, String... headers) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("https://localhost:" + port + path))
                .method(method, body);
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.version() != client.version()) {
            throw new AssertionError("the client spoke " + response.version());
        }
        return response;
    }

    /** Returns the events of {@code orders}. */
    List<Event> stored() {
        return stored("orders", 0);
    }

    List<Event> stored(String topic, int partition) {
        List<Event> events = new ArrayList<>();
        log(topic)
                .join()
                .read(partition, 0, 4_096, 2 << 20)
                .join()
                .events()
                .forEach(event -> events.add(EventCodec.decode(event.data())));
        return events;
    }

    /** Returns a counter of the route {@code /orders}. */
    long count(Enum<?> counter) {
        return count("orders", counter);
    }

    long count(String route, Enum<?> counter) {
        return proxy.stats().route("localhost", route).count(counter);
    }

    @Override
    public void close() {
        client.shutdownNow();
        proxy.close();
    }
}
