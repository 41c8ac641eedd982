package io.headgate.proxy.exchange;

import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The upstream request head, serialized once and retained until no retry can need it. Confined to one event loop, and
 * reused for successive requests.
 */
final class RetainedRequestHead {
    private final ProxyWorker worker;

    /** Null between requests, and once no further attempt can need the head. */
    private @Nullable ByteBuf bytes;

    private int length;

    /** Null unless the request is sampled, in which case each attempt names its own span in the head. */
    private @Nullable TraceContext sampled;
    /** The index of the span id in the head; -1 if it stays as it is. */
    private int spanIdAt;

    RetainedRequestHead(ProxyWorker worker) {
        this.worker = worker;
    }

    /** Stores a copy of the serialized head, which was written with {@code trace}. */
    void store(ByteSink written, @Nullable TraceContext trace) {
        sampled = trace != null && trace.isSampled() ? trace : null;
        spanIdAt = sampled == null ? -1 : sampled.indexOfSpanId(written.bytes(), written.length());
        length = written.length();
        bytes = worker.copyToDirect(written);
    }

    /** Replaces the head by one for a buffered body of this length. */
    void setBodyLength(long bodyBytes) {
        byte[] old = new byte[length];
        Objects.requireNonNull(bytes).getBytes(0, old);
        release();
        byte[] head = RequestHeadWriter.withLength(old, bodyBytes);
        length = head.length;
        spanIdAt = sampled == null ? -1 : sampled.indexOfSpanId(head, length);
        bytes = worker.allocator().directBuffer(length).writeBytes(head);
    }

    /**
     * Returns the head for an attempt. The caller owns the returned reference.
     *
     * @param isFirst whether this is the first attempt
     * @param isLast whether no retry can follow
     */
    ByteBuf forAttempt(boolean isFirst, boolean isLast) {
        ByteBuf kept = bytes;
        if (kept == null) {
            throw new IllegalStateException("no head for this try");
        }
        if (!isFirst) {
            // An earlier attempt's connection may have moved the buffer's indexes, as TLS does, or may still do so.
            // Send a copy.
            return worker.allocator().directBuffer(length).writeBytes(kept, 0, length);
        }
        if (isLast) {
            bytes = null;
            return kept;
        }
        return kept.retain();
    }

    /** Makes a head from {@link #forAttempt} name the attempt's span, if the request is sampled. */
    void setSpanId(ByteBuf head, long spanId) {
        if (spanIdAt >= 0) {
            head.setCharSequence(spanIdAt, HexFormat.of().toHexDigits(spanId), StandardCharsets.US_ASCII);
        }
    }

    /** Releases the head, if it is still retained. */
    void release() {
        ByteBuf kept = bytes;
        if (kept != null) {
            bytes = null;
            kept.release();
        }
    }
}
