package io.headgate.dns.server;

import io.headgate.dns.DnsResponder;
import io.headgate.dns.DnsTcpLimits;
import io.headgate.dns.RecentQueries;
import io.headgate.dns.ResponderSettings;
import io.headgate.dns.dnssec.PendingResponse;
import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.transfer.TransferResponder;
import io.headgate.dns.wire.OctetString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Accepts DNS-over-TCP connections, enforces their limits and answers their queries. Confined to its event loop. One
 * worker serves all addresses, so connection limits are exact and a TCP flood does not delay UDP. At a limit, an
 * existing connection is evicted for the new one.
 */
final class DnsTcpWorker {
    /** How often connections are looked at whose client takes too long. */
    private static final long SWEEP_MILLIS = 250;

    private static final int LENGTH_OCTETS = 2;

    /**
     * Octets of queries that have not come to their end, beyond {@link DnsTcpConnection#OWN_OCTETS} of each connection:
     * room for hundreds of the longest. Whoever wants more is closed.
     */
    static final int SHARED_OCTETS = 32 << 20;

    private final EventLoop loop;
    private final DnsAnswers answers;
    private final OctetString secret;
    private final RecentQueries recent;
    private final SplittableRandom random;
    private final ClientAddress client = new ClientAddress();
    private final byte[] query = new byte[DnsResponder.TCP_OCTETS];
    private final byte[] response = new byte[DnsResponder.TCP_OCTETS];
    private final TcpConnectionTable clients = new TcpConnectionTable();
    private int shared;
    private ResponderSettings settings = ResponderSettings.PLAIN;
    private DnsResponder responder;
    private DnsTcpLimits limits = DnsTcpLimits.DEFAULT;
    private boolean draining;
    private @Nullable Runnable whenDrained;

    DnsTcpWorker(EventLoop loop, DnsAnswers answers, OctetString secret, RecentQueries recent, long seed) {
        this.recent = recent;
        this.loop = loop;
        this.answers = answers;
        this.secret = secret;
        random = new SplittableRandom(seed);
        responder = new DnsResponder(settings, secret, recent);
    }

    /** Begins to look for connections that take too long. */
    void start() {
        var _ = loop.scheduleWithFixedDelay(this::closeOverdue, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    EventLoop loop() {
        return loop;
    }

    DnsTcpLimits limits() {
        return limits;
    }

    TcpConnectionTable clients() {
        return clients;
    }

    /**
     * Takes octets of {@link #SHARED_OCTETS}, or gives some back.
     *
     * @return whether there are as many; otherwise nothing has changed
     */
    boolean share(int octets) {
        if (shared + octets > SHARED_OCTETS) {
            return false;
        }
        shared += octets;
        return true;
    }

    boolean isDraining() {
        return draining;
    }

    void adopt(ResponderSettings next, DnsTcpLimits nextLimits) {
        limits = nextLimits;
        if (!next.equals(settings)) {
            responder = new DnsResponder(next, secret, recent);
            settings = next;
        }
    }

    /** Builds the pipeline of what is accepted on one address. */
    ChannelInitializer<SocketChannel> initializer(DnsListenerStats stats) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(SocketChannel channel) {
                accept(channel, stats);
            }
        };
    }

    private void accept(SocketChannel channel, DnsListenerStats stats) {
        stats.accepted++;
        // Null if the client has gone already.
        var remote = channel.remoteAddress();
        if (remote == null) {
            channel.close();
            return;
        }
        if (draining) {
            stats.refused++;
            channel.close();
            return;
        }
        client.set(remote.getAddress().getAddress());
        var network = TcpConnectionTable.Network.of(client);
        while (clients.size(network) >= limits.connectionsPerClient()) {
            evict(clients.first(network));
        }
        while (clients.size() >= limits.connections()) {
            evict(clients.first());
        }
        var connection = new DnsTcpConnection(this, channel, network, stats);
        clients.add(connection);
        stats.open++;
        channel.closeFuture().addListener(_ -> forget(connection));
        channel.pipeline().addLast(connection);
    }

    /** Closes a connection, since there has to be room for a new one. */
    private void evict(DnsTcpConnection connection) {
        connection.stats().evicted++;
        forget(connection);
        connection.channel().close();
    }

    private void forget(DnsTcpConnection connection) {
        if (clients.remove(connection)) {
            connection.stats().open--;
            tellIfDrained();
        }
    }

    private void closeOverdue() {
        long nowNanos = System.nanoTime();
        clients.all().forEach(connection -> connection.closeIfOverdue(nowNanos));
    }

    /** Closes each connection when its last query has been answered, and then runs {@code then}, once. */
    void drain(Runnable then) {
        draining = true;
        whenDrained = then;
        clients.all().forEach(DnsTcpConnection::drain);
        tellIfDrained();
    }

    private void tellIfDrained() {
        Runnable then = whenDrained;
        if (then != null && clients.size() == 0) {
            whenDrained = null;
            then.run();
        }
    }

    /** Closes every connection at once. */
    void closeConnections() {
        clients.all().forEach(connection -> connection.channel().close());
    }

    /**
     * Answers the message of {@code length} octets that {@code bytes} begins with, and moves behind it.
     *
     * @param later gets the response on this loop if it has to be signed first, or the last message of a transfer; null
     *     after a failure
     * @param progress runs whenever a transfer has sent another message
     * @return the response with its length before it; an empty buffer if {@code later} gets it; null if the connection
     *     is to be closed instead
     */
    @Nullable
    ByteBuf answer(
            Channel channel,
            ByteBuf bytes,
            int length,
            DnsListenerStats stats,
            Consumer<@Nullable ByteBuf> later,
            Runnable progress) {
        bytes.readBytes(query, 0, length);
        if (channel.remoteAddress() instanceof InetSocketAddress remote) {
            client.set(remote.getAddress().getAddress());
        } else {
            return null;
        }
        responder.begin(answers.snapshot(), System.nanoTime(), System.currentTimeMillis() / 1_000);
        int octets = responder.respondTcp(query, 0, length, client, random.nextLong(), response, 0);
        ZoneTransfers transfers = answers.transfersFor(responder);
        if (transfers != null) {
            var request = new TransferResponder.Request(query, length, ZoneTransfers.address(client), 0);
            ByteBuf first = transfers.replaceTcp(request, responder, response, octets, channel, progress, later);
            stats.tcp.add(responder.outcome());
            return first;
        }
        PendingResponse pending = responder.pending();
        boolean isDeferred = pending != null && trySign(pending, channel, later);
        if (pending != null && !isDeferred) {
            octets = responder.rejectPending(client);
        }
        stats.tcp.add(responder.outcome());
        if (isDeferred) {
            return Unpooled.EMPTY_BUFFER;
        }
        return octets == 0 ? null : framed(channel, response, octets);
    }

    private boolean trySign(PendingResponse pending, Channel channel, Consumer<@Nullable ByteBuf> later) {
        return answers.trySign(
                pending,
                message -> loop.execute(
                        () -> later.accept(message == null ? null : framed(channel, message, message.length))));
    }

    static ByteBuf framed(Channel channel, byte[] message, int octets) {
        return channel.alloc()
                .directBuffer(LENGTH_OCTETS + octets)
                .writeShort(octets)
                .writeBytes(message, 0, octets);
    }
}
