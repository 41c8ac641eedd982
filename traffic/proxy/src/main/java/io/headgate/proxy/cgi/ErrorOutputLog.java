package io.headgate.proxy.cgi;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.proxy.stats.ProxyEvent;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the error output of FastCGI applications. The rate is limited because clients can trigger script errors at
 * will. Shared by all workers, and guarded by {@code this}.
 */
public final class ErrorOutputLog {
    static final int MAX_MESSAGES_PER_SECOND = 10;
    /** Enough for the first frames of a stack trace. */
    static final int MAX_MESSAGE_BYTES = 2048;

    private static final long SECOND_NANOS = 1_000_000_000L;

    private final ProxyEvent.Sink events;
    private long windowStartNanos;
    private int published;
    private long suppressed;

    public ErrorOutputLog(ProxyEvent.Sink events) {
        this.events = events;
    }

    void write(String pool, String endpoint, ByteBuf bytes, long nowNanos) {
        ProxyEvent event = admit(pool, endpoint, bytes, nowNanos);
        if (event != null) {
            events.accept(event);
        }
    }

    private synchronized @Nullable ProxyEvent admit(String pool, String endpoint, ByteBuf bytes, long nowNanos) {
        if (published == 0 || nowNanos - windowStartNanos >= SECOND_NANOS) {
            windowStartNanos = nowNanos;
            published = 0;
        }
        if (published == MAX_MESSAGES_PER_SECOND) {
            suppressed++;
            return null;
        }
        String text = bytes.toString(bytes.readerIndex(), Math.min(bytes.readableBytes(), MAX_MESSAGE_BYTES), UTF_8);
        if (text.isBlank()) {
            return null;
        }
        var event = new ProxyEvent.ErrorOutput(pool, endpoint, text.strip(), suppressed);
        published++;
        suppressed = 0;
        return event;
    }
}
