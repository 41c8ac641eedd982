package io.headgate.proxy.exchange;

import static io.headgate.proxy.message.ByteSink.ascii;

import io.headgate.http.HeaderId;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.spool.BodySpool;
import io.headgate.proxy.spool.BufferCounter;
import io.headgate.proxy.spool.SpoolStorage;
import io.headgate.proxy.upstream.UpstreamStream;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The part of a response body that the endpoint has sent and the client has not taken yet. It exists only from the
 * moment at which a client falls behind, and stores the body before any transformation. Without space it pauses the
 * endpoint, as a streamed response does. Confined to one event loop.
 */
final class BufferedResponseBody {
    private static final String CONTROL_HEADER = "x-accel-buffering";

    static final HeaderEdits WITHOUT_CONTROL_HEADER = new HeaderEdits(Map.of(), List.of(), List.of(CONTROL_HEADER));

    private static final byte[] CONTROL_NAME = ascii(CONTROL_HEADER);
    private static final byte[] NO = ascii("no");
    private static final byte[] EVENT_STREAM = ascii("text/event-stream");
    private static final byte[] LIVE_IMAGES = ascii("multipart/x-mixed-replace");
    private static final byte[] GRPC = ascii("application/grpc");

    private final ProxyWorker worker;
    private final Exchange exchange;
    private final RequestForwarder forwarder;
    private final Downstream downstream;
    private final RouteCounters counters;
    private final BodySpool spool;

    /** Whether the endpoint has sent all that it is going to. */
    private boolean hasEnded;

    private @Nullable Trailers trailers;
    /** The reason why the endpoint has broken off, or null. */
    private @Nullable String failure;

    private boolean isDeliveryScheduled;
    private boolean wasThrottled;
    private boolean isClosed;

    BufferedResponseBody(ProxyWorker worker, Exchange exchange, RequestForwarder forwarder, Downstream downstream) {
        this.worker = worker;
        this.exchange = exchange;
        this.forwarder = forwarder;
        this.downstream = downstream;
        counters = exchange.counters();
        spool = new BodySpool(
                worker.local(SpoolStorage.OPTIONAL),
                worker.loop(),
                worker.allocator(),
                counters,
                /* isReplayable= */ false,
                this::deliver);
        counters.add(BufferCounter.RESPONSES, 1);
    }

    /** Returns the index of {@code X-Accel-Buffering}, or -1. */
    static int controlHeader(ResponseHead head) {
        for (int i = 0; i < head.headerCount(); i++) {
            if (HeaderEdits.equalsIgnoreCase(CONTROL_NAME, head.bytes(), head.nameStart(i), head.nameEnd(i))) {
                return i;
            }
        }
        return -1;
    }

    /** Returns whether a response needs the client's back-pressure to reach its endpoint. */
    static boolean mustStream(ResponseHead head, int controlHeader) {
        int type = head.find(HeaderId.CONTENT_TYPE);
        return head.status() == 101
                || startsWith(head, controlHeader, NO)
                || startsWith(head, type, EVENT_STREAM)
                || startsWith(head, type, LIVE_IMAGES)
                || startsWith(head, type, GRPC);
    }

    private static boolean startsWith(ResponseHead head, int header, byte[] prefix) {
        if (header < 0) {
            return false;
        }
        int from = head.valueStart(header);
        int to = Math.min(head.valueEnd(header), from + prefix.length);
        return HeaderEdits.equalsIgnoreCase(prefix, head.bytes(), from, to);
    }

    /** Returns whether the client has been given all that has arrived. */
    boolean isEmpty() {
        return spool.isRead();
    }

    /** Stores a part of the body, and takes ownership of it. Requires that this is not empty or the client is full. */
    void add(ByteBuf data) {
        UpstreamStream from = forwarder.stream();
        if (!spool.append(data) && from != null) {
            countIfThrottled();
            forwarder.pauseResponse(from);
        }
    }

    private void countIfThrottled() {
        if (!wasThrottled && spool.shortage() != null) {
            wasThrottled = true;
            counters.add(BufferCounter.THROTTLED, 1);
        }
    }

    /** Completes the response after the stored bytes, of which there are some. */
    void end(@Nullable Trailers responseTrailers) {
        hasEnded = true;
        trailers = responseTrailers == null ? null : responseTrailers.detachedCopy();
    }

    /** Aborts the response after the stored bytes, of which there are some. */
    void fail(String reason) {
        hasEnded = true;
        failure = reason;
    }

    /** Continues in a task of its own: the downstream may report this between two writes of one chunk. */
    void downstreamWritable() {
        if (!isDeliveryScheduled && !isEmpty()) {
            isDeliveryScheduled = true;
            worker.loop().execute(() -> {
                isDeliveryScheduled = false;
                deliver();
            });
        }
    }

    private void deliver() {
        while (!isClosed && downstream.writable()) {
            ByteBuf part = spool.next();
            if (part == null) {
                break;
            }
            exchange.responseData(part);
        }
        if (isClosed) {
            return;
        }
        if (spool.isUnreadable()) {
            forwarder.cancel(System.nanoTime());
            exchange.abort("spool-failed", System.nanoTime());
        } else if (!hasEnded || !isEmpty()) {
            exchange.flushResponse();
            resumeEndpoint();
        } else if (failure == null) {
            exchange.responseEnd(trailers, System.nanoTime());
            downstream.flush();
        } else {
            exchange.abort(failure, System.nanoTime());
        }
    }

    private void resumeEndpoint() {
        UpstreamStream from = forwarder.stream();
        if (isClosed || from == null) {
            return;
        }
        if (spool.makeRoom()) {
            forwarder.resumeResponse(from);
        } else {
            countIfThrottled();
        }
    }

    void close() {
        isClosed = true;
        spool.close();
    }
}
