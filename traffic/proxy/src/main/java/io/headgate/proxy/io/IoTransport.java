package io.headgate.proxy.io;

import io.headgate.base.ErrorText;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringDatagramChannel;
import io.netty.channel.uring.IoUringDomainSocketChannel;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerDomainSocketChannel;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.util.internal.PlatformDependent;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/** The Netty I/O transport of the event loops: epoll, io_uring or NIO. */
public enum IoTransport {
    /**
     * Epoll where it is available. On Linux 6.18, io_uring is level with it for small HTTP/1.1 requests, cheaper for
     * small TLS and HTTP/2 requests, and more expensive for large bodies and new connections.
     */
    AUTO,
    EPOLL,
    IO_URING,
    NIO;

    /** The upper bound on the size of a UDP datagram. */
    public static final int MAX_DATAGRAM_BYTES = 65_535;

    /** Held while creating event loops or loading TLS: some Netty classes cannot be initialized concurrently. */
    public static final Object INIT_LOCK = new Object();

    /** Returns the limit on the direct memory from which all transports allocate their buffers. */
    public static long maxDirectBytes() {
        synchronized (INIT_LOCK) {
            return PlatformDependent.maxDirectMemory();
        }
    }

    /** Returns the transport that {@link #AUTO} selects on this machine; any other transport returns itself. */
    public IoTransport resolve() {
        if (this != AUTO) {
            return this;
        }
        return Epoll.isAvailable() ? EPOLL : NIO;
    }

    /** Returns the reason why this transport is unavailable, or the empty string if it is available. */
    public String unavailability() {
        Throwable cause = switch (this) {
            case AUTO, NIO -> null;
            case EPOLL -> Epoll.unavailabilityCause();
            case IO_URING -> IoUring.unavailabilityCause();
        };
        return cause == null ? "" : String.valueOf(cause.getMessage());
    }

    /** Returns a warning with the cause if this is {@link #AUTO} and falls back to NIO on Linux. */
    public Optional<String> fallbackWarning() {
        if (this != AUTO || Epoll.isAvailable() || !"Linux".equals(System.getProperty("os.name"))) {
            return Optional.empty();
        }
        // Netty tries a second file name, and attaches the failure with the real one as suppressed.
        Throwable cause = Epoll.unavailabilityCause();
        var causes = new StringJoiner("; ").add(ErrorText.of(cause));
        for (Throwable suppressed : cause.getSuppressed()) {
            if (suppressed.getMessage() != null) {
                causes.add(suppressed.getMessage());
            }
        }
        return Optional.of("epoll is unavailable, so this node uses NIO, without tcp, udp and Unix listeners or"
                + " handovers. Cause: " + causes);
    }

    public IoHandlerFactory ioHandlerFactory() {
        return switch (resolve()) {
            case EPOLL -> PersistentEpollHandler.newFactory();
            case IO_URING -> IoUringIoHandler.newFactory();
            case NIO, AUTO -> NioIoHandler.newFactory();
        };
    }

    public ChannelFactory<? extends ServerChannel> serverChannels() {
        return switch (resolve()) {
            case EPOLL -> EpollServerSocketChannel::new;
            case IO_URING -> IoUringServerSocketChannel::new;
            case NIO, AUTO -> NioServerSocketChannel::new;
        };
    }

    /** Like {@link #serverChannels}, for {@code AF_INET} sockets. Netty's io_uring transport cannot create them. */
    public ChannelFactory<? extends ServerChannel> ipv4ServerChannels() {
        return switch (resolve()) {
            case EPOLL -> () -> new EpollServerSocketChannel(SocketProtocolFamily.INET);
            case IO_URING -> throw new IllegalStateException("io_uring has no IPv4-only server channel");
            case NIO, AUTO -> () -> new NioServerSocketChannel(SelectorProvider.provider(), SocketProtocolFamily.INET);
        };
    }

    public Class<? extends SocketChannel> socketChannel() {
        return switch (resolve()) {
            case EPOLL -> EpollSocketChannel.class;
            case IO_URING -> IoUringSocketChannel.class;
            case NIO, AUTO -> NioSocketChannel.class;
        };
    }

    public ChannelFactory<? extends ServerChannel> unixServerChannels() {
        return switch (resolve()) {
            case EPOLL -> EpollServerDomainSocketChannel::new;
            case IO_URING -> IoUringServerDomainSocketChannel::new;
            case NIO, AUTO -> NioServerDomainSocketChannel::new;
        };
    }

    public Class<? extends Channel> unixChannel() {
        return switch (resolve()) {
            case EPOLL -> EpollDomainSocketChannel.class;
            case IO_URING -> IoUringDomainSocketChannel.class;
            case NIO, AUTO -> NioDomainSocketChannel.class;
        };
    }

    /** Returns the address of a Unix socket in the form that this transport's channels bind and connect to. */
    public SocketAddress unixAddress(Path path) {
        return resolve() == NIO ? UnixDomainSocketAddress.of(path) : new DomainSocketAddress(path.toString());
    }

    /** Sets the channel type and remote address of {@code bootstrap} for an IP address or a Unix socket. */
    public Bootstrap connectingTo(SocketAddress address, Bootstrap bootstrap) {
        return address instanceof UnixDomainSocketAddress unix
                ? bootstrap.channel(unixChannel()).remoteAddress(unixAddress(unix.getPath()))
                : bootstrap.channel(socketChannel()).remoteAddress(address);
    }

    public Class<? extends DatagramChannel> datagramChannel() {
        return switch (resolve()) {
            case EPOLL -> EpollDatagramChannel.class;
            case IO_URING -> IoUringDatagramChannel.class;
            case NIO, AUTO -> NioDatagramChannel.class;
        };
    }

    /** Returns this transport's channel options for the {@link TcpKeepAlive} settings. */
    public Map<ChannelOption<?>, Integer> keepAlive() {
        return switch (resolve()) {
            case EPOLL ->
                Map.of(
                        EpollChannelOption.TCP_KEEPIDLE, TcpKeepAlive.IDLE_SECONDS,
                        EpollChannelOption.TCP_KEEPINTVL, TcpKeepAlive.INTERVAL_SECONDS,
                        EpollChannelOption.TCP_KEEPCNT, TcpKeepAlive.PROBES);
            case IO_URING ->
                Map.of(
                        IoUringChannelOption.TCP_KEEPIDLE, TcpKeepAlive.IDLE_SECONDS,
                        IoUringChannelOption.TCP_KEEPINTVL, TcpKeepAlive.INTERVAL_SECONDS,
                        IoUringChannelOption.TCP_KEEPCNT, TcpKeepAlive.PROBES);
            case NIO, AUTO -> TcpKeepAlive.OF_JDK;
        };
    }

    /** Returns whether tcp and udp listeners are supported. They register directly with the loops' epoll. */
    public boolean servesLayer4() {
        return resolve() == EPOLL;
    }

    /** Returns whether each event loop can bind its own socket to the same port ({@code SO_REUSEPORT}). */
    public boolean sharesPorts() {
        IoTransport resolved = resolve();
        return resolved == EPOLL || resolved == IO_URING;
    }
}
