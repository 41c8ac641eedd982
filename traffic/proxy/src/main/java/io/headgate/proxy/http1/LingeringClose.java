package io.headgate.proxy.http1;

import io.headgate.proxy.exchange.Downstream;
import io.headgate.proxy.io.HalfClose;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Closes a client connection gracefully when the last response was sent before the request was complete (RFC 9112,
 * section 9.6). Confined to one event loop.
 *
 * <p>To close at once would make the kernel send a reset, and many clients read only when they have written everything:
 * they would find the reset, not the answer. So the answer leaves first, then our direction ends, and what the client
 * still sends is thrown away until it ends too, falls silent, or has had its time. It stands before TLS: what nobody
 * reads need not be decrypted.
 */
final class LingeringClose extends ChannelInboundHandlerAdapter {
    /** A client that is still sending pauses for less, and one that is done closes. */
    private static final long SILENCE_NANOS = 5_000_000_000L;
    /**
     * The whole may take this many times as long, 30 s: enough for most uploads, and nobody holds a connection for
     * longer by trickling.
     */
    private static final int SILENCES_IN_ALL = 6;

    private final class Deadline extends TimerWheel.Timer {
        @Override
        public void expired(long nowNanos) {
            timedOut(nowNanos);
        }
    }

    private final ProxyWorker worker;
    private final Deadline deadline = new Deadline();
    private final long silenceNanos;
    private final long writeNanos;
    private @Nullable ChannelHandlerContext context;

    /** What was unsent when the time was last looked at; until {@link #answered}. */
    private long unsentBytes;
    /** The answer is with the kernel, and our direction has ended. */
    private boolean answered;
    /** When the client has had its time; meaningful once {@link #answered}. */
    private long endNanos;

    private boolean clientEnded;

    private LingeringClose(ProxyWorker worker, long bodyTimeoutNanos) {
        this.worker = worker;
        silenceNanos = Math.min(SILENCE_NANOS, bodyTimeoutNanos);
        writeNanos = Downstream.WRITE_TIMEOUT_FACTOR * bodyTimeoutNanos;
    }

    /**
     * Takes over the connection of {@code front}, which has written its last and hears no more of it but that it is
     * closed.
     *
     * @param bodyTimeoutNanos how long a body may stand still on this listener
     */
    static void begin(ChannelHandlerContext front, ProxyWorker worker, long bodyTimeoutNanos) {
        LingeringClose end = new LingeringClose(worker, bodyTimeoutNanos);
        front.pipeline().addFirst(end);
        HalfClose.afterWrites(front).addListener(_ -> end.answerLeft());
        front.channel().config().setAutoRead(true);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
        unsentBytes = unsent(context);
        worker.wheel().arm(deadline, System.nanoTime() + writeNanos);
    }

    private void answerLeft() {
        answered = true;
        if (clientEnded) {
            close();
            return;
        }
        long nowNanos = System.nanoTime();
        endNanos = nowNanos + SILENCES_IN_ALL * silenceNanos;
        worker.wheel().arm(deadline, nowNanos + silenceNanos);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message);
        if (answered) {
            long silentNanos = worker.recentNanos() + silenceNanos;
            worker.wheel().arm(deadline, silentNanos - endNanos < 0 ? silentNanos : endNanos);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        // Nobody behind this has been told of anything.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            clientEnded = true;
            if (answered) {
                close();
            }
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private void timedOut(long nowNanos) {
        ChannelHandlerContext here = context;
        if (!answered && here != null) {
            // A slow reader keeps its connection as long as bytes leave.
            long left = unsent(here);
            if (left != unsentBytes) {
                unsentBytes = left;
                worker.wheel().arm(deadline, nowNanos + writeNanos);
                return;
            }
        }
        close();
    }

    private static long unsent(ChannelHandlerContext context) {
        ChannelOutboundBuffer outbound = context.channel().unsafe().outboundBuffer();
        return outbound == null ? 0 : outbound.totalPendingWriteBytes();
    }

    private void close() {
        ChannelHandlerContext here = context;
        if (here != null) {
            here.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        worker.connectionError(cause);
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        worker.wheel().remove(deadline);
        context.fireChannelInactive();
    }
}
