package io.headgate.proxy.upstream;

import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A request's view of a connection that belongs to another worker. Confined to the request's event loop; it exchanges
 * tasks with a {@link LentStream} on the connection's.
 *
 * <p>Moving the request instead of the connection works for every transport and for a busy HTTP/2 connection, and
 * costs no handshake. Each direction pauses while {@value #WINDOW_BYTES} bytes are unacknowledged, so a slow peer or
 * worker cannot make the other worker buffer without bound.
 */
final class BorrowedStream implements UpstreamStream {
    static final int WINDOW_BYTES = 128 * 1024;

    private final WorkerPools worker;
    private final WorkerPools lender;
    private final UpstreamCallback callback;
    private final LentStream peer;

    /** Whether the attempt is over. The callback may then be in use for another. */
    private boolean isDetached;

    private boolean hasSentData;
    private boolean isTunnel;
    private boolean isPaused;

    /** Whether the callback has received something since its last flush. */
    private boolean needsFlush;

    // The bytes that have not been acknowledged.
    private long sentBytes;
    private long receivedBytes;

    private BorrowedStream(WorkerPools worker, UpstreamCallback callback, ConnectionPool from) {
        this.worker = worker;
        this.callback = callback;
        lender = from.worker();
        peer = new LentStream(from, worker, this, LentStream.Request.of(callback));
    }

    /** Attaches a request to capacity that {@code from} has reserved for it. */
    static void start(WorkerPools worker, UpstreamCallback callback, ConnectionPool from) {
        callback.attach(new BorrowedStream(worker, callback, from));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the request.

    /** Whether raw chunks are wanted is decided at the response head, for which the lender does not wait. */
    @Override
    public boolean acceptsRawChunks() {
        return false;
    }

    @Override
    public void sendHead(ByteBuf head, boolean end) {
        lender.execute(() -> peer.sendHead(head, end));
    }

    @Override
    public void sendData(ByteBuf data) {
        hasSentData = true;
        sentBytes += data.readableBytes();
        lender.execute(() -> peer.sendData(data));
    }

    @Override
    public void sendEnd(@Nullable Trailers trailers) {
        Trailers copy = trailers == null ? null : trailers.detachedCopy();
        lender.execute(() -> peer.sendEnd(copy));
    }

    @Override
    public void flush() {
        lender.execute(peer::flush);
    }

    @Override
    public boolean writable() {
        return sentBytes < WINDOW_BYTES;
    }

    @Override
    public void pauseResponse() {
        isPaused = true;
    }

    @Override
    public void resumeResponse() {
        isPaused = false;
        acknowledge();
    }

    @Override
    public void cancel() {
        isDetached = true;
        lender.execute(peer::cancel);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the connection.

    void acknowledged(long bytes) {
        boolean wasWritable = writable();
        sentBytes -= bytes;
        if (!isDetached && !wasWritable && writable()) {
            callback.upstreamWritable();
        }
    }

    void responseHead(byte[] bytes, ByteBuf body, boolean end) {
        try {
            if (!isDetached) {
                ResponseHead head = worker.borrowedHead();
                head.reset();
                head.parse(bytes, 0, bytes.length, callback.method());
                isTunnel = head.switchingProtocols();
                isDetached = end;
                needsFlush = true;
                callback.responseHead(head, body, body.readerIndex(), body.readableBytes(), end);
            }
        } finally {
            body.release();
        }
    }

    void responseData(ByteBuf data) {
        if (isDetached) {
            data.release();
            return;
        }
        receivedBytes += data.readableBytes();
        needsFlush = true;
        callback.responseData(data);
        acknowledge();
    }

    private void acknowledge() {
        if (!isDetached && !isPaused && receivedBytes >= WINDOW_BYTES / 2) {
            long bytes = receivedBytes;
            receivedBytes = 0;
            lender.execute(() -> peer.acknowledged(bytes));
        }
    }

    void responseEnd(@Nullable Trailers trailers) {
        if (!isDetached) {
            isDetached = !isTunnel;
            needsFlush = true;
            callback.responseEnd(trailers);
        }
    }

    void failed(AttemptFailure failure) {
        if (!isDetached) {
            isDetached = true;
            // A connect failure would allow a retry, without the part of the body that is gone.
            callback.attemptFailed(hasSentData && !failure.mayHaveArrived() ? AttemptFailure.REFUSED : failure);
            callback.flushResponse();
        }
    }

    void flushResponse() {
        if (needsFlush) {
            needsFlush = false;
            callback.flushResponse();
        }
    }
}
