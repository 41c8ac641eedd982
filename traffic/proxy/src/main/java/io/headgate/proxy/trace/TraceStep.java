package io.headgate.proxy.trace;

import io.headgate.proxy.upstream.Pool;
import org.jspecify.annotations.Nullable;

/**
 * One period of a {@link RequestTrace}. Times are nanoseconds since the request arrived. Immutable once its trace has
 * been handed over.
 */
public final class TraceStep {
    /** The activity of a step. */
    public enum Kind {
        /** Waiting for a turn: at a limit, for a pool to scale up, or within an attempt for a connection. */
        QUEUE,
        /** Waiting for a filter's own work, such as authentication or a disk read. */
        FILTER,
        /** Reading the request's body before it is forwarded or handled. */
        BODY,
        /** An attempt of a filter's request to a pool, as for forward authentication, within a {@link #FILTER}. */
        SUBREQUEST,
        /** An attempt to forward the request to an endpoint. */
        ATTEMPT
    }

    /** The value of a time that was not reached. */
    public static final long NEVER = -1;

    private final Kind kind;
    private final String name;
    private final long spanId;
    private final long parentSpanId;
    private final long startNanos;

    Pool.@Nullable Endpoint endpoint;

    @Nullable
    Pool pool;

    String method = "";
    int resendCount;

    @Nullable
    GrpcOutcome grpcOutcome;

    boolean keepsTarget;
    long sentNanos = NEVER;
    long headNanos = NEVER;
    long endNanos = NEVER;
    int status;

    @Nullable
    String failure;

    @Nullable
    String detail;

    TraceStep(Kind kind, String name, long spanId, long parentSpanId, long startNanos) {
        this.kind = kind;
        this.name = name;
        this.spanId = spanId;
        this.parentSpanId = parentSpanId;
        this.startNanos = startNanos;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the name of the queue, or of the pool of an attempt or subrequest; empty for a body. */
    public String name() {
        return name;
    }

    public long spanId() {
        return spanId;
    }

    /** Returns the span of the enclosing step, or else that of the request. */
    public long parentSpanId() {
        return parentSpanId;
    }

    public long startNanos() {
        return startNanos;
    }

    public long endNanos() {
        return endNanos;
    }

    /** Returns the reason code of a step that has failed or was cut short, such as {@code reset}; otherwise null. */
    public @Nullable String failure() {
        return failure;
    }

    /** Returns the cause of the failure in words, or null. */
    public @Nullable String detail() {
        return detail;
    }

    // The remaining values are those of attempts and subrequests.

    public @Nullable Pool pool() {
        return pool;
    }

    public Pool.@Nullable Endpoint endpoint() {
        return endpoint;
    }

    public String method() {
        return method;
    }

    /** Returns whether it is an attempt with the client's path and query, which nothing has rewritten. */
    public boolean keepsTarget() {
        return keepsTarget;
    }

    /** Returns the number of earlier attempts of the same request. */
    public int resendCount() {
        return resendCount;
    }

    /** Returns when it had a connection and sent its head, or {@link #NEVER}. */
    public long sentNanos() {
        return sentNanos;
    }

    /** Returns when the head of the response arrived, or {@link #NEVER}. */
    public long headNanos() {
        return headNanos;
    }

    /** Returns the endpoint's status, or 0 if it has sent none. */
    public int status() {
        return status;
    }

    /** Returns the gRPC status of the response, or null if it has none. */
    public @Nullable GrpcOutcome grpcOutcome() {
        return grpcOutcome;
    }
}
