package io.headgate.sandbox.egress;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** Copies bytes in both directions between two connections, and propagates half-closes. */
public final class SocketRelay {
    private static final int BUFFER_BYTES = 16 << 10;

    private SocketRelay() {}

    /** Returns when both have ended, and closes them. */
    public static void join(SocketChannel one, SocketChannel other) {
        Thread back = Thread.ofVirtual().name("bubble-relay").start(() -> pass(other, one));
        pass(one, other);
        try {
            back.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        close(one);
        close(other);
    }

    private static void pass(SocketChannel from, SocketChannel to) {
        var buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            while (from.read(buffer) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
                buffer.clear();
            }
            to.shutdownOutput();
        } catch (IOException _) {
            // One of them is gone, so the other has nobody to talk to.
            close(from);
            close(to);
        }
    }

    public static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException _) {
            // It is gone either way.
        }
    }
}
