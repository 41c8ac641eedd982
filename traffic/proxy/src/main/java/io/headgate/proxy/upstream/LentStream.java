package io.headgate.proxy.upstream;

import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.message.WebSocketHandshake;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Represents another worker's request to one of this worker's connections. Confined to the connection's event loop;
 * see {@link BorrowedStream}.
 */
final class LentStream implements UpstreamCallback {
    /** The properties that a connection reads from a request. FastCGI and uwsgi connections are never lent. */
    record Request(
            RequestMethod method,
            boolean upgradeRequested,
            @Nullable WebSocketHandshake webSocket,
            boolean isRaw,
            boolean encodesChunks) {
        static Request of(UpstreamCallback callback) {
            return new Request(
                    callback.method(),
                    callback.upgradeRequested(),
                    callback.webSocket(),
                    callback.rawRequest(),
                    callback.encodeRequestChunks());
        }
    }

    /** A call of the stream, and the buffer whose ownership it passes on. */
    private record Write(ByteBuf buffer, Consumer<UpstreamStream> call) {}

    private final ConnectionPool pool;
    private final WorkerPools borrower;
    private final BorrowedStream peer;
    private final Request request;

    /** The calls that have arrived before the stream was attached. */
    private final ArrayDeque<Write> backlog = new ArrayDeque<>(1);

    /** The connection that is being opened because the reserved one has closed. */
    private @Nullable UpstreamStream opening;

    private @Nullable UpstreamStream stream;
    private boolean hasEnded;
    private boolean isTunnel;

    // The bytes that have not been acknowledged.
    private long requestBytes;
    private long responseBytes;

    LentStream(ConnectionPool pool, WorkerPools borrower, BorrowedStream peer, Request request) {
        this.pool = pool;
        this.borrower = borrower;
        this.peer = peer;
        this.request = request;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the request.

    /** The stream begins only now, because HTTP/2 requires heads in the order of their stream ids. */
    void sendHead(ByteBuf head, boolean end) {
        write(head, to -> to.sendHead(head, end));
        pool.lend(this);
    }

    void sendData(ByteBuf data) {
        requestBytes += data.readableBytes();
        write(data, to -> to.sendData(data));
        upstreamWritable();
    }

    void sendEnd(@Nullable Trailers trailers) {
        write(Unpooled.EMPTY_BUFFER, to -> to.sendEnd(trailers));
    }

    void flush() {
        write(Unpooled.EMPTY_BUFFER, UpstreamStream::flush);
    }

    private void write(ByteBuf buffer, Consumer<UpstreamStream> call) {
        if (hasEnded) {
            buffer.release();
        } else if (stream == null) {
            backlog.addLast(new Write(buffer, call));
        } else {
            call.accept(stream);
        }
    }

    void acknowledged(long bytes) {
        responseBytes -= bytes;
        if (stream != null && responseBytes < BorrowedStream.WINDOW_BYTES) {
            stream.resumeResponse();
        }
    }

    void cancel() {
        if (hasEnded) {
            return;
        }
        UpstreamStream current = stream == null ? opening : stream;
        end();
        if (current == null) {
            pool.cancelPending(this);
        } else {
            current.cancel();
        }
    }

    private void end() {
        hasEnded = true;
        stream = null;
        backlog.forEach(write -> write.buffer.release());
        backlog.clear();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the connection.

    @Override
    public RequestMethod method() {
        return request.method;
    }

    @Override
    public boolean upgradeRequested() {
        return request.upgradeRequested;
    }

    @Override
    public @Nullable WebSocketHandshake webSocket() {
        return request.webSocket;
    }

    @Override
    public boolean wantsNewConnection() {
        return false;
    }

    @Override
    public boolean rawRequest() {
        return request.isRaw;
    }

    @Override
    public boolean encodeRequestChunks() {
        return request.encodesChunks;
    }

    @Override
    public boolean rawResponse() {
        return false;
    }

    @Override
    public void connecting(UpstreamStream connection) {
        opening = connection;
    }

    @Override
    public void waiting(ConnectionPool upstream) {}

    @Override
    public void attach(UpstreamStream attached) {
        stream = attached;
        while (!backlog.isEmpty()) {
            backlog.removeFirst().call.accept(attached);
        }
        upstreamWritable();
    }

    @Override
    public void attemptFailed(AttemptFailure failure) {
        end();

        borrower.execute(() -> peer.failed(failure));
    }

    @Override
    public void upstreamWritable() {
        if (requestBytes >= BorrowedStream.WINDOW_BYTES / 2 && stream != null && stream.writable()) {
            long bytes = requestBytes;
            requestBytes = 0;
            borrower.execute(() -> peer.acknowledged(bytes));
        }
    }

    @Override
    public void responseHead(ResponseHead response, ByteBuf in, int bodyFrom, int bodyLength, boolean end) {
        isTunnel = response.switchingProtocols();
        if (end) {
            end();
        }
        byte[] head = response.toByteArray();
        ByteBuf body = in.retainedSlice(bodyFrom, bodyLength);
        borrower.execute(() -> peer.responseHead(head, body, end));
    }

    @Override
    public void responseData(ByteBuf data) {
        responseBytes += data.readableBytes();
        borrower.execute(() -> peer.responseData(data));
        if (stream != null && responseBytes >= BorrowedStream.WINDOW_BYTES) {
            stream.pauseResponse();
        }
    }

    @Override
    public void responseEnd(@Nullable Trailers trailers) {
        if (!isTunnel) {
            end();
        }
        Trailers copy = trailers == null ? null : trailers.detachedCopy();
        borrower.execute(() -> peer.responseEnd(copy));
    }

    @Override
    public void flushResponse() {
        borrower.execute(peer::flushResponse);
    }
}
