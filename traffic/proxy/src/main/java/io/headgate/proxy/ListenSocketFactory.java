package io.headgate.proxy;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.handover.BindRetry;
import io.headgate.handover.InheritedSockets;
import io.headgate.proxy.http3.Http3Connection;
import io.headgate.proxy.io.AcceptBatch;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.l4.Layer4Listeners;
import io.headgate.proxy.l4.TcpAcceptor;
import io.headgate.proxy.l4.UdpSocketGroup;
import io.headgate.proxy.quic.QuicServer;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Listener;
import io.headgate.proxy.route.QuicListener;
import io.headgate.proxy.route.SocketFile;
import io.headgate.proxy.route.TcpListener;
import io.headgate.proxy.route.UdpListener;
import io.headgate.proxy.worker.ListenSocket;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.LinuxSocket;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.uring.IoUringChannelOption;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates the listening sockets of listeners, one or more per worker, by binding them or inheriting them from the
 * previous process. Confined to the thread that changes the configuration.
 */
final class ListenSocketFactory {
    private static final int ACCEPT_BACKLOG = 4096;
    private static final int QUIC_KEY_BYTES = 32;

    private final List<ProxyWorker> workers;
    /** By worker index. */
    private final List<Layer4Listeners> layer4;

    private final IoTransport transport;
    private final EventLoopGroup group;

    private final SocketFiles files = new SocketFiles();

    /** The previous process's sockets. An address is bound only if none of these matches it. */
    private InheritedSockets inherited = InheritedSockets.NONE;

    private @Nullable QuicServer quic;
    private byte @Nullable [] quicKey;

    /**
     * @param workers all workers of the proxy; the list is copied
     */
    ListenSocketFactory(
            List<ProxyWorker> workers, List<Layer4Listeners> layer4, IoTransport transport, EventLoopGroup group) {
        this.workers = List.copyOf(workers);
        this.layer4 = List.copyOf(layer4);
        this.transport = transport;
        this.group = group;
    }

    /** Offers the previous process's sockets to the listeners that are configured with their addresses. */
    void inherit(InheritedSockets sockets) {
        inherited = sockets;
    }

    SocketFiles files() {
        return files;
    }

    /** Returns null until a listener has had HTTP/3. */
    @Nullable
    QuicServer quic() {
        return quic;
    }

    byte[] quicKey() {
        if (quicKey == null) {
            quicKey = new byte[QUIC_KEY_BYTES];
            new SecureRandom().nextBytes(quicKey);
        }
        return quicKey.clone();
    }

    void useQuicKey(byte[] key) {
        if (key.length != QUIC_KEY_BYTES || quic != null) {
            throw new IllegalArgumentException(
                    "a key of " + key.length + " bytes (expected: " + QUIC_KEY_BYTES + ", before HTTP/3 is served)");
        }
        quicKey = key.clone();
    }

    private static InheritedSockets.Kind kind(Listener listener) {
        return listener.isUdp() ? InheritedSockets.Kind.UDP : InheritedSockets.Kind.TCP;
    }

    /**
     * Fails if another process uses the listener's port. The workers' own bind would not detect that: they set
     * {@code SO_REUSEPORT}, which also lets processes of the same user share the port.
     *
     * @param replaced the listeners that close when this one opens. It may take their ports, and the inherited ones
     */
    void requireFree(Listener listener, List<Listener> replaced) throws IOException {
        if (listener.socketFile() != null) {
            return;
        }
        List<InetAddress> own = new ArrayList<>(
                inherited.addresses(kind(listener), listener.bind().getPort()));
        replaced.stream().filter(listener::hasPortOf).forEach(other -> own.add(other.socketAddress()));
        InetAddress wanted = listener.socketAddress();
        if (isCovered(wanted, own)) {
            return;
        }
        try {
            // A probe of a wildcard would collide with Headgate's own sockets.
            boolean canProbe = own.isEmpty() || !wanted.isAnyLocalAddress();
            // A socket that the previous reload closed may still exist: NIO releases it at its next selection.
            BindRetry.patiently(() -> canProbe ? probe(listener) : searchKernelTable(listener, own))
                    .close();
        } catch (IOException e) {
            throw cannotBind(listener, listener.bind(), e);
        }
    }

