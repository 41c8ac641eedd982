package io.headgate.proxy.http3;

import static io.headgate.proxy.testing.Http3Fixture.https;
import static io.headgate.proxy.testing.Http3Fixture.quicAddress;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.RawHttp3Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.StreamClient;
import io.headgate.proxy.upstream.Pool;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** A proxy with one worker and an HTTP/2 endpoint, for tests that send raw HTTP/3. */
abstract class Http3TestBase {
    static final Duration LONG = Duration.ofMinutes(1);
    static final Duration SHORT = Duration.ofMillis(100);

    /** A timeout that also covers the handshake, which a busy machine must complete within it. */
    static final Duration HEAD_TIMEOUT = Duration.ofSeconds(2);

    static final int SETTINGS = 4;
    static final int MAX_PUSH_ID = 0xd;
    static final int RESERVED = 0x21;
    static final int UNKNOWN = 0x42;
    static final int FLOOD_ROUNDS = 20_000;

    final Http2Endpoint endpoint = Http2Endpoint.clearText();
    final RunningProxy proxy = new RunningProxy(1);
    final SnapshotBuilder configuration = https(endpoint.address()).protocol(Pool.Protocol.HTTP2);
    private final List<RawHttp3Connection> clients = new ArrayList<>();

    Http3TestBase() throws IOException {}

    @AfterEach
    void stop() {
        clients.forEach(RawHttp3Connection::close);
        proxy.close();
        endpoint.close();
    }

    RawHttp3Connection connect() throws IOException {
        return connect(new RawHttp3Connection.Options());
    }

    RawHttp3Connection connect(RawHttp3Connection.Options options) throws IOException {
        clients.add(options.connect(quicAddress(proxy.serve(configuration))));
        return clients.getLast();
    }

    static byte[] repeated(int times, byte[]... frames) {
        var out = new ByteArrayOutputStream();
        for (int i = 0; i < times; i++) {
            List.of(frames).forEach(out::writeBytes);
        }
        return out.toByteArray();
    }

    static void respond(Channel held) {
        held.writeAndFlush(
                new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().status("204"), /* endStream= */ true));
    }

    static void assertServes(StreamClient client) {
        assertThat(client.get("/status/204").awaitComplete().status()).isEqualTo(204);
    }

    void assertFailsWith(RawHttp3Connection client, Http3ErrorCode code) {
        assertThat(client.awaitClose()).isEqualTo(code.code());
        assertThat(proxy.listenerStats().http3Failures).isEqualTo(1);
    }

    long forwarded() {
        return proxy.proxy()
                .stats()
                .endpoint(SnapshotBuilder.POOL, SnapshotBuilder.idOf(endpoint.address()))
                .requests();
    }
}
