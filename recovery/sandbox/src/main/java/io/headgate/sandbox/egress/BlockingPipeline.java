package io.headgate.sandbox.egress;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs Netty's handlers on the blocking streams of one connection, in the calling thread. The egress stub learns a
 * connection's protocol from its first bytes and may then start TLS or SMTP on it, so the socket stays outside Netty.
 */
final class BlockingPipeline {
    /** Heap buffers without a pool: the stub is small, and its threads are virtual. */
    private static final UnpooledByteBufAllocator ALLOCATOR = new UnpooledByteBufAllocator(/* preferDirect= */ false);

    private static final int READ_BYTES = 16 << 10;

    private BlockingPipeline() {}

    /**
     * Returns when the input ends or a handler closes the channel. The streams stay open.
     *
     * @param first the bytes that have already been read from {@code in}
     * @return the input that no handler consumed
     */
    static byte[] run(InputStream in, OutputStream out, byte[] first, ChannelHandler... handlers) throws IOException {
        var channel = new EmbeddedChannel();
        channel.config().setAllocator(ALLOCATOR);
        channel.pipeline().addLast(handlers);
        try {
            byte[] buffer = new byte[READ_BYTES];
            channel.writeInbound(Unpooled.wrappedBuffer(first));
            out.write(drain(channel::readOutbound));
            while (channel.isOpen()) {
                int received = in.read(buffer);
                if (received < 0) {
                    break;
                }
                channel.writeInbound(Unpooled.copiedBuffer(buffer, 0, received));
                out.write(drain(channel::readOutbound));
            }
            return drain(channel::readInbound);
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    private static byte[] drain(Supplier<@Nullable ByteBuf> queue) {
        var all = new ByteArrayOutputStream();
        for (ByteBuf next = queue.get(); next != null; next = queue.get()) {
            all.writeBytes(ByteBufUtil.getBytes(next));
            next.release();
        }
        return all.toByteArray();
    }
}
