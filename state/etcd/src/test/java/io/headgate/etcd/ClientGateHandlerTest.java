package io.headgate.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClientGateHandlerTest {
    private static final ClientGate ECHO = new ClientGate() {
        @Override
        public boolean admits(X509Certificate certificate) {
            return true;
        }

        @Override
        public CompletableFuture<byte[]> respond(
                InetAddress client, @Nullable X509Certificate certificate, byte[] request) {
            return CompletableFuture.completedFuture(request);
        }
    };

    /** Returns a connection of a client without a certificate. */
    private static EmbeddedChannel connection() throws NoSuchAlgorithmException {
        var tls = new SslHandler(SSLContext.getDefault().createSSLEngine());
        return new EmbeddedChannel(new ClientGateHandler(ECHO, tls)) {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
            }
        };
    }

    @Test
    void aRequestInPiecesGetsOneResponse() throws Exception {
        EmbeddedChannel channel = connection();
        channel.writeInbound(Unpooled.copyInt(ClientGate.MAGIC));
        channel.writeInbound(Unpooled.copyInt(4));
        channel.writeInbound(Unpooled.copyInt(42, ClientGate.MAGIC, 0));
        assertThat(channel.outboundMessages()).containsExactly(Unpooled.copyInt(4), Unpooled.copyInt(42));
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void anOversizedRequestOrAnotherProtocolEndsTheConnection() throws Exception {
        for (ByteBuf start : List.of(
                Unpooled.copyInt(ClientGate.MAGIC, ClientGate.MAX_REQUEST_BYTES + 1),
                Unpooled.copyInt(ClientGate.MAGIC, -1),
                Unpooled.copiedBuffer("GET / HTTP/1.1", US_ASCII))) {
            EmbeddedChannel channel = connection();
            assertThat(channel.writeInbound(start)).isFalse();
            assertThat(channel.isOpen()).isFalse();
            assertThat(channel.outboundMessages()).isEmpty();
        }
    }
}
