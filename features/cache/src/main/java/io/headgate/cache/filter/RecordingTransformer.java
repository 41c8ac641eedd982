package io.headgate.cache.filter;

import io.headgate.cache.memory.CachedBody;
import io.headgate.cache.store.ResponseCache;
import io.headgate.cache.store.StoredResponse;
import io.headgate.proxy.filter.BodyTransformer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Stores the compressed form of a response while one client gets it. Confined to that client's event loop. */
final class RecordingTransformer implements BodyTransformer {
    private final ResponseCache cache;
    private final StoredResponse response;
    private final BodyTransformer encoder;

    /** Null once it is stored, or has not fitted. */
    private @Nullable CachedBody output;

    /** Ends the encoding that the caller has begun with {@link StoredResponse#tryBeginEncoding}. */
    RecordingTransformer(ResponseCache cache, StoredResponse response, BodyTransformer encoder) {
        this.cache = cache;
        this.response = response;
        this.encoder = encoder;
        output = cache.memory().allocate(0);
    }

    @Override
    public ByteBuf transform(ByteBuf data, Mode mode, ByteBufAllocator allocator) {
        ByteBuf encoded = encoder.transform(data, mode, allocator);
        CachedBody kept = output;
        if (kept != null && !tryAppend(kept, encoded)) {
            releaseOutput();
        } else if (kept != null && mode == Mode.FINISH) {
            kept.resize(kept.length());
            cache.storeEncoded(response, name(), kept);
            releaseOutput();
        }
        return encoded;
    }

    private boolean tryAppend(CachedBody to, ByteBuf encoded) {
        if (!to.ensureRoom(encoded.readableBytes(), cache.maxEntryBytes())) {
            return false;
        }
        try {
            to.append(encoded);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void releaseOutput() {
        if (output != null) {
            output.release();
            output = null;
        }
    }

    @Override
    public String name() {
        return encoder.name();
    }

    @Override
    public void close() {
        releaseOutput();
        response.endEncoding();
        encoder.close();
    }
}
