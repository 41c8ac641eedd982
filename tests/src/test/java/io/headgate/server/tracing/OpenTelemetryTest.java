package io.headgate.server.tracing;

import static io.headgate.server.tracing.OtlpCollector.attributes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningNode;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.OpenSslCa;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import io.headgate.tracing.node.TracingComponent;
import io.headgate.tracing.node.TracingRow;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.Status.StatusCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a node between OpenTelemetry's SDK and a collector that uses OpenTelemetry's protobuf classes. */
@Tag("slow")
final class OpenTelemetryTest {
    private static final String HTTP = "http/protobuf";
    private static final String LISTENERS = "listeners: { web: { bind: '127.0.0.1:80' } }\n";
    private static final String RESPONDS = LISTENERS + "hosts: { '*': { routes: [{ respond: { status: 200 } }] } }\n";

    private final OtlpCollector collector = new OtlpCollector();
    private final RunningNode node = new RunningNode();

    @TempDir
    Path directory;

    OpenTelemetryTest() throws IOException {}

    @AfterEach
    void stop() {
        node.close();
        collector.close();
    }

    private String tracing(String protocol, String more) {
        return "tracing: { endpoint: '%s', protocol: %s, %s }\n".formatted(collector.url(protocol), protocol, more);
    }

    private SdkTracerProvider sdk(String service) {
        var exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(collector.url(HTTP) + "/v1/traces")
                .build();
        return SdkTracerProvider.builder()
                .setResource(Resource.builder().put("service.name", service).build())
                .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                .build();
    }

    private static Reply traced(SdkTracerProvider sdk, StubBackend.Request request) {
        var getter = new TextMapGetter<StubBackend.Request>() {
            @Override
            public @Nullable String get(StubBackend.@Nullable Request carrier, String key) {
                return carrier == null ? null : carrier.header(key);
            }
        };
        Context parent = W3CTraceContextPropagator.getInstance().extract(Context.root(), request, getter);
        sdk.get("test")
                .spanBuilder("handle")
                .setParent(parent)
                .setSpanKind(SpanKind.SERVER)
                .startSpan()
                .end();
        return Reply.of(200);
    }

    private static void assertChildOf(Span parent, Span child) {
        assertThat(child.getTraceId()).isEqualTo(parent.getTraceId());
        assertThat(child.getParentSpanId())
                .as("the parent of %s", child.getName())
                .isEqualTo(parent.getSpanId());
    }

    private String metrics() throws Exception {
        return node.ask("/metrics").body();
    }

    @Test
    void theServerSpanHasTheCacheStatus() throws Exception {
        try (var backend = StubBackend.start(_ -> Reply.of(200, "page").header("cache-control", "max-age=3600"))) {
            node.apply(tracing(HTTP, "sample: 100%") + LISTENERS + """
                    hosts: { "*": { routes: [{ match: { path: /plain }, pool: shop }, { pool: shop, cache: true }] } }
                    pools: { shop: { endpoints: ["127.0.0.1:%d"] } }
                    """.formatted(backend.port()), null);
            InetSocketAddress web = node.proxy.localAddress("web");
            node.send("GET", web, "/");
            node.send("GET", web, "/");
            node.send("GET", web, "/", "cookie", "a=b");
            node.send("GET", web, "/plain");

            assertThat(collector.await("headgate", 7).stream()
                            .filter(span -> span.getKind() == Span.SpanKind.SPAN_KIND_SERVER)
                            .map(OtlpCollector::attributes)
                            .map(span -> span.get("headgate.cache.status") + " " + span.get("headgate.cache.detail")))
                    .containsExactly("MISS null", "HIT null", "BYPASS cookie", "null null");
        }
    }

