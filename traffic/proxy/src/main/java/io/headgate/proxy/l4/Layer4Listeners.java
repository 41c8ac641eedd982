package io.headgate.proxy.l4;

import io.headgate.proxy.io.TcpSyscalls;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Listener;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.QuicListener;
import io.headgate.proxy.route.TcpListener;
import io.headgate.proxy.route.UdpListener;
import io.headgate.proxy.worker.ProxyWorker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The TCP and UDP listeners of one worker, and the relays of its HTTPS listeners. Confined to its event loop. */
public final class Layer4Listeners {
    private final ProxyWorker worker;
    private Map<String, TcpWorkerListener> tcp = Map.of();
    private Map<String, UdpWorkerListener> udp = Map.of();

    /** Those of {@link #tcp} that relay for an HTTPS listener, and therefore have no socket that would retire them. */
    private List<TcpWorkerListener> passthrough = List.of();

    /** Null until a connection is passed through. */
    private @Nullable TcpSyscalls syscalls;

    public Layer4Listeners(ProxyWorker worker) {
        this.worker = worker;
    }

    ProxyWorker worker() {
        return worker;
    }

    /** Switches to a new configuration. A listener that was removed or moved ends when its socket is closed. */
    public void adopt(ProxySnapshot next) {
        Map<String, TcpWorkerListener> nextTcp = new HashMap<>();
        Map<String, UdpWorkerListener> nextUdp = new HashMap<>();
        List<TcpWorkerListener> nextPassthrough = new ArrayList<>();
        for (Listener listener : next.listeners()) {
            switch (listener) {
                case TcpListener configured -> nextTcp.put(listener.name(), adopt(configured));
                case UdpListener configured -> nextUdp.put(listener.name(), adopt(configured));
                case QuicListener _ -> {}
                case HttpListener http -> {
                    if (http.passthrough() != null) {
                        nextPassthrough.add(adopt(http.passthrough()));
                        nextTcp.put(listener.name(), nextPassthrough.getLast());
                    }
                }
            }
        }
        for (TcpWorkerListener relays : passthrough) {
            if (!relays.equals(nextTcp.get(relays.listener().name()))) {
                relays.retire(System.nanoTime());
            }
        }
        passthrough = nextPassthrough;
        tcp = nextTcp;
        udp = nextUdp;
    }

    private TcpWorkerListener adopt(TcpListener next) {
        TcpWorkerListener running = tcp.get(next.name());
        if (running == null
                || !(running.listener().sharesSocketsWith(next)
                        || running.listener().overlaps(next))) {
            return new TcpWorkerListener(worker, next, worker.listenerStats(next.name()));
        }
        running.adopt(next);
        return running;
    }

    private UdpWorkerListener adopt(UdpListener next) {
        UdpWorkerListener running = udp.get(next.name());
        if (running == null || !running.listener().sharesSocketsWith(next)) {
            return new UdpWorkerListener(worker, next, worker.listenerStats(next.name()));
        }
        running.adopt(next);
        return running;
    }

    /** Returns whether a configured listener has the port of {@code removed} on one of its addresses. */
    boolean hasSuccessor(UdpListener removed) {
        return udp.values().stream().anyMatch(running -> running.listener().overlaps(removed));
    }

    TcpSyscalls syscalls() {
        if (syscalls == null) {
            syscalls = new TcpSyscalls();
        }
        return syscalls;
    }

    @Nullable
    TcpWorkerListener tcp(String name) {
        return tcp.get(name);
    }

    @Nullable
    UdpWorkerListener udp(String name) {
        return udp.get(name);
    }

    /** Stops reading datagrams from clients and endpoints. */
    public void pauseDatagrams() {
        udp.values().forEach(listener -> listener.setReading(false));
    }

    public void addSessionsTo(List<UdpSessionHandover> all) {
        udp.values().forEach(listener -> listener.addClientsTo(all));
    }

    /** Takes this worker's sessions out of {@code all}, and starts reading datagrams. */
    public void resumeDatagrams(List<UdpSessionHandover> all) {
        for (UdpWorkerListener listener : udp.values()) {
            listener.takeClients(all);
            listener.setReading(true);
        }
    }

    /** Closes this process's copies of the UDP sessions, which another process has taken over. */
    public void releaseSessions() {
        udp.values().forEach(UdpWorkerListener::disconnect);
    }
}