    /** Like {@link #probe}, but opens nothing, and ignores the sockets on the addresses in {@code own}. */
    private static Closeable searchKernelTable(Listener listener, List<InetAddress> own) throws IOException {
        int port = listener.bind().getPort();
        for (InetAddress used : KernelSocketTable.addresses(kind(listener), port)) {
            if (Listener.covers(listener.socketAddress(), used) && !isCovered(used, own)) {
                throw new BindException(
                        "Address already in use on " + AddressText.of(new InetSocketAddress(used, port)));
            }
        }
        return () -> {};
    }

    private static boolean isCovered(InetAddress address, List<InetAddress> socketAddresses) {
        return socketAddresses.stream().anyMatch(socketAddress -> Listener.covers(socketAddress, address));
    }

    private static Closeable probe(Listener listener) throws IOException {
        if (!listener.isIpv4Only()) {
            return listener.isUdp() ? new DatagramSocket(listener.bind()) : probeTcp(listener.bind());
        }
        // Another socket may have the port on IPv6 addresses.
        if (listener.isUdp()) {
            DatagramChannel probe = DatagramChannel.open(StandardProtocolFamily.INET);
            try {
                return probe.bind(listener.bind());
            } catch (IOException e) {
                probe.close();
                throw e;
            }
        }
        return probeTcp(SocketChannel.open(StandardProtocolFamily.INET).socket(), listener.bind());
    }

    /** Binds a TCP address without listening: a client that connected to the probe would be reset when it closes. */
    static Closeable probeTcp(InetSocketAddress address) throws IOException {
        return probeTcp(new Socket(), address);
    }

    private static Closeable probeTcp(Socket probe, InetSocketAddress address) throws IOException {
        try {
            probe.setReuseAddress(true);
            probe.bind(address);
            return probe;
        } catch (IOException e) {
            probe.close();
            throw e;
        }
    }

    private static IOException cannotBind(Listener listener, InetSocketAddress address, Throwable cause) {
        return new IOException(
                "listeners." + listener.configuredName() + ".bind: "
                        + AddressText.of(address) + (listener instanceof QuicListener ? " (UDP, for HTTP/3): " : ": ")
                        + ErrorText.of(cause)
                        + ". Use an address of this machine and a free port.",
                cause);
    }

    /** A socket that waits to be opened on its worker's loop. */
    record Bound(ProxyWorker worker, String listener, ListenSocket socket) {}

    /** Counts and reports accept errors. Netty retries after a second, but would log each as an unhandled exception. */
    private static final class AcceptFailures extends ChannelInboundHandlerAdapter {
        private final ProxyWorker worker;

        AcceptFailures(ProxyWorker worker) {
            this.worker = worker;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            worker.connectionError(cause);
            worker.descriptors().reportShortage();
        }
    }

    /** A Netty server channel whose accepted connections go to {@link DownstreamChannelInitializer}. */
    private record HttpListenSocket(Channel channel) implements ListenSocket {
        @Override
        public InetSocketAddress localAddress() {
            return channel.localAddress() instanceof InetSocketAddress address ? address : SocketFile.ADDRESS;
        }

        @Override
        public void open() {
            channel.config().setAutoRead(true);
        }

        @Override
        public void close() {
            channel.close();
        }
    }

    /** The inherited sockets of one worker. There are several if the previous process had more workers. */
    private record ListenSocketGroup(List<ListenSocket> all) implements ListenSocket {
        @Override
        public InetSocketAddress localAddress() {
            return all.getFirst().localAddress();
        }

        @Override
        public void open() {
            all.forEach(ListenSocket::open);
        }

        @Override
        public void close() {
            all.forEach(ListenSocket::close);
        }

        @Override
        public void remove() {
            all.forEach(ListenSocket::remove);
        }
    }

