package io.headgate.proxy.http1;

import static io.headgate.proxy.testing.RunningProxy.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.EndpointLimits;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.upstream.Pool;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The proxy has to tell a client that has left from a half-close while the endpoint is silent. */
final class DepartedClientTest {
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
    private static final String STREAM = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n";
    private static final Duration HOUR = Duration.ofHours(1);

    private final CountDownLatch mayFinish = new CountDownLatch(1);

    private ScriptedEndpoint pausing(String start, String rest) throws IOException {
        return new ScriptedEndpoint((self, wire) -> {
            self.receive(wire);
            wire.send(start);
            mayFinish.await();
            wire.send(rest);
        });
    }

    private static SnapshotBuilder limited(ScriptedEndpoint endpoint, int requests) {
        return SnapshotBuilder.to(endpoint)
                .endpointLimits(new EndpointLimits(requests, requests, requests))
                .poolTimeouts(new Pool.Timeouts(HOUR, HOUR, HOUR));
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"AUTO, 1, false", "AUTO, 1, true", "AUTO, 100, false", "NIO, 1, false", "NIO, 1, true"})
    void aClientThatHasLeftFreesItsPlace(IoTransport transport, int limit, boolean hasHead) throws Exception {
        try (ScriptedEndpoint endpoint = pausing(hasHead ? STREAM : "", "");
                var proxy = new RunningProxy(1, transport)) {
            try (RawHttp1Connection client =
                    proxy.serve(limited(endpoint, limit)).connect().send(GET)) {
                endpoint.awaitRequest();
                if (hasHead) {
                    client.readHead();
                    // With unread data, closing would send a reset.
                    assertThat(client.read(7)).isEqualTo("2\r\nhi\r\n");
                }
            }
            await("the place", () -> proxy.endpointStats(endpoint).inFlight == 0);
            assertThat(proxy.proxy().stats().connectionErrors()).isZero();
        } finally {
            mayFinish.countDown();
        }
    }

    @Test
    void aHalfClosedClientGetsTheSameStatusLineAfterTheProbes() throws Exception {
        try (ScriptedEndpoint endpoint = pausing("", ScriptedEndpoint.ok("served"));
                var proxy = new RunningProxy(1);
                RawHttp1Connection client = proxy.serve(limited(endpoint, 1)).connect()) {
            client.send(GET).halfClose();
            assertThat(client.read(3)).isEqualTo("HTT");
            mayFinish.countDown();
            assertThat(client.readRest()).startsWith("P/1.1 200 OK\r\n").endsWith("\r\n\r\nserved");
        }
    }

    @Test
    void aHalfClosedClientGetsValidChunksAfterTheProbes() throws Exception {
        try (ScriptedEndpoint endpoint = pausing(STREAM, "3\r\nbye\r\n0\r\n\r\n");
                var proxy = new RunningProxy(1);
                RawHttp1Connection client =
                        proxy.serve(limited(endpoint, 1)).connect().send(GET)) {
            client.readHead();
            client.halfClose();
            assertThat(client.read(10)).isEqualTo("2\r\nhi\r\n000");
            mayFinish.countDown();
            assertThat(client.readRest()).isEqualTo("3\r\nbye\r\n0\r\n\r\n");
        }
    }

    @Test
    void noProbeIsSentWithinAChunk() throws Exception {
        try (ScriptedEndpoint endpoint = pausing(STREAM + "1", "0\r\n0123456789abcdef\r\n0\r\n\r\n");
                var proxy = new RunningProxy(1);
                RawHttp1Connection client =
                        proxy.serve(limited(endpoint, 1)).connect().send(GET);
                RawHttp1Connection other = proxy.connect()) {
            client.readHead();
            assertThat(client.read(8)).isEqualTo("2\r\nhi\r\n1");
            client.halfClose();
            // By this response, the worker has also handled the FIN.
            assertThat(other.send(GET).read().status()).isEqualTo(503);
            mayFinish.countDown();
            assertThat(client.readRest()).isEqualTo("0\r\n0123456789abcdef\r\n0\r\n\r\n");
        }
    }
}
