package io.headgate.proxy.filter;

import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;

/**
 * A request without a body that a filter sends to a pool on behalf of a client's request. The pool chooses the endpoint
 * and the connection as it would for the client's request. If there is no response because a connection fails, the
 * request is sent once more.
 *
 * @param method the one in {@code head}
 * @param head the complete HTTP/1.1 head. It belongs to the subrequest from now on
 * @param edits the edits with which {@code head} was made from the client's headers. They decide whether it has
 *     credentials that authenticate a connection, which other clients must then not share
 * @param timeoutNanos the time for both attempts, up to the end of the response
 * @param maxBodyBytes the limit of a response body that the handler wants
 */
public record Subrequest(
        String pool,
        RequestMethod method,
        ByteSink head,
        HeaderEdits edits,
        long timeoutNanos,
        int maxBodyBytes,
        Handler handler) {
    /**
     * Receives the result, on the request's event loop: either {@link #onComplete} or {@link #onFailure} is called
     * once, unless the subrequest is cancelled.
     */
    public interface Handler {
        /**
         * Reads the head of the final response, which is valid only during the call.
         *
         * @return whether the body is wanted; otherwise it is discarded
         */
        boolean onHead(ResponseHead head);

        /** Reports the end of the response. {@code body} is empty unless it was wanted. */
        void onComplete(byte[] body);

        /**
         * Reports that there is no complete response. May follow {@link #onHead}.
         *
         * @param reason as in the access log, such as {@code connect-failure}
         */
        void onFailure(String reason);
    }
}
