package io.headgate.proxy.filter;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** Rewrites one response body as it passes, for example to compress it. Confined to the request's event loop. */
public interface BodyTransformer {
    /** How much of its input the transformer may hold back. */
    enum Mode {
        /** More input follows at once. */
        CONTINUE,
        /** The source has paused: the client must be able to decode all input so far. */
        FLUSH,
        /** This is the last input. */
        FINISH
    }

    /**
     * Consumes {@code data} and returns the output so far, which may be empty and which the caller releases.
     *
     * @param data without chunk framing; may be empty; not owned
     */
    ByteBuf transform(ByteBuf data, Mode mode, ByteBufAllocator allocator);

    /** Returns a name that is equal only for transformers whose outputs for the same body are interchangeable. */
    String name();

    /** Frees the transformer's resources. Called exactly once, however the response has ended. */
    void close();
}
