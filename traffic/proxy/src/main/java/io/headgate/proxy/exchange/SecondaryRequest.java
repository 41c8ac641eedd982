package io.headgate.proxy.exchange;

import io.headgate.balance.EndpointOutcome;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.WebSocketHandshake;
import io.headgate.proxy.upstream.AttemptFailure;
import io.headgate.proxy.upstream.ConnectionPool;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.upstream.UpstreamCallback;
import io.headgate.proxy.upstream.UpstreamStream;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A request that Headgate sends besides a client's, and whose response is not relayed. Runs one attempt at a time:
 * gets a connection, enforces the timeouts and reports the outcome to the balancer. Confined to one event loop.
 */
abstract class SecondaryRequest extends TimerWheel.Timer implements UpstreamCallback, TiedTraffic {
    final ProxyWorker worker;
    final EndpointSelector selector;

    // The current attempt.
    private @Nullable UpstreamStream stream;
    private @Nullable ConnectionPool queuedAt;
    private boolean isSent;
    private long startNanos;
    private long deadlineNanos;
    private long latencyNanos;
    private int status;

    SecondaryRequest(ProxyWorker worker) {
        this.worker = worker;
        selector = new EndpointSelector(worker);
    }

    /** Precedes each attempt, whose endpoint {@link #selector} has chosen. */
    void onAttempt(long nowNanos) {}

    /** Writes the whole request. */
    abstract void writeTo(UpstreamStream to);

    /** Receives the head of the final response. */
    abstract void onHead(ResponseHead response);

    /** Receives a part of the body, which is not owned. Returns false after a call of {@link #abortAttempt}. */
    abstract boolean onBody(ByteBuf data, int from, int length);

    /** Ends an attempt whose response is complete. */
    abstract void onComplete();

    /** Ends an attempt without a complete response. */
    abstract void onFailure(AttemptFailure failure);

    /** Starts an attempt at the pool for which {@link #selector} has begun. Returns false if it has no endpoint. */
    final boolean startAttempt(long nowNanos, long timeoutNanos) {
        if (selector.next(nowNanos) < 0) {
            return false;
        }
        isSent = false;
        status = 0;
        startNanos = nowNanos;
        deadlineNanos = nowNanos + timeoutNanos;
        long connectNanos = selector.requirePool().pool().timeouts().connect().toNanos();
        worker.wheel().arm(this, nowNanos + Math.min(connectNanos, timeoutNanos));
        if (selector.requirePool().isTied()) {
            worker.pools().writers().add(this);
        }
        onAttempt(nowNanos);
        selector.upstream().acquire(this);
        return true;
    }

    /** Cancels the current attempt, if there is one, without counting it against the endpoint. No callback follows. */
    final void abortAttempt() {
        disconnect();
        endAttempt(EndpointOutcome.CANCELLED);
    }

    /** Returns whether the last attempt has received the head of a final response. */
    final boolean hasResponse() {
        return status != 0;
    }

    /** Copies a part of {@code data} to the end of {@code body}. */
    static void append(ByteSink body, ByteBuf data, int from, int length) {
        body.ensure(length);
        data.getBytes(from, body.bytes(), body.length(), length);
        body.advance(length);
    }

    private void disconnect() {
        if (stream != null) {
            stream.cancel();
        }
        if (queuedAt != null) {
            queuedAt.cancelPending(this);
        }
    }

    private void endAttempt(EndpointOutcome outcome) {
        stream = null;
        queuedAt = null;
        worker.wheel().remove(this);
        worker.pools().writers().remove(this);
        selector.end(outcome, latencyNanos, System.nanoTime());
    }

    @Override
    public final boolean awaitsConnection() {
        return !isSent;
    }

    @Override
    public final void followWriter() {
        if (selector.mustLeave()) {
            abortAttempt();
            long nowNanos = System.nanoTime();
            if (isSent || !startAttempt(nowNanos, deadlineNanos - nowNanos)) {
                onFailure(AttemptFailure.WRITER_CHANGED);
            }
        }
    }

    @Override
    public final void connecting(UpstreamStream upstreamStream) {
        stream = upstreamStream;
    }

    @Override
    public final void waiting(ConnectionPool upstream) {
        queuedAt = upstream;
    }

    @Override
    public final void attach(UpstreamStream upstreamStream) {
        stream = upstreamStream;
        queuedAt = null;
        isSent = true;
        worker.wheel().arm(this, deadlineNanos);
        writeTo(upstreamStream);
        upstreamStream.flush();
    }

    @Override
    public final void attemptFailed(AttemptFailure failure) {
        endAttempt(RequestForwarder.outcome(failure));
        onFailure(failure);
    }

    @Override
    public final void expired(long nowNanos) {
        AttemptFailure failure;
        if (isSent) {
            failure = AttemptFailure.TIMEOUT;
        } else {
            failure = queuedAt == null || queuedAt.isConnectingFor(this)
                    ? AttemptFailure.CONNECT
                    : AttemptFailure.OVERLOADED;
        }
        disconnect();
        attemptFailed(failure);
    }

    @Override
    public final void responseHead(ResponseHead response, ByteBuf in, int bodyFrom, int bodyLength, boolean end) {
        if (response.status() < 200) {
            return;
        }
        if (end) {
            // The connection may already serve another request, so it must not be cancelled.
            stream = null;
        }
        status = response.status();
        latencyNanos = System.nanoTime() - startNanos;
        selector.responded(response);
        onHead(response);
        if (onBody(in, bodyFrom, bodyLength) && end) {
            responseEnd(/* trailers= */ null);
        }
    }

    @Override
    public final void responseData(ByteBuf data) {
        onBody(data, data.readerIndex(), data.readableBytes());
        data.release();
    }

    @Override
    public final void responseEnd(@Nullable Trailers trailers) {
        endAttempt(status >= 500 ? EndpointOutcome.FAILURE : EndpointOutcome.SUCCESS);
        onComplete();
    }

    @Override
    public final void flushResponse() {}

    @Override
    public final void upstreamWritable() {}

    @Override
    public final boolean upgradeRequested() {
        return false;
    }

    @Override
    public final @Nullable WebSocketHandshake webSocket() {
        return null;
    }

    @Override
    public final boolean rawRequest() {
        return false;
    }

    @Override
    public final boolean rawResponse() {
        return false;
    }
}
