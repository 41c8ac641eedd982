package io.headgate.bench.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
import java.util.function.Supplier;

/**
 * Generates HTTP/1.1 load from clients with at most one request in flight each. With a rate the load is open-loop: each
 * request's latency counts from when it was due, whether or not a client was free. Without one, a request is due
 * whenever a client is free. Confined to one thread.
 */
public final class RequestLoad implements SlicedLoad {
    private static final long ANSWER_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * How late a request may be sent, and an answer noticed. To fall asleep and to wake costs a virtual machine as much
     * as a request: with naps of 50 µs this load and the backend were overloaded before any proxy was.
     */
    private static final long NAP_NANOS = 250_000;

    private enum Manner {
        /** Each answer wakes the load. */
        EAGER,
        /** The same, with a new connection for each request. */
        RECONNECTING,
        /** Like {@link #EAGER}, with compressed responses. */
        GZIP,
        /** The load looks for answers after each nap. */
        NAPPING
    }

    private final Selector selector = Selector.open();
    private final List<Client> clients = new ArrayList<>();
    private final Queue<Client> idle = new ArrayDeque<>();
    private final InetSocketAddress address;
    private final Supplier<ByteBuffer> requests;
    private final Manner manner;
    private final LoadPacing pace;
    private final SplittableRandom random;
    private LatencySamples latencies = new LatencySamples();
    private boolean reconnectsWhenClosed;
    private int bufferBytes = 16 << 10;
    private int inFlight;
    private long neverAsked;
    private long failed;
    private long loadedNanos;

    private RequestLoad(URI url, Manner manner, LoadPacing pace, long seed) throws IOException {
        byte[] head = head(
                url,
                switch (manner) {
                    case GZIP -> "Accept-Encoding: gzip\r\n";
                    case RECONNECTING -> "Connection: close\r\n";
                    case EAGER, NAPPING -> "";
                });
        var request = ByteBuffer.allocateDirect(head.length).put(head);
        this(url, request::rewind, manner, pace, seed);
    }

