package io.headgate.proxy.exchange;

import io.headgate.http.ResponseHead;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.concurrent.RejectedExecutionException;

/**
 * A POST request to a pool that belongs to no client. It uses the pool's balancer, health status, connections and TLS.
 * It is sent to another endpoint only if the previous one cannot have received it.
 *
 * @param target the path and query, in printable ASCII
 * @param headers valid header lines, each with its CRLF, including {@code content-length} but not {@code host}
 * @param body not modified, and not to be modified by the caller
 * @param key the input of a pool's consistent hash
 * @param deadlineNanos for the end of the response
 */
public record OutboundRequest(
        String pool,
        String target,
        String headers,
        ByteBuffer body,
        String key,
        long deadlineNanos,
        Receiver receiver) {
    /**
     * Receives the response on an event loop. It ends with {@link #onEnd}, with {@link #onFailure}, or when {@link
     * #onBody} returns false.
     */
    public interface Receiver {
        /** Reads the head of the final response, which is valid only during the call. */
        void onHead(ResponseHead head);

        /** Reads a part of the body, which is not owned, and returns whether the rest is wanted. */
        boolean onBody(ByteBuf data, int from, int length);

        void onEnd();

        /** Reports why there is no complete response. May follow {@link #onHead}. */
        void onFailure(String reason);
    }

    /** Starts the request on a worker's event loop. Any thread may call this. */
    public void startOn(ProxyWorker worker) {
        try {
            worker.loop().execute(() -> new RunningOutboundRequest(worker, this).start());
        } catch (RejectedExecutionException _) {
            receiver.onFailure("the proxy has stopped");
        }
    }
}
