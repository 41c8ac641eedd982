package io.headgate.proxy.testing;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.Consumer;

/** Accepts all connections to a server socket on one dedicated thread, and accepts none once it is closed. */
final class LoopbackAcceptor implements AutoCloseable {
    private final ServerSocket server;
    private final Thread accepting;

    /** @param client told of each connection, in order */
    LoopbackAcceptor(ServerSocket server, Consumer<Socket> client) {
        this.server = server;
        accepting = Thread.ofVirtual().name("acceptor").start(() -> {
            try {
                while (true) {
                    client.accept(server.accept());
                }
            } catch (IOException _) {
                // Closed.
            }
        });
    }

    @Override
    public void close() throws IOException {
        server.close();
        try {
            // A virtual thread that waits for a client takes one more who comes while the socket closes.
            accepting.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
