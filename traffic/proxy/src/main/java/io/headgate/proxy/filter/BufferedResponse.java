package io.headgate.proxy.filter;

import io.headgate.http.ResponseHead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * A response that is complete in memory. Any number of requests of one event loop can share it.
 *
 * @param body on the heap, so that it needs no release
 */
public record BufferedResponse(ResponseHead head, ByteBuf body) implements ResponseSource {
    public static BufferedResponse withoutBody(ResponseHead head) {
        return new BufferedResponse(head, Unpooled.EMPTY_BUFFER);
    }

    @Override
    public void start(ResponseSink sink) {
        sink.head(head, body, /* end= */ true);
        sink.flush();
    }

    @Override
    public void resume() {}

    @Override
    public void close() {}
}
