package io.headgate.probe;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/** A DNS server that returns one IPv4 address for every name, with a TTL of one second. Thread-safe. */
final class ProbeDnsServer implements AutoCloseable {
    private static final int HEADER_OCTETS = 12;
    private static final int TTL_SECONDS = 1;

    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private volatile InetAddress says;

    ProbeDnsServer(String address) throws IOException {
        says = InetAddress.ofLiteral(address);
        Thread.ofVirtual().start(this::serve);
    }

    InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    void says(String address) {
        says = InetAddress.ofLiteral(address);
    }

    private void serve() {
        var packet = new DatagramPacket(new byte[512], 512);
        while (!socket.isClosed()) {
            try {
                packet.setLength(512);
                socket.receive(packet);
                byte[] answer = answer(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()));
                socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
            } catch (IOException _) {
                // Closed.
            }
        }
    }

    /** The question, and behind it a record whose name is a pointer to the question's. */
    private byte[] answer(ByteBuffer question) {
        boolean isFour = question.getShort(question.limit() - 4) == 1;
        ByteBuffer answer =
                ByteBuffer.allocate(question.limit() + (isFour ? 16 : 0)).put(question);
        answer.putShort(2, (short) 0x8400).putShort(6, (short) (isFour ? 1 : 0));
        if (isFour) {
            answer.putShort((short) (0xc000 | HEADER_OCTETS))
                    .putInt(0x0001_0001)
                    .putInt(TTL_SECONDS);
            answer.putShort((short) 4).put(says.getAddress());
        }
        return answer.array();
    }

    @Override
    public void close() {
        socket.close();
    }
}
