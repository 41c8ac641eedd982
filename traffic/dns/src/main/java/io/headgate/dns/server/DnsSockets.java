package io.headgate.dns.server;

import io.headgate.handover.BindRetry;
import io.headgate.handover.InheritedSockets;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.IoEventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Binds the DNS server's UDP and TCP sockets, or inherits them from the previous process. Confined to the control
 * thread.
 */
final class DnsSockets {
    /** Asked of the kernel, which gives what it may: queries that wait while the loop is held up. */
    private static final int UDP_RECEIVE_OCTETS = 4 << 20;

    private static final WriteBufferWaterMark UDP_PENDING = new WriteBufferWaterMark(256 << 10, 512 << 10);

    /** A resolver's queries are small. */
    private static final int TCP_RECEIVE_OCTETS = 64 << 10;

    /** A hundred answers in one call; there may be ten thousand connections whose clients do not read. */
    private static final WriteBufferWaterMark TCP_PENDING = new WriteBufferWaterMark(8 << 10, 16 << 10);

    private static final int ACCEPT_BACKLOG = 1_024;

    /** Ports that are tried where any will do. */
    private static final int MOST_PORTS = 20;

    private final List<DnsUdpWorker> udpWorkers;
    private final DnsTcpWorker tcpWorker;
    private final boolean sharesPorts;

    /** Used before an address is bound. */
    private InheritedSockets handedOver = InheritedSockets.NONE;

    /** One worker's socket and what it counts. The socket is of a loop, the counters are confined to it. */
    record Bound(EventLoop loop, BoundSocket socket, DnsListenerStats stats) {}

    /** A socket that nothing is read from before it is told to. */
    interface BoundSocket {
        InetSocketAddress localAddress();

        void read();

        void close();
    }

    private record ChannelSocket(Channel channel) implements BoundSocket {
        @Override
        public InetSocketAddress localAddress() {
            return (InetSocketAddress) channel.localAddress();
        }

        @Override
        public void read() {
            channel.config().setAutoRead(true);
        }

        @Override
        public void close() {
            channel.close().syncUninterruptibly();
        }
    }

    private record BatchSocket(IoEventLoop loop, BatchedUdpSocket socket) implements BoundSocket {
        @Override
        public InetSocketAddress localAddress() {
            return socket.localAddress();
        }

        @Override
        public void read() {
            DnsServer.run(loop, socket::read);
        }

        @Override
        public void close() {
            DnsServer.run(loop, socket::close);
        }
    }

    /** The sockets of one address. */
    record Listening(InetSocketAddress local, List<Bound> sockets) {
        void close() {
            sockets.forEach(each -> each.socket().close());
        }
    }

    /**
     * Opens nothing yet.
     *
     * @param sharesPorts whether each worker may have a socket on the same address; otherwise the first one has them
     *     all
     */
    DnsSockets(List<DnsUdpWorker> udpWorkers, DnsTcpWorker tcpWorker, boolean sharesPorts) {
        this.udpWorkers = List.copyOf(udpWorkers);
        this.tcpWorker = tcpWorker;
        this.sharesPorts = sharesPorts;
    }

    /** Takes these over where their address is to be served. */
    void succeed(InheritedSockets sockets) {
        handedOver = sockets;
    }

    /**
     * Opens the sockets of an address. Nothing is read from them yet.
     *
     * @throws IOException if the address cannot be had
     */
    Listening open(InetSocketAddress address) throws IOException {
        if (handedOver.has(InheritedSockets.Kind.TCP, address)) {
            return adopt(address);
        }
        return BindRetry.patiently(() -> {
            requireFree(address);
            return bind(address);
        });
    }

    /**
     * Workers share a port among themselves, and the kernel would let another process of the same user share it, too.
     */
    private static void requireFree(InetSocketAddress address) throws IOException {
        try (var udp = new DatagramSocket(null);
                var tcp = new ServerSocket()) {
            udp.setReuseAddress(false);
            udp.bind(address);
            tcp.setReuseAddress(true);
            tcp.bind(address);
        } catch (IOException e) {
            throw cannotBind(address, e);
        }
    }

    private static IOException cannotBind(InetSocketAddress address, Throwable cause) {
        return new IOException(
                "cannot bind " + NetUtil.toSocketAddressString(address) + ": " + cause.getMessage()
                        + ". Use an address of this machine and a port that is free for both UDP and TCP.",
                cause);
    }

