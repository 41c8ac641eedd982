package io.headgate.etcd;

import io.headgate.grpcjson.GrpcPortHttp1Handler;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Tracks the server's client connections and limits their number. Thread-safe. */
final class EtcdClientConnections {
    private final int most;
    private final AtomicInteger open = new AtomicInteger();
    private final Set<Channel> all = ConcurrentHashMap.newKeySet();
    private final AtomicLong refused = new AtomicLong();

    EtcdClientConnections(int most) {
        this.most = most;
    }

    /** Takes a connection until it is closed. Returns false if there are as many as may be. */
    boolean admit(Channel connection) {
        if (open.incrementAndGet() > most) {
            open.decrementAndGet();
            refused.incrementAndGet();
            return false;
        }
        all.add(connection);
        connection.closeFuture().addListener(_ -> {
            all.remove(connection);
            open.decrementAndGet();
        });
        return true;
    }

    int open() {
        return open.get();
    }

    /** How many were not admitted. Only grows. */
    long refused() {
        return refused.get();
    }

    /** Ends the connection of the client with this address. */
    void disconnect(SocketAddress client) {
        for (Channel connection : all) {
            if (client.equals(connection.remoteAddress())) {
                GrpcProtocolDetector.end(connection);
            }
        }
    }

    List<X509Certificate> certificates() {
        return all.stream()
                .map(connection ->
                        connection.attr(ClientGateHandler.CERTIFICATE).get())
                .filter(Objects::nonNull)
                .toList();
    }

    /** Ends the connections whose certificates a gate no longer admits. */
    void disconnectRejected(ClientGate gate) {
        for (Channel connection : all) {
            X509Certificate certificate =
                    connection.attr(ClientGateHandler.CERTIFICATE).get();
            if (certificate != null && !gate.admits(certificate)) {
                GrpcProtocolDetector.end(connection);
            }
        }
    }

    /**
     * Closes connections that have not said yet what they are, as gRPC, when it ends, would wait for them to listen.
     * Those of HTTP/1 end with the answer that is under way.
     */
    void dismiss() {
        for (Channel connection : all) {
            if (connection.pipeline().get(GrpcProtocolDetector.class) != null) {
                GrpcProtocolDetector.end(connection);
            } else {
                GrpcPortHttp1Handler.dismiss(connection);
            }
        }
    }

    /** Closes all connections, whatever is under way: gRPC waits for a minute for requests that are not its own. */
    void closeAll() {
        all.forEach(GrpcProtocolDetector::end);
    }
}
