package io.headgate.proxy.exchange;

import io.headgate.http.BodyFraming;
import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.BodyHandler;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.WorkerLocal;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the body of one request in memory for a {@link BodyHandler}, and sends the handler's response. Confined to
 * one event loop.
 *
 * <p>All requests of a node share one memory budget. A body is charged as it arrives, so a large {@code Content-Length}
 * alone reserves nothing. One that does not fit is rejected instead of paused, because partial bodies that wait for
 * each other's memory would never complete.
 */
final class CollectedBody extends TimerWheel.Timer {
    /** Enough for one of the largest bodies beside others. */
    private static final long MIN_BUDGET_BYTES = 16 << 20;

    private static final long MAX_BUDGET_BYTES = 2L << 30;

    /** The charge for a request beside its body, so that the number of requests with empty bodies is bounded too. */
    static final int REQUEST_BYTES = 2 << 10;

    /** The listener's timeout only bounds the gaps in a body, so a slow client could keep its memory forever. */
    private static final long READ_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final byte[] EMPTY = {};
    private static final WorkerLocal<Budget> BUDGET =
            new WorkerLocal<>(Budget.class, (_, shared) -> Budget.of(shared), _ -> {});

    private record Budget(NodeBudget bytes, long maxBytes) {
        /** Takes an eighth of the heap, which leaves room for the copies that handlers make. */
        static Budget of(SharedResources shared) {
            return new Budget(
                    shared.budget("collected bodies", MemoryUse.BODIES, MemoryPressure.FULL),
                    Math.clamp(shared.heapBytes() / 8, MIN_BUDGET_BYTES, MAX_BUDGET_BYTES));
        }
    }

    private final ProxyWorker worker;
    private final Exchange exchange;
    private final Budget budget;
    private final BodyHandler handler;
    private final int maxBytes;
    /** The limit that an earlier filter has set. */
    private final long routeMaxBytes;
    /** The length in the head; -1 for a chunked body. */
    private final long declaredBytes;

    private byte[] body = EMPTY;
    private int length;
    private long chargedBytes;
    /** Whether the handler has the body, which stays charged until the handler has finished. */
    private boolean isHandling;
    /** Whether the exchange has ended, or has moved on to another route. */
    private boolean isClosed;

    CollectedBody(
            ProxyWorker worker,
            Exchange exchange,
            FilterResult.ReadBody readBody,
            RequestHead head,
            long routeMaxBytes) {
        this.worker = worker;
        this.exchange = exchange;
        this.routeMaxBytes = routeMaxBytes;
        budget = worker.local(BUDGET);
        handler = readBody.handler();
        maxBytes = readBody.maxBytes();
        declaredBytes = head.framing() == BodyFraming.CHUNKED ? -1 : Math.max(0, head.contentLength());
    }

    /**
     * Starts to collect. May end the exchange, as {@link #add} and {@link #end} may.
     *
     * @param received the part of the body that has arrived during a suspension; not owned
     * @param isComplete whether nothing follows it
     */
    void start(RequestHead head, ByteBuf received, boolean isComplete) {
        if (!allowsLength(declaredBytes) || !charge(REQUEST_BYTES) || !add(received)) {
            return;
        }
        if (isComplete) {
            end();
            return;
        }
        worker.wheel().arm(this, worker.recentNanos() + READ_NANOS);
        if (head.expectContinue()) {
            exchange.sendContinue();
        }
        exchange.resumeRequest();
    }

    /** Adds a part of the body, which is not owned. Returns false if that has ended the exchange. */
    boolean add(ByteBuf data) {
        long needed = (long) length + data.readableBytes();
        if (!allowsLength(needed)) {
            return false;
        }
        if (needed > body.length) {
            long doubled = Math.min(2L * body.length, declaredBytes < 0 ? maxBytes : declaredBytes);
            int capacity = (int) Math.max(needed, doubled);
            if (!charge(capacity - body.length)) {
                return false;
            }
            body = Arrays.copyOf(body, capacity);
        }
        data.getBytes(data.readerIndex(), body, length, data.readableBytes());
        length = (int) needed;
        return true;
    }

    private boolean allowsLength(long bytes) {
        if (bytes > routeMaxBytes) {
            exchange.reply(LocalResponse.error(413, FilterContext.BODY_TOO_LARGE));
            return false;
        }
        if (bytes > maxBytes) {
            exchange.reply(handler.tooLarge());
            return false;
        }
        return true;
    }

    private boolean charge(int bytes) {
        if (!budget.bytes.tryAcquire(bytes, budget.maxBytes)) {
            exchange.reply(handler.overloaded());
            return false;
        }
        chargedBytes += bytes;
        return true;
    }

    /** Passes the complete body to the handler. */
    void end() {
        worker.wheel().remove(this);
        byte[] whole = length == body.length ? body : Arrays.copyOf(body, length);
        body = EMPTY;
        isHandling = true;
        CompletionStage<LocalResponse> response;
        try {
            response = handler.onBody(whole, worker.loop());
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        response.whenComplete(this::respond);
    }

    private void respond(@Nullable LocalResponse response, @Nullable Throwable failure) {
        if (!worker.loop().inEventLoop()) {
            worker.loop().execute(() -> respond(response, failure));
            return;
        }
        isHandling = false;
        refund();
        if (failure != null) {
            worker.connectionError(failure);
        }
        if (!isClosed) {
            exchange.reply(response == null ? LocalResponse.error(500, "filter-error") : response);
        }
    }

    @Override
    public void expired(long nowNanos) {
        exchange.reply(exchange.workerListener().listener().withErrorPage(LocalResponse.error(408, "body-timeout")));
    }

    /** Detaches from the exchange, and frees the body unless the handler has it. */
    void close() {
        isClosed = true;
        worker.wheel().remove(this);
        body = EMPTY;
        if (!isHandling) {
            refund();
        }
    }

    private void refund() {
        budget.bytes.release(chargedBytes);
        chargedBytes = 0;
    }
}
