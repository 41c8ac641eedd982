package io.headgate.proxy.io;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;

/** Shuts down one direction of a connection while the other stays open. */
public final class HalfClose {
    private HalfClose() {}

    /**
     * Ends our direction once everything written so far has left: with TLS's close_notify first, so that the other side
     * can tell the end from a cut (RFC 8446 section 6.1), then with a FIN.
     *
     * @return completes when that is done, or the connection is closed
     */
    public static ChannelFuture afterWrites(ChannelHandlerContext context) {
        ChannelPromise done = context.newPromise();
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> {
            SslHandler ssl = context.pipeline().get(SslHandler.class);
            if (ssl == null) {
                finish(context, done);
            } else {
                ssl.closeOutbound().addListener(_ -> finish(context, done));
            }
        });
        return done;
    }

    private static void finish(ChannelHandlerContext context, ChannelPromise done) {
        if (context.channel() instanceof DuplexChannel duplex && duplex.isActive()) {
            duplex.shutdownOutput(done);
        } else {
            context.close(done);
        }
    }
}
