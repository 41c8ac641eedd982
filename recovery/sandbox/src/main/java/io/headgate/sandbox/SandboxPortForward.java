package io.headgate.sandbox;

import io.headgate.sandbox.egress.EgressControlClient;
import io.headgate.sandbox.egress.SocketRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** Forwards a loopback port of this machine to an address inside a sandbox. */
final class SandboxPortForward implements AutoCloseable {
    private final ServerSocketChannel server;

    private SandboxPortForward(ServerSocketChannel server) {
        this.server = server;
    }

    static SandboxPortForward open(EgressControlClient way, InetSocketAddress inside) throws IOException {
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
        return new SandboxPortForward(server);
    }

    private static void lead(SocketChannel visitor, EgressControlClient way, InetSocketAddress inside) {
        try {
            SocketRelay.join(visitor, way.connect(inside));
        } catch (IOException _) {
            // Nobody accepts there: the visitor is sent away.
            SocketRelay.close(visitor);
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
