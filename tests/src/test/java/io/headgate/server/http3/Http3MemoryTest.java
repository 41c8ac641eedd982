package io.headgate.server.http3;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Await;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a node frees the native memory of QUIC connections, however they end. Its heap is fixed and touched in
 * advance, so resident memory grows only by native allocations.
 */
@Tag("system-proxy")
@Tag("exhaustive")
class Http3MemoryTest {
    private static final int CONNECTIONS = Integer.getInteger("headgate.connections", 100_000);
    private static final int PARTS = 5;
    private static final int CLIENTS = 16;

    /** A leak of 200 bytes for each connection exceeds it. */
    private static final long MAX_GROWTH_KIB = 15 << 10;

    private enum Ending {
        /** The client closes the connection after a response. */
        CLOSED,
        /** It closes the connection while its request is incomplete. */
        INTERRUPTED,
        /** It goes silent after its ClientHello. */
        ABANDONED,
        /** The node rejects its application protocol. */
        REJECTED;

        static Ending of(int serial) {
            return switch (serial % 20) {
                case 0 -> INTERRUPTED;
                case 1 -> ABANDONED;
                case 2 -> REJECTED;
                default -> CLOSED;
            };
        }
    }

    private final Http3Node node;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final QuicSslContext http3 = context("h3");
    private final QuicSslContext otherProtocol = context("other");

    Http3MemoryTest(@TempDir Path directory) throws IOException {
        node = new Http3Node(directory);
    }

    private static QuicSslContext context(String protocol) {
        return QuicSslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .applicationProtocols(protocol)
                .build();
    }

    @AfterEach
    void stop() {
        node.close();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void residentMemoryStaysFlat() throws Exception {
        node.configure("5s", "hosts: { \"*\": { routes: [{ respond: { body: ok } }] } }");
        node.start("-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch");
        List<Long> residentKib = new ArrayList<>();
        for (int part = 1; part <= PARTS; part++) {
            connectMany(CONNECTIONS / PARTS);
            Await.until(
                    Await.LIMIT.multipliedBy(4),
                    () -> "the end of all connections",
                    () -> node.metric("headgate_listener_connections") == 0);
            residentKib.add(residentKib());
            System.out.println(part * CONNECTIONS / PARTS + " connections: " + residentKib.getLast() + " KiB resident");
        }

        assertThat(node.metric("headgate_listener_connections_accepted_total")).isGreaterThanOrEqualTo(CONNECTIONS);
        assertThat(node.metric("headgate_listener_tls_failures_total")).isGreaterThanOrEqualTo(CONNECTIONS / 10);
        assertThat(residentKib.getLast() - residentKib.getFirst())
                .as("the growth of %s", residentKib)
                .isLessThan(MAX_GROWTH_KIB);
        assertThat(node.process().said()).doesNotContain("Exception");
    }

    /** Returns the anonymous memory, in RAM or swapped out. The kernel can drop the pages of files at any time. */
    private long residentKib() throws IOException {
        return Files.readAllLines(Path.of("/proc/" + node.process().now().pid() + "/status")).stream()
                .filter(line -> line.startsWith("RssAnon:") || line.startsWith("VmSwap:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    private void connectMany(int count) throws Exception {
        var next = new AtomicInteger();
        Callable<Boolean> client = () -> {
            for (int serial = next.getAndIncrement(); serial < count; serial = next.getAndIncrement()) {
                connect(Ending.of(serial));
            }
            return true;
        };
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var done : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
                done.get();
            }
        }
    }

    private void connect(Ending ending) throws Exception {
        Channel socket = new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .handler(Http3.newQuicClientCodecBuilder()
                        .sslContext(ending == Ending.REJECTED ? otherProtocol : http3)
                        .initialMaxData(1 << 20)
                        .initialMaxStreamDataBidirectionalLocal(1 << 20)
                        .build())
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        try {
            var silenced = new CompletableFuture<Boolean>();
            if (ending == Ending.ABANDONED) {
                socket.pipeline().addFirst(new Silencer(silenced));
            }
            Future<QuicChannel> connected = QuicChannel.newBootstrap(socket)
                    .handler(new Http3ClientConnectionHandler())
                    .remoteAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port))
                    .connect();
            switch (ending) {
                case ABANDONED -> await(silenced);
                case REJECTED -> assertThat(connected.await().isSuccess()).isFalse();
                case CLOSED, INTERRUPTED -> request(await(connected), ending == Ending.CLOSED);
            }
        } finally {
            socket.close().sync();
        }
    }

    private static <T> T await(java.util.concurrent.Future<T> future) throws Exception {
        return future.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void request(QuicChannel connection, boolean isComplete) throws Exception {
        var status = new CompletableFuture<String>();
        QuicStreamChannel stream = await(Http3.newRequestStream(connection, new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object frame) {
                if (frame instanceof Http3HeadersFrame head) {
                    status.complete(String.valueOf(head.headers().status()));
                }
                ReferenceCountUtil.release(frame);
            }
        }));
        var head = new DefaultHttp3HeadersFrame();
        head.headers().method("POST").scheme("https").authority(Http3Node.HOST).path("/");
        stream.writeAndFlush(head);
        if (isComplete) {
            stream.shutdownOutput();
        }
        assertThat(await(status)).isEqualTo("200");
        await(connection.close());
    }

    /** Drops the node's first reply that is not a Retry packet, and all packets after it. */
    private static final class Silencer extends ChannelDuplexHandler {
        private static final int RETRY = 0xf0;

        private static final int DESTINATION_LENGTH_AT = 5;

        private final CompletableFuture<Boolean> silenced;

        /** The client's last packet. The node also still sends to earlier clients that had the same port. */
        private ByteBuf sent = Unpooled.EMPTY_BUFFER;

        Silencer(CompletableFuture<Boolean> silenced) {
            this.silenced = silenced;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object packet) {
            ByteBuf reply = ((DatagramPacket) packet).content();
            if ((reply.getByte(0) & RETRY) == RETRY) {
                context.fireChannelRead(packet);
                return;
            }
            if (isForThisClient(reply)) {
                silenced.complete(true);
            }
            ReferenceCountUtil.release(packet);
        }

        private boolean isForThisClient(ByteBuf reply) {
            boolean hasLongHeader = reply.getByte(0) < 0;
            if (!hasLongHeader) {
                return false;
            }
            ByteBuf destination = reply.slice(DESTINATION_LENGTH_AT + 1, reply.getByte(DESTINATION_LENGTH_AT));
            return ByteBufUtil.indexOf(destination, sent) >= 0;
        }

        @Override
        public void write(ChannelHandlerContext context, Object packet, ChannelPromise promise) {
            if (silenced.isDone()) {
                ReferenceCountUtil.release(packet);
                promise.trySuccess();
            } else {
                sent = Unpooled.copiedBuffer(((DatagramPacket) packet).content());
                context.write(packet, promise);
            }
        }
    }
}
