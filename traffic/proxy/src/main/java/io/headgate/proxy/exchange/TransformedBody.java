package io.headgate.proxy.exchange;

import io.headgate.proxy.filter.BodyTransformer;
import io.headgate.proxy.filter.BodyTransformer.Mode;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;

/**
 * One response body on its way through a {@link BodyTransformer}. The caller releases the buffers that it gets.
 * Confined to one event loop.
 */
final class TransformedBody {
    /** The edit of a response whose length changes. */
    static final HeaderEdits WITHOUT_LENGTH = new HeaderEdits(Map.of(), List.of(), List.of("content-length"));

    private final BodyTransformer transformer;
    private final ByteBufAllocator allocator;
    /** Whether the transformer may be holding back input. */
    private boolean isDirty;

    TransformedBody(BodyTransformer transformer, ByteBufAllocator allocator) {
        this.transformer = transformer;
        this.allocator = allocator;
    }

    /** Returns {@code response} with its body transformed, and closes the transformer. */
    static LocalResponse apply(BodyTransformer transformer, LocalResponse response, ByteBufAllocator allocator) {
        ByteBuf body = transformer.transform(Unpooled.wrappedBuffer(response.body()), Mode.FINISH, allocator);
        try {
            return response.withBody(response.contentType(), ByteBufUtil.getBytes(body));
        } finally {
            body.release();
            transformer.close();
        }
    }

    BodyTransformer transformer() {
        return transformer;
    }

    /** Returns the output for {@code data}, which is not owned. */
    ByteBuf next(ByteBuf data) {
        isDirty |= data.isReadable();
        return transformer.transform(data, Mode.CONTINUE, allocator);
    }

    /** Returns the output that has been held back. */
    ByteBuf flush() {
        if (!isDirty) {
            return Unpooled.EMPTY_BUFFER;
        }
        isDirty = false;
        return transformer.transform(Unpooled.EMPTY_BUFFER, Mode.FLUSH, allocator);
    }

    /** Returns the rest of the output, given the last input, which is not owned. */
    ByteBuf finish(ByteBuf data) {
        return transformer.transform(data, Mode.FINISH, allocator);
    }

    void close() {
        transformer.close();
    }
}
