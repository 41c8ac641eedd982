package io.headgate.handover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The message channel between the old and the new process of a handover. A message has a type, lines of text and file
 * descriptors. Blocking; confined to one thread at a time.
 */
public final class HandoverLink implements AutoCloseable {
    /** Grows when an older process could not understand a newer one, or the other way round. */
    public static final int FORMAT = 1;

    /** A line of the greeting, after the format. Without it the sender would reject {@link MessageType#KEYS}. */
    public static final String ACCEPTS_KEYS = "keys";

    /** In the order in which they come. Names are part of the format. */
    public enum MessageType {
        /** From the new process: its {@link #FORMAT}. */
        GREETING,
        /** From the old one: sockets that clients come to. */
        SOCKETS,
        /** What health checks have found, a line each. */
        VERDICTS,
        /** Secret keys, a line each: a name, a space and the value. */
        KEYS,
        /** Nothing more comes now. */
        THAT_IS_ALL,
        /** From the new one: it accepts clients. */
        SERVES,
        /** From the old one: clients of UDP listeners, a line and a socket each. */
        SESSIONS,
        /** From the new one: it has them. */
        HAS_ALL,
        /** From the old one: it has closed the member of the store. */
        MEMBER,
        /** From the new one: it has opened it. */
        HAS_MEMBER,
        /** From the old one: it has left every address. */
        ALONE,
        /** From the new one, instead of anything else: why it ends. */
        REFUSES
    }

    /** One message. The descriptors are the receiver's own. */
    public record Packet(MessageType word, List<String> lines, List<Integer> descriptors) {}

    /** The other process was started by this one, and may have been given another user. */
    private static final String OWN_USER = "unix:uid";

    private static final int LINES_BYTES = UnixSocket.MAX_BYTES / 2;

    private final UnixSocket socket;

    private HandoverLink(UnixSocket socket) {
        this.socket = socket;
    }

    /** Where a new process is awaited. Closing it removes the path. */
    public static final class Listener implements AutoCloseable {
        private final Path path;
        private final UnixSocket socket;

        private Listener(Path path, UnixSocket socket) {
            this.path = path;
            this.socket = socket;
        }

        /**
         * Takes the next process in that is this user's.
         *
         * @throws java.net.SocketTimeoutException if none comes in time
         */
        public HandoverLink accept(Duration patience) throws IOException {
            var link = new HandoverLink(socket.accept(patience));
            int user = link.socket.peer().user();
            if (user != (int) Files.getAttribute(Path.of("/proc/self"), OWN_USER)) {
                link.close();
                throw new IOException(
                        "the peer process belongs to user " + user + ". Both processes must run as the same user.");
            }
            return link;
        }

        @Override
        public void close() {
            socket.close();
            try {
                Files.deleteIfExists(path);
            } catch (IOException _) {
                // The next one removes it.
            }
        }
    }

    /** Awaits a new process at a path that only this user can reach; what is there is removed. */
    public static Listener open(Path path) throws IOException {
        Files.deleteIfExists(path);
        return new Listener(path, UnixSocket.listen(path));
    }

    /** Connects to the process that waits there. */
    public static HandoverLink to(Path path) throws IOException {
        return new HandoverLink(UnixSocket.connect(path));
    }

    /** The process at the other end. */
    public long process() throws IOException {
        return socket.peer().process();
    }

    /**
     * Says something, in several messages if it is much.
     *
     * @param lines without line ends
     * @param descriptors none, or as many as lines, or without any lines
     */
    public void send(MessageType word, List<String> lines, List<Integer> descriptors) throws IOException {
        int from = 0;
        do {
            int to = from;
            int bytes = 0;
            int most = descriptors.isEmpty() ? lines.size() : Math.max(lines.size(), descriptors.size());
            while (to < most
                    && (descriptors.isEmpty() || to - from < UnixSocket.MAX_DESCRIPTORS)
                    && (to == from || bytes + bytes(lines, to) <= LINES_BYTES)) {
                bytes += bytes(lines, to);
                to++;
            }
            var text = new StringBuilder(word.name());
            for (int i = from; i < Math.min(to, lines.size()); i++) {
                text.append('\n').append(lines.get(i));
            }
            socket.send(text.toString(), descriptors.isEmpty() ? List.of() : descriptors.subList(from, to));
            from = to;
        } while (from < Math.max(lines.size(), descriptors.size()));
    }

    /** At most, in UTF-8. */
    private static int bytes(List<String> lines, int index) {
        return index < lines.size() ? 3 * lines.get(index).length() + 1 : 0;
    }

    /** Says a word. */
    public void send(MessageType word, String... lines) throws IOException {
        send(word, List.of(lines), List.of());
    }

    /**
     * Waits for the next message; null when the other process has closed the link or ended.
     *
     * @throws java.net.SocketTimeoutException if none comes in time
     */
    public @Nullable Packet receive(Duration patience) throws IOException {
        UnixSocket.Message message = socket.receive(patience);
        if (message == null) {
            return null;
        }
        List<String> lines = new ArrayList<>(message.text().lines().toList());
        String word = lines.removeFirst();
        for (MessageType known : MessageType.values()) {
            if (known.name().equals(word)) {
                return new Packet(known, List.copyOf(lines), message.descriptors());
            }
        }
        message.descriptors().forEach(Linux::close);
        throw new IOException(
                "unknown handover message: " + word + ". The other process may run an incompatible version.");
    }

    @Override
    public void close() {
        socket.close();
    }
}
