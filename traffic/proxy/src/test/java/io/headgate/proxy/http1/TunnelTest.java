package io.headgate.proxy.http1;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the tunnel after a 101 response: bytes flow both ways, and each direction closes independently. */
class TunnelTest {
    private static final String UPGRADE = "GET /chat HTTP/1.1\r\nHost: a\r\n"
            + "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: k\r\n\r\n";
    private static final String SWITCHING =
            "HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n";
    /** More than all buffers on the way hold. */
    private static final int LARGE_BYTES = 16 << 20;

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    @Test
    void bytesPassBothWaysAndWhatCameWithTheHeadsIsNotLost() throws Exception {
        try (ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
                    self.receiveHead(wire);
                    wire.send(SWITCHING + "first from the endpoint");
                    wire.send(wire.read("ping".length()).replace("ping", "pong"));
                    wire.readRest();
                });
                RawHttp1Connection client =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            client.send(UPGRADE);
            assertThat(client.readHead())
                    .startsWith("HTTP/1.1 101 ")
                    .contains("connection: upgrade")
                    .contains("upgrade: websocket");
            assertThat(client.read(23)).isEqualTo("first from the endpoint");
            client.send("ping");
            assertThat(client.read(4)).isEqualTo("pong");
            assertThat(endpoint.requests().getFirst().head())
                    .contains("connection: upgrade", "upgrade: websocket", "Sec-WebSocket-Key: k");
        }
    }

    @Test
    void aRoutesTimeoutEndsATunnelWithoutAFailureOfTheEndpoint() throws Exception {
        try (ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
            self.receiveHead(wire);
            wire.send(SWITCHING).readRest();
        })) {
            // On a busy machine the timeout may come before the 101, and that is a failure.
            boolean upgraded = false;
            for (long millis = 200; !upgraded; millis *= 2) {
                proxy.serve(SnapshotBuilder.to(endpoint).timeout(Duration.ofMillis(millis)));
                long failures = proxy.endpointStats(endpoint).failures();
                try (RawHttp1Connection client = proxy.connect()) {
                    upgraded = client.send(UPGRADE).readHead().startsWith("HTTP/1.1 101 ");
                    assertThat(!upgraded || client.ended()).isTrue();
                }
                assertThat(proxy.endpointStats(endpoint).failures() - failures).isEqualTo(upgraded ? 0 : 1);
            }
        }
    }

    @Test
    void bytesThatAHastyClientSendsBeforeThe101ReachTheEndpoint() throws Exception {
        CountDownLatch sent = new CountDownLatch(1);
        try (ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
                    self.receiveHead(wire);
                    sent.await();
                    wire.send(SWITCHING);
                    wire.send(wire.read("hasty".length()));
                });
                RawHttp1Connection client =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            client.send(UPGRADE + "hasty");
            endpoint.awaitRequest();
            sent.countDown();
            assertThat(client.readHead()).startsWith("HTTP/1.1 101 ");
            assertThat(client.read(5)).isEqualTo("hasty");
        }
    }

    /** Docker's exec and attach have this form. Chunks of a held request are decoded and encoded again. */
    @ParameterizedTest
    @CsvSource({
        "length, after, direct",
        "length, before, direct",
        "chunked, after, direct",
        "chunked, before, direct",
        "chunked, before, held"
    })
    void anUpgradeWithABodyBecomesATunnelAfterTheBody(String framing, String switches, String admission)
            throws Exception {
        boolean isEarly = switches.equals("before");
        FilterResult hold = new FilterResult.Hold(
                new RequestQueue("held", 1, 1024), System.nanoTime(), /* rejection= */ null, /* listener= */ null);
        try (ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
            String head = self.receiveHead(wire);
            String switching = SWITCHING.replace("websocket", "tcp");
            wire.send(isEarly ? switching : "");
            String body = wire.readBody(head);
            wire.send(isEarly ? "" : switching);
            wire.send(body + " then " + wire.readRest());
        })) {
            SnapshotBuilder configuration = SnapshotBuilder.to(endpoint);
            proxy.serve(admission.equals("held") ? configuration.filters(_ -> hold) : configuration);
            try (RawHttp1Connection client = proxy.connect()) {
                boolean isChunked = framing.equals("chunked");
                client.send("POST /exec/1/start HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n"
                        + (isChunked ? "Transfer-Encoding: chunked\r\n\r\n4\r\nbo" : "Content-Length: 4\r\n\r\nbo"));
                assertThat(endpoint.awaitRequest().head()).contains("connection: upgrade", "upgrade: tcp");
                String head = isEarly ? client.readHead() : "";
                client.send((isChunked ? "dy\r\n0\r\n\r\n" : "dy") + "input");
                assertThat(isEarly ? head : client.readHead()).startsWith("HTTP/1.1 101 ");
                client.halfClose();
                assertThat(client.readRest()).isEqualTo("body then input");
            }
        }
    }

    @Test
    void bytesAfterTheBodyOfADeclinedUpgradeAreParsedAsTheNextRequest() throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.echoingHeads();
                RawHttp1Connection client =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            client.send(
                    "POST / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: 1\r\n\r\nx"
                            + "GET /next HTTP/1.1\r\nHost: a\r\n\r\n");
            assertThat(client.read().body()).startsWith("POST / ");
            assertThat(client.read().body()).startsWith("GET /next ").contains("x-forwarded-for: ");
        }
    }

    @Test
    void aClientThatHasEndedItsSideStillGetsAllThatTheEndpointSends() throws Exception {
        byte[] block = new byte[64 * 1024];
        try (ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
                    self.receiveHead(wire);
                    wire.send(SWITCHING);
                    self.arrived(wire.readRest());
                    for (int sent = 0; sent < LARGE_BYTES; sent += block.length) {
                        wire.send(block, 0, block.length);
                    }
                });
                RawHttp1Connection client =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            client.send(UPGRADE);
            client.readHead();
            client.send("last words").halfClose();
            endpoint.awaitRequest();
            assertThat(endpoint.awaitRequest().body()).isEqualTo("last words");
            assertThat(client.readRest().length()).isEqualTo(LARGE_BYTES);
        }
    }

    @Test
    void anEndpointThatHasEndedItsSideStillGetsAllThatTheClientSends() throws Exception {
        byte[] block = new byte[64 * 1024];
        try (ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
                    self.receiveHead(wire);
                    wire.send(SWITCHING + "bye").halfClose();
                    self.arrived(Integer.toString(wire.readRest().length()));
                });
                RawHttp1Connection client =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            client.send(UPGRADE);
            client.readHead();
            assertThat(client.readRest()).isEqualTo("bye");
            for (int sent = 0; sent < LARGE_BYTES; sent += block.length) {
                client.send(block, 0, block.length);
            }
            client.halfClose();
            endpoint.awaitRequest();
            assertThat(endpoint.awaitRequest().body()).isEqualTo(Integer.toString(LARGE_BYTES));
        }
        RunningProxy.await(
                "the client's connection to end", () -> proxy.listenerStats().open() == 0);
    }

    @Test
    void anEndpointThatCutsATunnelCutsTheClient() throws Exception {
        try (ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
                    self.receiveHead(wire);
                    wire.send(SWITCHING);
                    wire.read(4);
                    wire.reset();
                });
                RawHttp1Connection client =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            client.send(UPGRADE);
            client.readHead();
            client.send("ping");
            assertThat(client.ended()).isTrue();
        }
    }

    @Test
    void aTunnelToAnEndpointThatHasGoneEndsWhenTheClientSpeaks() throws Exception {
        try (ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
                    self.receive(wire);
                    wire.send(SWITCHING);
                });
                RawHttp1Connection client =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            client.send(UPGRADE).readHead();
            assertThat(client.ended()).isTrue();
            RunningProxy.await("the tunnel to end", () -> {
                try {
                    client.send("x");
                    return proxy.listenerStats().open() == 0;
                } catch (IOException _) {
                    return true;
                }
            });
        }
    }

    @Test
    void a101ThatNobodyAskedForIsABadResponse() throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.answering(_ -> SWITCHING)) {
            proxy.serve(SnapshotBuilder.to(endpoint));
            assertThat(proxy.get("/").status()).isEqualTo(502);
        }
    }

    @Test
    void anEndpointThatDeclinesAnUpgradeAnswersAsUsual() throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("no");
                RawHttp1Connection client =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            for (int i = 0; i < 2; i++) {
                assertThat(client.send(UPGRADE).read().body()).isEqualTo("no");
            }
        }
    }
}
