package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.policy.PeerRoutes;
import io.headgate.replica.protocol.PeerCodec;
import io.headgate.replica.protocol.PeerHandshake;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.SilentRelay;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("slow")
@Timeout(120)
class PeerNetworkTest {
    private static final NettyTransport NIO =
            new NettyTransport(NioIoHandler.newFactory(), NioServerSocketChannel.class, NioSocketChannel.class);

    /** Receiving this many reports takes longer than the detection of silence. */
    private static final int REPORTS_PAST_TIMEOUT = 70;

    @Test
    void onlyTheSilentConnectionIsReplaced() throws Exception {
        try (var one = new ReportingMember(1, NIO);
                var two = new ReportingMember(2, NIO);
                var three = new ReportingMember(3, NIO);
                var four = new ReportingMember(4, NIO)) {
            one.reach(2, two.relay.port());
            two.reach(1, one.relay.port());
            three.reach(4, four.relay.port());
            four.reach(3, three.relay.port());
            Await.until("a report", () -> two.reports.get() > 0);

            // The opposite direction keeps working, and the relay hides from the sender that the receiver closes.
            two.relay.relayOnlyNewConnections();

            Await.until("a new connection", () -> two.relay.accepted() > 1);
            int before = two.reports.get();
            Await.until("a report on the new connection", () -> two.reports.get() > before);
            Await.until("reports between the others", () -> four.reports.get() > REPORTS_PAST_TIMEOUT);
            assertThat(three.relay.accepted()).isEqualTo(1);
            assertThat(four.relay.accepted()).isEqualTo(1);
        }
    }

