package io.headgate.proxy.trace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.accesslog.CompletedExchange;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.Resumer;
import io.headgate.proxy.filter.Subrequest;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteTracing;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp1Connection.Message;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestClient;
import io.headgate.proxy.trace.TraceStep.Kind;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the trace context that endpoints get, and the records that a sink, a watcher and an observer get. */
final class RequestTracingTest {
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String PARENT = "00-" + TRACE + "-00f067aa0ba902b7-";
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final RequestQueue QUEUE = new RequestQueue("limits.api", 8, 1024);

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    @AutoClose
    private final ScriptedEndpoint endpoint = ScriptedEndpoint.saying("hello");

    private final BlockingQueue<RequestTrace> sampled = new LinkedBlockingQueue<>();

    private final BlockingQueue<Span> others = new LinkedBlockingQueue<>();

    private final TraceSink sink = new TraceSink() {
        @Override
        public void accept(RequestTrace request) {
            sampled.add(request);
        }

        @Override
        public void accept(Span span) {
            others.add(span);
        }
    };

    RequestTracingTest() throws IOException {}

    private void trace(double sample, String... trustedClients) {
        proxy.proxy()
                .traceBy(new TracePlan(
                        sink,
                        sample,
                        /* isOptIn= */ false,
                        /* restarts= */ false,
                        CidrSet.of(List.of(trustedClients))));
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return requireNonNull(queue.poll(20, TimeUnit.SECONDS));
    }

    /** Sends a request, and returns it as the endpoint has got it. */
    private Message forwarded(String headerLines) throws Exception {
        proxy.exchange("GET / HTTP/1.1\r\nHost: a\r\n" + headerLines + "\r\n");
        return endpoint.requests().getLast();
    }

    private static String parentOf(Message request) {
        assertThat(request.head().lines().filter(line -> line.startsWith("traceparent")))
                .hasSize(1);
        return request.field("traceparent").orElseThrow();
    }

    private static String sampledParent(RequestTrace trace, long spanId) {
        HexFormat hex = HexFormat.of();
        return "00-" + hex.toHexDigits(trace.traceIdHigh()) + hex.toHexDigits(trace.traceIdLow()) + "-"
                + hex.toHexDigits(spanId) + "-01";
    }

