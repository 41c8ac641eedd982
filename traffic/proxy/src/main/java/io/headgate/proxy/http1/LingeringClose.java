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
 * <p>An immediate close would make the kernel send a TCP reset. Many clients read only after they have sent the whole
 * request, and would see the reset instead of the response. So this handler flushes the response, half-closes the
 * connection, and discards input until the client closes, goes idle or exceeds the total time limit. It precedes the
 * TLS handler in the pipeline, because discarded input need not be decrypted.
 */
final class LingeringClose extends ChannelInboundHandlerAdapter {
    /** The longest gap between reads, like nginx's {@code lingering_timeout}. An active upload has shorter gaps. */
    private static final long LINGER_TIMEOUT_NANOS = 5_000_000_000L;
    /**
     * The total time limit as a multiple of that timeout: 30 s, like nginx's {@code lingering_time}. It suffices for
     * most uploads, and keeps a trickling client from holding the connection indefinitely.
     */
    private static final int LINGER_TIME_FACTOR = 6;

    private final class Deadline extends TimerWheel.Timer {
        @Override
        public void expired(long nowNanos) {
            timedOut(nowNanos);
        }
    }

    private final ProxyWorker worker;
    private final Deadline deadline = new Deadline();
    private final long lingerTimeoutNanos;
    private final long writeNanos;
    private @Nullable ChannelHandlerContext context;

    /** The number of unsent bytes at the last check; meaningful until {@link #responseSent}. */
    private long unsentBytes;
    /** Whether the response has reached the kernel and the output is shut down. */
    private boolean responseSent;
    /** The deadline of the total time limit; meaningful once {@link #responseSent}. */
    private long endNanos;

    private boolean clientEnded;

    private LingeringClose(ProxyWorker worker, long bodyTimeoutNanos) {
        this.worker = worker;
        lingerTimeoutNanos = Math.min(LINGER_TIMEOUT_NANOS, bodyTimeoutNanos);
        writeNanos = Downstream.WRITE_TIMEOUT_FACTOR * bodyTimeoutNanos;
    }

    /**
     * Takes over the connection after the last write of {@code downstream}, which receives no more input but is
     * notified of the close.
     *
     * @param bodyTimeoutNanos the listener's timeout between two reads of a body
     */
    static void begin(ChannelHandlerContext downstream, ProxyWorker worker, long bodyTimeoutNanos) {
        LingeringClose end = new LingeringClose(worker, bodyTimeoutNanos);
        downstream.pipeline().addFirst(end);
        HalfClose.afterWrites(downstream).addListener(_ -> end.onResponseSent());
        downstream.channel().config().setAutoRead(true);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
        unsentBytes = unsent(context);
        worker.wheel().arm(deadline, System.nanoTime() + writeNanos);
    }

    private void onResponseSent() {
        responseSent = true;
        if (clientEnded) {
            close();
            return;
        }
        long nowNanos = System.nanoTime();
        endNanos = nowNanos + LINGER_TIME_FACTOR * lingerTimeoutNanos;
        worker.wheel().arm(deadline, nowNanos + lingerTimeoutNanos);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message);
        if (responseSent) {
            long idleDeadlineNanos = worker.recentNanos() + lingerTimeoutNanos;
            worker.wheel().arm(deadline, idleDeadlineNanos - endNanos < 0 ? idleDeadlineNanos : endNanos);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        // Not propagated, because later handlers have received no reads.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            clientEnded = true;
            if (responseSent) {
                close();
            }
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private void timedOut(long nowNanos) {
        ChannelHandlerContext handlerContext = context;
        if (!responseSent && handlerContext != null) {
            // A slow reader keeps its connection as long as writes make progress.
            long left = unsent(handlerContext);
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
        ChannelHandlerContext handlerContext = context;
        if (handlerContext != null) {
            handlerContext.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        worker.connectionError(context.channel(), cause);
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        worker.wheel().remove(deadline);
        context.fireChannelInactive();
    }
}
