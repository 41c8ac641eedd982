package io.headgate.bench.store;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A selector loop that drives the load generator's gRPC connections. Confined to one thread; closing it closes the
 * connections.
 */
public final class GrpcClientLoop implements AutoCloseable {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Selector selector;
    private final List<GrpcConnection> connections = new ArrayList<>();

    GrpcClientLoop() throws IOException {
        this.selector = Selector.open();
    }

    /** Makes one call on a connection of its own, and waits for its answer that long. */
    public static byte[] call(int port, String method, byte[] message, Duration limit) throws IOException {
        try (var loop = new GrpcClientLoop()) {
            return loop.caller(port, method).call(message, limit);
        }
    }

    /** Opens a connection to a loopback port, for one call at a time. */
    Caller caller(int port, String method) throws IOException {
        return new Caller(port, method);
    }

    /** Opens a connection to a loopback port, whose answers go to {@code sink} during {@link #turn}. */
    GrpcConnection connect(int port, String method, GrpcClientCodec.Sink sink) throws IOException {
        var connection = GrpcConnection.open(port, method, selector, sink);
        connections.add(connection);
        return connection;
    }

    /** Waits for something to do, at most that long but a millisecond at least, and does it. */
    void turn(long timeoutNanos) throws IOException {
        selector.select(Math.max(1, timeoutNanos / NANOS_PER_MILLI));
        for (SelectionKey key : selector.selectedKeys()) {
            if (key.attachment() instanceof GrpcConnection connection) {
                connection.ready();
            }
        }
        selector.selectedKeys().clear();
    }

    @Override
    public void close() throws IOException {
        for (var connection : connections) {
            connection.close();
        }
        selector.close();
    }

    /** Makes blocking calls on one connection. It must not be used again after a timeout. */
    final class Caller implements GrpcClientCodec.Sink {
        private final String description;
        private final GrpcConnection connection;
        private byte @Nullable [] response;
        private boolean hasEnded;

        private Caller(int port, String method) throws IOException {
            description = method + " on port " + port;
            connection = connect(port, method, this);
        }

        byte[] call(byte[] request, Duration limit) throws IOException {
            response = null;
            hasEnded = false;
            connection.send(request, /* last= */ true);
            long deadlineNanos = System.nanoTime() + limit.toNanos();
            while (!hasEnded) {
                long leftNanos = deadlineNanos - System.nanoTime();
                if (leftNanos <= 0) {
                    throw new SocketTimeoutException(
                            description + ": no answer (expected: one within " + limit.toMillis() + " ms)");
                }
                turn(leftNanos);
            }
            if (response == null) {
                throw new IOException(description + ": refused (expected: an answer)");
            }
            return response;
        }

        @Override
        public void message(int stream, byte[] whole) {
            response = whole;
        }

        @Override
        public void ended(int stream) {
            hasEnded = true;
        }
    }
}
