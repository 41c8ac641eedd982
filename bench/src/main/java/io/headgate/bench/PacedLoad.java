package io.headgate.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * HTTP/1.1 requests at a rate that no answer slows down, as clients that know nothing of one another send them. Each
 * counts from when it was due, whether a connection was free then or not. Without a rate, a request is due whenever
 * a connection is free. Confined to one thread.
 */
final class PacedLoad implements LoadSession {
    private static final long ANSWER_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * How late a request may be sent, and an answer noticed. To fall asleep and to wake costs a virtual machine as much
     * as a request: with naps of 50 µs this load and the backend were overloaded before any proxy was.
     */
    private static final long NAP_NANOS = 250_000;

    /** Meanwhile this program is slow itself: no latencies are taken. */
    private static final long BEGINNING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Selector selector;
    private final List<Connection> connections = new ArrayList<>();
    private final Queue<Connection> idle = new ArrayDeque<>();
    private final ByteBuffer request;
    private final Pace pace;
    private final SplittableRandom random;
    private final Latencies latencies = new Latencies();
    private long completed;
    private int inFlight;
    private long takenFromNanos;
    private long errors;

    private PacedLoad(Selector selector, ByteBuffer request, Pace pace, long seed) {
        this.selector = selector;
        this.request = request;
        this.pace = pace;
        this.random = new SplittableRandom(seed);
    }

    /** A connection with at most one request under way. */
    private static final class Connection {
        private final SocketChannel channel = SocketChannel.open();
        private final HttpAnswer answer = new HttpAnswer();
        private long dueNanos;

        Connection() throws IOException {}
    }

    /** Connects; each connection has had an answer then. */
    static PacedLoad open(URI url, int connections, Pace pace, long seed) throws IOException {
        var request = ByteBuffer.wrap(("GET " + url.getPath() + " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        var load = new PacedLoad(Selector.open(), request, pace, seed);
        try {
            for (int number = 0; number < connections; number++) {
                load.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), url.getPort()));
            }
            return load;
        } catch (IOException | RuntimeException failure) {
            load.close();
            throw failure;
        }
    }

    private void connect(InetSocketAddress address) throws IOException {
        var connection = new Connection();
        connections.add(connection);
        connection.channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        connection.channel.connect(address);
        connection.channel.write(request.rewind());
        while (!connection.answer.read(connection.channel)) {
            // The channel blocks until there is more.
        }
        connection.channel.configureBlocking(false);
        connection.channel.register(selector, SelectionKey.OP_READ, connection);
        idle.add(connection);
    }

    @Override
    public LoadResult run(long durationNanos) throws IOException {
        long begin = System.nanoTime();
        long end = begin + durationNanos;
        takenFromNanos = begin + BEGINNING_NANOS;
        long due = next(begin);
        while (true) {
            long now = System.nanoTime();
            while (due - System.nanoTime() <= 0 && due - end < 0 && !idle.isEmpty()) {
                send(due);
                due = next(due);
            }
            if ((due - end >= 0 && inFlight == 0) || now - end > ANSWER_LIMIT_NANOS) {
                break;
            }
            LockSupport.parkNanos(NAP_NANOS);
            selector.selectNow(this::receive);
        }
        errors += inFlight;
        for (; due - end < 0; due = next(due)) {
            errors++;
        }
        return new LoadResult(
                completed,
                errors,
                completed / (durationNanos / 1e9),
                latencies.quantileMicros(0.50),
                latencies.quantileMicros(0.99));
    }

    /** When the request after one is due: many clients by themselves make a Poisson process. */
    private long next(long dueNanos) {
        return switch (pace) {
            case Pace.Fixed fixed -> dueNanos + (long) (-Math.log(1 - random.nextDouble()) * fixed.periodNanos());
            case Pace.Closed _ -> System.nanoTime();
        };
    }

    private void send(long dueNanos) throws IOException {
        var connection = idle.remove();
        connection.dueNanos = dueNanos;
        inFlight++;
        connection.channel.write(request.rewind());
    }

    private void receive(SelectionKey key) {
        var connection = (Connection) key.attachment();
        try {
            if (connection.answer.read(connection.channel)) {
                inFlight--;
                completed++;
                if (connection.dueNanos - takenFromNanos >= 0) {
                    latencies.add(System.nanoTime() - connection.dueNanos);
                }
                idle.add(connection);
            }
        } catch (IOException _) {
            // Its request stays under way, which is an error at the end.
            key.cancel();
        }
    }

    @Override
    public void close() throws IOException {
        for (var connection : connections) {
            connection.channel.close();
        }
        selector.close();
    }
}
