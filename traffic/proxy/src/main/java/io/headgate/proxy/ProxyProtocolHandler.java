package io.headgate.proxy;

import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the PROXY protocol header of a peer, then has the rest of the pipeline built. Confined to one event loop.
 */
final class ProxyProtocolHandler extends ChannelInboundHandlerAdapter {
    private final ProxyWorker worker;
    private final HttpWorkerListener listener;
    private final boolean isOptional;
    private final Consumer<@Nullable InetSocketAddress> install;
    private @Nullable PendingConnection pending;
    private @Nullable HeadTimer timer;
    private @Nullable ByteBuf received;

    private final class HeadTimer extends TimerWheel.Timer {
        private final ChannelHandlerContext context;

        HeadTimer(ChannelHandlerContext context) {
            this.context = context;
        }

        @Override
        public void expired(long nowNanos) {
            listener.stats().headTimeouts++;
            context.close();
        }
    }

    /** @param install adds the handlers that come after this one, given the header's source address if there is one */
    ProxyProtocolHandler(
            ProxyWorker worker,
            HttpWorkerListener listener,
            boolean isOptional,
            Consumer<@Nullable InetSocketAddress> install) {
        this.worker = worker;
        this.listener = listener;
        this.isOptional = isOptional;
        this.install = install;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        PendingConnection arriving = new PendingConnection(context.channel());
        pending = arriving;
        worker.opened(arriving);
        HeadTimer armed = new HeadTimer(context);
        timer = armed;
        worker.wheel().arm(armed, System.nanoTime() + listener.headTimeoutNanos());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf before = received;
        ByteBuf all = before == null ? (ByteBuf) message : worker.append(before, (ByteBuf) message);
        received = all;
        byte[] head = ByteBufUtil.getBytes(
                all, all.readerIndex(), Math.min(all.readableBytes(), ProxyProtocolHeader.MAX_BYTES), /* copy= */ true);
        switch (ProxyProtocolHeader.read(head, 0, head.length)) {
            case ProxyProtocolHeader.Incomplete() -> {}
            case ProxyProtocolHeader.Malformed() when isOptional -> pass(context, all, 0, null);
            case ProxyProtocolHeader.Malformed() -> {
                listener.stats().disconnected(DisconnectReason.PROXY_HEADER);
                context.close();
            }
            case ProxyProtocolHeader.Own(var length) -> pass(context, all, length, null);
            case ProxyProtocolHeader.Proxied(var length, var source, var _) -> pass(context, all, length, source);
        }
    }

    private void pass(
            ChannelHandlerContext context, ByteBuf all, int headerLength, @Nullable InetSocketAddress source) {
        install.accept(source);
        received = null;
        // Remove this handler first, because a later one may replay these bytes from the head of the pipeline.
        context.pipeline().remove(this);
        all.skipBytes(headerLength);
        if (all.isReadable()) {
            context.fireChannelRead(all);
        } else {
            all.release();
        }
    }

    /** Netty also calls this when the connection closes. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (timer != null) {
            worker.wheel().remove(timer);
        }
        ByteBuf kept = received;
        if (kept != null) {
            received = null;
            kept.release();
        }
        if (pending != null) {
            worker.closed(pending);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        worker.connectionError(context.channel(), cause);
        context.close();
    }
}
