package io.headgate.proxy.exchange;

import static io.headgate.proxy.testing.ScriptedEndpoint.ok;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.EndpointLimits;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.Resumer;
import io.headgate.proxy.filter.Subrequest;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestClient;
import io.headgate.proxy.upstream.Pool;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a filter that sends a subrequest, and responds with its result. */
final class SubrequestTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int MAX_BODY_BYTES = 8;
    private static final String CHUNKED = "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n";

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    /** Responds with the status and body, or with the reason of the failure. Discards the body of a 202. */
    private static final class Echo implements Subrequest.Handler {
        private final Resumer resumer;
        private int status;

        Echo(Resumer resumer) {
            this.resumer = resumer;
        }

        @Override
        public boolean onHead(ResponseHead head) {
            status = head.status();
            return status != 202;
        }

        @Override
        public void onComplete(byte[] body) {
            respond(status + " " + new String(body, ISO_8859_1));
        }

        @Override
        public void onFailure(String reason) {
            respond(reason);
        }

        private void respond(String text) {
            resumer.resume(
                    _ -> new FilterResult.Respond(LocalResponse.fixed(200, "text/plain", text.getBytes(ISO_8859_1))));
        }
    }

    private static HttpFilter asking(String pool, String path, Duration timeout) {
        return request -> {
            var head = new ByteSink(0);
            head.put("GET " + path + " HTTP/1.1\r\nhost: a\r\n\r\n");
            request.subrequest(new Subrequest(
                    pool,
                    RequestMethod.GET,
                    head,
                    HeaderEdits.NONE,
                    timeout.toNanos(),
                    MAX_BODY_BYTES,
                    new Echo(request.resumer())));
            return new FilterResult.Suspend(
                    new RequestQueue("subrequests", 1, 1024),
                    request.nowNanos() + LONG.toNanos(),
                    LocalResponse.error(503, "queue-full"),
                    /* listener= */ null);
        };
    }

    private void serve(SnapshotBuilder pool) throws IOException {
        proxy.serve(pool.filters(asking(SnapshotBuilder.POOL, "/check", LONG)));
    }

    /** Below the connection limit, a client on another worker would get a new connection. */
    private void serveOverOneConnection(ScriptedEndpoint service) throws IOException {
        serve(SnapshotBuilder.to(service).endpointLimits(new EndpointLimits(/* connections= */ 1, 1000, 1000)));
    }

    private String result() throws IOException {
        return proxy.get("/").body();
    }

    private TestClient connect(TestClient.Version version) throws IOException {
        return version.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
    }

    @ParameterizedTest
    @EnumSource(TestClient.Version.class)
    void subrequestsShareAKeptConnection(TestClient.Version version) throws IOException {
        try (var service = ScriptedEndpoint.saying("yes")) {
            serveOverOneConnection(service);
            for (int i = 0; i < 3; i++) {
                try (TestClient client = connect(version)) {
                    assertThat(client.post("").answer().body()).isEqualTo("200 yes");
                }
            }
            assertThat(service.accepted()).isEqualTo(1);
            assertThat(proxy.endpointStats(service).inFlight).isZero();
        }
    }

    @Test
    void connectionCredentialsDoNotAuthenticateOtherClients() throws IOException {
        try (var service = ScriptedEndpoint.saying("yes")) {
            serve(SnapshotBuilder.to(service));
            try (TestClient client = connect(TestClient.Version.HTTP1)) {
                client.post("", "Authorization: NTLM abc").answer();
                assertThat(result()).isEqualTo("200 yes");
                assertThat(service.accepted()).isEqualTo(2);
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anHttp2PoolWorks() throws IOException {
        try (var service = Http2Endpoint.clearText()) {
            proxy.serve(SnapshotBuilder.to()
                    .endpoint(service.address(), /* draining= */ false)
                    .protocol(Pool.Protocol.HTTP2)
                    .filters(asking(SnapshotBuilder.POOL, "/status/401", LONG)));
            assertThat(result()).isEqualTo("401 ");
        }
    }

    @Test
    void aClosedConnectionIsRetriedOnce() throws IOException {
        var served = new AtomicInteger();
        try (var service = new ScriptedEndpoint((self, wire) -> {
            self.receive(wire);
            if (served.incrementAndGet() <= 2) {
                wire.send(ok("yes"));
                self.receive(wire);
            }
        })) {
            serveOverOneConnection(service);
            assertThat(result()).isEqualTo("200 yes");
            assertThat(result()).isEqualTo("200 yes");
            assertThat(result()).isEqualTo("reset");
            assertThat(service.requests()).hasSize(5);
        }
    }

    @Test
    void aRefusedConnectionIsRetriedAtAnotherEndpoint() throws IOException {
        try (var service = ScriptedEndpoint.saying("yes")) {
            serve(SnapshotBuilder.to(service).endpoint(FreePorts.nextAddress(), /* draining= */ false));
            for (int i = 0; i < 4; i++) {
                assertThat(result()).isEqualTo("200 yes");
            }
        }
    }

    @Test
    void aTruncatedResponseFailsWithoutARetry() throws IOException {
        try (var service = new ScriptedEndpoint((self, wire) -> {
            self.receive(wire);
            wire.send(CHUNKED + "1\r\na\r\n");
        })) {
            serve(SnapshotBuilder.to(service));
            assertThat(result()).isEqualTo("reset");
            assertThat(service.requests()).hasSize(1);
        }
    }

    @Test
    void onlyAWantedBodyIsLimited() throws IOException {
        String[][] cases = {
            {"HTTP/1.1 103 Early Hints\r\n\r\n" + ok("12345678"), "200 12345678"},
            {ok("123456789"), "response-too-large"},
            {CHUNKED + "4\r\n1234\r\n4\r\n5678\r\n0\r\n\r\n", "200 12345678"},
            {CHUNKED + "4\r\n1234\r\n5\r\n56789\r\n0\r\n\r\n", "response-too-large"},
            {"HTTP/1.1 202 Accepted\r\ncontent-length: 9\r\n\r\n123456789", "202 "},
        };
        var next = new AtomicInteger();
        try (var service = ScriptedEndpoint.answering(_ -> cases[next.getAndIncrement()][0])) {
            serve(SnapshotBuilder.to(service));
            for (String[] expected : cases) {
                assertThat(result()).as(expected[0]).isEqualTo(expected[1]);
            }
            assertThat(proxy.endpointStats(service).inFlight).isZero();
        }
    }

    @Test
    void aSilentEndpointTimesOut() throws IOException {
        try (var service = ScriptedEndpoint.answering(_ -> "")) {
            proxy.serve(SnapshotBuilder.to(service).filters(asking(SnapshotBuilder.POOL, "/", Duration.ofMillis(100))));
            // On a busy machine the time may be over before the connection is made.
            assertThat(result()).isIn("response-timeout", "connect-failure");
        }
    }

    @Test
    void anUnknownPoolFails() throws IOException {
        try (var service = ScriptedEndpoint.saying("yes")) {
            proxy.serve(SnapshotBuilder.to(service).filters(asking("removed", "/", LONG)));
            assertThat(result()).isEqualTo("no-endpoint");
        }
    }

    @ParameterizedTest
    @EnumSource(TestClient.Version.class)
    void aSubrequestLastsOnlyAsLongAsItsSuspension(TestClient.Version version) throws Exception {
        try (var service = new ScriptedEndpoint((self, wire) -> {
            self.receive(wire);
            self.arrived("closed: " + wire.ended());
        })) {
            serve(SnapshotBuilder.to(service));
            try (TestClient client = connect(version)) {
                client.post("");
                service.awaitRequest();
                assertThat(result()).contains("queue-full");

                client.leave(TestClient.Leaving.RESET);

                assertThat(service.awaitRequest().body()).isEqualTo("closed: true");
                assertThat(service.accepted()).isEqualTo(1);
            }
        }
    }
}
