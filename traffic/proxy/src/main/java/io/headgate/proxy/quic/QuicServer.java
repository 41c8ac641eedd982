package io.headgate.proxy.quic;

import io.headgate.base.ErrorText;
import io.headgate.proxy.l4.UdpSockets;
import io.headgate.proxy.route.QuicListener;
import io.headgate.proxy.worker.ListenSocket;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.channel.unix.Socket;
import io.netty.handler.codec.quic.Quic;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The QUIC endpoints of all workers and listeners of one proxy. Thread-safe. */
public final class QuicServer {
    private final byte[] key;
    private final QuicApplication.Factory applications;
    private final SecureRandom random = new SecureRandom();
    private final Map<Integer, QuicEndpoint> endpoints = new ConcurrentHashMap<>();

    /**
     * Loads the native library, which takes too long for an event loop.
     *
     * @param key see {@code Proxy.quicKey}
     * @throws IOException if the library does not run on this machine
     */
    public QuicServer(byte[] key, QuicApplication.Factory applications) throws IOException {
        if (!Quic.isAvailable()) {
            throw new IOException(
                    "cannot load the QUIC library: " + ErrorText.of(Quic.unavailabilityCause()),
                    Quic.unavailabilityCause());
        }
        QuicheAccess.link();
        this.key = key.clone();
        this.applications = applications;
    }

    /**
     * Creates a worker's endpoint for a listener. One thread at a time may call this.
     *
     * @param inherited sockets of the previous process; empty to bind one
     * @param isPaused whether that process still reads the port, so that this one must wait for {@link #setReading}
     */
    public ListenSocket bind(ProxyWorker worker, QuicListener listener, List<Integer> inherited, boolean isPaused)
            throws IOException {
        List<Socket> sockets = new ArrayList<>();
        for (int descriptor : inherited) {
            sockets.add(UdpSockets.adopt(descriptor));
        }
        if (sockets.isEmpty()) {
            sockets.add(UdpSockets.bind(listener.bind(), listener.isIpv4Only()));
        }
        int id = 0;
        while (id == 0 || endpoints.containsKey(id)) {
            id = random.nextInt();
        }
        try {
            var endpoint = new QuicEndpoint(
                    this, id, worker, listener.configuredName(), sockets, new ConnectionIds(key), isPaused);
            endpoints.put(id, endpoint);
            return endpoint;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES and HMAC", e);
        }
    }

    /** Leaves a worker's sockets to the next process, or starts to read them. Call it on that worker's loop. */
    public void setReading(ProxyWorker worker, boolean reads) {
        for (QuicEndpoint endpoint : endpoints.values()) {
            if (endpoint.worker().equals(worker)) {
                endpoint.setReading(reads);
            }
        }
    }

    QuicApplication.Factory applications() {
        return applications;
    }

    @Nullable
    QuicEndpoint endpoint(int id) {
        return endpoints.get(id);
    }

    /** Returns the endpoint of a worker that accepts connections to an address, or null. Call it on that loop. */
    @Nullable
    QuicEndpoint accepting(ProxyWorker worker, InetSocketAddress local) {
        for (QuicEndpoint endpoint : endpoints.values()) {
            if (endpoint.worker().equals(worker) && endpoint.accepts(local)) {
                return endpoint;
            }
        }
        return null;
    }

    void closed(int id) {
        endpoints.remove(id);
    }
}
