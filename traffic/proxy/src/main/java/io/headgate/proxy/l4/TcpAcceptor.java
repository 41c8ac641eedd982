package io.headgate.proxy.l4;

import io.headgate.proxy.io.TcpSyscalls;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.route.SocketFile;
import io.headgate.proxy.route.TcpListener;
import io.headgate.proxy.worker.ListenSocket;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.epoll.LinuxSocket;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.NativeInetAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the connections of one {@link TcpListener} for one worker. Bound when it is made; then confined to that
 * worker's event loop.
 */
public final class TcpAcceptor extends TimerWheel.Timer implements ListenSocket, EpollIoHandle {
    /** The backoff after an accept error. With no file descriptors left, an immediate retry would spin the loop. */
    private static final long PAUSE_NANOS = 100_000_000L;

    /** Length, address and port as {@link LinuxSocket#accept} writes them. */
    private static final int PEER_BYTES = 26;

    private final Layer4Listeners listeners;
    private final ProxyWorker worker;
    private final String listener;
    private final Socket socket;
    private final boolean isUnix;
    private final InetSocketAddress local;
    private final byte[] peer = new byte[PEER_BYTES];
    /** Created with the socket, because the first linking takes tens of milliseconds, too long for an event loop. */
    private final TcpSyscalls libc = new TcpSyscalls();

    private @Nullable IoRegistration registration;
    /** Set by {@link #open}, and not replaced by later configurations. */
    private @Nullable TcpWorkerListener workerListener;

    private final AdaptiveBurst burst = new AdaptiveBurst();

    private TcpAcceptor(Layer4Listeners listeners, String listener, Socket socket, boolean isUnix) {
        this.listeners = listeners;
        worker = listeners.worker();
        this.listener = listener;
        this.socket = socket;
        this.isUnix = isUnix;
        local = isUnix ? SocketFile.ADDRESS : socket.localAddress();
    }

    /** Binds and listens. Connections wait in the backlog until {@link #open}. Any thread may call this. */
    public static TcpAcceptor bind(Layer4Listeners listeners, String listener, InetSocketAddress address, int backlog)
            throws IOException {
        LinuxSocket socket = LinuxSocket.newSocketStream(address.getAddress() instanceof Inet6Address);
        try {
            socket.setReuseAddress(true);
            socket.setReusePort(true);
            // Accepted sockets inherit these options, which saves system calls per connection.
            socket.setTcpNoDelay(true);
            socket.setKeepAlive(true);
            socket.bind(address);
            socket.listen(backlog);
            return new TcpAcceptor(listeners, listener, socket, /* isUnix= */ false);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /** Wraps an inherited listening socket. Connections wait until {@link #open}. Any thread may call this. */
    public static TcpAcceptor adopt(Layer4Listeners listeners, String listener, int descriptor) {
        return new TcpAcceptor(listeners, listener, new Socket(descriptor), /* isUnix= */ false);
    }

    /** Like {@link #adopt}, for a Unix socket. */
    public static TcpAcceptor adoptUnix(Layer4Listeners listeners, String listener, int descriptor) {
        return new TcpAcceptor(listeners, listener, new Socket(descriptor), /* isUnix= */ true);
    }

    @Override
    public InetSocketAddress localAddress() {
        return local;
    }

    @Override
    public void open() {
        workerListener = listeners.tcp(listener);
        IoRegistration registered = worker.ioLoop().register(this).getNow();
        registration = registered;
        registered.submit(EpollIoOps.EPOLLIN);
    }

    @Override
    public FileDescriptor fd() {
        return socket;
    }

    @Override
    public void handle(IoRegistration from, IoEvent event) {
        for (int i = 0; i < burst.size() && socket.isOpen(); i++) {
            int descriptor;
            try {
                descriptor = socket.accept(peer);
            } catch (IOException e) {
                worker.connectionError(e);
                worker.descriptors().reportShortage();
                setInterest(EpollIoOps.NONE);
                worker.wheel().arm(this, System.nanoTime() + PAUSE_NANOS);
                return;
            }
            if (descriptor < 0) {
                burst.recordShort();
                return;
            }
            accepted(descriptor);
        }
        burst.recordFull();
    }

    private void accepted(int descriptor) {
        InetSocketAddress from = isUnix ? local : NativeInetAddress.address(peer, 1, peer[0]);
        if (workerListener != null && workerListener.admits(descriptor, from.getAddress())) {
            workerListener.accepted(descriptor, from, libc);
            return;
        }
        try {
            new FileDescriptor(descriptor).close();
        } catch (IOException e) {
            worker.connectionError(e);
        }
    }

    @Override
    public void expired(long nowNanos) {
        setInterest(EpollIoOps.EPOLLIN);
    }

    /**
     * Sets the epoll interest set. Uses the registration from {@code PersistentEpollHandler}, because the one passed
     * with events cannot be resumed after a pause.
     */
    private void setInterest(EpollIoOps events) {
        if (registration != null) {
            registration.submit(events);
        }
    }

    /** Stops accepting. Established connections are not drained if their listener continues on another socket. */
    @Override
    public void remove() {
        if (workerListener != null && workerListener.equals(listeners.tcp(listener))) {
            workerListener = null;
        }
        close();
    }

    /** Stops accepting. Established connections continue until the listener's drain timeout. */
    @Override
    public void close() {
        if (workerListener != null) {
            workerListener.retire(System.nanoTime());
        }
        worker.wheel().remove(this);
        // Deregister before closing: if another process shares the socket, it would stay in the epoll set forever.
        IoRegistration registered = registration;
        if (registered != null) {
            registration = null;
            registered.cancel();
        }
        try {
            socket.close();
        } catch (IOException e) {
            worker.connectionError(e);
        }
    }
}
