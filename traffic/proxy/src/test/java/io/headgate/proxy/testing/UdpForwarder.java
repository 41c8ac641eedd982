package io.headgate.proxy.testing;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A NAT gateway on loopback for one client, whose outside address a test can change. Thread-safe. */
public final class UdpForwarder implements AutoCloseable {
    private final InetSocketAddress server;
    private final DatagramSocket inside = new DatagramSocket(0, InetAddress.getLoopbackAddress());

    /** They stay bound, so that the kernel does not assign one of their ports again. */
    private final List<DatagramSocket> formers = new ArrayList<>();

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

    /** Moves to a new port on {@code source}, and returns it. Datagrams for earlier addresses are dropped. */
    public synchronized InetSocketAddress rebind(InetAddress source) throws IOException {
        formers.add(outside);
        outside = open(source);
        return (InetSocketAddress) outside.getLocalSocketAddress();
    }

    private DatagramSocket open(InetAddress source) throws IOException {
        var socket = new DatagramSocket(0, source);
        socket.connect(server);
        forward(socket, packet -> {
            if (socket.equals(outside)) {
                packet.setSocketAddress(client);
                inside.send(packet);
            }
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
        formers.forEach(DatagramSocket::close);
    }
}
