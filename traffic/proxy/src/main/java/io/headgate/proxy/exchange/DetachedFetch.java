package io.headgate.proxy.exchange;

import io.headgate.http.RequestHead;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.filter.FetchHandler;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the client of an {@link Exchange} whose response goes to a {@link FetchHandler}. The exchange either
 * runs a copy of a request, or continues one with the {@link RequestForwarder} of its client's exchange. Retries,
 * timeouts, ties and cold starts so work as for any request. Confined to one event loop.
 */
final class DetachedFetch implements Downstream, FetchHandler.Fetch {
    private final ProxyWorker worker;
    private final Exchange exchange;

    /** Null before the request has one, and after its last call. */
    private @Nullable FetchHandler handler;

    private boolean isTaken;
    private boolean isPaused;

    DetachedFetch(ProxyWorker worker) {
        this.worker = worker;
        exchange = new Exchange(worker, this);
    }

    Exchange exchange() {
        return exchange;
    }

    void deliverTo(FetchHandler receiver) {
        handler = receiver;
    }

    /** Records that the handler has taken the response whose head follows. */
    void take(FetchHandler receiver) {
        isTaken = true;
        receiver.onTaken(this);
    }

    private @Nullable FetchHandler lastCall() {
        FetchHandler receiver = handler;
        handler = null;
        return receiver;
    }

    @Override
    public void head(ResponseHead head, ByteBuf in, int bodyFrom, int bodyLength, boolean end) {
        FetchHandler receiver = handler;
        if (receiver != null && !isTaken) {
            if (receiver.onHead(head, !end && exchange.forwarder().isCloseDelimited()) == FetchHandler.Decision.TAKE) {
                take(receiver);
            } else {
                cancel();
            }
        }
        if (handler != null && bodyLength > 0) {
            handler.onBody(in.slice(bodyFrom, bodyLength));
        }
        if (end) {
            end(/* trailers= */ null);
        }
    }

    @Override
    public void data(ByteBuf data) {
        try {
            if (handler != null) {
                handler.onBody(data);
            }
        } finally {
            data.release();
        }
    }

    @Override
    public void flush() {
        if (handler != null && isTaken) {
            handler.onFlush();
        }
    }

    @Override
    public void end(@Nullable Trailers trailers) {
        FetchHandler receiver = lastCall();
        if (receiver != null) {
            receiver.onEnd();
        }
    }

    @Override
    public void local(LocalResponse response) {
        fail(response.status());
    }

    @Override
    public void abort() {
        fail(/* status= */ 0);
    }

    private void fail(int status) {
        FetchHandler receiver = lastCall();
        if (receiver != null) {
            receiver.onFailure(status);
        }
    }

    @Override
    public void pause() {
        isPaused = true;
    }

    @Override
    public void resume() {
        if (isPaused && handler != null) {
            isPaused = false;
            exchange.downstreamWritable();
        }
    }

    /** Cancels after the current event, in which the rest of a short body may arrive and save its connection. */
    @Override
    public void cancel() {
        if (lastCall() != null) {
            isPaused = false;
            worker.loop().execute(() -> exchange.cancel("client-gone", /* localStatus= */ 0));
        }
    }

    @Override
    public boolean writable() {
        return !isPaused;
    }

    @Override
    public String protocol(RequestHead request) {
        return "HTTP/1.1";
    }

    @Override
    public boolean acceptsRawChunks() {
        return false;
    }

    @Override
    public void informational(ResponseHead head) {}

    @Override
    public void pauseRequest() {}

    @Override
    public void resumeRequest() {}
}
