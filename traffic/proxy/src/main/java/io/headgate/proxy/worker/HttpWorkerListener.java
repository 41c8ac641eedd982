package io.headgate.proxy.worker;

import io.headgate.http.HeadLimits;
import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.tls.HandshakeFailures;
import io.headgate.proxy.tls.HandshakePlanner;
import io.headgate.proxy.tls.ServerTls;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * One worker's state for an {@link HttpListener}: the connection limit, timeouts and counters. Confined to
 * that worker's event loop; lives while the listener keeps its name and address.
 */
public final class HttpWorkerListener {
    private HttpListener listener;
    private final ListenerStats stats;
    private final NodeBudget connections;
    private RequestHead head;
    private long headTimeoutNanos;
    private long idleTimeoutNanos;
    private long bodyTimeoutNanos;
    private boolean isRemoved;
    /** The announcement for the port of the latest request; null until one is needed. */
    private @Nullable AltSvc altSvc;

    HttpWorkerListener(HttpListener listener, ListenerStats stats, NodeBudget connections) {
        this.listener = listener;
        this.stats = stats;
        this.connections = connections;
        head = new RequestHead(listener.headLimits());
        adopt(listener);
    }

    /** Switches to a new configuration. Open connections keep their initial settings but use the new routes. */
    void adopt(HttpListener next) {
        if (!next.headLimits().equals(listener.headLimits())) {
            head = new RequestHead(next.headLimits());
        }
        listener = next;
        altSvc = null;
        headTimeoutNanos = next.timeouts().head().toNanos();
        idleTimeoutNanos = next.timeouts().idle().toNanos();
        bodyTimeoutNanos = next.timeouts().body().toNanos();
    }

    void remove() {
        isRemoved = true;
    }

    /** Returns whether the configuration no longer has this listener, so that its routes are out of date. */
    public boolean isRemoved() {
        return isRemoved;
    }

    public HttpListener listener() {
        return listener;
    }

    public ListenerStats stats() {
        return stats;
    }

    /** Returns the announcement of HTTP/3 for the request that {@code connection} has just read, or null. */
    public @Nullable AltSvc altSvc(RequestHead request, DownstreamConnection connection) {
        if (listener.http3Streams() == 0 || !AltSvc.appliesTo(connection.client())) {
            return null;
        }
        int port = AltSvc.portOf(request, connection);
        if (altSvc == null || altSvc.port() != port) {
            altSvc = new AltSvc(port);
        }
        return altSvc;
    }

    /** Returns the scratch object for parsing complete request heads. The next request overwrites it. */
    public RequestHead head() {
        return head;
    }

    public HeadLimits limits() {
        return listener.headLimits();
    }

    /** Counts a new connection, unless the listener is at its limit. {@link #connectionClosed} must follow. */
    public boolean admitConnection() {
        if (!connections.tryAcquire(1, listener.maxConnections())) {
            return false;
        }
        stats.accepted++;
        stats.open++;
        return true;
    }

    public void connectionClosed() {
        stats.open--;
        connections.release(1);
    }

    /** Returns the planner for the TLS handshake of a connection to {@code local}. */
    public HandshakePlanner planner(ServerTls tls, ProxyWorker worker, InetAddress local) {
        return new HandshakePlanner(
                tls,
                () -> listener.serverNames(),
                name -> listener.hostTls(name),
                worker.managedCertificates(),
                worker.sessionTickets(),
                local);
    }

    /** Counts a failed TLS handshake, and reports it if the client's certificate is the cause. */
    public void handshakeFailed(ProxyWorker worker, InetAddress client, @Nullable String serverName, Throwable cause) {
        TlsRejection reason = HandshakeFailures.reasonOf(cause);
        stats.handshakeFailed(reason);
        String problem = HandshakeFailures.certificateProblem(cause);
        if (problem != null) {
            worker.publish(new ProxyEvent.ClientRejected(listener.name(), client, serverName, reason, problem));
        }
    }

    public long headTimeoutNanos() {
        return headTimeoutNanos;
    }

    public long idleTimeoutNanos() {
        return idleTimeoutNanos;
    }

    public long bodyTimeoutNanos() {
        return bodyTimeoutNanos;
    }
}
