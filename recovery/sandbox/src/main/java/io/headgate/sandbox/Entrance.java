package io.headgate.sandbox;

import io.headgate.sandbox.egress.Relay;
import io.headgate.sandbox.egress.WayIn;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** A port of this machine's loopback behind which lies an address of a bubble. */
final class Entrance implements AutoCloseable {
    private final ServerSocketChannel server;

    private Entrance(ServerSocketChannel server) {
        this.server = server;
    }

    static Entrance open(WayIn way, InetSocketAddress inside) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open();
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        Thread.ofVirtual().name("bubble-entrance").start(() -> {
            while (server.isOpen()) {
                try {
                    SocketChannel visitor = server.accept();
                    Thread.ofVirtual().start(() -> lead(visitor, way, inside));
                } catch (IOException _) {
                    // Closed, as the condition tells, or the visitor was gone before it was let in.
                }
            }
        });
        return new Entrance(server);
    }

    private static void lead(SocketChannel visitor, WayIn way, InetSocketAddress inside) {
        try {
            Relay.join(visitor, way.connect(inside));
        } catch (IOException _) {
            // Nobody accepts there: the visitor is sent away.
            Relay.close(visitor);
        }
    }

    InetSocketAddress address() throws IOException {
        return (InetSocketAddress) server.getLocalAddress();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
