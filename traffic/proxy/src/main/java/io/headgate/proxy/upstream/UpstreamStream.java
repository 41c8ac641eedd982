package io.headgate.proxy.upstream;

import io.headgate.http.HeadLimits;
import io.headgate.http.Trailers;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The upstream side of one request attempt by an {@link UpstreamCallback}: an HTTP/1 connection or an HTTP/2 stream.
 * Confined to its event loop.
 */
public interface UpstreamStream {
    /** Endpoints are trusted, so their heads may be larger than a client's, but they are still bounded. */
    HeadLimits RESPONSE_HEAD_LIMITS = new HeadLimits(16 * 1024, 64 * 1024, 256);

    /** Returns whether a chunked request body may keep its original framing. Trailers are passed separately. */
    boolean acceptsRawChunks();

    /**
     * Sends the request head.
     *
     * @param head an HTTP/1 head as {@code RequestHeadWriter} made it; owned by the callee
     * @param end no body follows
     */
    void sendHead(ByteBuf head, boolean end);

    /** Sends a part of the request body, and takes ownership of it. */
    void sendData(ByteBuf data);

    /**
     * Ends the request body.
     *
     * @param trailers the trailers, which are not part of the raw chunks; null if there are none
     */
    void sendEnd(@Nullable Trailers trailers);

    void flush();

    boolean writable();

    void pauseResponse();

    void resumeResponse();

    /** Cancels the attempt by closing the connection or resetting the stream. No call follows in either direction. */
    void cancel();

    /** Returns, from the response's head on, whether only the end of the connection ends its body. */
    default boolean isCloseDelimited() {
        return false;
    }

    /** Returns whether the chunked response that has been delivered so far ends before the size of a chunk. */
    default boolean isBetweenChunks() {
        return false;
    }
}
