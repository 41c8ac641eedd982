package io.headgate.proxy.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.stats.TlsRejection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.ReferenceCounted;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

/** Tests the lifetime of managed contexts, and the limits of handshakes that wait for a certificate. */
final class ManagedCertificatesTest {
    private static final String NAME = "shop.example.com";
    private static final long TIMEOUT_MILLIS = 10_000;

    private final ManagedCertificates managed = new ManagedCertificates();
    private final List<TlsRejection> failures = new ArrayList<>();

    @Test
    void aReplacedContextIsFreedWithItsLastConnection() throws Exception {
        assumeTrue(OpenSsl.isAvailable());
        CertifiedKey key = CertificateIssuer.selfSigned(NAME, List.of(NAME), Instant.now(), Duration.ofDays(1));
        managed.put(NAME, () -> key);
        ServerCertificate first = Objects.requireNonNull(managed.find(NAME)).certificate();
        TlsParameters parameters = TlsParameters.ALPN_CHALLENGE;
        var context = (ReferenceCounted) first.retainContext(parameters, /* clientAuth= */ null, /* tickets= */ null);
        context.release();
        SslHandler connection =
                first.newHandler(ByteBufAllocator.DEFAULT, parameters, /* clientAuth= */ null, /* tickets= */ null);

        managed.put(NAME, () -> key);
        assertThat(context.refCnt()).isEqualTo(1);
        ReferenceCountUtil.release(connection.engine());
        assertThat(context.refCnt()).isZero();

        // A handshake may have selected the certificate just before its renewal.
        ReferenceCountUtil.release(
                first.newHandler(ByteBufAllocator.DEFAULT, parameters, /* clientAuth= */ null, /* tickets= */ null)
                        .engine());
    }

    @Test
    void onlyValidDnsNamesAreRequested() {
        managed.onDemand(_ -> new CompletableFuture<>());

        assertThat(managed.request("xn--bcher-kva.example.xn--p1ai")).isNotNull();
        for (String name :
                List.of("*.example.com", "192.0.2.1", "::1", "a..com", "a/b.com", "a.".repeat(130) + "com")) {
            assertThat(managed.request(name)).as(name).isNull();
        }
    }

    @Test
    void theWaitOutlastsTheHandshakeTimeoutButIsBounded() throws Exception {
        EmbeddedChannel channel = waitingHandshake();

        advance(channel, 3 * TIMEOUT_MILLIS - 1);
        assertThat(failures).isEmpty();
        advance(channel, 1);

        assertEnded(TlsRejection.UNRECOGNIZED_NAME);
    }

    @Test
    void aClientThatLeavesStopsWaiting() throws Exception {
        waitingHandshake().pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);

        assertEnded(TlsRejection.OTHER);
    }

    @Test
    void aWaitingClientCannotFillTheMemory() throws Exception {
        waitingHandshake().writeInbound(Unpooled.wrappedBuffer(new byte[65 * 1024]));

        assertEnded(TlsRejection.OTHER);
    }

    @Test
    void aHandshakeBeyondTheLimitDoesNotWait() throws Exception {
        managed.waitingRoom().acquire(ManagedCertificates.MAX_WAITING_HANDSHAKES);

        assertThat(waitingHandshake().isOpen()).isFalse();
        assertThat(failures).containsExactly(TlsRejection.ON_DEMAND_OVERLOADED);
    }

    @Test
    void aSilentClientTimesOut() throws Exception {
        advance(connection(), TIMEOUT_MILLIS);

        assertEnded(TlsRejection.TIMEOUT);
    }

    private void assertEnded(TlsRejection reason) {
        assertThat(failures).containsExactly(reason);
        assertThat(managed.waitingRoom().availablePermits()).isEqualTo(ManagedCertificates.MAX_WAITING_HANDSHAKES);
    }

    private static void advance(EmbeddedChannel channel, long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }

    private EmbeddedChannel waitingHandshake() throws Exception {
        managed.onDemand(_ -> new CompletableFuture<>());
        EmbeddedChannel channel = connection();
        channel.writeInbound(clientHello());
        return channel;
    }

    private EmbeddedChannel connection() throws Exception {
        var planner = new HandshakePlanner(
                ServerTls.of(List.of(), ServerTls.MinVersion.TLS_1_2, /* http2= */ true, /* before= */ null),
                () -> ServerNameTable.EMPTY,
                _ -> new HostTls(/* hasIssuer= */ true, /* clientAuth= */ null),
                managed,
                /* tickets= */ null,
                InetAddress.getLoopbackAddress());
        var channel = new EmbeddedChannel();
        channel.freezeTime();
        channel.pipeline().addLast(new ClientHelloHandler(planner, TIMEOUT_MILLIS), new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                if (event instanceof SslHandshakeCompletionEvent handshake) {
                    failures.add(HandshakeFailures.reasonOf(handshake.cause()));
                    context.close();
                }
            }
        });
        return channel;
    }

    private static ByteBuf clientHello() throws Exception {
        SSLEngine client = SSLContext.getDefault().createSSLEngine(NAME, 443);
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        return Unpooled.wrappedBuffer(hello.flip());
    }
}
