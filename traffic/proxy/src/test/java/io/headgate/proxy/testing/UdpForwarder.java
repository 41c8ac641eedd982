package io.headgate.proxy.testing;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** A NAT gateway on loopback for one client, whose outside address a test can change. Thread-safe. */
public final class UdpForwarder implements AutoCloseable {
    private final InetSocketAddress server;
    private final DatagramSocket inside = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private volatile DatagramSocket outside;
    private volatile @Nullable SocketAddress client;

    @FunctionalInterface
    private interface Sender {
        void send(DatagramPacket packet) throws IOException;
    }

    public UdpForwarder(InetSocketAddress server) throws IOException {
        this.server = server;
        outside = open(InetAddress.getLoopbackAddress());
        forward(inside, packet -> {
            client = packet.getSocketAddress();
            packet.setSocketAddress(server);
            outside.send(packet);
        });
    }

    /** Returns the address to which the client connects. */
    public InetSocketAddress address() {
        return (InetSocketAddress) inside.getLocalSocketAddress();
    }

    /** Closes the outside socket, and returns the address of its successor, which has a new port on {@code source}. */
    public synchronized InetSocketAddress rebind(InetAddress source) throws IOException {
        DatagramSocket former = outside;
        outside = open(source);
        former.close();
        return (InetSocketAddress) outside.getLocalSocketAddress();
    }

    private DatagramSocket open(InetAddress source) throws IOException {
        var socket = new DatagramSocket(0, source);
        socket.connect(server);
        forward(socket, packet -> {
            packet.setSocketAddress(client);
            inside.send(packet);
        });
        return socket;
    }

    private static void forward(DatagramSocket from, Sender to) {
        Thread.ofVirtual().name("UDP forwarder").start(() -> {
            byte[] bytes = new byte[2048];
            while (!from.isClosed()) {
                try {
                    var packet = new DatagramPacket(bytes, bytes.length);
                    from.receive(packet);
                    to.send(packet);
                } catch (IOException _) {
                    // The datagram is lost, as it would be at a real gateway.
                }
            }
        });
    }

    @Override
    public synchronized void close() {
        inside.close();
        outside.close();
    }
}
