package io.headgate.proxy.exchange;

import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.filter.Subrequest;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.trace.StepRecorder;
import io.headgate.proxy.trace.TraceStep;
import io.headgate.proxy.upstream.AttemptFailure;
import io.headgate.proxy.upstream.UpstreamStream;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.FilterChain;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Sends a filter's {@link Subrequest}, and passes the response to its handler. Confined to one event loop. */
final class RunningSubrequest extends SecondaryRequest {
    private static final byte[] NO_BODY = {};

    private final Subrequest request;
    private final long deadlineNanos;
    // Those of the client's request, with which the subrequest ends at the latest.
    private final @Nullable TraceContext trace;
    private final @Nullable StepRecorder recorder;

    /** Null unless the handler wants the body. */
    private @Nullable ByteSink body;

    private boolean wantsNewConnection;
    private boolean isFinished;

    /** @param chain the client's request, which is needed only during this call */
    RunningSubrequest(ProxyWorker worker, Subrequest request, FilterChain chain, @Nullable StepRecorder recorder) {
        super(worker);
        this.recorder = recorder;
        trace = chain.traceContext();
        this.request = request;
        deadlineNanos = chain.nowNanos() + request.timeoutNanos();
        WorkerPool pool = worker.findPool(request.pool());
        if (pool != null) {
            ClientCertHeaders.add(request.head(), pool.pool(), chain.client(), chain.head());
            selector.begin(pool, request.edits(), chain.head(), chain.client(), /* isHeld= */ false);
        }
    }

    /** Starts an attempt, unless the subrequest has been cancelled. */
    void send(long nowNanos) {
        if (!isFinished && (selector.pool() == null || !startAttempt(nowNanos, deadlineNanos - nowNanos))) {
            fail(selector.noEndpointReason());
        }
    }

    /** Ends the subrequest, if it is still running, without a call of its handler. */
    void cancel() {
        if (!isFinished) {
            isFinished = true;
            abortAttempt();
        }
    }

    private void fail(String reason) {
        isFinished = true;
        request.handler().onFailure(reason);
    }

    @Override
    void writeTo(UpstreamStream to) {
        long spanId = recorder == null ? 0 : recorder.callSent(System.nanoTime());
        ByteSink head = trace == null
                ? request.head()
                : trace.applyTo(request.head(), trace.isSampled() ? spanId : trace.spanId());
        to.sendHead(worker.copyToDirect(head), /* end= */ true);
    }

    @Override
    void onAttempt(long nowNanos) {
        selector.record(recorder, TraceStep.Kind.SUBREQUEST, request.method(), nowNanos);
    }

    @Override
    void onHead(ResponseHead response) {
        if (recorder != null) {
            recorder.callResponded(response.status(), System.nanoTime());
        }
        body = request.handler().onHead(response) ? new ByteSink(0) : null;
    }

    @Override
    boolean onBody(ByteBuf data, int from, int length) {
        if (body == null || length == 0) {
            return true;
        }
        if (length > request.maxBodyBytes() - body.length()) {
            abortAttempt();
            fail("response-too-large");
            return false;
        }
        append(body, data, from, length);
        return true;
    }

    @Override
    void onComplete() {
        isFinished = true;
        if (recorder != null) {
            recorder.endCall(System.nanoTime());
        }
        request.handler().onComplete(body == null ? NO_BODY : Arrays.copyOf(body.bytes(), body.length()));
    }

    @Override
    void onFailure(AttemptFailure failure) {
        long nowNanos = System.nanoTime();
        if (recorder != null) {
            recorder.failCall(failure.reason(), /* detail= */ null, nowNanos);
        }
        boolean isRetriable = failure == AttemptFailure.RESET || !failure.mayHaveArrived();
        if (isRetriable && !hasResponse() && selector.attempts() == 1 && deadlineNanos - nowNanos > 0) {
            // An endpoint that has closed one idle connection has probably closed the others too.
            wantsNewConnection = failure == AttemptFailure.RESET;
            if (startAttempt(nowNanos, deadlineNanos - nowNanos)) {
                return;
            }
        }
        fail(failure.reason());
    }

    @Override
    public RequestMethod method() {
        return request.method();
    }

    @Override
    public boolean wantsNewConnection() {
        return wantsNewConnection;
    }

    @Override
    public boolean encodeRequestChunks() {
        return false;
    }
}
