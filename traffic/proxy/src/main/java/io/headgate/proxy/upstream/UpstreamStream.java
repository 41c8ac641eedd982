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

    /** Whether chunked request bodies pass as they came, framing included but trailer fields apart. */
    boolean takesRawChunks();

    /**
     * Sends the request head.
     *
     * @param head an HTTP/1 head as {@code RequestHeadWriter} made it; owned by the callee
     * @param end no body follows
     */
    void sendHead(ByteBuf head, boolean end);

    /** Part of the request body; owned by the callee. */
    void sendData(ByteBuf data);

    /**
     * The request body is complete.
     *
     * @param trailers fields behind it, which did not pass with the chunks; null when there are none
     */
    void sendEnd(@Nullable Trailers trailers);

    void flush();

    boolean writable();

    void pauseResponse();

    void resumeResponse();

    /**
     * The caller has lost interest: the connection is closed, or the stream reset. No call follows in either direction.
     */
    void cancel();
}
