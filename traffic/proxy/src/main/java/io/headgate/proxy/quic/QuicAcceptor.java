package io.headgate.proxy.quic;

import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.memory.ConnectionMemory;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.tls.QuicHandshake;
import io.headgate.proxy.tls.ServerTls;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the Initial packets of an endpoint's clients into connections. Confined to one event loop.
 *
 * <p>A source address can be forged, so the node holds state for only a few handshakes whose clients have not proved
 * theirs. Further clients get a Retry packet, which costs them a round trip and the node no memory.
 */
final class QuicAcceptor {
    /** The limit for one listener on all workers. They also get at most a quarter of its connections. */
    static final int MAX_UNVALIDATED = 256;

    /** A shorter datagram cannot open a connection, and gets no reply (RFC 9000, section 14.1). */
    private static final int MIN_DATAGRAM_BYTES = 1200;

    private static final int MIN_ID_BYTES = 8;

    /** Enough for the largest ClientHello and some retransmissions. */
    private static final int MAX_DATAGRAMS = 24;

    /** The longest wait for a certificate, as a multiple of the handshake timeout. */
    private static final int ON_DEMAND_TIMEOUT_FACTOR = 3;

    /** The time for which the answer to a Retry packet is expected. It covers a slow path and one retransmission. */
    private static final long RETRY_ANSWER_NANOS = 3_000_000_000L;

    private final QuicEndpoint endpoint;
    private final ProxyWorker worker;
    private final ConnectionIds ids;
    private final InitialPackets packets = new InitialPackets();
    private final QuicCodecs codecs;

    /** By the destination of the client's Initial packets, until the connection closes. */
    private final Map<ByteBuffer, Attempt> attempts = new HashMap<>();

    /** Null before the first client. */
    private @Nullable NodeBudget unvalidated;

    /** Until this time, a client may still answer a Retry packet. */
    private long retryAnswerDeadlineNanos = System.nanoTime();

    QuicAcceptor(QuicEndpoint endpoint, ProxyWorker worker, ConnectionIds ids) throws GeneralSecurityException {
        this.endpoint = endpoint;
        this.worker = worker;
        this.ids = ids;
        codecs = new QuicCodecs(endpoint);
    }

