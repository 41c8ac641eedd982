package io.headgate.bench.delivery;

import io.headgate.bench.process.BlockingHttpConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An HTTP/1.1 server on one thread that records the {@link NumberedEvents} that are posted to each path. Thread-safe.
 */
final class CountingSubscriber implements AutoCloseable {
    private static final int BACKLOG = 4_096;
    private static final byte[] ACCEPTED = ascii("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
    private static final byte[] UNAVAILABLE = ascii("HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n");

    /** The behaviour of a path. */
    enum Health {
        HEALTHY,
        /** Responds with 503. */
        FAILING,
        /** Never responds. */
        SILENT
    }

    /** The events that one path has accepted. Guarded by {@code this}. */
    static final class Inbox {
        private final String url;
        private final BitSet numbers = new BitSet();
        private volatile Health health = Health.HEALTHY;
        private int distinct;
        private long duplicates;

        private Inbox(String url) {
            this.url = url;
        }

        String url() {
            return url;
        }

        void become(Health next) {
            health = next;
        }

        synchronized int distinct() {
            return distinct;
        }

        synchronized long duplicates() {
            return duplicates;
        }

        private synchronized void record(int number) {
            if (numbers.get(number)) {
                duplicates++;
            } else {
                numbers.set(number);
                distinct++;
            }
        }
    }

    private final Map<String, Inbox> inboxes = new ConcurrentHashMap<>();
    private final Selector selector = Selector.open();
    private final ServerSocketChannel listener = ServerSocketChannel.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
    private final Thread thread =
            Thread.ofPlatform().name("subscriber").daemon().unstarted(this::serve);
    private volatile boolean isClosed;

    CountingSubscriber() throws IOException {
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
        listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        thread.start();
    }

    /** Adds a healthy path. */
    Inbox addInbox() {
        String path = "/" + inboxes.size();
        var inbox = new Inbox("http://127.0.0.1:" + listener.socket().getLocalPort() + path);
        inboxes.put(path, inbox);
        return inbox;
    }

    private void serve() {
        try (selector) {
            while (!isClosed) {
                selector.select(this::handle);
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void handle(SelectionKey key) {
        try {
            if (key.isAcceptable()) {
                for (var accepted = listener.accept(); accepted != null; accepted = listener.accept()) {
                    accepted.configureBlocking(false).register(selector, SelectionKey.OP_READ, "");
                }
            } else if (!read(key)) {
                key.channel().close();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Returns whether the connection is still open. The key's attachment is the start of an incomplete request. */
    private boolean read(SelectionKey key) {
        var channel = (SocketChannel) key.channel();
        try {
            if (channel.read(buffer.clear()) < 0) {
                return false;
            }
            String request = ((String) key.attachment())
                    .concat(new String(buffer.array(), 0, buffer.position(), StandardCharsets.ISO_8859_1));
            int body = request.indexOf("\r\n\r\n") + 4;
            boolean isComplete = body >= 4
                    && request.length() - body
                            >= BlockingHttpConnection.contentLength(request).orElse(0);
            key.attach(isComplete ? "" : request);
            if (isComplete) {
                respond(request, body, channel);
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void respond(String request, int body, SocketChannel channel) throws IOException {
        int path = request.indexOf(' ') + 1;
        Inbox inbox = inboxes.get(request.substring(path, request.indexOf(' ', path)));
        if (inbox == null || inbox.health == Health.FAILING) {
            channel.write(ByteBuffer.wrap(UNAVAILABLE));
        } else if (inbox.health == Health.HEALTHY) {
            inbox.record(NumberedEvents.number(request, body));
            channel.write(ByteBuffer.wrap(ACCEPTED));
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
    }
}
