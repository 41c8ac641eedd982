package io.headgate.proxy.io;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.AttributeKey;

/** The socket options and buffer sizes of every HTTP connection, downstream and upstream. */
public final class HttpChannelOptions {
    private static final AttributeKey<Boolean> DEFERS_END = AttributeKey.valueOf(HttpChannelOptions.class, "defersEnd");

    private HttpChannelOptions() {}

    public static void apply(Channel channel, TransferBuffers buffers) {
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        buffers.apply(channel);
    }

    /**
     * Makes a TCP channel notice the peer's FIN only by reading up to it, as with NIO. Call it before the first read.
     *
     * <p>On a FIN, Netty's epoll transport otherwise reads the whole receive buffer even while reading is paused. That
     * takes megabytes of direct memory for each slow download whose endpoint closes its connection. Client connections
     * keep that behaviour, because it shows that the client of a held request has left.
     */
    public static void deferEndOfInput(Channel channel) {
        if (channel instanceof SocketChannel) {
            channel.attr(DEFERS_END).set(true);
        }
    }

    /** Closes a connection with a TCP reset, and without a TLS close_notify. */
    public static void reset(Channel channel) {
        try {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        } catch (ChannelException _) {
            // The socket is already closed.
        }
        channel.unsafe().close(channel.newPromise());
    }

    static boolean defersEndOfInput(Channel channel) {
        return channel.hasAttr(DEFERS_END);
    }
}
