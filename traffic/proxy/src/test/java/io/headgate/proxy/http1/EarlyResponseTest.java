package io.headgate.proxy.http1;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestCertificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests responses that are sent before the upload is complete, to clients that read only after writing everything. */
class EarlyResponseTest {
    private static final TestCertificate LOCAL = TestCertificate.of("localhost", "127.0.0.1");
    private static final Duration LONG = Duration.ofMinutes(1);
    /** More than the buffers of both sides hold. */
    private static final int LARGE = 24 << 20;

    private static final String REFUSAL = "HTTP/1.1 413 Content Too Large\r\ncontent-length: 3\r\n\r\nbig";

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    private static RawHttp1Connection.Message upload(RawHttp1Connection client, String path) throws IOException {
        return upload(client, path, LARGE);
    }

    private static RawHttp1Connection.Message upload(RawHttp1Connection client, String path, int length)
            throws IOException {
        client.send("POST " + path + " HTTP/1.1\r\nHost: a\r\nContent-Length: " + length + "\r\n\r\n");
        byte[] part = new byte[1 << 16];
        for (int sent = 0; sent < length; sent += part.length) {
            client.send(part, 0, part.length);
        }
        return client.read();
    }

    @Test
    void theAnswerOfAnEndpointThatReadsOnArrives() throws Exception {
        try (ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
                    self.receiveHead(wire);
                    wire.send(REFUSAL);
                    wire.readRest();
                });
                RawHttp1Connection client =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            assertThat(upload(client, "/").body()).isEqualTo("big");
            assertThat(client.ended()).isTrue();
        }
    }

    @Test
    void theAnswerOfAnEndpointThatHangsUpArrives() throws Exception {
        try (ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
            self.receiveHead(wire);
            wire.send(REFUSAL);
        })) {
            proxy.serve(SnapshotBuilder.to(endpoint));
            for (int i = 0; i < 10; i++) {
                try (RawHttp1Connection client = proxy.connect()) {
                    assertThat(upload(client, "/").status()).isEqualTo(413);
                }
            }
        }
    }

    @Test
    void anAnswerOfOurOwnArrives() throws Exception {
        try (RawHttp1Connection client = proxy.serve(new SnapshotBuilder()).connect()) {
            assertThat(upload(client, "/").status()).isEqualTo(503);
        }
        try (RawHttp1Connection client = proxy.connect()) {
            assertThat(upload(client, "no-path").status()).isEqualTo(400);
        }
    }

    @Test
    void anAnswerArrivesThroughTls() throws Exception {
        proxy.serve(new SnapshotBuilder().tls(LOCAL.server()));
        InetSocketAddress address = proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
        for (String version : new String[] {"TLSv1.2", "TLSv1.3"}) {
            try (Socket socket = TestCertificate.trusting(LOCAL)
                            .getSocketFactory()
                            .createSocket(address.getAddress(), address.getPort());
                    RawHttp1Connection client = new RawHttp1Connection(socket)) {
                ((javax.net.ssl.SSLSocket) socket).setEnabledProtocols(new String[] {version});
                // Encrypting LARGE can take longer than the proxy lingers. A small buffer needs less to overflow.
                socket.setSendBufferSize(1 << 14);
                assertThat(upload(client, "/", 1 << 20).status()).isEqualTo(503);
            }
        }
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.SECONDS)
    void aClientThatTricklesOnAfterItsAnswerIsCutOff() throws Exception {
        proxy.serve(new SnapshotBuilder().listenerTimeouts(LONG, LONG, Duration.ofMillis(200)));
        try (RawHttp1Connection client = proxy.connect()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000000\r\n\r\n");
            assertThat(client.read().status()).isEqualTo(503);
            while (proxy.listenerStats().open() > 0) {
                try {
                    client.send("x");
                } catch (IOException _) {
                    return;
                }
            }
        }
    }

    @Test
    void aClientThatFallsSilentAfterItsAnswerIsCutOff() throws Exception {
        proxy.serve(new SnapshotBuilder().listenerTimeouts(LONG, LONG, Duration.ofMillis(200)));
        try (RawHttp1Connection client = proxy.connect()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000000\r\n\r\n");
            assertThat(client.read().status()).isEqualTo(503);
            RunningProxy.await(
                    "the connection to close", () -> proxy.listenerStats().open() == 0);
        }
    }
}
