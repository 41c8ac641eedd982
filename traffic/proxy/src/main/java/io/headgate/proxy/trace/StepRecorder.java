package io.headgate.proxy.trace;

import io.headgate.http.HeaderBlock;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.trace.TraceStep.Kind;
import io.headgate.proxy.upstream.Pool;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Turns the events of one request into its {@link RequestTrace}. Confined to one event loop.
 *
 * <p>A request has at most one call, which is an attempt or a subrequest, and one wait in progress. Starting a step
 * ends the previous one of its sort, and the end of the request ends both. All times are monotonic.
 */
public final class StepRecorder {
    /** The name of the step in which an attempt waits for a connection of its pool. */
    public static final String CONNECTION_QUEUE = "connection";

    /** Far above what retries and internal redirects usually give. Further steps are not kept. */
    private static final int MAX_STEPS = 64;

    private final RequestTrace trace;
    private final long startNanos;
    private final RandomGenerator random;
    private final @Nullable TraceSink sink;
    private final @Nullable RequestWatcher watcher;

    private @Nullable TraceStep wait;
    private @Nullable TraceStep call;
    private boolean isTargetChanged;

    /**
     * Starts recording a request that has just been routed.
     *
     * @param sink null unless the request is sampled
     * @param watcher null unless it wants the request
     */
    public StepRecorder(
            RequestTrace trace,
            @Nullable Route route,
            long startNanos,
            RandomGenerator random,
            @Nullable TraceSink sink,
            @Nullable RequestWatcher watcher) {
        this.trace = trace;
        this.startNanos = startNanos;
        this.random = random;
        this.sink = sink;
        this.watcher = watcher;
        trace.route = route;
    }

    public void generatedRequestId(long high, long low) {
        trace.requestIdHigh = high;
        trace.requestIdLow = low;
    }

    public void addRequestBytes(long more) {
        trace.requestBytes += more;
    }

    public void addResponseBytes(long more) {
        trace.responseBytes += more;
    }

    /** Starts a {@link Kind#QUEUE}, {@link Kind#FILTER} or {@link Kind#BODY} step. */
    public void startWait(Kind kind, String name, long nowNanos) {
        endWait(nowNanos);
        wait = add(kind, name, /* parent= */ call, nowNanos);
    }

    public void endWait(long nowNanos) {
        if (wait != null) {
            wait.endNanos = nowNanos - startNanos;
            wait = null;
        }
    }

    /**
     * Starts a {@link Kind#ATTEMPT}, or a {@link Kind#SUBREQUEST} within the current wait.
     *
     * @param resendCount the number of earlier attempts
     */
    public void startCall(
            Kind kind, Pool pool, Pool.Endpoint endpoint, RequestMethod method, int resendCount, long nowNanos) {
        endCall(nowNanos);
        if (kind == Kind.ATTEMPT) {
            endWait(nowNanos);
        }
        TraceStep step = add(kind, pool.name(), /* parent= */ wait, nowNanos);
        step.pool = pool;
        step.endpoint = endpoint;
        step.method = method == RequestMethod.OTHER ? trace.method() : method.name();
        step.resendCount = resendCount;
        trace.grpcOutcome = null;
        step.keepsTarget = kind == Kind.ATTEMPT && !isTargetChanged;
        call = step;
    }

    private TraceStep add(Kind kind, String name, @Nullable TraceStep parent, long nowNanos) {
        var step = new TraceStep(
                kind,
                name,
                TraceContext.validId(random.nextLong()),
                parent == null ? trace.spanId() : parent.spanId(),
                // A filter passes the time of its own call, which precedes its wait.
                Math.max(nowNanos - startNanos, parent == null ? 0 : parent.startNanos()));
        if (trace.steps.size() < MAX_STEPS) {
            trace.steps.add(step);
        }
        return step;
    }

    /** Records that the call has a connection, and returns the span that its head must name as the parent. */
    public long callSent(long nowNanos) {
        if (call == null) {
            return trace.spanId();
        }
        call.sentNanos = nowNanos - startNanos;
        endWaitWithin(call, nowNanos);
        return call.spanId();
    }

    public void callResponded(int status, long nowNanos) {
        if (call != null) {
            call.status = status;
            call.headNanos = nowNanos - startNanos;
        }
    }

    /** Records the gRPC status in the head or the trailers of an attempt's response, if they have one. */
    public void noteGrpcStatus(HeaderBlock headers) {
        GrpcOutcome outcome = GrpcOutcome.of(headers);
        if (call != null && outcome != null) {
            call.grpcOutcome = outcome;
            trace.grpcOutcome = outcome;
        }
    }

    public void failCall(String reason, @Nullable String detail, long nowNanos) {
        if (call != null) {
            call.failure = reason;
            call.detail = detail;
            endCall(nowNanos);
        }
    }

    public void endCall(long nowNanos) {
        if (call != null) {
            call.endNanos = nowNanos - startNanos;
            endWaitWithin(call, nowNanos);
            call = null;
        }
    }

    private void endWaitWithin(TraceStep step, long nowNanos) {
        if (wait != null && wait.parentSpanId() == step.spanId()) {
            endWait(nowNanos);
        }
    }

    /** Ends the steps in progress as failed, because the request is rejected or aborted. */
    public void interrupt(String reason, long nowNanos) {
        if (wait != null) {
            wait.failure = reason;
        }
        failCall(reason, /* detail= */ null, nowNanos);
        endWait(nowNanos);
    }

    /** Like {@link #interrupt}, when the client gets no complete response. */
    public void abort(String reason, long nowNanos) {
        trace.isAborted = true;
        interrupt(reason, nowNanos);
    }

    /** Records that further attempts may have another path or query than the client's request. */
    public void changeTarget() {
        isTargetChanged = true;
    }

    /** Records that the head of the response goes to the client. */
    public void responded(long nowNanos) {
        trace.headNanos = nowNanos - startNanos;
        endWait(nowNanos);
    }

    /** Records the pool and the last endpoint, before {@link #end}. */
    public void forwarded(@Nullable String pool, @Nullable String endpoint) {
        trace.pool = pool;
        trace.endpoint = endpoint;
    }

    /** Records the part of the response cache, before {@link #end}. */
    public void cached(CacheOutcome outcome, @Nullable String detail) {
        trace.cacheOutcome = outcome;
        trace.cacheDetail = detail;
    }

    /** Completes the trace and hands it over. The recorder must not be used afterwards. */
    public void end(
            int status, @Nullable String reason, @Nullable String detail, @Nullable String user, long nowNanos) {
        endCall(nowNanos);
        endWait(nowNanos);
        trace.status = status;
        trace.reason = reason;
        boolean hasGrpcError = trace.grpcOutcome != null && trace.grpcOutcome != GrpcOutcome.OK;
        trace.detail = detail == null && hasGrpcError ? "gRPC status " + trace.grpcOutcome : detail;
        trace.user = user;
        trace.durationNanos = nowNanos - startNanos;
        if (sink != null) {
            sink.accept(trace);
        }
        if (watcher != null) {
            watcher.ended(trace);
        }
    }
}
