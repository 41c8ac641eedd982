package io.headgate.dns.server;

import io.headgate.dns.DnsResponder;
import io.headgate.dns.DnsTcpLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's DNS-over-TCP connection (RFC 7766): messages with a two-octet length prefix, any number of them in
 * flight. Confined to the event loop of its {@link DnsTcpWorker}.
 *
 * <p>Answers are given in the order of the queries. While the client does not read them, nothing more is read from it
 * and what has been read waits; so a connection costs at most {@link #MAX_HELD_OCTETS}, of which all connections
 * together have {@link DnsTcpWorker#SHARED_OCTETS} beyond the first {@link #OWN_OCTETS} of each, what the channel may
 * have pending, and a response. A client that has ended its side gets what it asked for before, and then the end of
 * ours.
 */
final class DnsTcpConnection extends ChannelInboundHandlerAdapter {
    /** Octets that are read at once. Then the loop can be told to stop. */
    static final int READ_OCTETS = 4 << 10;

    /** Octets of queries that may wait: the longest message with its length, and what was read with its end. */
    static final int MAX_HELD_OCTETS = 2 + DnsResponder.TCP_OCTETS + READ_OCTETS;

    /** Octets of queries that may wait whatever other clients do: more than a resolver's query has. */
    static final int OWN_OCTETS = READ_OCTETS;

    private static final Logger LOG = LoggerFactory.getLogger(DnsTcpConnection.class);

    private static final int LENGTH_OCTETS = 2;

    /** What is waited for, each for its own time. */
    private enum Waiting {
        /** The first octet that the client sends. */
        FOR_FIRST_QUERY,
        /** The first octet of another query, all before it being answered. */
        FOR_QUERY,
        /** The rest of a query; that a part of it comes does not prolong it. */
        FOR_REST,
        /** Room for responses, the signatures of one, or the next message of a transfer. */
        FOR_ROOM,
        /** The last octets to be sent, and then to be closed. */
        FOR_END
    }

    private final DnsTcpWorker worker;
    private final Channel channel;
    private final TcpConnectionTable.Network network;
    private final DnsListenerStats stats;
    private @Nullable ByteBuf held;

    /** Octets of {@link #held} beyond this connection's own. */
    private int shared;

    /** Whether the next response is being signed, or is a zone transfer. Later queries wait for it. */
    private boolean isDeferred;

    private final Consumer<@Nullable ByteBuf> onCompleted = this::onCompleted;
    private final Runnable onProgress = this::onProgress;

    private boolean inputEnded;
    private Waiting waiting = Waiting.FOR_FIRST_QUERY;
    private long deadlineNanos;

    DnsTcpConnection(DnsTcpWorker worker, Channel channel, TcpConnectionTable.Network network, DnsListenerStats stats) {
        this.worker = worker;
        this.channel = channel;
        this.network = network;
        this.stats = stats;
        await(Waiting.FOR_FIRST_QUERY);
    }

    Channel channel() {
        return channel;
    }

    TcpConnectionTable.Network network() {
        return network;
    }

    DnsListenerStats stats() {
        return stats;
    }

    private void await(Waiting next) {
        waiting = next;
        DnsTcpLimits limits = worker.limits();
        deadlineNanos = System.nanoTime()
                + switch (next) {
                    case FOR_FIRST_QUERY, FOR_QUERY -> limits.idle().toNanos();
                    case FOR_REST -> limits.read().toNanos();
                    case FOR_ROOM, FOR_END -> limits.write().toNanos();
                };
        worker.clients().waitFor(this, /* isIdle= */ next == Waiting.FOR_QUERY);
    }

    void closeIfOverdue(long nowNanos) {
        if (deadlineNanos - nowNanos <= 0) {
            stats.timedOut++;
            channel.close();
        }
    }

    /** Ends the connection once it has been answered what it asked. */
    void drain() {
        if (waiting == Waiting.FOR_FIRST_QUERY || waiting == Waiting.FOR_QUERY) {
            end();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var bytes = (ByteBuf) message;
        try {
            if (waiting == Waiting.FOR_END) {
                return;
            }
            ByteBuf before = held;
            ByteBuf all = before == null ? context.alloc().buffer(bytes.readableBytes()) : before.discardReadBytes();
            held = all;
            if (all.readableBytes() + bytes.readableBytes() > MAX_HELD_OCTETS) {
                end();
                return;
            }
            all.writeBytes(bytes);
        } finally {
            bytes.release();
        }
        answerHeld();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable() && waiting == Waiting.FOR_ROOM) {
            answerHeld();
            context.flush();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            answerHeld();
            context.flush();
        }
    }

    private void answerHeld() {
        if (waiting == Waiting.FOR_END) {
            return;
        }
        boolean answered = false;
        ByteBuf all = held;
        while (all != null && hasRoom() && holdsMessage(all)) {
            ByteBuf response = worker.answer(channel, all, all.readUnsignedShort(), stats, onCompleted, onProgress);
            if (response == null) {
                end();
                return;
            }
            answered = true;
            isDeferred = !response.isReadable();
            if (!isDeferred) {
                channel.write(response, channel.voidPromise());
            }
        }
        settle(answered);
    }

    private boolean hasRoom() {
        return channel.isWritable() && !isDeferred;
    }

    private void onCompleted(@Nullable ByteBuf response) {
        isDeferred = false;
        if (response == null || !channel.isActive()) {
            ReferenceCountUtil.release(response);
            channel.close();
            return;
        }
        channel.write(response, channel.voidPromise());
        answerHeld();
        channel.flush();
    }

    private void onProgress() {
        if (waiting == Waiting.FOR_ROOM) {
            await(Waiting.FOR_ROOM);
        }
    }

    private static boolean holdsMessage(ByteBuf bytes) {
        int readable = bytes.readableBytes();
        return readable >= LENGTH_OCTETS && readable - LENGTH_OCTETS >= bytes.getUnsignedShort(bytes.readerIndex());
    }

    /** Decides what comes next. */
    private void settle(boolean answered) {
        boolean room = hasRoom();
        boolean rest = held != null && held.isReadable();
        if (room && (inputEnded || (worker.isDraining() && !rest))) {
            end();
            return;
        }
        if (!rest) {
            release();
        }
        int beyond = held == null ? 0 : Math.max(held.readableBytes() - OWN_OCTETS, 0);
        if (!worker.share(beyond - shared)) {
            end();
            return;
        }
        shared = beyond;
        channel.config().setAutoRead(room);
        Waiting next = !room ? Waiting.FOR_ROOM : rest ? Waiting.FOR_REST : Waiting.FOR_QUERY;
        if (answered || next != waiting) {
            await(next);
        }
    }

    /** Closes once what has been answered is sent. */
    private void end() {
        release();
        await(Waiting.FOR_END);
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    private void release() {
        worker.share(-shared);
        shared = 0;
        ByteBuf bytes = held;
        held = null;
        if (bytes != null) {
            bytes.release();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        release();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException) && stats.failures++ == 0) {
            LOG.error("Failed to answer a DNS query; further failures are counted but not logged", cause);
        }
        channel.close();
    }
}
