package io.headgate.replica;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.base.WildcardAddresses;
import io.headgate.pki.CertificateHostMatcher;
import io.headgate.replica.policy.WarningThrottle;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerCodec;
import io.headgate.replica.protocol.PeerHandshake;
import io.headgate.replica.protocol.PeerMessage;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the connections between a member and its peers. Each member opens one connection to every peer for sending,
 * and receives on those that the peers open. A connection starts with a {@link PeerHandshake}. A message that cannot be
 * sent immediately is dropped; senders that need a response retry.
 *
 * <p>Every member sends {@link PeerMessage.Reachability} to each peer twice a second, which reveals silence at both
 * ends of a connection. The receiver closes it when nothing arrives. The sender replaces it when the peer's reports,
 * which arrive on the opposite connection, stop listing the sender. So a fault in one direction replaces both
 * connections. Acknowledgements on the same connection would avoid that, but release 0.3.0 closes a connection that
 * carries them. {@code TCP_USER_TIMEOUT} needs epoll, and misses a proxy that acknowledges data without forwarding it.
 *
 * <p>Confined to one event loop, on which all channels are registered.
 */
final class PeerNetwork implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);

    /** The limit on data buffered for a peer that is not reading. */
    private static final int MAX_UNSENT_BYTES = 32 << 20;

    /** The only frame that comes back on an outbound connection is the short {@link PeerMessage.Removed}. */
    private static final int MAX_REPLY_BYTES = 64;

    private static final int CONNECT_MILLIS = 1_000;
    private static final int RECONNECT_MILLIS = 100;

    /**
     * A connection is closed after this much silence. TCP alone would keep it for 15 minutes, with up to two minutes
     * between retransmissions, so a partition would outlast its cause.
     */
    private static final int SILENCE_SECONDS = 5;

    private static final String NOT_ADMITTED = "its certificate is not a member's, or that member was removed";

    private static final String CLONE = "the same member is connected from its peer address, so this one is a clone."
            + " Stop it. To make it a member, move its data directory aside, and add it under another name.";

    private final EventLoop loop;
    /** The template for outgoing handshakes. Its disk id is set before the first connection. */
    private PeerHandshake handshake;

    private final NettyTransport sockets;
    /** Called for each new connection. */
    private final Supplier<PeerTls> tls;

    private final Receiver receiver;
    private final Map<Long, Peer> peers = new TreeMap<>();

    /** The metrics of each of {@link #peers}. Read by any thread. */
    private final Map<Long, PeerLinkStats> links = new ConcurrentSkipListMap<>();

    /** The disk id that each peer's handshake must carry; 0 accepts any. */
    private final Map<Long, Long> diskIds = new TreeMap<>();

    private final Set<Channel> accepted = new HashSet<>();

    /** The newest inbound connection from each member. */
    private final Map<Long, Channel> inbound = new TreeMap<>();

    private final WarningThrottle warnings = new WarningThrottle();
    private @Nullable Channel listening;
    private boolean closed;

    /** Receives inbound messages, on the event loop. */
    interface Receiver {
        /** Handles a message from a peer. */
        void receive(long from, PeerMessage message);

        /** Reports that a peer uses a format that this release does not support. This member must exit. */
        void tooOld(String why);
    }

    PeerNetwork(
            EventLoop loop, NettyTransport sockets, PeerHandshake handshake, Supplier<PeerTls> tls, Receiver receiver) {
        this.loop = loop;
        this.sockets = sockets;
        this.handshake = handshake;
        this.tls = tls;
        this.receiver = receiver;
    }

    /** Sets the disk id for future handshakes. */
    void setDiskId(long disk) {
        handshake = handshake.withDisk(disk);
    }

    /**
     * Sets the format for future handshakes. Existing connections stay open, because the cluster upgrades only to a
     * format that all members support.
     */
    void setHandshakeFormat(int format) {
        handshake = handshake.withFormat(format);
    }

    /** Listens for peers. The future fails if the address cannot be bound. */
    ChannelFuture listen(InetSocketAddress address) {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(sockets.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(address);
        bound.addListener(done -> listening = bound.channel());
        return bound;
    }

    private void accept(Channel channel) {
        if (closed) {
            channel.close();
            return;
        }
        accepted.add(channel);
        channel.closeFuture().addListener(done -> accepted.remove(channel));
        SslContext server = tls.get().server();
        if (server != null) {
            channel.pipeline().addLast(server.newHandler(channel.alloc()));
        }
        channel.pipeline()
                .addLast(new ReadTimeoutHandler(SILENCE_SECONDS))
                .addLast(
                        new LengthFieldBasedFrameDecoder(PeerCodec.MAX_FRAME_BYTES, 0, Integer.BYTES, 0, Integer.BYTES))
                .addLast(new Listener());
    }

    /** Registers a peer and connects to it. If its address has changed, closes the previous connection. */
    void connectPeer(long member, long disk, InetSocketAddress address) {
        diskIds.put(member, disk);
        Peer peer = peers.get(member);
        if (peer == null || !peer.address.equals(address)) {
            if (peer != null) {
                peer.end();
            }
            peers.put(member, new Peer(member, address));
        }
    }

    /** Unregisters a peer and closes the outbound connection to it. */
    void removePeer(long member) {
        diskIds.remove(member);
        links.remove(member);
        Peer peer = peers.remove(member);
        if (peer != null) {
            peer.end();
        }
    }

    /** Returns the ids of the registered peers. */
    Set<Long> peerIds() {
        return Set.copyOf(peers.keySet());
    }

    /** Returns the metrics of each peer. Thread-safe. */
    List<PeerLinkStats> links() {
        return List.copyOf(links.values());
    }

    /** Buffers a message until the next {@link #flush}, or drops it if it cannot be sent. */
    void send(long to, PeerMessage message) {
        Peer peer = peers.get(to);
        if (peer != null && ClusterFormats.since(message) <= handshake.format()) {
            peer.send(message);
        }
    }

    /** Sends a message back on a member's inbound connection, or drops it if there is none. */
    void reply(long to, PeerMessage message) {
        Channel channel = inbound.get(to);
        if (channel != null) {
            ByteBuf frame = channel.alloc().buffer();
            PeerCodec.encode(message, frame);
            channel.writeAndFlush(frame);
        }
    }

    /** Flushes all outbound connections. */
    void flush() {
        peers.values().forEach(Peer::flush);
    }

    @Override
    public void close() {
        closed = true;
        peers.values().forEach(Peer::end);
        peers.clear();
        if (listening != null) {
            listening.close();
        }
        Set.copyOf(accepted).forEach(Channel::close);
    }

    private void logThrottled(String what, @Nullable Object where, String why) {
        String warning = what + " at " + where + ": " + why;
        if (warnings.shouldLog(warning, System.nanoTime())) {
            LOG.warn(warning);
        }
    }

    /** Describes a failure by its root cause. TLS failures are labelled, because the cause may not mention TLS. */
    private static String reason(Throwable failure) {
        boolean isTls = failure instanceof SSLException;
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
            isTls |= root instanceof SSLException;
        }
        return isTls
                ? "TLS handshake failed: " + describe(root)
                        + ". Each member needs a certificate for its peer address, signed by a CA that the others"
                        + " trust."
                : describe(root);
    }

    private static String describe(Throwable failure) {
        return failure instanceof ReadTimeoutException ? "timed out waiting for the peer" : ErrorText.of(failure);
    }

    /** The outbound connection to one peer, which reconnects automatically. */
    private final class Peer {
        final long member;
        final InetSocketAddress address;
        private final PeerLinkStats stats;
        private @Nullable Channel channel;
        private boolean connecting;
        private boolean unflushed;
        private boolean ended;

        /** The checks since the last sign of life. Counted, so that a pause of this process is not silence. */
        private int silentSeconds;

        /** Whether a report, and whether any message, has arrived from the peer since the last check. */
        private boolean hasReport;

        private boolean hasMessage;

        /** The first buffer that the socket had not accepted at the last check, and its position. Only compared. */
        private @Nullable Object backlogHead;

        private long backlogPosition;

        Peer(long member, InetSocketAddress address) {
            this.member = member;
            this.address = address;
            stats = links.computeIfAbsent(member, PeerLinkStats::new);
            connect();
        }

        private void connect() {
            connecting = false;
            if (ended || channel != null) {
                return;
            }
            connecting = true;
            // Resolve on every attempt, because the host's address may have changed.
            InetSocketAddress target = new InetSocketAddress(address.getHostString(), address.getPort());
            ChannelFuture future = new Bootstrap()
                    .group(loop)
                    .channel(sockets.socketChannel())
                    .option(ChannelOption.TCP_NODELAY, true)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                    .option(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(1 << 20, MAX_UNSENT_BYTES))
                    .handler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel opened) {
                            SslContext client = tls.get().client();
                            if (client != null) {
                                opened.pipeline()
                                        .addLast(client.newHandler(
                                                opened.alloc(), address.getHostString(), address.getPort()));
                            }
                            opened.pipeline()
                                    .addLast(new LengthFieldBasedFrameDecoder(
                                            MAX_REPLY_BYTES, 0, Integer.BYTES, 0, Integer.BYTES))
                                    .addLast(new OutboundHandler(Peer.this));
                        }
                    })
                    .connect(WildcardAddresses.toLoopback(target));
            future.addListener(done -> connected(future));
        }

        private void connected(ChannelFuture future) {
            connecting = false;
            if (!future.isSuccess()) {
                scheduleReconnect();
                return;
            }
            if (ended) {
                future.channel().close();
                return;
            }
            Channel opened = future.channel();
            channel = opened;
            silentSeconds = 0;
            backlogHead = null;
            Future<?> checks = loop.scheduleWithFixedDelay(() -> checkSilence(opened), 1, 1, TimeUnit.SECONDS);
            opened.closeFuture().addListener(done -> {
                checks.cancel(/* mayInterruptIfRunning= */ false);
                channel = null;
                scheduleReconnect();
            });
            ByteBuf frame = opened.alloc().buffer();
            PeerCodec.encode(handshake.to(member), frame);
            opened.writeAndFlush(frame);
        }

        @SuppressWarnings("ReferenceEquality") // Equal buffers may be different messages.
        private boolean hasBacklogAdvanced(Channel opened) {
            ChannelOutboundBuffer unsent = opened.unsafe().outboundBuffer();
            Object head = unsent == null ? null : unsent.current();
            long position = unsent == null ? 0 : unsent.currentProgress();
            boolean hasAdvanced = backlogHead != null && (head != backlogHead || position != backlogPosition);
            backlogHead = head;
            backlogPosition = position;
            return hasAdvanced;
        }

        private void checkSilence(Channel opened) {
            // A peer whose own connection is saturated delays or drops its reports.
            boolean isPeerBusy = hasMessage && !hasReport;
            hasMessage = false;
            hasReport = false;
            if (hasBacklogAdvanced(opened)) {
                // The peer reports only whole messages, and a large one can take longer than the timeout.
                silentSeconds = 0;
            } else if (!isPeerBusy && ++silentSeconds >= SILENCE_SECONDS) {
                opened.pipeline().fireExceptionCaught(ReadTimeoutException.INSTANCE);
            }
        }

        private void scheduleReconnect() {
            if (!ended && !connecting) {
                connecting = true;
                loop.schedule(this::connect, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        /** Returns whether a connection comes from the address at which this peer is reached now. */
        boolean isSourceOf(Channel other) {
            return channel != null
                    && channel.remoteAddress() instanceof InetSocketAddress reached
                    && other.remoteAddress() instanceof InetSocketAddress source
                    && reached.getAddress().equals(source.getAddress());
        }

        void send(PeerMessage message) {
            if (channel != null && channel.isWritable()) {
                ByteBuf frame = channel.alloc().buffer();
                PeerCodec.encode(message, frame);
                channel.write(frame);
                unflushed = true;
                if (message instanceof PeerMessage.Reachability) { // twice a second
                    stats.sampleRoundTrip(channel);
                }
            } else {
                stats.dropped();
            }
        }

        void flush() {
            if (unflushed && channel != null) {
                channel.flush();
            }
            unflushed = false;
        }

        void end() {
            ended = true;
            if (channel != null) {
                // Flush first, so that a removed member receives its last messages.
                channel.flush();
                channel.close();
            }
        }
    }

    /** Handles an outbound connection, on which the only valid incoming message is {@link PeerMessage.Removed}. */
    private final class OutboundHandler extends ChannelInboundHandlerAdapter {
        private final Peer peer;
        private boolean hasEnded;

        OutboundHandler(Peer peer) {
            this.peer = peer;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf frame = (ByteBuf) message;
            try {
                if (PeerCodec.decode(frame) instanceof PeerMessage.Removed removed) {
                    receiver.receive(peer.member, removed);
                } else {
                    end(context, "the peer sent an unexpected message");
                }
            } finally {
                frame.release();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            end(context, reason(cause));
        }

        /** A peer closes the connection without an explanation both when it stops and when it rejects this member. */
        @Override
        public void channelInactive(ChannelHandlerContext context) {
            end(context, "the peer closed the connection. If this repeats, check its log.");
        }

        private void end(ChannelHandlerContext context, String why) {
            if (!hasEnded && !peer.ended) {
                hasEnded = true;
                logThrottled(
                        "cannot reach member " + Long.toHexString(peer.member),
                        AddressText.withPort(peer.address.getHostString(), peer.address.getPort()),
                        why);
            }
            context.close();
        }
    }

    /** Handles an inbound connection. */
    private final class Listener extends ChannelInboundHandlerAdapter {
        private long from;

        /** Whether the connection was rejected. The decoder still passes on the frames that it has buffered. */
        private boolean isRejected;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf frame = (ByteBuf) message;
            try {
                if (isRejected) {
                    return;
                }
                if (from != 0) {
                    PeerMessage decoded = PeerCodec.decode(frame);
                    // The clone may have connected while the original was down.
                    if (decoded instanceof PeerMessage.Reachability && isClone(from, context.channel())) {
                        reject(context, CLONE);
                    } else {
                        received(decoded);
                    }
                } else {
                    handleHandshake(context, PeerCodec.decodeHandshake(frame));
                }
            } finally {
                frame.release();
            }
        }

        /**
         * Returns whether a member is connected from its peer address, and this connection is from elsewhere. Another
         * source address alone proves nothing: a machine can have several, or be behind NAT.
         */
        private boolean isClone(long member, Channel connection) {
            Peer known = peers.get(member);
            return known != null
                    && !known.isSourceOf(connection)
                    && accepted.stream()
                            .filter(known::isSourceOf)
                            .map(other -> other.pipeline().get(Listener.class))
                            .anyMatch(listener -> listener != null && listener.from == member);
        }

        private void received(PeerMessage message) {
            Peer peer = peers.get(from);
            if (peer != null) {
                peer.hasMessage = true;
                if (message instanceof PeerMessage.Reachability reachability) {
                    peer.hasReport = true;
                    if (reachability.members().contains(handshake.from())) {
                        peer.silentSeconds = 0;
                    }
                }
            }
            receiver.receive(from, message);
        }

        private void handleHandshake(ChannelHandlerContext context, PeerHandshake other) {
            String problem = handshake.rejectionOf(other, diskIds.getOrDefault(other.from(), 0L));
            if (problem.isEmpty()) {
                problem = certificateMismatch(context.pipeline().get(SslHandler.class), peers.get(other.from()));
            }
            if (problem.isEmpty() && !isAdmitted(context)) {
                problem = NOT_ADMITTED;
            }
            if (problem.isEmpty() && isClone(other.from(), context.channel())) {
                problem = CLONE;
            }
            if (problem.isEmpty() && other.format() > ClusterFormats.NEWEST) {
                problem = ClusterFormats.tooOld(other.format(), ClusterFormats.NEWEST);
                receiver.tooOld(problem);
            }
            if (!problem.isEmpty()) {
                reject(context, problem);
                return;
            }
            from = other.from();
            inbound.put(from, context.channel());
            context.channel().closeFuture().addListener(done -> inbound.remove(from, context.channel()));
            if (tls.get().admission() != null) {
                Future<?> checks = loop.scheduleWithFixedDelay(() -> recheckAdmission(context), 1, 1, TimeUnit.SECONDS);
                context.channel().closeFuture().addListener(done -> checks.cancel(/* mayInterruptIfRunning= */ false));
            }
        }

        private void recheckAdmission(ChannelHandlerContext context) {
            if (!isAdmitted(context)) {
                reject(context, NOT_ADMITTED);
            }
        }

        private boolean isAdmitted(ChannelHandlerContext context) {
            Predicate<X509Certificate> admission = tls.get().admission();
            SslHandler handler = context.pipeline().get(SslHandler.class);
            try {
                return admission == null
                        || (handler != null
                                && handler.engine().getSession().getPeerCertificates()[0]
                                        instanceof X509Certificate x509
                                && admission.test(x509));
            } catch (SSLPeerUnverifiedException _) {
                return false;
            }
        }

        /**
         * Returns the reason why a peer's certificate does not match the member id that it claims, or an empty string.
         * Trust alone is not enough: with a shared CA, clients have trusted certificates too. An unknown member is not
         * checked, because this member may have to learn the current membership from it.
         */
        private static String certificateMismatch(@Nullable SslHandler tls, @Nullable Peer known) {
            if (tls == null || known == null) {
                return "";
            }
            String host = known.address.getHostString();
            try {
                Certificate presented = tls.engine().getSession().getPeerCertificates()[0];
                return presented instanceof X509Certificate x509 && CertificateHostMatcher.include(x509, host)
                        ? ""
                        : "the peer claims to be member " + Long.toHexString(known.member)
                                + ", but its certificate is not valid for " + host
                                + ". Each member needs a certificate for its peer address.";
            } catch (SSLPeerUnverifiedException _) {
                return ""; // no client certificate was required
            }
        }

        private void reject(ChannelHandlerContext context, String why) {
            isRejected = true;
            // Omit the ephemeral port, so that repeated warnings are throttled.
            Object from = context.channel().remoteAddress() instanceof InetSocketAddress address
                    ? AddressText.of(address.getAddress())
                    : context.channel().remoteAddress();
            logThrottled("connection rejected: this member does not listen to a peer", from, why);
            context.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (from != 0 && cause instanceof ReadTimeoutException) {
                context.close(); // The connection in the other direction logs the silence.
            } else {
                reject(context, reason(cause));
            }
        }
    }
}
