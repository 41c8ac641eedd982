package io.headgate.proxy.exchange;

import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The upstream request head, serialized once and retained until no retry can need it. Confined to one event loop, and
 * reused for successive requests.
 */
final class RetainedRequestHead {
    private final ProxyWorker worker;

    /** Null without a request, and once nobody needs it. */
    private @Nullable ByteBuf bytes;

    private int length;

    RetainedRequestHead(ProxyWorker worker) {
        this.worker = worker;
    }

    /** Keeps what {@code written} has. */
    void keep(ByteSink written) {
        length = written.length();
        bytes = worker.copyToDirect(written);
    }

    /**
     * The head for another try, which owns what it gets.
     *
     * @param isFirst whether no try has got it yet
     * @param isLast whether no try will follow
     */
    ByteBuf give(boolean isFirst, boolean isLast) {
        ByteBuf kept = bytes;
        if (kept == null) {
            throw new IllegalStateException("no head for this try");
        }
        if (!isFirst) {
            // The connection of an earlier try has moved the first buffer's indexes, as TLS does, or still may: send a
            // copy.
            return worker.allocator().directBuffer(length).writeBytes(kept, 0, length);
        }
        if (isLast) {
            bytes = null;
            return kept;
        }
        return kept.retain();
    }

    /** Nobody needs it any more. */
    void release() {
        ByteBuf kept = bytes;
        if (kept != null) {
            bytes = null;
            kept.release();
        }
    }
}
