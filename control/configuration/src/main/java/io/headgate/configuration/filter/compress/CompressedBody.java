package io.headgate.configuration.filter.compress;

import io.headgate.configuration.filter.compress.CompressionFilter.Counter;
import io.headgate.configuration.filter.compress.CompressionPolicy.Encoding;
import io.headgate.proxy.filter.BodyTransformer;
import io.headgate.proxy.filter.RouteCounters;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/** Compresses one response body, and returns its encoder to the pool. Confined to the request's event loop. */
final class CompressedBody implements BodyTransformer {
    private final Encoding encoding;
    private final EncoderPool pool;
    private final RouteCounters counters;

    /** Null once the body has ended. */
    private @Nullable StreamEncoder encoder;

    private boolean isUsed;
    private boolean hasUnflushedInput;
    private boolean isSuspended;

    /** @param encoder acquired from {@code pool} for {@code encoding} */
    CompressedBody(Encoding encoding, StreamEncoder encoder, EncoderPool pool, RouteCounters counters) {
        this.encoding = encoding;
        this.encoder = encoder;
        this.pool = pool;
        this.counters = counters;
    }

    @Override
    public ByteBuf transform(ByteBuf data, Mode mode, ByteBufAllocator allocator) {
        if (encoder == null) {
            throw new IllegalStateException("the body has ended");
        }
        int length = data.readableBytes();
        if (length == 0 && (mode == Mode.CONTINUE || (mode == Mode.FLUSH && !hasUnflushedInput))) {
            // The body may be slow to begin.
            isSuspended = isSuspended || (!hasUnflushedInput && pool.suspend(encoding, encoder));
            return Unpooled.EMPTY_BUFFER;
        }
        isUsed = true;
        resume();
        // Most text shrinks to less than a third.
        ByteBuf output = allocator.directBuffer(length / 3 + 2 * StreamEncoder.MIN_OUTPUT_BYTES);
        try {
            encoder.encode(data.nioBuffer(), mode, output);
        } catch (RuntimeException e) {
            output.release();
            throw e;
        }
        data.skipBytes(length);
        hasUnflushedInput = mode == Mode.CONTINUE;
        counters.add(Counter.BYTES_IN, length);
        counters.add(Counter.BYTES_OUT, output.readableBytes());
        if (mode == Mode.FINISH) {
            pool.recycle(encoding, encoder);
            encoder = null;
        } else if (mode == Mode.FLUSH) {
            isSuspended = pool.suspend(encoding, encoder);
        }
        return output;
    }

    private void resume() {
        if (isSuspended) {
            isSuspended = false;
            pool.resume(encoding);
        }
    }

    @Override
    public String name() {
        return encoding.coding().word() + encoding.level();
    }

    @Override
    public void close() {
        resume();
        if (encoder != null && isUsed) {
            pool.discard(encoding, encoder);
        } else if (encoder != null) {
            pool.recycle(encoding, encoder);
        }
        encoder = null;
    }
}
