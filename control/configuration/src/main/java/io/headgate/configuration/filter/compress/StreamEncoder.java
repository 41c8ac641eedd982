package io.headgate.configuration.filter.compress;

import io.headgate.proxy.filter.BodyTransformer.Mode;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/** A compressor in native memory. After it has finished one body, it can start the next. Confined to one thread. */
interface StreamEncoder {
    /**
     * The base-2 logarithm of the Brotli and zstd windows: 512 KiB. Larger ones cost memory for each response and gain
     * little on web content. RFC 9659 allows 8 MB at most for zstd.
     */
    int WINDOW_BITS = 19;

    /** The free space that an encoder ensures in its output buffer before each step. */
    int MIN_OUTPUT_BYTES = 256;

    /** Consumes all of {@code input}, and appends the output to {@code output}, which grows as needed. */
    void encode(ByteBuffer input, Mode mode, ByteBuf output);

    /** After a flush, frees the native memory until the next input. Returns false if the format cannot continue so. */
    default boolean suspend() {
        return false;
    }

    /** Frees the native memory. */
    void close();
}