    /** Binds the listener's sockets without accepting, because the workers have not adopted the listener yet. */
    void bind(Listener listener, List<Bound> bound) throws IOException {
        if (listener instanceof QuicListener quicListener) {
            bindQuic(quicListener, bound);
            return;
        }
        if (!(listener instanceof HttpListener) && !transport.servesLayer4()) {
            throw new IOException("listeners." + listener.name()
                    + ".protocol: tcp and udp listeners need Linux and the epoll transport, but the transport is "
                    + transport);
        }
        if (listener.isIpv4Only() && transport == IoTransport.IO_URING) {
            throw new IOException("listeners." + listener.name() + ".bind: the io_uring transport cannot listen on"
                    + " IPv4 only. Use another transport, or bind one IPv4 address.");
        }
        SocketFile file = listener.socketFile();
        if (file != null) {
            bind(listener, file, bound);
            return;
        }
        InetSocketAddress address = listener.bind();
        List<ProxyWorker> sharing = transport.sharesPorts() ? workers : workers.subList(0, 1);
        List<List<Integer>> descriptorsByWorker = InheritedSockets.share(takeInherited(listener), sharing.size());
        boolean hasClients = listener instanceof UdpListener
                && !descriptorsByWorker.getFirst().isEmpty();
        for (ProxyWorker worker : sharing) {
            List<Integer> workerDescriptors = descriptorsByWorker.get(worker.index());
            if (workerDescriptors.isEmpty() && hasClients) {
                // An additional socket would change the SO_REUSEPORT distribution and steer clients away from their
                // sessions.
                continue;
            }
            InetSocketAddress shared = address;
            ListenSocket socket;
            try {
                socket = workerDescriptors.isEmpty()
                        ? BindRetry.patiently(() -> bind(worker, listener, shared))
                        : adopt(worker, listener, workerDescriptors);
            } catch (IOException e) {
                throw cannotBind(listener, address, e);
            }
            bound.add(new Bound(worker, listener.name(), socket));
            // With port 0 every loop has to share the port that the first one got.
            address = socket.localAddress();
        }
    }

    private void bindQuic(QuicListener listener, List<Bound> bound) throws IOException {
        String prefix = "listeners." + listener.configuredName() + ".http3: ";
        if (!transport.servesLayer4()) {
            throw new IOException(
                    prefix + "HTTP/3 needs Linux and the epoll transport, but the transport is " + transport);
        }
        if (quic == null) {
            try {
                quic = Http3Connection.newServer(quicKey());
            } catch (IOException e) {
                throw new IOException(prefix + ErrorText.of(e), e);
            }
        }
        QuicServer server = quic;
        List<Integer> descriptors = takeInherited(listener);
        List<List<Integer>> descriptorsByWorker = InheritedSockets.share(descriptors, workers.size());
        InetSocketAddress address = listener.bind();
        for (ProxyWorker worker : workers) {
            var shared = new QuicListener(listener.configuredName(), address, listener.isIpv4Only());
            try {
                ListenSocket socket = server.bind(
                        worker,
                        shared,
                        descriptorsByWorker.get(worker.index()),
                        /* isPaused= */ !descriptors.isEmpty());
                bound.add(new Bound(worker, listener.name(), socket));
                address = socket.localAddress();
            } catch (IOException e) {
                throw cannotBind(listener, address, e);
            }
        }
    }

    /** Leaves out sockets of other addresses or IP versions than the listener's. New ones share the port with them. */
    private List<Integer> takeInherited(Listener listener) {
        if (!inherited.has(kind(listener), listener.bind())) {
            return List.of();
        }
        boolean isDualStack =
                !listener.isIpv4Only() && !(listener instanceof TcpListener) && LinuxSocket.isIPv6Preferred();
        boolean hasIpv6 = isDualStack || listener.bind().getAddress() instanceof Inet6Address;
        return inherited.take(kind(listener), listener.bind(), hasIpv6);
    }

    private void bind(Listener listener, SocketFile file, List<Bound> bound) throws IOException {
        String messagePrefix = "listeners." + listener.name() + ".bind: " + file.address() + ": ";
        if (transport != IoTransport.EPOLL) {
            throw new IOException(messagePrefix
                    + "a Unix socket needs Linux and the epoll transport, but the transport is " + transport);
        }
        try {
            for (ProxyWorker worker : workers) {
                int descriptor = files.duplicate(file, ACCEPT_BACKLOG, inherited);
                bound.add(new Bound(worker, listener.name(), adoptUnix(worker, listener, descriptor)));
            }
        } catch (IOException e) {
            throw new IOException(
                    messagePrefix + ErrorText.of(e) + ". Use a free path in a directory that Headgate can write to.",
                    e);
        }
    }

