package io.headgate.bench.overload;

import io.netty.buffer.ByteBuf;

/**
 * A client connection that carries one request at a time, and reads responses no faster than its owner allows.
 * Confined to one event loop.
 */
interface PacedConnection {
    String AUTHORITY = "localhost";

    /** Time between the cancellation of a stream and the end of its connection. */
    int CANCEL_MILLIS = 500;

    /** Receives the events of a connection. Events can still arrive after a failure, or after the owner has left. */
    interface Listener {
        void onConnected();

        /** Reports the final response's head. The encoding is empty for none. */
        void onHead(int status, String encoding);

        /** Lends the next bytes of the response body. */
        void onBody(ByteBuf part);

        void onEnd();

        void onFailure(String cause);

        /** Reports that {@link #sendableBytes} may have grown. */
        default void onWritable() {}

        /** Reports a GOAWAY that guarantees that the request was not processed. */
        default void onUnprocessed() {
            onFailure("GOAWAY");
        }
    }

    /** The ways in which a client ends a connection. A protocol that lacks one uses the nearest. */
    enum Departure {
        /** FIN, or CONNECTION_CLOSE. */
        CLOSE,
        /** RST. */
        RESET,
        /** RST_STREAM or RESET_STREAM, and {@link #CLOSE} shortly afterwards. */
        CANCEL
    }

    void sendHead(RequestPlan request);

    /** Sends only the beginning of the head. The owner can then only leave. */
    void sendPartialHead(RequestPlan request);

    /** Returns how many bytes of the body flow control and buffers accept now. */
    int sendableBytes();

    void sendBody(ByteBuf part, boolean isLast);

    /** Allows about this many more bytes of the response. An unused allowance does not accumulate. */
    void allowReading(int bytes);

    /** Returns whether the server accepts another request. */
    boolean isReusable();

    void leave(Departure departure);

    /** Returns a short cause that has no addresses or stream numbers, so that equal failures can be counted. */
    static String cause(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.contains("reset by peer") || message.contains("Broken pipe")) {
            return "connection reset";
        }
        return message.contains("refused")
                ? "connection refused"
                : failure.getClass().getSimpleName();
    }
}
