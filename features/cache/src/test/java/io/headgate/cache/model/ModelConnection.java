package io.headgate.cache.model;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * A client's blocking connection, which reads one response at a time. Confined to one thread.
 *
 * <p>An {@link IOException} means that the proxy has aborted the response, and an {@link AssertionError} that it has
 * broken the protocol.
 */
interface ModelConnection extends AutoCloseable {
    /** Sends requests in one write. Only HTTP/1.1 takes more than one. */
    void send(List<ModelHead> requests) throws IOException;

    ModelHead readHead() throws IOException;

    /** Appends the next part of the body. Returns false after its regular end. */
    boolean readBody(ByteArrayOutputStream body) throws IOException;

    default byte[] readWholeBody() throws IOException {
        var body = new ByteArrayOutputStream();
        while (readBody(body)) {
            // The call has appended the next part.
        }
        return body.toByteArray();
    }

    /**
     * Gives up on the response. Returns whether the connection can take another request.
     *
     * @param cancels whether the proxy is informed; otherwise the client only stops reading
     */
    boolean abandon(boolean cancels) throws IOException;

    /** Returns whether the connection can take another request after a complete response. */
    boolean isReusable();

    @Override
    void close() throws IOException;
}
