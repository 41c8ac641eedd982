package io.headgate.dns.server;

import io.headgate.dns.DnsResponder;
import io.headgate.dns.RecentQueries;
import io.headgate.dns.ResponderSettings;
import io.headgate.dns.dnssec.PendingResponse;
import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.wire.OctetString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.IoEventLoop;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers DNS queries over UDP. Confined to its event loop, which owns one socket for each address. The sockets share
 * one {@link DnsResponder}, so a client's rate limit does not depend on the address that it queries.
 *
 * <p>Queries are answered as they are read, responses are sent when nothing more is there to be read: one system call
 * for many of both.
 */
final class DnsUdpWorker {
    /**
     * Octets of a query that are read. A name, a cookie, a client's network and 400 octets of padding fit several
     * times; what is longer is cut off by the kernel, and answered as what it then is: malformed.
     */
    static final int MAX_QUERY_OCTETS = 1_232;

    private static final Logger LOG = LoggerFactory.getLogger(DnsUdpWorker.class);

    /** Cookies count in seconds, and forgive many: no need to ask the clock for every query. */
    private static final long SECONDS_HOLD_NANOS = 100_000_000;

    private final IoEventLoop loop;
    private final DnsAnswers answers;
    private final SplittableRandom random;
    private final byte[] query = new byte[MAX_QUERY_OCTETS];
    private final ClientAddress client = new ClientAddress();
    private DnsResponder responder;
    private byte[] response = new byte[ResponderSettings.DEFAULT_UDP_OCTETS];
    private boolean inBatch;

    /** Since 1970, as it was at {@link #secondsReadNanos}. */
    private long seconds;

    private long secondsReadNanos = System.nanoTime() - SECONDS_HOLD_NANOS;

    /** Sockets that queries are read from, in batches. */
    private int sockets;

    DnsUdpWorker(IoEventLoop loop, DnsAnswers answers, OctetString secret, RecentQueries recent, long seed) {
        this.loop = loop;
        this.answers = answers;
        random = new SplittableRandom(seed);
        responder = new DnsResponder(ResponderSettings.PLAIN, secret, recent);
    }

    IoEventLoop loop() {
        return loop;
    }

    /** Answers with this responder from the next batch on. */
    void adopt(DnsResponder next) {
        responder = next;
        response = new byte[next.settings().maxUdpOctets()];
        inBatch = false;
    }

    /** So many more sockets are read from. */
    void reads(int more) {
        sockets += more;
    }

    /** Whether nobody waits while this worker waits at its socket. */
    boolean hasOneSocket() {
        return sockets == 1;
    }

    /** Whether anything waits for the loop while it answers at one socket. */
    boolean hasOtherWork() {
        return !hasOneSocket()
                || loop.isShuttingDown()
                || !(loop instanceof SingleThreadEventExecutor own)
                || own.pendingTasks() > 0;
    }

    /** Answers a batch that has been received, and leaves the responses in it, except those that need signing. */
    void answer(BatchedUdpSocket socket, DatagramBatch batch, int received, long nowNanos, DnsListenerStats stats) {
        begin(nowNanos);
        for (int i = 0; i < received; i++) {
            int octets = batch.read(i, query, client);
            int length = answer(octets, stats);
            PendingResponse pending = length == 0 ? null : responder.pending();
            length = pending == null ? count(length, stats) : sign(pending, length, socket.laterReply(i), stats);
            if (length > 0) {
                batch.reply(i, response, length);
            }
        }
    }

    private void begin(long nowNanos) {
        if (nowNanos - secondsReadNanos >= SECONDS_HOLD_NANOS) {
            seconds = System.currentTimeMillis() / 1_000;
            secondsReadNanos = nowNanos;
        }
        responder.begin(answers.snapshot(), nowNanos, seconds);
    }

    /** Answers the octets in {@code query}, into {@code response}. Returns the length of that, 0 for none. */
    private int answer(int octets, DnsListenerStats stats) {
        stats.receivedBytes += octets;
        try {
            int length = responder.respondUdp(query, 0, octets, client, random.nextLong(), response, 0);
            ZoneTransfers transfers = length == 0 ? null : answers.transfersFor(responder);
            return transfers == null
                    ? length
                    : transfers.replaceUdp(query, octets, client, responder, response, length);
        } catch (RuntimeException e) {
            if (stats.failures++ == 0) {
                LOG.error("Failed to answer a DNS query; further failures are counted but not logged", e);
            }
            return 0;
        }
    }

    /** Counts the last response, and returns its length. */
    private int count(int length, DnsListenerStats stats) {
        stats.udp.add(responder.outcome());
        stats.sentBytes += length;
        return length;
    }

    /**
     * Has a signing thread complete the last response. Returns 0, or the length of the error to send in its place.
     *
     * @param send called exactly once, on any thread, with the response or null
     */
    private int sign(PendingResponse pending, int length, Consumer<byte @Nullable []> send, DnsListenerStats stats) {
        if (answers.trySign(pending, send)) {
            count(length, stats);
            return 0;
        }
        send.accept(null);
        // Without any response, resolvers would stop querying this server for all names.
        return count(responder.rejectPending(client), stats);
    }

    private void answer(ChannelHandlerContext context, DatagramPacket packet, DnsListenerStats stats) {
        if (!inBatch) {
            begin(System.nanoTime());
            inBatch = true;
        }
        ByteBuf content = packet.content();
        int received = Math.min(content.readableBytes(), query.length);
        content.getBytes(content.readerIndex(), query, 0, received);
        client.set(packet.sender().getAddress().getAddress());
        int length = answer(received, stats);
        PendingResponse pending = length == 0 ? null : responder.pending();
        length = pending == null ? count(length, stats) : sign(pending, length, laterReply(context, packet), stats);
        if (length == 0) {
            return;
        }
        if (!context.channel().isWritable()) {
            // The kernel's queue and ours are full. Whoever asked will ask again; waiting would only make the queue
            // older.
            stats.unsent++;
            return;
        }
        ByteBuf datagram = context.alloc().directBuffer(length, length).writeBytes(response, 0, length);
        context.write(new DatagramPacket(datagram, packet.sender()), context.voidPromise());
    }

    private static Consumer<byte @Nullable []> laterReply(ChannelHandlerContext context, DatagramPacket query) {
        InetSocketAddress sender = query.sender();
        return message -> {
            if (message != null && context.channel().isWritable()) {
                context.writeAndFlush(
                        new DatagramPacket(Unpooled.wrappedBuffer(message), sender), context.voidPromise());
            }
        };
    }

    /** The end of a channel's pipeline: one for each address. */
    final class Handler extends ChannelInboundHandlerAdapter {
        private final DnsListenerStats stats;

        Handler(DnsListenerStats stats) {
            this.stats = stats;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var packet = (DatagramPacket) message;
            try {
                answer(context, packet, stats);
            } finally {
                packet.release();
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            inBatch = false;
            context.flush();
        }

        /** A client that cannot be reached is its own affair; the socket serves the others. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof IOException) {
                stats.unsent++;
            } else if (stats.failures++ == 0) {
                LOG.error("Failed to answer a DNS query; further failures are counted but not logged", cause);
            }
        }
    }
}
