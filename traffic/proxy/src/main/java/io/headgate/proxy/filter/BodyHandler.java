package io.headgate.proxy.filter;

import io.headgate.proxy.message.LocalResponse;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Responds to a request whose whole body a filter has asked for with {@link FilterResult.ReadBody}. */
public interface BodyHandler {
    /**
     * Processes the complete body. Called at most once, on the request's event loop, and must not block.
     *
     * <p>The stage may complete on any thread, and has to within a timeout: until then the body counts against the
     * loop's memory limit, even if the client has left. If this method or the stage fails, the client gets 500.
     *
     * @param body without transfer coding; owned by the callee
     * @param loop the request's event loop, on which {@link RouteCounters} may be used
     */
    CompletionStage<LocalResponse> onBody(byte[] body, Executor loop);

    /** Returns the response to a body that exceeds {@link FilterResult.ReadBody#maxBytes}. */
    LocalResponse tooLarge();

    /** Returns the response to a body for which the event loop has no memory left. */
    LocalResponse overloaded();
}
