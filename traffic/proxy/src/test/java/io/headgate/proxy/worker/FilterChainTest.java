package io.headgate.proxy.worker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.filter.Resumer;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestClient;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The order, the header edits and the suspension of filters, for clients of either version of HTTP. */
class FilterChainTest {
    private static final RequestQueue QUEUE = new RequestQueue("auth", /* requests= */ 10, /* bodyBytes= */ 1 << 20);
    private static final long HOUR_NANOS = 3_600_000_000_000L;
    private static final LocalResponse UNAVAILABLE = LocalResponse.error(503, "auth-timeout");
    private static final HttpFilter CONTINUE = _ -> FilterResult.CONTINUE;

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    /** Responds with the head and the body of the request. */
    @AutoClose
    private final ScriptedEndpoint endpoint =
            ScriptedEndpoint.answering(request -> ScriptedEndpoint.ok(request.head() + "\n" + request.body()));

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<Resumer> suspended = new LinkedBlockingQueue<>();

    FilterChainTest() throws Exception {}

    /** A filter that records its calls, and adds its name to the header x-via of request and response. */
    private final class Tracing implements HttpFilter, ExchangeListener {
        private final String name;

        Tracing(String name) {
            this.name = name;
        }

        @Override
        public FilterResult onRequest(FilterContext request) {
            events.add(name + " request");
            request.editHeaders(HeaderEdits.NONE.add("x-via", name));
            return new FilterResult.Continue(this);
        }

        @Override
        public void onSkipped(FilterContext request, LocalResponse response) {
            events.add(name + " skipped " + response.status());
        }

        @Override
        public void onResponse(ResponseContext response) {
            events.add(name + " response " + response.status());
            response.editHeaders(HeaderEdits.NONE.set("x-via", response.headers("x-via") + name));
        }

        @Override
        public void onComplete(int status, long endpointNanos) {
            events.add(name + " complete " + status);
        }
    }

    private HttpFilter suspendFor(long nanos) {
        return request -> {
            suspended.add(request.resumer());
            return new FilterResult.Suspend(QUEUE, request.nowNanos() + nanos, UNAVAILABLE, /* listener= */ null);
        };
    }

    private TestClient connect(TestClient.Version version, SnapshotBuilder configuration) throws Exception {
        proxy.serve(configuration);
        return version.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
    }

