package io.headgate.proxy.filter;

import io.headgate.http.ResponseHead;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Sees the response of an endpoint before any listener does, and may take it away from the client, as a cache does. A
 * response that is taken arrives at the endpoint's pace, whether or not the client stays. Confined to the request's
 * event loop; serves one request, which has no body unless the handler lets every response pass.
 *
 * <p>The calls end with exactly one of {@link #onEnd}, {@link #onFailure} and {@link #onCancelled}, unless {@link
 * #onHead} has declined the response or the handler has called {@link Fetch#cancel}.
 */
public interface FetchHandler {
    /** The fate of a response. Without a client, each but {@link #TAKE} discards it. */
    enum Decision {
        /** The client gets it. */
        PASS,
        /** The handler gets its body, and the client gets the {@link #substitute}. */
        TAKE,
        /** It is discarded, and the request continues with the step from {@link #repetition}. */
        REPEAT
    }

    /** Controls the transfer of a body that has been taken. */
    interface Fetch {
        /** Stops reading. Some more data may still arrive. */
        void pause();

        /** Continues reading, which may deliver data inside this call. */
        void resume();

        void cancel();
    }

    /**
     * Decides about the final response, after any retries.
     *
     * @param head valid only during the call
     * @param isCloseDelimited whether only the end of the connection ends the body, so that truncation goes unnoticed
     */
    Decision onHead(ResponseHead head, boolean isCloseDelimited);

    /** Follows {@link Decision#TAKE}, before any part of the body. */
    default void onTaken(Fetch fetch) {}

    /** Receives a part of the body without chunk framing, which is not owned. */
    default void onBody(ByteBuf data) {}

    /** Reports that all data that has arrived so far has been delivered. */
    default void onFlush() {}

    /** Reports that the body is complete. Trailers are dropped. */
    default void onEnd() {}

    /**
     * Reports that there is no complete response.
     *
     * @param status that of Headgate's own response; 0 if the head had arrived
     */
    default void onFailure(int status) {}

    /** Reports that the request has ended before it had a response, for example because its client has left. */
    default void onCancelled() {}

    /** Returns whether the request continues although its client has left before the response. */
    default boolean outlivesClient() {
        return false;
    }

    /**
     * Returns the client's response. Called after {@link Decision#TAKE} and the part of the body that came with the
     * head, and after a failure before the head, when null keeps the error.
     */
    default @Nullable ResponseSource substitute() {
        return null;
    }

    /**
     * Returns the step that runs in place of the filter after {@link Decision#REPEAT}, on the request as it was when
     * the filter called {@link FilterContext#intercept}. Null if the handler never decides so.
     */
    default @Nullable HttpFilter repetition() {
        return null;
    }
}
