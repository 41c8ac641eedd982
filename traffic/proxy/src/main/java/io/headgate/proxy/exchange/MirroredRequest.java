package io.headgate.proxy.exchange;

import io.headgate.http.BodyFraming;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.cgi.CgiVariables;
import io.headgate.proxy.filter.MirrorOutcome;
import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.WorkerLocal;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.upstream.AttemptFailure;
import io.headgate.proxy.upstream.UpstreamStream;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a request for a mirror pool. It is sent once, when its body is complete, and its response is discarded.
 * It shares nothing with the original, so a slow mirror delays no client. Confined to one event loop.
 */
final class MirroredRequest extends SecondaryRequest {
    /** Bodies are buffered, so larger ones are not mirrored. */
    static final int MAX_BODY_BYTES = 1 << 20;
    /** With the next limit, bounds the cost of a mirror that has stopped responding. Both scale with the heap. */
    private static final int MAX_REQUESTS = 1024;

    private static final long MAX_BUFFERED_BYTES = 32 << 20;
    private static final long TIMEOUT_NANOS = 60_000_000_000L;

    private static final WorkerLocal<Usage> USAGE =
            new WorkerLocal<>(Usage.class, (_, shared) -> Usage.of(shared), _ -> {});

    /** The mirrored requests of all workers. */
    private record Usage(NodeBudget requests, long maxRequests, NodeBudget bytes, long maxBytes) {
        static Usage of(SharedResources shared) {
            return new Usage(
                    shared.budget("mirrored requests"),
                    shared.scaled(MAX_REQUESTS),
                    shared.budget("mirrored bytes", MemoryUse.BODIES, MemoryPressure.NARROW),
                    shared.scaled(MAX_BUFFERED_BYTES));
        }
    }

    private final RouteCounters counters;
    private final Usage usage;
    private final String poolName;
    private final RequestMethod method;
    private final boolean hasBody;
    private final boolean isChunked;
    private final Map<String, String> cgiVariables;
    private final byte[] head;
    private final @Nullable MirrorSpan span;
    private final ByteSink body = new ByteSink(0);

    private boolean withLength;
    private boolean isFinished;

    /** @param head the head for the endpoint; copied */
    MirroredRequest(
            ProxyWorker worker,
            RouteCounters counters,
            String poolName,
            RequestHead request,
            ByteSink head,
            Map<String, String> cgiVariables,
            @Nullable TraceContext trace) {
        super(worker);
        this.counters = counters;
        this.poolName = poolName;
        span = MirrorSpan.start(worker, trace);
        ByteSink sent = span == null || trace == null ? head : span.propagate(trace, head);
        this.head = Arrays.copyOf(sent.bytes(), sent.length());
        this.cgiVariables = cgiVariables;
        method = request.method();
        isChunked = request.framing() == BodyFraming.CHUNKED;
        hasBody = isChunked || request.contentLength() > 0;
        usage = worker.local(USAGE);
        if (request.contentLength() <= MAX_BODY_BYTES
                && !worker.memory().isAtLeast(MemoryPressure.NARROW)
                && usage.requests.tryAcquire(1, usage.maxRequests)) {
            usage.bytes.acquire(this.head.length);
        } else {
            isFinished = true;
            counters.add(MirrorOutcome.SKIPPED, 1);
        }
    }

    /** Copies a part of the body, without its chunk framing. */
    void add(ByteBuf data) {
        int length = data.readableBytes();
        if (isFinished || body.length() + length > MAX_BODY_BYTES || !usage.bytes.tryAcquire(length, usage.maxBytes)) {
            skip();
        } else {
            append(body, data, data.readerIndex(), length);
        }
    }

    /** Gives up a copy that has not been sent. */
    void skip() {
        end(MirrorOutcome.SKIPPED);
    }

    /**
     * Sends the copy, whose body is complete.
     *
     * @param withLength whether it gets the head of a buffered request
     */
    void send(boolean withLength) {
        if (isFinished) {
            return;
        }
        this.withLength = withLength;
        WorkerPool pool = worker.findPool(poolName);
        if (pool != null) {
            selector.begin(pool);
        }
        if (pool == null || !startAttempt(System.nanoTime(), TIMEOUT_NANOS)) {
            end(MirrorOutcome.FAILED);
        }
    }

    private void end(MirrorOutcome outcome) {
        if (!isFinished) {
            isFinished = true;
            usage.requests.release(1);
            usage.bytes.release((long) head.length + body.length());
            counters.add(outcome, 1);
            if (span != null) {
                span.end(poolName, outcome);
            }
        }
    }

    @Override
    void writeTo(UpstreamStream to) {
        byte[] sent = withLength ? RequestHeadWriter.withLength(head, body.length()) : head;
        to.sendHead(Unpooled.wrappedBuffer(sent), !hasBody);
        if (hasBody) {
            if (body.length() > 0) {
                to.sendData(Unpooled.wrappedBuffer(body.bytes(), 0, body.length()));
            }
            to.sendEnd(/* trailers= */ null);
        }
    }

    @Override
    void onHead(ResponseHead response) {}

    @Override
    boolean onBody(ByteBuf data, int from, int length) {
        return true;
    }

    @Override
    void onComplete() {
        end(MirrorOutcome.COMPLETED);
    }

    @Override
    void onFailure(AttemptFailure failure) {
        end(MirrorOutcome.FAILED);
    }

    @Override
    public RequestMethod method() {
        return method;
    }

    @Override
    public Map<String, String> cgiVariables() {
        return isChunked ? CgiVariables.withContentLength(cgiVariables, body.length()) : cgiVariables;
    }

    @Override
    public boolean encodeRequestChunks() {
        return isChunked && !withLength;
    }

    @Override
    public boolean wantsNewConnection() {
        return false;
    }
}
