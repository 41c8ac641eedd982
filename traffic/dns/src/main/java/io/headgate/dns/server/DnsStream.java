package io.headgate.dns.server;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A blocking TCP connection to a name server, which carries whole messages. Confined to one thread. */
public final class DnsStream implements AutoCloseable {
    private final Socket socket;
    private final Duration timeout;

    private DnsStream(Socket socket, Duration timeout) {
        this.socket = socket;
        this.timeout = timeout;
    }

    static DnsStream connect(InetSocketAddress server, @Nullable InetAddress source, Duration timeout)
            throws IOException {
        var socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.bind(new InetSocketAddress(source, 0));
            socket.setTcpNoDelay(true);
            socket.connect(server, DnsClient.millisUntil(System.nanoTime() + timeout.toNanos()));
            return new DnsStream(socket, timeout);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    public void send(byte[] message) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(2 + message.length)
                        .putShort((short) message.length)
                        .put(message)
                        .array());
    }

    /**
     * Returns the next message. The timeout applies to all of it, so a server cannot prolong it by sending slowly.
     *
     * @throws EOFException if the server closes the connection first
     */
    public byte[] receive() throws IOException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        int length = ByteBuffer.wrap(read(2, deadlineNanos)).getShort() & 0xFFFF;
        return read(length, deadlineNanos);
    }

    private byte[] read(int length, long deadlineNanos) throws IOException {
        var octets = new byte[length];
        int at = 0;
        while (at < length) {
            socket.setSoTimeout(DnsClient.millisUntil(deadlineNanos));
            int count = socket.getInputStream().read(octets, at, length - at);
            if (count < 0) {
                throw new EOFException("the server closed the connection");
            }
            at += count;
        }
        return octets;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
