package io.headgate.proxy.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A UDP server that replies to every datagram with its name and the received payload, and client helpers for tests. */
public final class UdpEcho implements AutoCloseable {
    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());

    public UdpEcho(String name) throws IOException {
        Thread.ofVirtual().start(() -> {
            DatagramPacket packet = new DatagramPacket(new byte[65_535], 65_535);
            while (!socket.isClosed()) {
                try {
                    packet.setLength(65_535);
                    socket.receive(packet);
                    String heard = new String(packet.getData(), 0, packet.getLength(), ISO_8859_1);
                    byte[] answer = (name + heard).getBytes(ISO_8859_1);
                    socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
                } catch (IOException _) {
                    return; // closed
                }
            }
        });
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    @Override
    public void close() {
        socket.close();
    }

    /** Connected: it hears only what comes from that very address. */
    public static DatagramSocket client(InetSocketAddress address) throws IOException {
        DatagramSocket socket = new DatagramSocket();
        socket.connect(address);
        socket.setSoTimeout(20_000);
        return socket;
    }

    public static String ask(DatagramSocket client, String question) throws IOException {
        send(client, question);
        return receive(client);
    }

    public static void send(DatagramSocket client, String question) throws IOException {
        byte[] bytes = question.getBytes(ISO_8859_1);
        client.send(new DatagramPacket(bytes, bytes.length));
    }

    public static String receive(DatagramSocket client) throws IOException {
        DatagramPacket answer = new DatagramPacket(new byte[65_535], 65_535);
        client.receive(answer);
        return new String(answer.getData(), 0, answer.getLength(), ISO_8859_1);
    }
}
