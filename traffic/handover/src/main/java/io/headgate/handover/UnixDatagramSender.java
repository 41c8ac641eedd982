package io.headgate.handover;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Sends to a Unix datagram socket, which the JDK cannot. Linux only; confined to one thread at a time. */
public final class UnixDatagramSender implements AutoCloseable {
    private final UnixSocket socket;

    private UnixDatagramSender(UnixSocket socket) {
        this.socket = socket;
    }

    /** Connects to the socket at an absolute path. */
    public static UnixDatagramSender connect(Path path) throws IOException {
        return new UnixDatagramSender(UnixSocket.toReceiver(path.toString()));
    }

    /** Sends one datagram of 1 byte to 64 KiB in UTF-8. Blocks while the receiver's queue is full. */
    public void send(String message) throws IOException {
        socket.send(message, List.of());
    }

    @Override
    public void close() {
        socket.close();
    }
}
