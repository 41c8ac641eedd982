package io.headgate.proxy.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class AcceptBatchTest {
    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, IoTransport.EPOLL.ioHandlerFactory());
    private final BlockingQueue<Integer> batches = new LinkedBlockingQueue<>();

    @AfterEach
    void stop() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void aBurstOfClientsIsAcceptedInBoundedBatches() throws Exception {
        Channel listener = new ServerBootstrap()
                .group(group)
                .channelFactory(IoTransport.EPOLL.serverChannels())
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.RECVBUF_ALLOCATOR, new AcceptBatch())
                .handler(new BatchCounter())
                .childHandler(new ChannelInboundHandlerAdapter())
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        int port = ((InetSocketAddress) listener.localAddress()).getPort();
        for (int i = 0; i < 2 * AcceptBatch.CONNECTIONS + 3; i++) {
            new Socket(InetAddress.getLoopbackAddress(), port).close();
        }

        listener.config().setAutoRead(true);

        assertThat(List.of(batches.take(), batches.take(), batches.take()))
                .containsExactly(AcceptBatch.CONNECTIONS, AcceptBatch.CONNECTIONS, 3);
    }

    private final class BatchCounter extends ChannelInboundHandlerAdapter {
        private int accepted;

        @Override
        public void channelRead(ChannelHandlerContext context, Object connection) {
            ((Channel) connection).unsafe().closeForcibly();
            accepted++;
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            batches.add(accepted);
            accepted = 0;
        }
    }
}