    @ParameterizedTest
    @CsvSource({"http/protobuf, gzip", "grpc, none"})
    void theSpansOfClientProxyAndBackendFormOneTrace(String protocol, String compression) throws Exception {
        try (var client = sdk("client");
                var shop = sdk("shop");
                var backend = StubBackend.start(request -> traced(shop, request))) {
            node.apply(
                    tracing(protocol, "compression: " + compression + ", sample: 0%, trusted-clients: [127.0.0.0/8]")
                            + LISTENERS
                            + """
                    hosts: { "*": { routes: [{ name: items, match: { path: /items }, pool: shop }] } }
                    pools: { shop: { endpoints: ["127.0.0.1:%d"] } }
                    """.formatted(backend.port()),
                    null);
            var call = client.get("test")
                    .spanBuilder("call")
                    .setSpanKind(SpanKind.CLIENT)
                    .startSpan();
            List<String> headers = new ArrayList<>(List.of("user-agent", "test"));
            W3CTraceContextPropagator.getInstance()
                    .inject(
                            Context.root().with(call),
                            headers,
                            (_, name, value) -> headers.addAll(List.of(name, value)));
            InetSocketAddress web = node.proxy.localAddress("web");
            node.send("GET", web, "/items/7?page=2&token=hunter2", headers.toArray(String[]::new));
            call.end();

            List<Span> spans = collector.await("headgate", 2);
            Span server = spans.getFirst();
            Span attempt = spans.getLast();
            Span root = collector.await("client", 1).getFirst();
            assertChildOf(root, server);
            assertChildOf(server, attempt);
            assertChildOf(attempt, collector.await("shop", 1).getFirst());
            assertThat(spans).extracting(Span::getName).containsExactly("GET /items/*", "GET");
            assertThat(spans)
                    .extracting(Span::getKind)
                    .containsExactly(Span.SpanKind.SPAN_KIND_SERVER, Span.SpanKind.SPAN_KIND_CLIENT);
            assertThat(spans).extracting(Span::getFlags).containsExactly(0x301, 0x101);
            assertThat(spans).noneMatch(Span::hasStatus);
            assertThat(attempt.getEndTimeUnixNano())
                    .isBetween(attempt.getStartTimeUnixNano(), server.getEndTimeUnixNano());
            assertThat(attributes(server))
                    .containsAllEntriesOf(Map.of(
                            "http.request.method",
                            "GET",
                            "http.route",
                            "/items/*",
                            "http.response.status_code",
                            200L,
                            "url.scheme",
                            "http",
                            "url.path",
                            "/items/7",
                            "url.query",
                            "page=2&token=REDACTED",
                            "server.address",
                            "127.0.0.1",
                            "server.port",
                            (long) web.getPort()))
                    .containsAllEntriesOf(Map.of(
                            "client.address",
                            "127.0.0.1",
                            "network.protocol.version",
                            "1.1",
                            "user_agent.original",
                            "test",
                            "headgate.listener",
                            "web",
                            "headgate.host",
                            "*",
                            "headgate.route",
                            "items",
                            "headgate.pool",
                            "shop"))
                    .containsKeys("headgate.request_id", "headgate.endpoint", "network.peer.port");
            assertThat(attributes(attempt))
                    .containsEntry("url.full", backend.url() + "/items/7?page=2&token=REDACTED")
                    .containsEntry("server.port", (long) backend.port())
                    .doesNotContainKey("http.request.resend_count");
        }
    }

