package io.headgate.proxy.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.http.RequestMethod;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.QueueTurn;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestClient;
import io.headgate.proxy.upstream.Pool;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that a filter rejects or holds, for clients of either version of HTTP. */
class HeldRequestsTest {
    private static final RequestQueue QUEUE = new RequestQueue("door", /* requests= */ 2, /* bodyBytes= */ 1 << 20);
    private static final long HOUR_NANOS = 3_600_000_000_000L;
    private static final LocalResponse TOO_LATE =
            LocalResponse.error(503, "held-too-long").with("Retry-After", "7");

    /** How a request has ended, as its filter is told. */
    private record Ended(int status, long endpointNanos) {}

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    private final BlockingQueue<Ended> ends = new LinkedBlockingQueue<>();
    private final BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();

    private ExchangeListener recordingEnd(Runnable then) {
        return new ExchangeListener() {
            @Override
            public void onComplete(int status, long endpointNanos) {
                ends.add(new Ended(status, endpointNanos));
                then.run();
            }
        };
    }

    /** Holds every request until it is let go on, or for so long. */
    private HttpFilter holdFor(long nanos, @Nullable LocalResponse refusal) {
        return request -> {
            long nowNanos = request.nowNanos();
            arrivals.add(nowNanos);
            return new FilterResult.Hold(QUEUE, nowNanos + nanos, refusal, recordingEnd(() -> {}));
        };
    }

    private HttpFilter hold() {
        return holdFor(HOUR_NANOS, TOO_LATE);
    }

    private TestClient connect(TestClient.Version version) throws Exception {
        return version.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
    }

    /** Waits until the next request has passed the filter and is held, for which a task must run on its loop. */
    private long awaitArrival() throws InterruptedException {
        long arrivalNanos = await(arrivals);
        var _ = proxy.listenerStats();
        return arrivalNanos;
    }

