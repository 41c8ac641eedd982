package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.disk.FileDisk;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerCodec;
import io.headgate.replica.protocol.PeerHandshake;
import io.headgate.store.MemberInfo;
import io.headgate.testkit.FreePorts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member whose cluster has moved without it to a format that its release does not support. */
final class LaterGreetingTest {
    private static final long CLUSTER = 7;

    private static MemberInfo member(long id, int port) {
        return new MemberInfo(id, "n" + id, List.of("http://127.0.0.1:" + port), List.of(), /* learner= */ false);
    }

    @Test
    void whoIsGreetedInAFormatThatItDoesNotKnowSaysSoAndEnds(@TempDir Path folder) throws Exception {
        NettyTransport sockets = NettyTransport.best();
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(/* nThreads= */ 1, sockets.handler());
        EventLoop loop = group.next();
        int port = FreePorts.next();
        var identity = new MemberIdentity(CLUSTER, member(1, port), List.of(member(2, FreePorts.next())), false);
        CompletableFuture<String> end = new CompletableFuture<>();
        FileDisk disk = FileDisk.open(folder.resolve("n1"), loop);
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (RunningMember _ = RunningMember.start(
                                loop,
                                sockets,
                                disk,
                                identity,
                                ClusterScenario.SETTINGS,
                                () -> PeerTls.NONE,
                                address,
                                end::complete)
                        .join();
                Socket other = new Socket(address.getAddress(), port)) {
            ByteBuf greeting = Unpooled.buffer();
            PeerCodec.encode(new PeerHandshake(CLUSTER, /* from= */ 2, /* disk= */ 5, /* to= */ 1, 9), greeting);
            greeting.readBytes(other.getOutputStream(), greeting.readableBytes());

            assertThat(end.get(1, TimeUnit.MINUTES))
                    .isEqualTo("the cluster has format 9, but this release supports formats up to "
                            + ClusterFormats.NEWEST + ". Start the member with a newer release of headgate.");
        } finally {
            loop.submit(disk::close).sync();
            group.shutdownGracefully(/* quietPeriod= */ 0, /* timeout= */ 5, TimeUnit.SECONDS);
        }
    }
}
