package io.headgate.proxy.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.memory.NodeMemory;
import io.headgate.testkit.Await;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests that a peer's FIN does not override backpressure with epoll. */
@EnabledOnOs(OS.LINUX)
final class HttpChannelOptionsTest {
    private static final int SENT_BYTES = 10_000;

    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, IoTransport.EPOLL.ioHandlerFactory());

    @AfterEach
    void stop() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void aPausedChannelLeavesDataInTheSocketAfterAFin() throws Exception {
        var paused = new Receiver();
        Channel channel = connectToClosingPeer(paused);
        Await.until("the first read", () -> paused.bytes.get() > 0);
        // The loop handles the events of the first connection before it reads from a later one.
        var later = new Receiver();
        connectToClosingPeer(later);
        Await.until("the later read", () -> later.bytes.get() > 0);
        assertThat(paused.bytes).hasValueLessThan(SENT_BYTES);
        assertThat(paused.hasEnded).isFalse();

        channel.config().setAutoRead(true);
        Await.until("the end of input", () -> paused.hasEnded);
        assertThat(paused.bytes).hasValue(SENT_BYTES);
    }

    private Channel connectToClosingPeer(Receiver receiver) throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel channel = new Bootstrap()
                    .group(group)
                    .channel(EpollSocketChannel.class)
                    .handler(receiver)
                    .connect(server.getLocalSocketAddress())
                    .sync()
                    .channel();
            try (Socket peer = server.accept()) {
                peer.getOutputStream().write(new byte[SENT_BYTES]);
            }
            return channel;
        }
    }

    /** Pauses after its first read. */
    private static final class Receiver extends SimpleChannelInboundHandler<ByteBuf> {
        final AtomicInteger bytes = new AtomicInteger();
        volatile boolean hasEnded;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            HttpChannelOptions.apply(context.channel(), new TransferBuffers(new NodeMemory(1 << 30)));
            HttpChannelOptions.deferEndOfInput(context.channel());
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf data) {
            if (bytes.getAndAdd(data.readableBytes()) == 0) {
                context.channel().config().setAutoRead(false);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                hasEnded = true;
            }
        }
    }
}