    /**
     * Binds but does not read yet. A port that is free for UDP may be taken for TCP: then, if any will do, another one
     * is tried.
     */
    private Listening bind(InetSocketAddress address) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return bindOnce(address);
            } catch (IOException e) {
                if (address.getPort() != 0 || attempt == MOST_PORTS) {
                    throw e;
                }
            }
        }
    }

    private Listening bindOnce(InetSocketAddress address) throws IOException {
        var sockets = new ArrayList<Bound>();
        InetSocketAddress local = address;
        try {
            for (DnsUdpWorker worker : sharesPorts ? udpWorkers : udpWorkers.subList(0, 1)) {
                var stats = new DnsListenerStats();
                sockets.add(new Bound(worker.loop(), udp(worker, stats, local), stats));
                // With port 0 the others have to share the port that the first one got.
                local = sockets.getLast().socket().localAddress();
            }
            var stats = new DnsListenerStats();
            sockets.add(new Bound(
                    tcpWorker.loop(),
                    new ChannelSocket(
                            await(tcp(stats, NioServerSocketChannel::new).bind(local), local)),
                    stats));
        } catch (IOException e) {
            new Listening(local, sockets).close();
            throw e;
        }
        return new Listening(local, List.copyOf(sockets));
    }

    /** Takes over the sockets of an address. Workers for which there is none bind one of their own. */
    private Listening adopt(InetSocketAddress address) throws IOException {
        var sockets = new ArrayList<Bound>();
        List<List<Integer>> datagrams =
                InheritedSockets.share(handedOver.take(InheritedSockets.Kind.UDP, address), udpWorkers.size());
        try {
            for (int i = 0; i < udpWorkers.size(); i++) {
                DnsUdpWorker worker = udpWorkers.get(i);
                for (int descriptor : datagrams.get(i)) {
                    var stats = new DnsListenerStats();
                    sockets.add(new Bound(
                            worker.loop(),
                            new BatchSocket(worker.loop(), BatchedUdpSocket.adopt(worker, stats, descriptor)),
                            stats));
                }
                if (datagrams.get(i).isEmpty()) {
                    var stats = new DnsListenerStats();
                    sockets.add(new Bound(worker.loop(), udp(worker, stats, address), stats));
                }
            }
            for (int descriptor : handedOver.take(InheritedSockets.Kind.TCP, address)) {
                var stats = new DnsListenerStats();
                var channel = new NioServerSocketChannel(InheritedSockets.channel(descriptor));
                sockets.add(new Bound(
                        tcpWorker.loop(),
                        new ChannelSocket(await(tcp(stats, () -> channel).register(), address)),
                        stats));
            }
        } catch (IOException e) {
            new Listening(address, sockets).close();
            throw e;
        }
        return new Listening(address, List.copyOf(sockets));
    }

    private BoundSocket udp(DnsUdpWorker worker, DnsListenerStats stats, InetSocketAddress address) throws IOException {
        if (!sharesPorts) {
            return new ChannelSocket(await(datagrams(worker, stats).bind(address), address));
        }
        try {
            return new BatchSocket(worker.loop(), BatchedUdpSocket.bind(worker, stats, address, UDP_RECEIVE_OCTETS));
        } catch (IOException e) {
            throw cannotBind(address, e);
        }
    }

    private static Bootstrap datagrams(DnsUdpWorker worker, DnsListenerStats stats) {
        return new Bootstrap()
                .group(worker.loop())
                .channel(NioDatagramChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.SO_RCVBUF, UDP_RECEIVE_OCTETS)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, UDP_PENDING)
                .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(DnsUdpWorker.MAX_QUERY_OCTETS))
                .handler(worker.new Handler(stats));
    }

    private ServerBootstrap tcp(DnsListenerStats stats, ChannelFactory<NioServerSocketChannel> channels) {
        return new ServerBootstrap()
                .group(tcpWorker.loop())
                .channelFactory(channels)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_RCVBUF, TCP_RECEIVE_OCTETS)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, TCP_PENDING)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(DnsTcpConnection.READ_OCTETS).maxMessagesPerRead(1))
                .childHandler(tcpWorker.initializer(stats));
    }

    private static Channel await(ChannelFuture bound, InetSocketAddress address) throws IOException {
        if (!bound.awaitUninterruptibly().isSuccess()) {
            throw cannotBind(address, bound.cause());
        }
        return bound.channel();
    }
}