    private ListenSocket adoptUnix(ProxyWorker worker, Listener listener, int descriptor) throws IOException {
        if (listener instanceof HttpListener http) {
            return new HttpListenSocket(opened(
                    worker,
                    bootstrap(worker, http, () -> new EpollServerDomainSocketChannel(descriptor))
                            .register()));
        }
        return TcpAcceptor.adoptUnix(layer4(worker), listener.name(), descriptor);
    }

    private ListenSocket bind(ProxyWorker worker, Listener listener, InetSocketAddress address) throws IOException {
        return switch (listener) {
            case HttpListener http ->
                new HttpListenSocket(opened(
                        worker,
                        bootstrap(
                                        worker,
                                        http,
                                        http.isIpv4Only() ? transport.ipv4ServerChannels() : transport.serverChannels())
                                .bind(address)));
            case TcpListener tcp -> TcpAcceptor.bind(layer4(worker), tcp.name(), address, ACCEPT_BACKLOG);
            case UdpListener udp -> UdpSocketGroup.bind(layer4(worker), udp.name(), address, udp.isIpv4Only());
            case QuicListener _ ->
                throw new IllegalArgumentException(listener + " (expected: to be bound by bindQuic)");
        };
    }

    /** Wraps inherited sockets, which are already bound and listening. */
    private ListenSocket adopt(ProxyWorker worker, Listener listener, List<Integer> descriptors) throws IOException {
        List<ListenSocket> adopted = new ArrayList<>();
        switch (listener) {
            case HttpListener http -> {
                for (int descriptor : descriptors) {
                    adopted.add(new HttpListenSocket(opened(
                            worker,
                            bootstrap(worker, http, () -> new EpollServerSocketChannel(descriptor))
                                    .register())));
                }
            }
            case TcpListener tcp ->
                descriptors.forEach(
                        descriptor -> adopted.add(TcpAcceptor.adopt(layer4(worker), tcp.name(), descriptor)));
            case UdpListener udp -> adopted.add(UdpSocketGroup.adopt(layer4(worker), udp.name(), descriptors));
            case QuicListener _ ->
                throw new IllegalArgumentException(listener + " (expected: to be bound by bindQuic)");
        }
        return new ListenSocketGroup(List.copyOf(adopted));
    }

    private ServerBootstrap bootstrap(
            ProxyWorker worker, HttpListener listener, ChannelFactory<? extends ServerChannel> channels) {
        return withSocketOptions(transport, listener.socketFile() != null)
                .group(worker.loop(), transport.sharesPorts() ? worker.loop() : group)
                .channelFactory(channels)
                .childHandler(new DownstreamChannelInitializer(this::workerOf, this::layer4, listener.name()));
    }

    static ServerBootstrap withSocketOptions(IoTransport transport, boolean isUnixSocket) {
        ServerBootstrap bootstrap = new ServerBootstrap().option(ChannelOption.AUTO_READ, false);
        if (isUnixSocket) {
            // All workers share its queue, so batches would distribute a burst unevenly.
            return bootstrap;
        }
        bootstrap.option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG).option(ChannelOption.SO_REUSEADDR, true);
        switch (transport) {
            case EPOLL ->
                bootstrap
                        .option(EpollChannelOption.SO_REUSEPORT, true)
                        .option(ChannelOption.RECVBUF_ALLOCATOR, new AcceptBatch());
            case IO_URING -> bootstrap.option(IoUringChannelOption.SO_REUSEPORT, true);
            // Lets a reload bind the new socket of a port before it closes the old one.
            case NIO, AUTO -> {
                if (hasPortReuse()) {
                    bootstrap.option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
                }
            }
        }
        return bootstrap;
    }

    private static boolean hasPortReuse() {
        try (var socket = new Socket()) {
            return socket.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT);
        } catch (IOException _) {
            return false;
        }
    }

    private static Channel opened(ProxyWorker worker, ChannelFuture future) throws IOException {
        if (!future.awaitUninterruptibly().isSuccess()) {
            throw new IOException(ErrorText.of(future.cause()), future.cause());
        }
        future.channel().pipeline().addLast(new AcceptFailures(worker));
        return future.channel();
    }

    private Layer4Listeners layer4(ProxyWorker worker) {
        return layer4.get(worker.index());
    }

    private ProxyWorker workerOf(EventLoop loop) {
        for (ProxyWorker worker : workers) {
            if (worker.loop().equals(loop)) {
                return worker;
            }
        }
        throw new IllegalStateException("not a worker's loop: " + loop);
    }
}