    @Test
    @Tag("exhaustive")
    void theReceiverClosesASilentConnection() throws Exception {
        try (var one = new ReportingMember(1, NIO);
                var silent = new Socket(one.address.getAddress(), one.address.getPort())) {
            ByteBuf frame = Unpooled.buffer();
            PeerCodec.encode(new PeerHandshake(1, 2, 1, 1), frame);
            PeerCodec.encode(new PeerMessage.Reachability(Set.of(), Set.of()), frame);
            silent.setSoTimeout(60_000);
            silent.getOutputStream().write(ByteBufUtil.getBytes(frame));

            assertThat(silent.getInputStream().read()).isEqualTo(-1);
            assertThat(one.reports).hasValue(1);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aCloneIsRejectedWhileTheOriginalIsConnected() throws Exception {
        try (var one = new ReportingMember(1, NIO);
                var two = new ReportingMember(2, NIO)) {
            one.reach(2, two.relay.port());
            two.reach(1, one.relay.port());
            Await.until("reports in both directions", () -> one.reports.get() > 0 && two.reports.get() > 0);

            try (var clone = new Socket(
                    one.address.getAddress(), one.address.getPort(), InetAddress.ofLiteral("127.0.0.2"), 0)) {
                ByteBuf frame = Unpooled.buffer();
                PeerCodec.encode(new PeerHandshake(1, 2, 1, 1), frame);
                clone.getOutputStream().write(ByteBufUtil.getBytes(frame));
                frame.clear();
                PeerCodec.encode(new PeerMessage.Reachability(Set.of(), Set.of()), frame);
                // It keeps reporting, so silence does not close it.
                Await.until("the rejection", () -> !canWrite(clone, ByteBufUtil.getBytes(frame)));
            }
            assertThat(one.relay.accepted()).isEqualTo(1);
        }
    }

    @Test
    void framesThatArriveWithARejectedHandshakeAreIgnored() throws Exception {
        try (var one = new ReportingMember(1, NIO);
                var peer = new Socket(one.address.getAddress(), one.address.getPort())) {
            ByteBuf frames = Unpooled.buffer();
            PeerCodec.encode(new PeerHandshake(/* cluster= */ 9, 2, 1, 1), frames);
            PeerCodec.encode(new PeerHandshake(1, 2, 1, 1), frames);
            PeerCodec.encode(new PeerMessage.Reachability(Set.of(), Set.of()), frames);
            peer.getOutputStream().write(ByteBufUtil.getBytes(frames));

            assertThat(peer.getInputStream().read()).isEqualTo(-1);
            // The event loop runs a task only after it has handled all three frames.
            one.loop.submit(() -> {}).get();
            assertThat(one.reports).hasValue(0);
        }
    }

    private static boolean canWrite(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** A peer that stops reading acknowledges no more data, like one behind a partition. */
    @Test
    @Tag("exhaustive")
    void aConnectionWhoseBacklogIsStuckIsReplaced() throws Exception {
        try (var peer = listenWithSmallBuffer();
                var one = new ReportingMember(1, NettyTransport.best())) {
            one.reach(2, peer.getLocalPort());
            one.flood(2);

            try (Socket silent = peer.accept();
                    Socket next = peer.accept()) {
                assertThat(next.getPort()).isNotEqualTo(silent.getPort());
                assertThat(next.getInputStream().readNBytes(1024)).hasSize(1024);
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void aConnectionWhoseBacklogDrainsIsKeptWithoutReports() throws Exception {
        try (var peer = listenWithSmallBuffer();
                var relay = new SilentRelay((InetSocketAddress) peer.getLocalSocketAddress());
                var one = new ReportingMember(1, NIO)) {
            one.reach(2, relay.port());
            one.flood(2);

            try (Socket slow = peer.accept()) {
                long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(9);
                // Polling limits the rate to less than the flood's.
                Await.until("the end of the transfer", () -> {
                    slow.getInputStream().skipNBytes(32 << 10);
                    return System.nanoTime() - endNanos > 0;
                });
                assertThat(relay.accepted()).isEqualTo(1);
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void aPeerThatIsTooBusyToReportKeepsItsConnections() throws Exception {
        try (var one = new ReportingMember(1, NIO);
                var two = new ReportingMember(2, NIO)) {
            two.isSaturated = true;
            one.reach(2, two.relay.port());
            two.reach(1, one.relay.port());

            Await.until("messages past the timeout", () -> one.reports.get() > REPORTS_PAST_TIMEOUT);

            assertThat(two.relay.accepted()).isEqualTo(1);
        }
    }

    private static ServerSocket listenWithSmallBuffer() throws IOException {
        var peer = new ServerSocket();
        peer.setReceiveBufferSize(64 << 10);
        peer.setSoTimeout(60_000);
        peer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return peer;
    }

    /** A network behind a relay that reports the peers that it hears, as {@link PeerTracker} does. */
    private static final class ReportingMember implements PeerNetwork.Receiver, AutoCloseable {
        final InetSocketAddress address = FreePorts.nextAddress();
        final SilentRelay relay = new SilentRelay(address);
        final AtomicInteger reports = new AtomicInteger();

        /** Whether other messages take the place of the reports. */
        volatile boolean isSaturated;

        private final EventLoopGroup group;
        private final EventLoop loop;
        private final PeerRoutes routes;
        private final PeerNetwork network;

        ReportingMember(long id, NettyTransport transport) throws Exception {
            group = new MultiThreadIoEventLoopGroup(1, transport.handler());
            loop = group.next();
            routes = new PeerRoutes(id, TimeUnit.MILLISECONDS.toNanos(500));
            network = new PeerNetwork(loop, transport, new PeerHandshake(1, id, 1, 0), () -> PeerTls.NONE, this);
            network.listen(address).sync();
            loop.scheduleWithFixedDelay(this::report, 0, 100, TimeUnit.MILLISECONDS);
        }

        void reach(long peer, int port) {
            loop.execute(() ->
                    network.connectPeer(peer, /* disk= */ 1, InetSocketAddress.createUnresolved("127.0.0.1", port)));
        }

        /** Sends several megabytes a second. */
        void flood(long peer) {
            var large = new PeerMessage.Reachability(
                    LongStream.rangeClosed(1, 60).boxed().collect(Collectors.toSet()), Set.of());
            loop.scheduleWithFixedDelay(
                    () -> {
                        for (int i = 0; i < 1_000; i++) {
                            network.send(peer, large);
                        }
                        network.flush();
                    },
                    0,
                    50,
                    TimeUnit.MILLISECONDS);
        }

        private void report() {
            var hears = new PeerMessage.Reachability(routes.heard(System.nanoTime()), Set.of());
            network.peerIds().forEach(peer -> network.send(peer, isSaturated ? new PeerMessage.Full() : hears));
            network.flush();
        }

        @Override
        public void receive(long from, PeerMessage message) {
            routes.heard(from, System.nanoTime());
            reports.incrementAndGet();
        }

        @Override
        public void tooOld(String why) {}

        @Override
        public void close() {
            loop.submit(network::close).syncUninterruptibly();
            group.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
            relay.close();
        }
    }
}