    @Test
    void forwardAuthAQueueAndARetryAreSpans() throws Exception {
        var attempts = new AtomicInteger();
        var isBusy = new CountDownLatch(1);
        var release = new CountDownLatch(1);
        try (var backend = StubBackend.start(request -> {
            if (request.path().equals("/busy")) {
                isBusy.countDown();
                release.await();
            }
            if (!request.path().equals("/new")) {
                return Reply.of(200);
            }
            return Reply.of(attempts.getAndIncrement() == 0 ? 503 : 404);
        })) {
            node.apply(tracing(HTTP, "opt-in: true") + LISTENERS + """
                    authenticators: { sso: { forward: { pool: auth, path: /auth } } }
                    limits: { one: { concurrency: 1, max-waiting: 5, max-wait: 30s } }
                    hosts:
                      "*":
                        limits: [one]
                        routes:
                          - { match: { path: /busy }, pool: shop }
                          - { pool: shop, auth: sso, rewrite: { path: /new }, retries: { on: [503] }, tracing: true }
                    pools:
                      auth: { endpoints: ["127.0.0.1:%1$d"] }
                      shop: { endpoints: ["127.0.0.1:%1$d"] }
                    """.formatted(backend.port()), RunningNode.ANY_PORT);
            Thread.startVirtualThread(new FutureTask<>(() -> node.request("web", "/busy")));
            isBusy.await();
            var second = new FutureTask<>(() -> node.request("web", "/old"));
            Thread.startVirtualThread(second);
            Await.until(
                    "a waiting request",
                    () -> second.isDone() || metrics().contains("headgate_concurrency_waiting{limit=\"one\"} 1"));
            assertThat(second.isDone() ? second.get().body() : "waiting").isEqualTo("waiting");
            release.countDown();

            List<Span> spans = collector.await("headgate", 6);
            assertThat(spans)
                    .extracting(Span::getName)
                    .containsExactly("GET /*", "wait auth", "GET", "queue concurrency.one", "GET", "GET");
            assertChildOf(spans.get(1), spans.get(2));
            List.of(1, 3, 4, 5).forEach(child -> assertChildOf(spans.getFirst(), spans.get(child)));
            assertThat(attributes(spans.get(2))).containsEntry("headgate.pool", "auth");
            assertThat(attributes(spans.get(4)))
                    .containsEntry("error.type", "503")
                    .containsEntry("url.full", backend.url());
            assertThat(attributes(spans.get(5))).containsEntry("http.request.resend_count", 1L);
            // A 404 is an error for the client of a request, but not for its server.
            assertThat(spans.get(5).getStatus().getCode()).isEqualTo(StatusCode.STATUS_CODE_ERROR);
            assertThat(spans.getFirst().hasStatus()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"13, INTERNAL, true", "5, NOT_FOUND, false"})
    void aGrpcErrorFailsTheAttemptAndPerhapsTheServerSpan(String code, String name, boolean isOfServer)
            throws Exception {
        try (var backend = StubBackend.start(_ -> Reply.of(200).header("grpc-status", code))) {
            node.apply(tracing(HTTP, "") + LISTENERS + """
                    hosts: { "*": { routes: [{ pool: shop }] } }
                    pools: { shop: { endpoints: ["127.0.0.1:%d"] } }
                    """.formatted(backend.port()), null);
            node.request("web", "/");

            List<Span> spans = collector.await("headgate", 2);
            assertThat(spans).extracting(Span::hasStatus).containsExactly(isOfServer, true);
            assertThat(spans).allMatch(span -> name.equals(attributes(span).get("rpc.response.status_code")));
        }
    }

    @Test
    void templatesHaveTheIdsOfTheServerSpan() throws Exception {
        node.apply(tracing(HTTP, "") + LISTENERS + """
                hosts: { "*": { routes: [{ respond: { body: { template: "${trace-id}${span-id}" } } }] } }
                """, null);

        String body = node.request("web", "/").body();

        Span span = collector.await("headgate", 1).getFirst();
        assertThat(HexFormat.of().parseHex(body))
                .isEqualTo(span.getTraceId().concat(span.getSpanId()).toByteArray());
    }

    @Test
    void failuresAndAnyBytesOfAClientGiveValidSpans() throws Exception {
        node.apply(tracing(HTTP, "service-name: é") + LISTENERS + """
                hosts:
                  "*":
                    routes:
                      - { match: { path: /drop }, drop: true }
                      - pool: dead
                        retries: { attempts: 0 }
                        tracing: { attributes: { http.route: "/{id}", url.path: x } }
                pools: { dead: { endpoints: ["127.0.0.1:%d"] } }
                """.formatted(FreePorts.next()), null);
        for (String line : List.of("PURGE /a?\u00ff", "GET /drop", "PURGE /b")) {
            try (var socket = new Socket(
                    InetAddress.getLoopbackAddress(),
                    node.proxy.localAddress("web").getPort())) {
                String head = line
                        + " HTTP/1.1\r\nHost: [::1]\r\nUser-Agent: \u00c3\u00a9\u00ed\u00a0\u0080\u00ff\r\n"
                        + "Connection: close\r\n\r\n";
                socket.getOutputStream().write(head.getBytes(ISO_8859_1));
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        }

        List<Span> spans = collector.await("é", 5);
        assertThat(spans)
                .extracting(Span::getName)
                .containsExactly("HTTP /*", "HTTP", "GET /drop/*", "HTTP /*", "HTTP");
        assertThat(spans).allMatch(span -> span.getStatus().getCode() == StatusCode.STATUS_CODE_ERROR);
        for (Span span : List.of(spans.get(0), spans.get(3))) {
            assertThat(attributes(span))
                    .containsAllEntriesOf(Map.of(
                            "http.request.method",
                            "_OTHER",
                            "http.request.method_original",
                            "PURGE",
                            "http.route",
                            "/{id}",
                            "url.path",
                            "x",
                            "server.address",
                            "::1",
                            "server.port",
                            80L))
                    .containsKeys("headgate.reason", "headgate.detail")
                    .containsEntry("error.type", String.valueOf(attributes(span).get("http.response.status_code")));
            assertThat(attributes(span).get("user_agent.original")).asString().startsWith("é\ufffd");
        }
        assertThat(attributes(spans.get(1))).containsKey("error.type").doesNotContainKey("http.response.status_code");
        assertThat(attributes(spans.get(2)))
                .containsEntry("error.type", "dropped")
                .containsEntry("url.path", "/drop");
    }

    @ParameterizedTest
    @ValueSource(strings = {HTTP, "grpc"})
    void mutualTlsGzipAndHeadersWorkThroughTheOutboundProxy(String protocol) throws Exception {
        var ca = OpenSslCa.selfSigned(directory, "ca", OpenSslCa.CA);
        OpenSslCa client = ca.issue("edge");
        Path secret = Files.writeString(directory.resolve("secret"), "hunter2\n");
        try (var secure = new OtlpCollector(ca, ca.issue("otel", "subjectAltName=DNS:otel.test"));
                var proxy = new ConnectProxy(secure.port(protocol))) {
            node.apply(
                    RESPONDS
                            + """
                    outbound-proxy: { url: "http://127.0.0.1:%d", user: edge, password-file: %s }
                    tracing:
                      endpoint: https://otel.test
                      protocol: %s
                      compression: gzip
                      headers: { api-key: { value-file: %s } }
                      tls: { ca: %s, cert: %s, key: %s }
                    """.formatted(
                                            proxy.port(),
                                            secret,
                                            protocol,
                                            secret,
                                            ca.certificate(),
                                            client.certificate(),
                                            client.key()),
                    RunningNode.ANY_PORT);
            node.request("web", "/");

            assertThat(secure.await("headgate", 1)).hasSize(1);
            assertThat(secure.headers)
                    .contains("api-key: hunter2")
                    .anyMatch(header -> header.matches("(content|grpc)-encoding: gzip"));
            assertThat(proxy.heads.getFirst()).startsWith("CONNECT otel.test:443 ");
            if (protocol.equals("grpc")) {
                // The JDK decides about Basic credentials at its first request, which in this JVM is a test's.
                assertThat(proxy.heads.getFirst()).contains("Basic ZWRnZTpodW50ZXIy");
            }
            assertThat(node.ask("/status").body()).contains("https://otel.test").doesNotContain("hunter2");
        }
    }

    @Test
    void grpcRetriesOnlyWhatTheSpecificationAllowsAndEventsReportTheFailure() throws Exception {
        node.apply(tracing("grpc", "") + RESPONDS, RunningNode.ANY_PORT);
        collector.grpcErrors.add(
                Status.RESOURCE_EXHAUSTED.withDescription("too large").asRuntimeException());
        node.request("web", "/rejected");
        Await.until("a drop", () -> metrics().contains("headgate_tracing_dropped_spans_total{cause=\"rejected\"} 1"));
        node.maintain();
        assertThat(metrics()).contains("headgate_tracing_failing 1");

        collector.grpcErrors.add(StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(Status.Code.RESOURCE_EXHAUSTED.value())
                .addDetails(Any.pack(RetryInfo.getDefaultInstance()))
                .build()));
        node.request("web", "/retried");
        Await.until("an export", () -> metrics().contains("headgate_tracing_exported_spans_total 1"));
        node.maintain();

        assertThat(attributes(collector.spans("headgate").getFirst())).containsEntry("url.path", "/retried");
        assertThat(node.log.since(0).stream()
                        .filter(event -> event.kind() == NodeEvent.Kind.TRACING)
                        .map(NodeEvent::message))
                .containsExactly(
                        "cannot export spans to " + collector.url("grpc")
                                + ": gRPC status RESOURCE_EXHAUSTED: too large",
                        "spans are exported again");
    }

    /** The requests end although the stalled collector never responds, and its timeout is infinite. */
    @ParameterizedTest
    @CsvSource({"http/protobuf, false", "http/protobuf, true", "grpc, false", "grpc, true"})
    void aDeadOrStalledCollectorOnlyRaisesACounter(String protocol, boolean isStalled) throws Exception {
        var component = new TracingComponent(
                node.context(directory, null),
                Map.of("OTEL_BSP_MAX_QUEUE_SIZE", "4", "OTEL_EXPORTER_OTLP_TIMEOUT", "0"));
        try (component;
                var stalled = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            node.apply(RESPONDS, null);
            apply(
                    component,
                    "tracing: { endpoint: 'http://127.0.0.1:%d', protocol: %s }\n"
                            .formatted(isStalled ? stalled.getLocalPort() : FreePorts.next(), protocol));
            for (int i = 0; i < 20; i++) {
                assertThat(node.request("web", "/").statusCode()).isEqualTo(200);
            }
            Await.until("all requests", () -> status(component).droppedSpans().getOrDefault("queue-full", 0L) >= 10);

            apply(component, tracing(protocol, ""));

            Await.until(
                    "all spans that were kept",
                    () -> collector.spans("headgate").size()
                            == 20 - status(component).droppedSpans().getOrDefault("queue-full", 0L));
        }
    }

    @Test
    void aNewCollectorStartsWithoutAProblemAndItsFailureAndTheLossAtShutdownAreLogged() throws Exception {
        var component = new TracingComponent(node.context(directory, null), Map.of("OTEL_BSP_SCHEDULE_DELAY", "1"));
        try (component) {
            node.apply(RESPONDS, null);
            for (String protocol : List.of(HTTP, "grpc")) {
                String wrongPort = collector.url(protocol.equals(HTTP) ? "grpc" : HTTP);
                apply(component, "tracing: { endpoint: '%s', protocol: %s }\n".formatted(wrongPort, protocol));
                assertThat(String.valueOf(status(component).problem())).doesNotContain("protocol to grpc");
                component.maintain();
                node.request("web", "/");
                Await.until("a problem", () -> status(component).problem() != null);
                component.maintain();
            }
        }
        assertThat(node.log.since(0).stream()
                        .filter(event -> event.kind() == NodeEvent.Kind.TRACING)
                        .map(NodeEvent::message))
                .satisfiesExactly(
                        first -> assertThat(first).endsWith("set tracing.protocol to grpc."),
                        second -> assertThat(second).endsWith("set tracing.protocol to http/protobuf."),
                        last -> assertThat(last).matches("(1 span was|2 spans were) lost at shutdown: .*"));
    }

    private void apply(TracingComponent component, String tracing) throws IOException {
        NodeComponent.Change change = component.prepare(RunningNode.read(tracing + RESPONDS), node.proxy.snapshot());
        change.beforeSwap();
        change.commit();
    }

    private static TracingRow status(TracingComponent component) {
        var rows = new StatusRows(/* configuration= */ null);
        component.report(rows);
        return Objects.requireNonNull(rows.one(TracingRow.RELATION));
    }

    @Test
    void aRehearsalTracesNothing() throws IOException {
        NodeContext real = node.context(directory, null);
        var rehearsal = new NodeContext(
                real.file(),
                real.workers(),
                null,
                real.data(),
                null,
                null,
                null,
                null,
                null,
                /* isSuccessor= */ false,
                /* isRehearsal= */ true,
                real.secrets(),
                real.proxy(),
                real.tasks(),
                real.outboundProxy(),
                real.events());
        try (var component = new TracingComponent(rehearsal, Map.of())) {
            apply(component, tracing(HTTP, ""));
            assertThat(node.proxy.tracePlan()).isNull();
        }
    }

    /** Leaves no idle connection, for which a drain would wait. */
    private static void requestAndClose(int port, String path) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\nHost: a\r\n\r\n").getBytes(ISO_8859_1));
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    /** No batch is ever due, so only the end of each process exports its spans. The warm-up must add none. */
    @Test
    @Tag("exhaustive")
    void aProcessFlushesAtHandoverAndShutdown() throws Exception {
        int web = FreePorts.next();
        Path file = Files.writeString(
                directory.resolve("front.yaml"), "tracing: {}\nannounce: 0s\n" + RESPONDS.replace(":80", ":" + web));
        Map<String, String> environment = Map.of(
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                collector.url("grpc"),
                "OTEL_EXPORTER_OTLP_PROTOCOL",
                "grpc",
                "OTEL_SERVICE_NAME",
                "edge",
                "OTEL_BSP_SCHEDULE_DELAY",
                "86400000");

        try (var process = new NodeProcess(
                directory, environment, List.of("run", file.toString(), "--data", directory + "/data"))) {
            process.await("ready:");
            requestAndClose(web, "/first");
            assertThat(process.handOverAfterWarmUp().exitCode()).isZero();
            process.awaitEndOfThoseBefore();
            requestAndClose(web, "/second");
            process.stop();

            Await.until(
                    () -> "the end of the process in " + process.said(),
                    () -> !process.now().isAlive());
        }
        assertThat(collector.spans("edge"))
                .extracting(span -> attributes(span).get("url.path"))
                .containsExactly("/first", "/second");
    }
}
