package io.headgate.proxy.stats;

import io.headgate.http.HeadError;
import java.util.EnumMap;
import java.util.Map;

/**
 * One worker's connection and datagram counters for one listener. Confined to that worker's event loop, where totals
 * are also summed.
 */
public final class ListenerStats {
    public long accepted;
    public long refused;
    public long requests;
    public long headTimeouts;
    public long bodyTimeouts;
    public long malformedStreams;
    public long undecided;

    /** Requests that matched no host or no route. */
    public long unrouted;

    public long http2Failures;

    /** The part of {@link #accepted} that used QUIC. */
    public long http3Connections;

    /** The part of {@link #requests} that used HTTP/3. */
    public long http3Requests;

    /** HTTP/3 connections that were closed for a protocol error or a flood. */
    public long http3Failures;

    /** Retry packets, which make a QUIC client prove its address. */
    public long quicRetries;

    /** QUIC connections that have moved to another validated address or port. */
    public long quicMigrations;

    public long received;
    public long sent;
    public long spliced;
    public int open;
    /** Whether the active snapshot contains the listener; written by {@code ProxyWorker.adopt}. */
    public boolean configured = true;

    private final Map<HeadError, Long> refusedHeads = new EnumMap<>(HeadError.class);
    private final Map<DisconnectReason, Long> disconnects = new EnumMap<>(DisconnectReason.class);
    private final Map<DropReason, Long> drops = new EnumMap<>(DropReason.class);
    private final Map<TlsRejection, Long> handshakeFailures = new EnumMap<>(TlsRejection.class);
    private final Map<TlsRejection, Long> tlsRejections = new EnumMap<>(TlsRejection.class);

    public void handshakeFailed(TlsRejection reason) {
        handshakeFailures.merge(reason, 1L, Long::sum);
    }

    public void rejected(TlsRejection reason) {
        tlsRejections.merge(reason, 1L, Long::sum);
    }

    public void refusedHead(HeadError error) {
        refusedHeads.merge(error, 1L, Long::sum);
    }

    public void disconnected(DisconnectReason why) {
        disconnects.merge(why, 1L, Long::sum);
    }

    public void dropped(DropReason reason, long count) {
        drops.merge(reason, count, Long::sum);
    }

    /** Returns whether the listener was removed and has no connections, so its counters are final. */
    public boolean gone() {
        return !configured && open == 0;
    }

    public void addTo(ListenerStats total) {
        total.accepted += accepted;
        total.refused += refused;
        handshakeFailures.forEach((reason, count) -> total.handshakeFailures.merge(reason, count, Long::sum));
        tlsRejections.forEach((reason, count) -> total.tlsRejections.merge(reason, count, Long::sum));
        total.requests += requests;
        total.headTimeouts += headTimeouts;
        total.bodyTimeouts += bodyTimeouts;
        total.malformedStreams += malformedStreams;
        total.undecided += undecided;
        total.unrouted += unrouted;
        total.http2Failures += http2Failures;
        total.http3Connections += http3Connections;
        total.http3Requests += http3Requests;
        total.http3Failures += http3Failures;
        total.quicRetries += quicRetries;
        total.quicMigrations += quicMigrations;
        total.received += received;
        total.sent += sent;
        total.spliced += spliced;
        drops.forEach(total::dropped);
        total.open += open;
        disconnects.forEach((why, count) -> total.disconnects.merge(why, count, Long::sum));
        refusedHeads.forEach((error, count) -> total.refusedHeads.merge(error, count, Long::sum));
    }

    /** Connections accepted. */
    public long accepted() {
        return accepted;
    }

    /** Connections closed at once because too many were open. */
    public long refused() {
        return refused;
    }

    public long tlsFailures() {
        return handshakeFailures.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The {@link #tlsFailures()} by reason. */
    public Map<TlsRejection, Long> handshakeFailures() {
        return Map.copyOf(handshakeFailures);
    }

    /** Requests that a client certificate policy rejected, by reason. */
    public Map<TlsRejection, Long> tlsRejections() {
        return Map.copyOf(tlsRejections);
    }

    /** Request heads that parsed. */
    public long requests() {
        return requests;
    }

    /** Heads and TLS handshakes that took too long. */
    public long headTimeouts() {
        return headTimeouts;
    }

    /** Bodies that stalled for too long, in either direction. */
    public long bodyTimeouts() {
        return bodyTimeouts;
    }

    /** HTTP/2 requests reset because their headers are malformed. */
    public long malformedStreams() {
        return malformedStreams;
    }

    /** Requests rejected because a regular expression exceeded its matching limit. */
    public long undecided() {
        return undecided;
    }

    /** HTTP/2 connections closed because of a client's protocol error or frame flood. */
    public long http2Failures() {
        return http2Failures;
    }

    /** Bytes that tcp and udp clients sent. */
    public long received() {
        return received;
    }

    /** Bytes that were sent to tcp and udp clients. */
    public long sent() {
        return sent;
    }

    /** The part of the {@link #received} and {@link #sent} bytes that was relayed with {@code splice(2)}. */
    public long spliced() {
        return spliced;
    }

    /** Datagrams that could not be relayed, in either direction. */
    public long dropped() {
        return drops.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The {@link #dropped()} datagrams by reason. */
    public Map<DropReason, Long> drops() {
        return Map.copyOf(drops);
    }

    /** Clients that the listener disconnected, by reason. */
    public Map<DisconnectReason, Long> disconnects() {
        return Map.copyOf(disconnects);
    }

    /** Connections open now; sessions, for a udp listener. */
    public int open() {
        return open;
    }

    /** Requests rejected because of an invalid head, by reason. */
    public Map<HeadError, Long> refusedHeads() {
        return Map.copyOf(refusedHeads);
    }
}
