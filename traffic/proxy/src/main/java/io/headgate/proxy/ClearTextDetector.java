package io.headgate.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.util.function.Supplier;

/**
 * Tells plain HTTP from TLS by the first byte of a connection: a method starts with a capital letter, and no TLS record
 * does. The TLS handlers behind it limit the wait for that byte. Confined to one event loop.
 */
final class ClearTextDetector extends ChannelInboundHandlerAdapter {
    private final Supplier<ChannelHandler> clearText;

    /** @param clearText creates the handler that replaces all handlers behind this one */
    ClearTextDetector(Supplier<ChannelHandler> clearText) {
        this.clearText = clearText;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var data = (ByteBuf) message;
        if (!data.isReadable()) {
            data.release();
            return;
        }
        ChannelPipeline pipeline = context.pipeline();
        byte first = data.getByte(data.readerIndex());
        if (first >= 'A' && first <= 'Z') {
            while (!equals(pipeline.last())) {
                pipeline.removeLast();
            }
            pipeline.addLast(clearText.get());
        }
        pipeline.remove(this);
        context.fireChannelRead(data);
    }
}
