package io.headgate.grpcjson;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import java.util.function.Consumer;
import tools.jackson.core.JsonEncoding;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes JSON into Netty buffers. Thread-safe. */
final class JsonBuffers {
    static final JsonFactory FACTORY = new JsonFactory();

    private JsonBuffers() {}

    /** What the writer writes. It grows by further buffers, not by copies: an answer may have many megabytes. */
    static ByteBuf write(ByteBufAllocator alloc, Consumer<JsonGenerator> writer) {
        ByteBuf text = alloc.compositeBuffer(Integer.MAX_VALUE);
        boolean isWritten = false;
        try (JsonGenerator json =
                FACTORY.createGenerator(ObjectWriteContext.empty(), new ByteBufOutputStream(text), JsonEncoding.UTF8)) {
            writer.accept(json);
            isWritten = true;
        } finally {
            if (!isWritten) {
                text.release();
            }
        }
        return text;
    }
}