    private RequestLoad(URI url, Supplier<ByteBuffer> requests, Manner manner, LoadPacing pace, long seed)
            throws IOException {
        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), url.getPort());
        this.requests = requests;
        this.manner = manner;
        this.pace = pace;
        this.random = new SplittableRandom(seed);
    }

    private static byte[] head(URI url, String headerLines) {
        return ("GET " + url.getPath() + " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n" + headerLines + "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    private static final class Client {
        private final HttpResponseReader answer;
        private SocketChannel channel = SocketChannel.open();
        private long dueNanos;

        Client(HttpResponseReader answer) throws IOException {
            this.answer = answer;
        }
    }

    /** Clients that keep their connections, and ask again at once. */
    public static RequestLoad eager(URI url, int clients) throws IOException {
        return new RequestLoad(url, Manner.EAGER, new LoadPacing.Closed(), /* seed= */ 0).with(clients);
    }

    /** Like {@link #eager}, with clients that request gzip and count any other response as an error. */
    public static RequestLoad acceptingGzip(URI url, int clients) throws IOException {
        return new RequestLoad(url, Manner.GZIP, new LoadPacing.Closed(), /* seed= */ 0).with(clients);
    }

    /** Like {@link #eager}, with the next bearer token in each request. */
    public static RequestLoad bearing(URI url, int clients, Supplier<String> tokens) throws IOException {
        Supplier<ByteBuffer> requests =
                () -> ByteBuffer.wrap(head(url, "Authorization: Bearer " + tokens.get() + "\r\n"));
        return new RequestLoad(url, requests, Manner.EAGER, new LoadPacing.Closed(), /* seed= */ 0).with(clients);
    }

    /** Like {@link #eager}, with the next path in each request, and with read buffers for large bodies. */
    public static RequestLoad browsing(URI url, int clients, Supplier<String> paths) throws IOException {
        String rest = " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n\r\n";
        Supplier<ByteBuffer> requests =
                () -> ByteBuffer.wrap(("GET " + paths.get() + rest).getBytes(StandardCharsets.US_ASCII));
        var load = new RequestLoad(url, requests, Manner.EAGER, new LoadPacing.Closed(), /* seed= */ 0);
        load.bufferBytes = 256 << 10;
        return load.with(clients);
    }

    /** Like {@link #eager}, with a body of that size in each request: in equal chunks, or for 0 with a length. */
    public static RequestLoad uploading(URI url, int clients, int bodyBytes, int chunks) throws IOException {
        String body = chunks == 0
                ? "Content-Length: " + bodyBytes + "\r\n\r\n" + "x".repeat(bodyBytes)
                : "Transfer-Encoding: chunked\r\n\r\n"
                        + (Integer.toHexString(bodyBytes / chunks) + "\r\n" + "x".repeat(bodyBytes / chunks) + "\r\n")
                                .repeat(chunks)
                        + "0\r\n\r\n";
        byte[] bytes = ("POST " + url.getPath() + " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n" + body)
                .getBytes(StandardCharsets.US_ASCII);
        var request = ByteBuffer.allocateDirect(bytes.length).put(bytes);
        return new RequestLoad(url, request::rewind, Manner.EAGER, new LoadPacing.Closed(), /* seed= */ 0)
                .with(clients);
    }

    /** Clients that keep their connections, and post the next JSON body at that pace. */
    public static RequestLoad posting(URI url, int clients, Supplier<byte[]> bodies, LoadPacing pace, long seed)
            throws IOException {
        String start = "POST " + url.getPath() + " HTTP/1.1\r\nHost: " + url.getAuthority()
                + "\r\nContent-Type: application/json\r\nContent-Length: ";
        Supplier<ByteBuffer> requests = () -> {
            byte[] body = bodies.get();
            byte[] head = (start + body.length + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
            return ByteBuffer.allocate(head.length + body.length)
                    .put(head)
                    .put(body)
                    .flip();
        };
        Manner manner = pace instanceof LoadPacing.Closed ? Manner.EAGER : Manner.NAPPING;
        return new RequestLoad(url, requests, manner, pace, seed).with(clients);
    }

    /** Clients that ask again at once, on a new connection. The time of a request includes connecting. */
    public static RequestLoad reconnecting(URI url, int clients) throws IOException {
        return new RequestLoad(url, Manner.RECONNECTING, new LoadPacing.Closed(), /* seed= */ 0).with(clients);
    }

    /** Clients that keep their connections, and ask at that pace. */
    public static RequestLoad napping(URI url, int clients, LoadPacing pace, long seed) throws IOException {
        return new RequestLoad(url, Manner.NAPPING, pace, seed).with(clients);
    }

    /**
     * Makes the clients reconnect when the server closes a connection, as it does in a handover or reload. A request
     * that was in flight on it counts as an error.
     */
    public RequestLoad reconnectingWhenClosed() {
        reconnectsWhenClosed = true;
        return this;
    }

    /** Each of them has had an answer then. */
    private RequestLoad with(int count) throws IOException {
        try {
            while (clients.size() < count) {
                var client = new Client(new HttpResponseReader(/* expectsGzip= */ manner == Manner.GZIP, bufferBytes));
                clients.add(client);
                client.channel.connect(address);
                client.channel.write(requests.get());
                while (!client.answer.read(client.channel)) {
                    // The channel blocks until there is more.
                }
                listenTo(client);
                answered(client);
            }
            return this;
        } catch (IOException | RuntimeException failure) {
            close();
            throw failure;
        }
    }

    private void listenTo(Client client) throws IOException {
        client.channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, client);
    }

    @Override
    public void go(long durationNanos) throws IOException {
        long begin = System.nanoTime();
        long end = begin + durationNanos;
        long due = next(begin);
        while (true) {
            while (due - System.nanoTime() <= 0 && due - end < 0 && !idle.isEmpty()) {
                send(pace instanceof LoadPacing.Closed ? System.nanoTime() : due);
                due = next(due);
            }
            if ((due - end >= 0 && inFlight == 0) || System.nanoTime() - end > ANSWER_LIMIT_NANOS) {
                break;
            }
            awaitAnswers();
        }
        for (; due - end < 0; due = next(due)) {
            neverAsked++;
        }
        loadedNanos += Math.max(durationNanos, System.nanoTime() - begin);
    }

    /** When the request after one is due: many clients by themselves make a Poisson process. */
    private long next(long dueNanos) {
        return switch (pace) {
            case LoadPacing.Fixed fixed -> dueNanos + (long) (-Math.log(1 - random.nextDouble()) * fixed.periodNanos());
            case LoadPacing.Closed _ -> System.nanoTime();
        };
    }

    private void send(long dueNanos) throws IOException {
        var client = idle.remove();
        if (!client.channel.isOpen()) {
            client.answer.reset();
            client.channel = SocketChannel.open(address);
            listenTo(client);
        }
        client.dueNanos = dueNanos;
        inFlight++;
        try {
            for (ByteBuffer request = requests.get(); request.hasRemaining(); ) {
                client.channel.write(request);
            }
        } catch (IOException e) {
            if (!reconnectsWhenClosed) {
                throw e;
            }
            disconnected(client);
        }
    }

    private void awaitAnswers() throws IOException {
        if (manner == Manner.NAPPING) {
            LockSupport.parkNanos(NAP_NANOS);
            selector.selectNow(this::receive);
        } else {
            selector.select(this::receive, TimeUnit.NANOSECONDS.toMillis(ANSWER_LIMIT_NANOS));
        }
    }

    private void receive(SelectionKey key) {
        var client = (Client) key.attachment();
        try {
            if (client.answer.read(client.channel)) {
                latencies.add(System.nanoTime() - client.dueNanos);
                answered(client);
                inFlight--;
            }
        } catch (IOException _) {
            // Unless the client reconnects, its request stays in flight, which is an error at the end.
            key.cancel();
            if (reconnectsWhenClosed) {
                disconnected(client);
            }
        }
    }

    private void disconnected(Client client) {
        try {
            client.channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!idle.contains(client)) {
            failed++;
            inFlight--;
            idle.add(client);
        }
    }

    private void answered(Client client) throws IOException {
        if (manner == Manner.RECONNECTING || (reconnectsWhenClosed && client.answer.isLast())) {
            client.channel.close();
        }
        idle.add(client);
    }

    @Override
    public boolean hasErrors() {
        return neverAsked + failed + inFlight > 0;
    }

    @Override
    public LoadResult result() {
        return latencies.result(neverAsked + failed + inFlight, loadedNanos);
    }

    /** Returns the result since the previous call, and starts the next. */
    public LoadResult takeResult() {
        LoadResult result = result();
        latencies = new LatencySamples();
        neverAsked = 0;
        failed = 0;
        loadedNanos = 0;
        return result;
    }

    @Override
    public void close() throws IOException {
        for (var client : clients) {
            client.channel.close();
        }
        selector.close();
    }
}