    private TestClient connect(TestClient.Version version, HttpFilter... filters) throws Exception {
        return connect(version, SnapshotBuilder.to(endpoint).filters(filters));
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(20, TimeUnit.SECONDS), "nothing within 20 s");
    }

    private WeakReference<HttpFilter> filterThatHasRun() throws Exception {
        HttpFilter filter = new Tracing("old");
        try (TestClient client = connect(TestClient.Version.HTTP1, filter)) {
            client.post("").answer();
        }
        return new WeakReference<>(filter);
    }

    @Test
    void anIdleWorkerReleasesTheFiltersOfAReplacedConfiguration() throws Exception {
        WeakReference<HttpFilter> old = filterThatHasRun();

        proxy.serve(SnapshotBuilder.to(endpoint));

        // The worker may not have seen the connection close yet.
        for (int i = 0; i < 100 && !old.refersTo(null); i++) {
            System.gc();
        }
        assertThat(old.get()).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void requestsPassFiltersInOrderAndResponsesInReverse(TestClient.Version version) throws Exception {
        var routeEdits = new HeaderEdits(Map.of("x-via", "route"), List.of(), List.of());
        SnapshotBuilder configuration =
                SnapshotBuilder.to(endpoint).edits(routeEdits, routeEdits).filters(new Tracing("a"), new Tracing("b"));
        try (TestClient client = connect(version, configuration)) {
            // The second request shows that nothing is left of the first.
            for (int i = 0; i < 2; i++) {
                events.clear();
                TestClient.Answer answer = client.post("", "x-via: client").answer();
                assertThat(answer.body().lines().filter(line -> line.startsWith("x-via")))
                        .containsExactly("x-via: route", "x-via: a", "x-via: b");
                assertThat(answer.head()).containsOnlyOnce("x-via").contains("x-via: [[route]b]a");
                assertThat(String.join(", ", events))
                        .isEqualTo("a request, b request, b response 200, a response 200, b complete 200,"
                                + " a complete 200");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFiltersResponseSkipsLaterFiltersAndIsEditedByEarlierOnes(TestClient.Version version) throws Exception {
        HttpFilter deny = _ -> new FilterResult.Respond(
                LocalResponse.error(403, "denied").with("X-Via", "deny").with("x-kept", "1"));
        try (TestClient client = connect(version, new Tracing("a"), deny, new Tracing("b"))) {
            assertThat(client.post("").answer().head())
                    .containsOnlyOnce("x-via")
                    .contains("x-via: [deny]a", "x-kept: 1");
            assertThat(events).containsExactly("a request", "b skipped 403", "a response 403", "a complete 403");
            assertThat(endpoint.accepted()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFilterThatThrowsFailsTheRequest(TestClient.Version version) throws Exception {
        HttpFilter broken = _ -> {
            throw new IllegalStateException("thrown by the test");
        };
        try (TestClient client = connect(version, new Tracing("a"), broken)) {
            assertThat(client.post("").answer().body()).contains("filter-error");
            assertThat(events).containsExactly("a request", "a response 500", "a complete 500");
        }
    }

    @Test
    void theErrorForAMalformedBodyPassesTheResponsePhase() throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint).filters(new Tracing("a"), suspendFor(HOUR_NANOS)));
        try (RawHttp1Connection client = proxy.connect()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n");
            assertThat(client.read().head()).contains("400", "x-via: []a");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSuspendedRequestContinuesWithTheRemainingFiltersAndItsBody(TestClient.Version version) throws Exception {
        String body = "0123456789".repeat(5_000);
        try (TestClient client = connect(version, suspendFor(HOUR_NANOS), suspendFor(HOUR_NANOS), new Tracing("b"))) {
            client.postUnsized(body);
            Resumer first = next(suspended);
            first.resume(request -> {
                request.editHeaders(HeaderEdits.NONE.set("x-user", "ann"));
                return FilterResult.CONTINUE;
            });
            Resumer second = next(suspended);
            first.resume(new Tracing("stale"));
            second.resume(CONTINUE);
            assertThat(client.answer().body())
                    .contains("x-user: ann", "x-via: b")
                    .doesNotContain("stale")
                    .endsWith(body);
        }
    }

    @Test
    void aSuspendedRequestKeepsItsHeadPathAndClientWhileItsConnectionServesAnother() throws Exception {
        HttpFilter describe = request -> {
            int from = request.path().comparedFrom();
            events.add(new String(
                            request.path().comparedOctets(),
                            from,
                            request.path().comparedTo() - from,
                            ISO_8859_1) + " " + request.clientAddress()[3]);
            return FilterResult.CONTINUE;
        };
        proxy.serve(SnapshotBuilder.to(endpoint)
                .trusted("127.0.0.0/8")
                .replace("/old", "/new")
                .filters(suspendFor(HOUR_NANOS), describe));
        try (RawHttp2Connection client =
                RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            client.headers(
                    1, true, RawHttp2Connection.request("GET", "/x/../%6Fld/one?q", "x-forwarded-for: 10.0.0.1"));
            Resumer first = next(suspended);
            client.headers(
                    3, true, RawHttp2Connection.request("GET", "/y/../another/%74wo", "x-forwarded-for: 10.0.0.2"));
            next(suspended).resume(CONTINUE);
            client.over(3);
            first.resume(CONTINUE);
            assertThat(client.over(1).text()).startsWith("GET /new/one?q ").contains("10.0.0.1");
            assertThat(events).containsExactly("/another/two 2", "/old/one 1");
        }
    }

    @ParameterizedTest
    @EnumSource
    void filtersAlsoRunOnRoutesThatRedirect(TestClient.Version version) throws Exception {
        SnapshotBuilder configuration = SnapshotBuilder.to(endpoint)
                .action(new RouteAction.Redirect(308, null, null, "b", -1, null, null))
                .filters(suspendFor(HOUR_NANOS), new Tracing("b"));
        try (TestClient client = connect(version, configuration)) {
            client.post("");
            next(suspended).resume(CONTINUE);
            assertThat(client.answer().head()).contains("location: http://b/echo", "x-via: []b");
            client.post("");
            next(suspended).resume(_ -> new FilterResult.Respond(LocalResponse.error(401, "denied")));
            assertThat(client.answer().status()).isEqualTo(401);
        }
    }

    @ParameterizedTest
    @EnumSource
    void laterFiltersSeeAHoldAtOnceAndItTakesEffectAfterThem(TestClient.Version version) throws Exception {
        HttpFilter hold = request -> new FilterResult.Hold(
                new RequestQueue("held", 1, 100), request.nowNanos() + HOUR_NANOS, UNAVAILABLE, /* listener= */ null);
        try (TestClient client = connect(version, hold, suspendFor(HOUR_NANOS))) {
            client.post("body");
            next(suspended).resume(request -> {
                events.add(Objects.requireNonNull(request.hold()).queue().name());
                return FilterResult.CONTINUE;
            });
            assertThat(next(events)).isEqualTo("held");
            assertThat(endpoint.accepted()).isZero();
            proxy.proxy().admit("held");
            assertThat(client.answer().body()).endsWith("body");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSuspensionEndsAtItsDeadline(TestClient.Version version) throws Exception {
        try (TestClient client = connect(version, suspendFor(/* nanos= */ 1), new Tracing("b"))) {
            assertThat(client.post("").answer().body()).contains("auth-timeout");
            next(suspended).resume(new Tracing("late"));
            assertThat(client.post("").answer().body()).contains("auth-timeout");
            assertThat(events).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSuspensionEndsWhenTheClientLeavesOrThePoolIsRemoved(TestClient.Version version) throws Exception {
        try (TestClient leaves = connect(version, new Tracing("a"), suspendFor(HOUR_NANOS));
                TestClient stays = version.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            leaves.post("");
            Resumer resumer = next(suspended);
            leaves.leave(TestClient.Leaving.RESET);
            assertThat(List.of(next(events), next(events))).containsExactly("a request", "a complete 0");
            resumer.resume(CONTINUE);

            stays.post("");
            next(suspended);
            proxy.serve(SnapshotBuilder.to(endpoint).pool("another"));
            assertThat(stays.answer().body()).contains("no-endpoint");
            assertThat(endpoint.accepted()).isZero();
        }
    }
}
