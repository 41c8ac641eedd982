package io.headgate.proxy.exchange;

import io.headgate.http.RequestHead;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.message.LocalResponse;
import io.netty.buffer.ByteBuf;
import io.netty.channel.FileRegion;
import org.jspecify.annotations.Nullable;

/**
 * The client side of one {@link Exchange}: an HTTP/1 connection, or a stream of HTTP/2 or HTTP/3. Confined to its event
 * loop.
 *
 * <p>The exchange calls, in this order: any number of {@link #informational}, then either {@link #local}, or
 * {@link #head} and, unless that has {@code end} set, any number of {@link #data} and one {@link #end}. {@link #abort}
 * may end this sequence at any point. Written data is sent to the client at the next {@link #flush}.
 */
public interface Downstream {
    /** The write timeout as a multiple of the body timeout. A slow reader's receive window opens in large steps. */
    int WRITE_TIMEOUT_FACTOR = 10;

    /** Returns the client's HTTP version, as the access log spells it. */
    String protocol(RequestHead request);

    /**
     * Returns whether the client supports chunked coding, so that bodies may keep their original framing. Trailers are
     * passed separately.
     */
    boolean acceptsRawChunks();

    /** Writes a 1xx response other than 101. */
    void informational(ResponseHead head);

    /**
     * Writes the response head and the part of its body that came with it.
     *
     * @param in holds the body part; not owned: copied or retained by the callee
     * @param end whether this completes the response
     */
    void head(ResponseHead head, ByteBuf in, int bodyFrom, int bodyLength, boolean end);

    /** Writes a part of the body, and takes ownership of {@code data}. */
    void data(ByteBuf data);

    /** Returns whether parts of the current body may be sent with {@link #file}. */
    default boolean acceptsFiles() {
        return false;
    }

    /** Sends a part of the body straight from a file; the callee owns {@code region}. */
    default void file(FileRegion region) {
        region.release();
        throw new IllegalStateException("this connection does not accept files");
    }

    /**
     * Ends the response body.
     *
     * @param trailers the trailers, which are not part of the raw chunks; null if there are none
     */
    void end(@Nullable Trailers trailers);

    /** Writes a complete local response. */
    void local(LocalResponse response);

    /** Aborts the response in a way that the client can distinguish from its normal end. */
    void abort();

    void flush();

    /** Returns whether more response data is accepted. If not, {@link Exchange#downstreamWritable} follows. */
    boolean writable();

    /** Pauses delivery of the request body. */
    void pauseRequest();

    /** Resumes delivery of the request body. */
    void resumeRequest();

    /** Returns by how much the request body's receive window can grow in the node's own memory. */
    default long windowGrowthBytes() {
        return 0;
    }

    /** Returns whether the client has closed or half-closed the connection while its exchange continues. */
    default boolean hasInputEnded() {
        return false;
    }
}