    private static <T> T await(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(20, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("nothing within 20 s");
        }
        return next;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Pass and refuse.

    @ParameterizedTest
    @EnumSource
    void whoPassesIsDecidedByTheHeadAndTheRefusedGetItsFields(TestClient.Version version) throws Exception {
        LocalResponse refusal =
                LocalResponse.error(429, "limit").with("Retry-After", "3").with("RateLimit", "\"api\";r=0;t=3");
        HttpFilter whoHasAKey = request -> {
            boolean isLocal = request.clientAddress()[0] == 127;
            boolean isForMe = SnapshotBuilder.POOL.equals(request.poolName())
                    && request.head().method() == RequestMethod.POST;
            return isLocal && isForMe && RequestHeaderLookup.find(request.head(), "x-key") >= 0
                    ? new FilterResult.Continue(recordingEnd(() -> {}))
                    : new FilterResult.Respond(refusal);
        };
        try (ScriptedEndpoint endpoint =
                        ScriptedEndpoint.answering(request -> ScriptedEndpoint.ok("got " + request.body()));
                TestClient client = connectTo(version, endpoint, whoHasAKey)) {
            TestClient.Answer refused = client.post("no", "x-lock: 1").answer();
            assertThat(refused.status()).isEqualTo(429);
            assertThat(refused.field("retry-after")).isEqualTo("3");
            assertThat(refused.field("ratelimit")).isEqualTo("\"api\";r=0;t=3");
            assertThat(refused.body()).isEqualTo("429 Too Many Requests: limit\n");
        }
        try (ScriptedEndpoint endpoint =
                        ScriptedEndpoint.answering(request -> ScriptedEndpoint.ok("got " + request.body()));
                TestClient client = connectTo(version, endpoint, whoHasAKey)) {
            assertThat(client.post("yes", "x-key: 1").answer().body()).isEqualTo("got yes");
            assertThat(endpoint.requests()).hasSize(1);
            assertThat(await(ends).status()).isEqualTo(200);
        }
        assertThat(ends).isEmpty();
    }

    private TestClient connectTo(TestClient.Version version, ScriptedEndpoint endpoint, HttpFilter filter)
            throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint).filters(filter));
        return connect(version);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Held requests.

    @ParameterizedTest
    @EnumSource
    void releasedRequestsGoToTheNewestPoolOfThatName(TestClient.Version version) throws Exception {
        try (ScriptedEndpoint old = ScriptedEndpoint.saying("old");
                ScriptedEndpoint newest = ScriptedEndpoint.answering(request -> ScriptedEndpoint.ok(request.body()));
                TestClient first = connectTo(version, old, hold());
                TestClient second = connect(version)) {
            first.post("first");
            awaitArrival();
            second.post("second");
            awaitArrival();
            proxy.serve(SnapshotBuilder.to(newest).filters(hold()));
            proxy.proxy().admit(QUEUE.name());
            assertThat(first.answer().body()).isEqualTo("first");

            assertThat(second.answer().body()).isEqualTo("second");
            assertThat(old.accepted()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void whoIsHeldGets503AsSoonAsTheirPoolIsGone(TestClient.Version version) throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("served");
                TestClient client = connectTo(version, endpoint, hold())) {
            client.post("held");
            awaitArrival();
            proxy.serve(SnapshotBuilder.to(endpoint).pool("another"));
            TestClient.Answer answer = client.answer();
            assertThat(answer.status()).isEqualTo(503);
            assertThat(answer.body()).contains("no-endpoint");
            assertThat(await(ends)).isEqualTo(new Ended(503, 0));
        }
    }

    /** Chunk framing may pass as it came only to endpoints that understand it. */
    @ParameterizedTest
    @EnumSource
    @EnabledOnOs(OS.LINUX)
    void anUploadArrivesWholeThoughThePoolSpeaksAnotherProtocolByThen(TestClient.Version version) throws Exception {
        String upload = "0123456789abcdef".repeat(4_000);
        try (Http2Endpoint http2 = Http2Endpoint.clearText();
                ScriptedEndpoint http1 = ScriptedEndpoint.saying("old");
                TestClient client = connectTo(version, http1, hold())) {
            client.postUnsized(upload);
            awaitArrival();
            proxy.serve(new SnapshotBuilder()
                    .endpoint(http2.address(), /* draining= */ false)
                    .protocol(Pool.Protocol.HTTP2)
                    .filters(hold()));
            proxy.proxy().admit(QUEUE.name());
            TestClient.Answer answer = client.answer();
            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.body().equals(upload)).as("the same comes back").isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void whoIsHeldInVainGetsTheRefusal(TestClient.Version version) throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("served");
                TestClient client = connectTo(version, endpoint, holdFor(/* nanos= */ 1, TOO_LATE))) {
            TestClient.Answer answer = client.post("held").answer();
            assertThat(answer.status()).isEqualTo(503);
            assertThat(answer.field("retry-after")).isEqualTo("7");
            assertThat(endpoint.accepted()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void theTimeHeldIsNeitherTheConnectionsNorTheEndpoints(TestClient.Version version) throws Exception {
        long heldNanos = 300_000_000;
        Pool.Timeouts shorter =
                new Pool.Timeouts(Duration.ofNanos(heldNanos / 3), Duration.ofMinutes(1), Duration.ofMinutes(1));
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("delayed")) {
            proxy.serve(SnapshotBuilder.to(endpoint)
                    .poolTimeouts(shorter)
                    .filters(holdFor(heldNanos, /* refusal= */ null)));
            try (TestClient client = connect(version)) {
                assertThat(client.post("").answer().body()).isEqualTo("delayed");
                long tookNanos = System.nanoTime() - awaitArrival();
                Ended end = await(ends);
                assertThat(end.status()).isEqualTo(200);
                assertThat(end.endpointNanos()).isBetween(1L, tookNanos - heldNanos);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theTimeHeldCountsTowardsTheTimeoutOfTheWhole(TestClient.Version version) throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("served")) {
            proxy.serve(
                    SnapshotBuilder.to(endpoint).timeout(Duration.ofMillis(100)).filters(hold()));
            try (TestClient client = connect(version)) {
                assertThat(client.post("held").answer().status()).isEqualTo(504);
                assertThat(await(ends)).isEqualTo(new Ended(504, 0));
                proxy.proxy().admit(QUEUE.name());
                assertThat(endpoint.accepted()).isZero();
            }
        }
    }

    /** Lets one request at a time go on. */
    private HttpFilter oneAtATime(AtomicBoolean isFree) {
        return request -> {
            long nowNanos = request.nowNanos();
            arrivals.add(nowNanos);
            QueueTurn turn = new QueueTurn() {
                @Override
                public int rank() {
                    return 0;
                }

                @Override
                public Answer poll(long now) {
                    return isFree.compareAndSet(true, false) ? Answer.GO : Answer.ALL_WAIT;
                }
            };
            return new FilterResult.Hold(
                    QUEUE, nowNanos + HOUR_NANOS, TOO_LATE, recordingEnd(() -> isFree.set(true)), turn);
        };
    }

    /** The first turn comes by itself, since nobody is there who could end. */
    @ParameterizedTest
    @EnumSource
    void whoWaitsForOthersGoesOnWhenTheyAreOver(TestClient.Version version) throws Exception {
        var isFree = new AtomicBoolean();
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.answering(request -> ScriptedEndpoint.ok(request.body()));
                TestClient first = connectTo(version, endpoint, oneAtATime(isFree));
                TestClient second = connect(version)) {
            first.post("first");
            awaitArrival();
            second.post("second");
            awaitArrival();
            assertThat(endpoint.accepted()).isZero();
            isFree.set(true);
            assertThat(first.answer().body()).isEqualTo("first");
            assertThat(second.answer().body()).isEqualTo("second");
            assertThat(List.of(await(ends).status(), await(ends).status())).isEqualTo(List.of(200, 200));
        }
    }

    @ParameterizedTest
    @CsvSource({"7, 7", "'Sun, 06 Nov 1994 08:49:37 GMT', 0", "soon, 0", "'', 0", "99999999999999999999, 86400"})
    void anEndpointSaysForHowLongItWantsFewerRequests(String value, long seconds) throws Exception {
        BlockingQueue<Long> rests = new LinkedBlockingQueue<>();
        HttpFilter filter = request -> new FilterResult.Continue(new ExchangeListener() {
            @Override
            public void onComplete(int status, long endpointNanos) {
                ends.add(new Ended(status, endpointNanos));
            }

            @Override
            public void onRetryAfter(int status, long delayNanos) {
                rests.add(delayNanos / 1_000_000_000L);
            }
        });
        String busy = "HTTP/1.1 503 Busy\r\nRetry-After: " + value + "\r\nContent-Length: 0\r\n\r\n";
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.answering(_ -> busy);
                TestClient client = connectTo(TestClient.Version.HTTP1, endpoint, filter)) {
            assertThat(client.post("").answer().status()).isEqualTo(503);
            assertThat(await(ends).status()).isEqualTo(503);
            assertThat(List.copyOf(rests)).isEqualTo(seconds == 0 ? List.of() : List.of(seconds));
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Clients that leave.

    @ParameterizedTest
    @EnumSource
    void whoLeavesMakesRoomAndIsNotLetGoOn(TestClient.Version version) throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.answering(request -> ScriptedEndpoint.ok(request.body()));
                TestClient stays = connectTo(version, endpoint, hold())) {
            for (TestClient.Leaving how : TestClient.Leaving.values()) {
                for (String content : List.of("", "left", "x".repeat(50_000))) {
                    try (TestClient leaves = connect(version)) {
                        leaves.post(content);
                        awaitArrival();
                        leaves.leave(how);
                        assertThat(await(ends))
                                .as("%s, %s", how, content.length())
                                .isEqualTo(new Ended(0, 0));
                    }
                }
            }
            stays.post("stays");
            awaitArrival();
            proxy.proxy().admit(QUEUE.name());
            assertThat(stays.answer().body()).isEqualTo("stays");
            assertThat(endpoint.requests()).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 50_000})
    void whoLeavesInTheMiddleOfAnUploadIsNotLetGoOn(int sentBytes) throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("served")) {
            proxy.serve(SnapshotBuilder.to(endpoint).filters(hold()));
            try (RawHttp1Connection client = proxy.connect()) {
                client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000\r\n\r\n" + "x".repeat(sentBytes));
                awaitArrival();
            }
            assertThat(await(ends)).isEqualTo(new Ended(0, 0));
            proxy.proxy().admit(QUEUE.name());
            assertThat(endpoint.accepted()).isZero();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Bounds.

    @ParameterizedTest
    @EnumSource
    void whoFindsTheQueueFullGets503(TestClient.Version version) throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("served");
                TestClient first = connectTo(version, endpoint, hold());
                TestClient second = connect(version);
                TestClient third = connect(version)) {
            first.post("");
            awaitArrival();
            second.post("");
            awaitArrival();
            assertThat(third.post("").answer().status()).isEqualTo(503);
            proxy.proxy().admit(QUEUE.name());
            assertThat(first.answer().status()).isEqualTo(200);
            assertThat(second.answer().status()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @EnumSource
    void contentThatDoesNotFitGets503(TestClient.Version version) throws Exception {
        RequestQueue small = new RequestQueue("small", /* requests= */ 10, /* bodyBytes= */ 8);
        HttpFilter filter = request -> {
            long nowNanos = request.nowNanos();
            arrivals.add(nowNanos);
            return new FilterResult.Hold(small, nowNanos + HOUR_NANOS, TOO_LATE, /* listener= */ null);
        };
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.answering(request -> ScriptedEndpoint.ok(request.body()));
                TestClient tooMuch = connectTo(version, endpoint, filter);
                TestClient enough = connect(version)) {
            TestClient.Answer refused = tooMuch.post("123456789").answer();
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.body()).contains("overloaded");
            awaitArrival();
            enough.post("12345678");
            awaitArrival();
            proxy.proxy().admit(small.name());
            assertThat(enough.answer().body()).isEqualTo("12345678");
        }
    }
}