    @ParameterizedTest
    @EnumSource
    void aClientsTraceContinuesThroughTheAttempt(TestClient.Version version) throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint));
        trace(1);

        try (TestClient client = version.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            client.post("abc", "traceparent: " + PARENT + "01", "tracestate: a=1", "tracestate: b=2")
                    .answer();
        }

        RequestTrace trace = next(sampled);
        TraceStep attempt = trace.steps().getFirst();
        Message received = endpoint.requests().getFirst();
        assertThat(parentOf(received)).contains(TRACE).isEqualTo(sampledParent(trace, attempt.spanId()));
        assertThat(received.head()).contains("tracestate: a=1", "tracestate: b=2");
        assertThat(trace.parentSpanId()).isEqualTo(0x00f067aa0ba902b7L);
        assertThat(trace.traceState()).isEqualTo("a=1,b=2");
        assertThat(trace.requestId()).isEqualTo(received.field("x-request-id").orElseThrow());
        assertThat(List.of(trace.requestBytes(), trace.responseBytes())).containsExactly(3L, 5L);
        assertThat(attempt.parentSpanId()).isEqualTo(trace.spanId());
        assertThat(attempt.status()).isEqualTo(200);
        assertThat(List.of(
                        0L,
                        attempt.startNanos(),
                        attempt.sentNanos(),
                        attempt.headNanos(),
                        attempt.endNanos(),
                        trace.durationNanos()))
                .isSorted();
    }

    @ParameterizedTest
    @CsvSource({
        "0, 10.0.0.0/8, 01, 00",
        "1, 10.0.0.0/8, 00, 01",
        "0, 127.0.0.0/8, 01, 01",
        "1, 127.0.0.0/8, 00, 00",
    })
    void onlyATrustedClientDecidesAboutSampling(double sample, String trusted, String sent, String expected)
            throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint));
        trace(sample, trusted);

        assertThat(parentOf(forwarded("traceparent: " + PARENT + sent + "\r\n")))
                .contains(TRACE)
                .endsWith(expected);
        assertThat(sampled).hasSize(Integer.parseInt(expected));
    }

    @Test
    void anInvalidOrRepeatedParentStartsANewTraceWithoutTheState() throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint));
        trace(1);

        for (String lines :
                List.of("traceparent: " + PARENT + "1\r\n", ("traceparent: " + PARENT + "01\r\n").repeat(2))) {
            Message received = forwarded(lines + "tracestate: a=1\r\n");

            assertThat(parentOf(received)).doesNotContain(TRACE);
            assertThat(received.field("tracestate")).isEmpty();
            assertThat(next(sampled).parentSpanId()).isZero();
        }
    }

    @Test
    void onlyAValidStateIsForwarded() throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint));
        trace(1);
        String lines = "traceparent: " + PARENT + "01\r\ntracestate: a=1\r\ntracestate: ";

        for (String valid : List.of("", "1b@c/d= x y,\t,e=2", "b=2,".repeat(31))) {
            assertThat(forwarded(lines + valid + "\r\n").field("tracestate"))
                    .as(valid)
                    .isPresent();
            assertThat(next(sampled).traceState()).startsWith("a=1");
        }
        for (String invalid : List.of("B=2", "@b=2", "b =2", "b", "b=", "b=2=3", "b=2,".repeat(32))) {
            Message received = forwarded(lines + invalid + "\r\n");

            assertThat(received.field("tracestate")).as(invalid).isEmpty();
            assertThat(parentOf(received)).contains(TRACE);
            assertThat(next(sampled).traceState()).isNull();
        }
    }

    @Test
    void aRoutesOwnSettingsOverrideTheNodes() throws Exception {
        String lines = "traceparent: " + PARENT + "01\r\n";
        proxy.proxy().traceBy(new TracePlan(sink, 0, /* isOptIn= */ true, /* restarts= */ false, CidrSet.NONE));
        proxy.serve(SnapshotBuilder.to(endpoint));
        assertThat(parentOf(forwarded(lines))).isEqualTo(PARENT + "01");

        proxy.serve(SnapshotBuilder.to(endpoint)
                .tracing(new RouteTracing(/* isEnabled= */ true, 1.0, /* restarts= */ true, null, Map.of())));
        assertThat(parentOf(forwarded(lines))).doesNotContain(TRACE).endsWith("01");

        trace(1);
        proxy.serve(SnapshotBuilder.to(endpoint).tracing(RouteTracing.DISABLED));
        assertThat(parentOf(forwarded(lines))).isEqualTo(PARENT + "01");
        assertThat(sampled).hasSize(1);
    }

    @Test
    void aRouteCanSetTheHeaderItself() throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint)
                .edits(HeaderEdits.NONE.set("traceparent", PARENT + "00"), HeaderEdits.NONE));
        trace(1);

        assertThat(parentOf(forwarded(""))).isEqualTo(PARENT + "00");
    }

    @Test
    void eachAttemptOfABufferedRequestHasItsOwnSpan() throws Exception {
        var served = new AtomicInteger();
        HttpFilter buffering = request -> {
            request.buffer(/* request= */ true, /* response= */ false);
            return FilterResult.CONTINUE;
        };
        ScriptedEndpoint.Script failsOnce = ScriptedEndpoint.answers(_ -> served.incrementAndGet() == 1
                ? "HTTP/1.1 503 Busy\r\ncontent-length: 0\r\n\r\n"
                : ScriptedEndpoint.ok(""));
        try (var one = new ScriptedEndpoint(failsOnce);
                var other = new ScriptedEndpoint(failsOnce)) {
            var retries = new Route.RetryPolicy(1, Set.of(RequestMethod.POST), true, true, Set.of(503));
            proxy.serve(SnapshotBuilder.to(one, other).filters(buffering).retries(retries));
            trace(1);

            proxy.exchange("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n");

            RequestTrace trace = next(sampled);
            List<TraceStep> steps = trace.steps();
            assertThat(steps).extracting(TraceStep::kind).containsExactly(Kind.BODY, Kind.ATTEMPT, Kind.ATTEMPT);
            assertThat(steps).extracting(TraceStep::status).containsExactly(0, 503, 200);
            assertThat(steps.get(2).resendCount()).isEqualTo(1);
            assertThat(List.of(
                            parentOf(one.requests().getFirst()),
                            parentOf(other.requests().getFirst())))
                    .doesNotHaveDuplicates()
                    .containsExactlyInAnyOrder(
                            sampledParent(trace, steps.get(1).spanId()),
                            sampledParent(trace, steps.get(2).spanId()));
        }
    }

    private static HttpFilter forwardAuth() {
        return request -> {
            var head = new ByteSink(0);
            head.put("GET /check HTTP/1.1\r\nhost: a\r\ntraceparent: of the client\r\n\r\n");
            Resumer resumer = request.resumer();
            var handler = new Subrequest.Handler() {
                @Override
                public boolean onHead(ResponseHead response) {
                    return false;
                }

                @Override
                public void onComplete(byte[] body) {
                    resumer.resume(_ -> FilterResult.CONTINUE);
                }

                @Override
                public void onFailure(String reason) {
                    throw new AssertionError(reason);
                }
            };
            request.subrequest(new Subrequest(
                    SnapshotBuilder.POOL, RequestMethod.GET, head, HeaderEdits.NONE, HOUR_NANOS, 0, handler));
            return new FilterResult.Suspend(
                    new RequestQueue("auth sso", 1, 0),
                    request.nowNanos() + HOUR_NANOS,
                    LocalResponse.error(503, "overloaded"),
                    /* listener= */ null);
        };
    }

    private static HttpFilter hold(@Nullable LocalResponse rejection) {
        return request -> new FilterResult.Hold(QUEUE, request.nowNanos() + 1, rejection, /* listener= */ null);
    }

    @Test
    void aSubrequestAndAQueueAreStepsBeforeTheAttempt() throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint).filters(forwardAuth(), hold(/* rejection= */ null)));
        trace(1);

        proxy.get("/");

        RequestTrace trace = next(sampled);
        List<TraceStep> steps = trace.steps();
        assertThat(steps)
                .extracting(step -> step.kind() + " " + step.name())
                .containsExactly("FILTER auth sso", "SUBREQUEST pool", "QUEUE limits.api", "ATTEMPT pool");
        assertThat(steps)
                .extracting(TraceStep::parentSpanId)
                .containsExactly(trace.spanId(), steps.getFirst().spanId(), trace.spanId(), trace.spanId());
        assertThat(steps).allMatch(step -> step.failure() == null && step.endNanos() >= step.startNanos());
        assertThat(endpoint.requests())
                .extracting(RequestTracingTest::parentOf)
                .containsExactly(
                        sampledParent(trace, steps.get(1).spanId()),
                        sampledParent(trace, steps.get(3).spanId()));
    }

    @Test
    void aRejectionsDetailReachesOperatorsButNotTheClient() throws Exception {
        var observed = new LinkedBlockingQueue<CompletedExchange>();
        proxy.proxy().observeExchanges(observed::add);
        proxy.serve(SnapshotBuilder.to(endpoint)
                .filters(hold(LocalResponse.error(429, "limited").withDetail("plan pro"))));
        trace(1);

        Message response = proxy.get("/orders/0123456789abcdef01234567?token=abc&page=2");

        assertThat(response.head() + response.body()).doesNotContain("plan pro");
        RequestTrace trace = next(sampled);
        assertThat(trace.path() + "?" + trace.query()).isEqualTo("/orders/REDACTED?token=REDACTED&page=2");
        assertThat(trace.detail()).isEqualTo("plan pro");
        assertThat(trace.steps()).extracting(TraceStep::failure).containsExactly("limited");
        CompletedExchange error = next(observed);
        assertThat(error.detail()).isEqualTo("plan pro");
        assertThat(error.request().method() + " " + error.request().path()).isEqualTo("GET /orders/REDACTED");
    }

    @Test
    void aFailedConnectionIsExplained() throws Exception {
        proxy.serve(SnapshotBuilder.to().endpoint(FreePorts.nextAddress(), /* draining= */ false));
        trace(1);

        proxy.get("/");

        RequestTrace trace = next(sampled);
        TraceStep attempt = trace.steps().getFirst();
        assertThat(attempt.failure()).isEqualTo("connect-failure");
        assertThat(attempt.detail()).containsIgnoringCase("refused");
        assertThat(attempt.sentNanos()).isEqualTo(TraceStep.NEVER);
        assertThat(trace.detail()).isEqualTo(attempt.detail());
    }

    @Test
    void pipelinedRequestsWithAndWithoutARouteGetTheirOwnTraces() throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint));
        trace(1);

        try (RawHttp1Connection wire = proxy.connect()) {
            wire.send("OPTIONS * HTTP/1.1\r\nHost: a\r\n\r\nGET /b HTTP/1.1\r\nHost: a\r\n\r\n");
            RequestTrace unrouted = next(sampled);
            RequestTrace routed = next(sampled);

            assertThat(unrouted.route()).isNull();
            assertThat(unrouted.steps()).isEmpty();
            assertThat(routed.path()).isEqualTo("/b");
            assertThat(routed.traceIdLow()).isNotEqualTo(unrouted.traceIdLow());
        }
    }

    @Test
    void aRequestThatItsClientLeavesEndsItsSteps() throws Exception {
        try (var silent = new ScriptedEndpoint((self, wire) -> {
            self.receive(wire);
            wire.readRest();
        })) {
            proxy.serve(SnapshotBuilder.to(silent));
            trace(1);

            RawHttp1Connection wire = proxy.connect().send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
            silent.awaitRequest();
            wire.reset();

            RequestTrace trace = next(sampled);
            assertThat(trace.status()).isZero();
            assertThat(trace.steps().getFirst().failure()).isNotNull().isEqualTo(trace.reason());
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anIdleStreamEndsWhenAHalfClosedClientIsReset() throws Exception {
        try (var stream = new ScriptedEndpoint((self, wire) -> {
            self.receive(wire);
            wire.send("HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n").readRest();
        })) {
            proxy.serve(SnapshotBuilder.to(stream));
            trace(1);
            RawHttp1Connection wire = proxy.connect().send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
            wire.halfClose();
            wire.readHead();

            wire.reset();

            RequestTrace trace = next(sampled);
            assertThat(trace.reason()).isEqualTo("client-gone");
        }
    }

    @Test
    void aTimeoutIsNamedWithItsValue() throws Exception {
        try (var silent = new ScriptedEndpoint((_, wire) -> wire.readRest())) {
            trace(1);
            proxy.serve(SnapshotBuilder.to(silent).timeout(Duration.ofMillis(5)))
                    .get("/");
            assertThat(next(sampled).detail()).isEqualTo("The route's timeout of 5ms has passed");

            proxy.serve(SnapshotBuilder.to(silent).perTryTimeout(Duration.ofMillis(7)))
                    .get("/");
            assertThat(next(sampled).detail()).isEqualTo("No response within the route's per-try timeout of 7ms");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'grpc-status: 13\r\ncontent-length: 0\r\n', INTERNAL",
        "'transfer-encoding: chunked\r\n\r\n0\r\nGrpc-Status: 5\r\n', NOT_FOUND",
        "'grpc-status: 99\r\ncontent-length: 0\r\n', UNKNOWN"
    })
    void aGrpcStatusIsReadFromTheHeadOrTheTrailers(String rest, GrpcOutcome expected) throws Exception {
        try (var service = ScriptedEndpoint.answering(_ -> "HTTP/1.1 200 OK\r\n" + rest + "\r\n")) {
            proxy.serve(SnapshotBuilder.to(service));
            trace(1);

            try (TestClient client =
                    TestClient.Version.HTTP2.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
                client.post("");
                RequestTrace trace = next(sampled);

                assertThat(trace.steps().getFirst().grpcOutcome()).isEqualTo(expected);
                assertThat(trace.detail()).isEqualTo("gRPC status " + expected);
            }
        }
    }

    @Test
    void aMirrorGetsASpanOfItsOwn() throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint).filters(request -> {
            request.mirror(SnapshotBuilder.POOL);
            return FilterResult.CONTINUE;
        }));
        trace(1);

        proxy.get("/");

        RequestTrace trace = next(sampled);
        Span mirror = next(others);
        assertThat(mirror.name()).isEqualTo("mirror pool");
        assertThat(mirror.parentSpanId()).isEqualTo(trace.spanId());
        assertThat(endpoint.requests())
                .extracting(RequestTracingTest::parentOf)
                .containsExactlyInAnyOrder(
                        sampledParent(trace, mirror.spanId()),
                        sampledParent(trace, trace.steps().getFirst().spanId()));
    }

    @Test
    void aWatcherGetsRequestsWithoutChangingThemUntilItIsRemoved() throws Exception {
        var watched = new LinkedBlockingQueue<RequestTrace>();
        proxy.serve(SnapshotBuilder.to(endpoint));
        proxy.proxy().watchRequests(new RequestWatcher() {
            @Override
            public boolean wants(@Nullable Route route, byte[] client) {
                return route != null;
            }

            @Override
            public void ended(RequestTrace request) {
                watched.add(request);
            }
        });

        assertThat(forwarded("").field("traceparent")).isEmpty();
        assertThat(next(watched).steps()).extracting(TraceStep::kind).containsExactly(Kind.ATTEMPT);

        proxy.exchange("OPTIONS * HTTP/1.1\r\nHost: a\r\n\r\n");
        proxy.proxy().watchRequests(null);
        forwarded("");
        assertThat(watched).isEmpty();
    }

    @Test
    void theAccessLogHasTheTraceOfAnUnsampledRequest() throws Exception {
        var lines = new LinkedBlockingQueue<byte[]>();
        proxy.serve(SnapshotBuilder.to(endpoint)).proxy().logTo(lines::add);
        trace(0);

        String[] parent = parentOf(forwarded("")).split("-", -1);
        proxy.proxy().logBy(/* plan= */ null);

        assertThat(new String(next(lines), UTF_8))
                .contains("\"trace_id\":\"" + parent[1] + "\",\"span_id\":\"" + parent[2] + "\"");
    }
}
