package io.headgate.proxy.l4;

import io.headgate.proxy.route.UdpListener;
import io.headgate.proxy.worker.ListenSocket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One worker's sockets for a {@link UdpListener}: one that it has bound, or any number that it has inherited. Created
 * outside the event loops; then confined to that worker's loop.
 */
public final class UdpSocketGroup implements ListenSocket {
    private final Layer4Listeners listeners;
    private final String listener;
    private final List<UdpListenSocket> sockets;
    /** Whether the previous process may still be reading from the sockets. */
    private final boolean paused;
    /** Set by {@link #open}, and not replaced by later configurations. */
    private @Nullable UdpWorkerListener workerListener;

    private UdpSocketGroup(Layer4Listeners listeners, String listener, List<UdpListenSocket> sockets, boolean paused) {
        this.listeners = listeners;
        this.listener = listener;
        this.sockets = List.copyOf(sockets);
        this.paused = paused;
    }

    /** Binds a socket. Datagrams queue in the kernel until {@link #open}. */
    public static UdpSocketGroup bind(
            Layer4Listeners listeners, String listener, InetSocketAddress address, boolean isIpv4Only)
            throws IOException {
        return new UdpSocketGroup(
                listeners,
                listener,
                List.of(UdpListenSocket.bind(listeners.worker(), address, isIpv4Only)),
                /* paused= */ false);
    }

    /**
     * Wraps inherited sockets. Reading starts with {@link Layer4Listeners#resumeDatagrams} rather than {@link #open},
     * because the previous process may still be reading and its sessions must be adopted first.
     */
    public static UdpSocketGroup adopt(Layer4Listeners listeners, String listener, List<Integer> descriptors)
            throws IOException {
        List<UdpListenSocket> sockets = new ArrayList<>();
        for (int descriptor : descriptors) {
            sockets.add(UdpListenSocket.adopt(listeners.worker(), descriptor));
        }
        return new UdpSocketGroup(listeners, listener, sockets, /* paused= */ true);
    }

    @Override
    public InetSocketAddress localAddress() {
        return sockets.getFirst().localAddress();
    }

    @Override
    public void open() {
        UdpWorkerListener found = listeners.udp(listener);
        if (found != null) {
            workerListener = found;
            found.open(sockets);
            found.setReading(!paused);
        }
    }

    @Override
    public void remove() {
        if (workerListener != null && listeners.hasSuccessor(workerListener.listener())) {
            workerListener.yieldPort();
        }
        close();
    }

    /** Stops opening sessions. The sockets stay open until the sessions that use them have ended. */
    @Override
    public void close() {
        if (workerListener == null) {
            sockets.forEach(UdpListenSocket::close);
        } else {
            workerListener.retire(System.nanoTime());
        }
    }
}
