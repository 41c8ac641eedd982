package io.headgate.proxy.filter;

import io.headgate.http.ResponseHead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.FileRegion;
import java.util.concurrent.Executor;

/**
 * Receives the response of a {@link ResponseSource}: one {@link #head} and, unless that is the end, the body and {@link
 * #end}. The response passes the route's filters like one from an endpoint. Confined to the request's event loop.
 */
public interface ResponseSink {
    /**
     * Writes the head and the first part of the body.
     *
     * @param head with {@code Content-Length} if the status allows a body; only read, so a source may reuse it
     * @param body its readable bytes; not owned and not changed, so a source may reuse it
     * @param end whether nothing follows
     */
    void head(ResponseHead head, ByteBuf body, boolean end);

    /** Writes a part of the body, which the sink releases. */
    void data(ByteBuf data);

    /** Returns whether the body may be sent with {@link #file}. Valid after {@link #head}. */
    boolean acceptsFiles();

    /** Writes a part of the body with {@code sendfile}, which runs on the event loop. The sink releases it. */
    void file(FileRegion region);

    /** Completes the body. */
    void end();

    /** Fails the response: with 500 before the head, and otherwise so that the client sees it as truncated. */
    void fail(String reason);

    /** Sends what has been written. Call it before you return to the event loop. */
    void flush();

    /** Returns whether the sink accepts more body data. If not, {@link ResponseSource#resume} follows when it does. */
    boolean writable();

    /** Returns the size for the next part of the body: {@code bytes}, or less under memory pressure. */
    int partBytes(int bytes);

    ByteBufAllocator allocator();

    /** Returns the request's event loop. Other threads may use it. */
    Executor loop();
}
