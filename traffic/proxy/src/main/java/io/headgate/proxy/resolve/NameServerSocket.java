package io.headgate.proxy.resolve;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;

/**
 * A UDP socket for one attempt to query a name server. Blocking; confined to one virtual thread.
 *
 * <p>Each attempt uses a new socket and each query a random id, so that an attacker must guess both port and id to
 * spoof a response.
 */
final class NameServerSocket implements AutoCloseable {
    /** The maximum size of a DNS message over UDP without EDNS. */
    private static final int DATAGRAM_OCTETS = 512;

    private static final SecureRandom IDS = new SecureRandom();

    private final DatagramSocket socket = new DatagramSocket();
    private long deadlineNanos;

    /** Opens a socket on which {@link #receive} fails once {@code timeout} has passed. */
    NameServerSocket(InetSocketAddress server, Duration timeout) throws IOException {
        try {
            // A connected socket accepts datagrams only from this server, and reports ICMP port unreachable.
            socket.connect(server);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    static short randomId() {
        return (short) IDS.nextInt();
    }

    void send(byte[] query) throws IOException {
        socket.send(new DatagramPacket(query, query.length));
    }

    /**
     * Returns the next datagram, which need not be the response to a query.
     *
     * @throws SocketTimeoutException at the deadline
     */
    byte[] receive() throws IOException {
        long leftMillis = (deadlineNanos - System.nanoTime()) / 1_000_000;
        if (leftMillis <= 0) {
            throw new SocketTimeoutException();
        }
        socket.setSoTimeout((int) leftMillis);
        var packet = new DatagramPacket(new byte[DATAGRAM_OCTETS], DATAGRAM_OCTETS);
        socket.receive(packet);
        return Arrays.copyOf(packet.getData(), packet.getLength());
    }

    /** Moves the deadline to {@code timeout} from now, unless it is earlier already. */
    void shortenTimeout(Duration timeout) {
        long now = System.nanoTime();
        deadlineNanos = now + Math.min(timeout.toNanos(), deadlineNanos - now);
    }

    @Override
    public void close() {
        socket.close();
    }

    /** Sends a query on a new connection, and returns the response. The timeout applies to each step. */
    static byte[] exchangeOverTcp(byte[] query, InetSocketAddress server, Duration timeout) throws IOException {
        int timeoutMillis = (int) timeout.toMillis();
        try (Socket socket = new Socket()) {
            socket.connect(server, timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(2 + query.length)
                            .putShort((short) query.length)
                            .put(query)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] message = new byte[in.readUnsignedShort()];
            in.readFully(message);
            return message;
        }
    }
}
