package io.headgate.bench.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Generates UDP load from random {@link DatagramWorkload} and validates every response. An unanswered message is an
 * error, detected when its id is reused or one second after the run. Confined to one thread, which never sleeps, so
 * that the server does not pay for waking it.
 */
public final class DatagramLoad implements SlicedLoad {
    private static final int IDS = 1 << 16;
    private static final int BUFFER_BYTES = 4 << 20;
    private static final long LONGEST_LAG_NANOS = 1_000_000;
    private static final long ANSWER_LIMIT_NANOS = 1_000_000_000;

    private final List<DatagramChannel> clients = new ArrayList<>();
    private final DatagramWorkload messages;
    private final LoadPacing pace;
    private final int window;
    private final SplittableRandom random;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(DatagramWorkload.LONGEST_BYTES);
    /** By id: when it was asked, 0 if it has been answered. */
    private final long[] askedNanos = new long[IDS];

    private final int[] numbers = new int[IDS];
    private final LatencySamples latencies = new LatencySamples();
    /** Where it sends back whatever it gets, if it does. */
    private @Nullable InetSocketAddress backendAddress;

    private int nextId;
    private int inFlight;
    private long errors;
    private long lastAnswerNanos;
    private long loadedNanos;

    private DatagramLoad(DatagramWorkload messages, LoadPacing pace, int window, long seed) {
        this.messages = messages;
        this.pace = pace;
        this.window = window;
        this.random = new SplittableRandom(seed);
    }

    /**
     * Binds the clients' sockets.
     *
     * @param clients sockets, which take turns
     * @param window messages under way at most
     */
    public static DatagramLoad open(
            int port, DatagramWorkload messages, LoadPacing pace, int clients, int window, long seed)
            throws IOException {
        var load = new DatagramLoad(messages, pace, window, seed);
        try {
            for (int client = 0; client < clients; client++) {
                var channel = DatagramChannel.open();
                load.clients.add(channel);
                channel.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
                channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                channel.configureBlocking(false);
            }
            return load;
        } catch (IOException failure) {
            load.close();
            throw failure;
        }
    }

    /** Is also the backend during its turns, which listens on that port of loopback. */
    public void echo(int port) {
        backendAddress = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public void go(long durationNanos) throws IOException {
        if (backendAddress == null) {
            go(durationNanos, /* backend= */ null);
            return;
        }
        try (var backend = DatagramChannel.open()) {
            backend.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
            backend.bind(backendAddress).configureBlocking(false);
            go(durationNanos, backend);
        }
    }

    private void go(long durationNanos, @Nullable DatagramChannel backend) throws IOException {
        long begin = System.nanoTime();
        long end = begin + durationNanos;
        long due = begin;
        lastAnswerNanos = begin;
        while (true) {
            long now = System.nanoTime();
            if (now - end < 0) {
                due = ask(now, due);
            } else if (inFlight == 0 || now - end > ANSWER_LIMIT_NANOS) {
                break;
            }
            if (backend != null) {
                sendBack(backend);
            }
            for (var client : clients) {
                receive(client);
            }
        }
        loadedNanos += lastAnswerNanos - begin;
    }

    @Override
    public boolean hasErrors() {
        return errors + inFlight > 0;
    }

    @Override
    public LoadResult result() {
        return latencies.result(errors + inFlight, loadedNanos);
    }

    /** Asks what is due and returns when the next question is. */
    private long ask(long now, long due) throws IOException {
        return switch (pace) {
            case LoadPacing.Closed _ -> {
                while (inFlight < window) {
                    ask();
                }
                yield now;
            }
            case LoadPacing.Fixed fixed -> {
                // What was missed while this thread did not run is not made up for: a burst is another load.
                long next = Math.max(due, now - LONGEST_LAG_NANOS);
                for (; next - now <= 0; next += fixed.periodNanos()) {
                    ask();
                }
                yield next;
            }
        };
    }

    private void ask() throws IOException {
        int id = nextId;
        nextId = (nextId + 1) % IDS;
        if (askedNanos[id] == 0) {
            inFlight++;
        } else {
            errors++;
        }
        numbers[id] = random.nextInt(messages.count());
        messages.write(numbers[id], id, buffer.clear());
        askedNanos[id] = System.nanoTime();
        clients.get(id % clients.size()).write(buffer.flip());
    }

    private void sendBack(DatagramChannel from) throws IOException {
        var sender = from.receive(buffer.clear());
        while (sender != null) {
            from.send(buffer.flip(), sender);
            sender = from.receive(buffer.clear());
        }
    }

    private void receive(DatagramChannel client) throws IOException {
        while (client.read(buffer.clear()) > 0) {
            buffer.flip();
            int id = buffer.getShort(0) & 0xFFFF;
            if (askedNanos[id] == 0) {
                errors++;
                continue;
            }
            lastAnswerNanos = System.nanoTime();
            inFlight--;
            if (messages.isRight(numbers[id], buffer)) {
                latencies.add(lastAnswerNanos - askedNanos[id]);
            } else {
                errors++;
            }
            askedNanos[id] = 0;
        }
    }

    @Override
    public void close() throws IOException {
        for (var client : clients) {
            client.close();
        }
    }
}