    /** @param route that of the packet's destination, which has no connection */
    void received(HttpWorkerListener listener, long route, InetSocketAddress from, InetAddress local, ByteBuf packet) {
        LongHeader header = LongHeader.read(packet);
        if (header == null || header.version() == 0 || packet.readableBytes() < MIN_DATAGRAM_BYTES) {
            return;
        }
        try {
            Attempt attempt = attempts.get(ByteBuffer.wrap(header.destination()));
            if (header.version() != LongHeader.VERSION_1) {
                endpoint.send(Unpooled.wrappedBuffer(InitialPackets.versionNegotiation(header)), from, local);
            } else if (attempt != null) {
                attempt.received(header, from, packet);
            } else if (header.isInitial() && header.destination().length >= MIN_ID_BYTES) {
                begin(listener, route, header, from, local, packet);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void begin(
            HttpWorkerListener listener,
            long route,
            LongHeader header,
            InetSocketAddress from,
            InetAddress local,
            ByteBuf packet)
            throws GeneralSecurityException {
        boolean isValidated = route != ConnectionIds.FOREIGN;
        if (isValidated && !ids.isValidated(header, from, System.currentTimeMillis())) {
            // Without a token, it is a late packet of a connection that has closed.
            if (header.token().length > 0) {
                close(header, InitialPackets.INVALID_TOKEN, from, local);
            }
            return;
        }
        byte[] datagram = ByteBufUtil.getBytes(packet);
        InitialPackets.Opened opened = packets.open(header, /* largestNumber= */ -1, header, datagram);
        if (opened == null) {
            return;
        }
        if (unvalidated == null) {
            unvalidated = worker.shared()
                    .budget("QUIC handshakes " + listener.listener().name());
        }
        // Netty would drop a packet with the token of another server, such as the one that had this address before.
        int limit = header.token().length > 0
                ? 0
                : Math.min(MAX_UNVALIDATED, listener.listener().maxConnections() / 4);
        if (!isValidated && !unvalidated.tryAcquire(1, limit)) {
            retry(listener, header, from, local);
            return;
        }
        var attempt = new Attempt(listener, header, from, local, route, isValidated ? null : unvalidated);
        if (worker.memory().admits(ConnectionMemory.Kind.QUIC) && listener.admitConnection()) {
            listener.stats().http3Connections++;
            attempts.put(attempt.key, attempt);
            worker.wheel().arm(attempt, System.nanoTime() + listener.headTimeoutNanos());
            attempt.add(datagram, opened);
        } else {
            attempt.validated();
            listener.stats().refused++;
            close(header, InitialPackets.CONNECTION_REFUSED, from, local);
        }
    }

    private void retry(HttpWorkerListener listener, LongHeader initial, InetSocketAddress from, InetAddress local)
            throws GeneralSecurityException {
        listener.stats().quicRetries++;
        retryAnswerDeadlineNanos = worker.recentNanos() + RETRY_ANSWER_NANOS;
        byte[] id = ids.issue(endpoint.newRoute());
        byte[] token = ids.retryToken(from, id, initial.destination(), System.currentTimeMillis());
        endpoint.send(Unpooled.wrappedBuffer(InitialPackets.retry(initial, id, token)), from, local);
    }

    private void close(LongHeader initial, int error, InetSocketAddress from, InetAddress local) {
        try {
            endpoint.send(Unpooled.wrappedBuffer(packets.close(initial, error)), from, local);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Rejects the client of an Initial packet, so that it does not wait for its timeout. Ignores other packets. */
    void refuse(InetSocketAddress from, InetAddress local, ByteBuf packet) {
        LongHeader header = LongHeader.read(packet);
        if (header != null && header.isInitial() && packet.readableBytes() >= MIN_DATAGRAM_BYTES) {
            close(header, InitialPackets.CONNECTION_REFUSED, from, local);
        }
    }

    /** Returns false unless a packet is for a connection by the ID that its client has chosen. */
    boolean passToConnection(InetSocketAddress from, ByteBuf packet) {
        LongHeader header = LongHeader.read(packet);
        Attempt attempt = header == null ? null : attempts.get(ByteBuffer.wrap(header.destination()));
        if (attempt == null || attempt.connection == null) {
            return false;
        }
        attempt.connection.received(from, packet);
        return true;
    }

    /** Forgets the clients that have had no reply. They repeat their packets, perhaps to another process. */
    void dropUnanswered() {
        drop(attempt -> !attempt.isRetried && attempt.acknowledgements == 0);
    }

    /** Forgets all clients that have no connection yet. */
    void dropUnfinished() {
        drop(_ -> true);
    }

    private void drop(Predicate<Attempt> selected) {
        for (Attempt attempt : List.copyOf(attempts.values())) {
            if (attempt.connection == null && selected.test(attempt)) {
                attempt.ended();
            }
        }
    }

    /** Returns whether a client without a connection may still continue its handshake. */
    boolean expectsClients(long nowNanos) {
        return retryAnswerDeadlineNanos - nowNanos > 0
                || attempts.values().stream().anyMatch(attempt -> attempt.connection == null);
    }

    void close() {
        dropUnfinished();
        codecs.close();
    }

    /** A client from its first packet on. It counts as one of the listener's connections. */
    final class Attempt extends TimerWheel.Timer {
        final HttpWorkerListener listener;
        final InetSocketAddress client;
        final InetAddress local;

        private final LongHeader first;
        private final ByteBuffer key;
        private final boolean isRetried;
        private final long route;

        /** The first connection ID that the node chooses. */
        private final byte[] id;

        private final List<byte[]> datagrams = new ArrayList<>();

        /** Null once the ClientHello has been passed on. */
        private @Nullable HelloAssembler hello = new HelloAssembler();

        /** The budget in which it has a place; null once the address is validated. */
        private @Nullable NodeBudget place;

        private QuicHandshake.@Nullable Deferred waiting;
        private @Nullable QuicConnection connection;
        private long largestNumber = -1;
        private int acknowledgements;
        private boolean hasEnded;

        private Attempt(
                HttpWorkerListener listener,
                LongHeader first,
                InetSocketAddress client,
                InetAddress local,
                long retriedRoute,
                @Nullable NodeBudget place) {
            this.listener = listener;
            this.first = first;
            this.client = client;
            this.local = local;
            this.place = place;
            key = ByteBuffer.wrap(first.destination());
            isRetried = retriedRoute != ConnectionIds.FOREIGN;
            route = isRetried ? retriedRoute : endpoint.newRoute();
            id = isRetried ? first.destination() : ids.issue(route);
        }

        private void received(LongHeader header, InetSocketAddress from, ByteBuf packet)
                throws GeneralSecurityException {
            if (connection != null) {
                connection.received(from, packet);
            } else if (header.isInitial() && waiting == null && datagrams.size() < MAX_DATAGRAMS) {
                byte[] datagram = ByteBufUtil.getBytes(packet);
                InitialPackets.Opened opened = packets.open(first, largestNumber, header, datagram);
                if (opened != null) {
                    add(datagram, opened);
                }
            }
        }

        private void add(byte[] datagram, InitialPackets.Opened opened) throws GeneralSecurityException {
            datagrams.add(datagram);
            boolean isNewest = opened.number() > largestNumber;
            largestNumber = Math.max(largestNumber, opened.number());
            if (hello == null || !hello.add(opened.frames())) {
                reject(new QuicHandshake.Rejected(TlsRejection.OTHER));
            } else if (hello.record() != null) {
                decide(/* mayDefer= */ true);
            } else if (isNewest && hello.elicitsAck() && (isRetried || datagrams.size() > 1)) {
                acknowledge();
            }
        }

        /**
         * Lets the client see that a part of its hello is missing. OpenSSL repeats a part only then, and after a Retry
         * it sends just the first. The codec later acknowledges the same packets, and so skips the numbers used here.
         */
        private void acknowledge() throws GeneralSecurityException {
            attempts.put(ByteBuffer.wrap(id), this);
            byte[] packet = packets.acknowledge(first, id, acknowledgements++, largestNumber);
            endpoint.send(Unpooled.wrappedBuffer(packet), client, local);
        }

        private void decide(boolean mayDefer) throws GeneralSecurityException {
            byte[] record = hello == null ? null : hello.record();
            ServerTls tls = listener.listener().tls();
            if (record == null || tls == null) {
                return;
            }
            switch (QuicHandshake.plan(listener.planner(tls, worker, local), record, mayDefer)) {
                case QuicHandshake.Accepted accepted -> connect(accepted);
                case QuicHandshake.Rejected rejected -> reject(rejected);
                case QuicHandshake.Deferred _
                when place != null -> {
                    // A forged address must not make the node order certificates.
                    retry(listener, first, client, local);
                    ended();
                }
                case QuicHandshake.Deferred deferred -> await(deferred);
            }
        }

        private void await(QuicHandshake.Deferred deferred) throws GeneralSecurityException {
            CompletionStage<?> issued = deferred.request();
            if (issued == null) {
                decide(/* mayDefer= */ false);
            } else if (deferred.tryWait()) {
                waiting = deferred;
                worker.wheel().arm(this, System.nanoTime() + ON_DEMAND_TIMEOUT_FACTOR * listener.headTimeoutNanos());
                var _ = issued.whenCompleteAsync((_, _) -> resume(), worker.loop());
            } else {
                reject(new QuicHandshake.Rejected(TlsRejection.ON_DEMAND_OVERLOADED));
            }
        }

        private void resume() {
            try {
                if (stopWaiting()) {
                    decide(/* mayDefer= */ false);
                }
            } catch (GeneralSecurityException | RuntimeException e) {
                worker.connectionError(e);
                ended();
            }
        }

        private boolean stopWaiting() {
            QuicHandshake.Deferred deferred = waiting;
            waiting = null;
            if (deferred != null) {
                deferred.stopWaiting();
            }
            return deferred != null;
        }

        private void connect(QuicHandshake.Accepted handshake) {
            worker.wheel().remove(this);
            connection = new QuicConnection(endpoint, this, route, handshake, codecs.of(listener, local));
            connection.start(id, datagrams, acknowledgements > 0);
            datagrams.clear();
            hello = null;
        }

        private void reject(QuicHandshake.Rejected rejected) throws GeneralSecurityException {
            listener.stats().handshakeFailed(rejected.reason());
            byte[] packet = packets.close(first, id, acknowledgements, InitialPackets.CRYPTO_ERROR + rejected.alert());
            endpoint.send(Unpooled.wrappedBuffer(packet), client, local);
            ended();
        }

        @Override
        public void expired(long nowNanos) {
            if (waiting != null) {
                resume();
            } else {
                listener.stats().handshakeFailed(TlsRejection.TIMEOUT);
                ended();
            }
        }

        /** Notes that the client has proved its address. */
        void validated() {
            if (place != null) {
                place.release(1);
                place = null;
            }
        }

        void ended() {
            if (!hasEnded) {
                hasEnded = true;
                validated();
                var _ = stopWaiting();
                datagrams.clear();
                hello = null;
                worker.wheel().remove(this);
                attempts.remove(key);
                attempts.remove(ByteBuffer.wrap(id));
                listener.connectionClosed();
            }
        }
    }
}
