package io.headgate.dns.server;

import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.DnsTcpLimits;
import io.headgate.dns.ResponderFixture;
import io.headgate.dns.ResponderSettings;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Message;

/** A server on a free port of 127.0.0.1, and sockets for querying it. */
final class RunningDnsServer implements AutoCloseable {
    /** Long enough for a slow machine; nothing waits that long when all is well. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final int RESEND_MILLIS = 500;

    final DnsServer server;
    private DnsServerSettings service;

    RunningDnsServer(
            int workers, DnsTransport transport, ResponderSettings settings, DnsTcpLimits limits, Zone... zones)
            throws IOException {
        server = new DnsServer(workers, transport);
        var snapshot = DnsSnapshot.of(ZoneSet.of(List.of(zones)), SiteStates.ALL_UP);
        service = new DnsServerSettings(List.of(at("127.0.0.1", 0)), settings, limits, snapshot);
        serve(service);
    }

    static RunningDnsServer of(Zone... zones) throws IOException {
        return new RunningDnsServer(2, DnsTransport.AUTO, ResponderSettings.PLAIN, DnsTcpLimits.DEFAULT, zones);
    }

    static InetSocketAddress at(String literal, int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(literal), port);
    }

    DnsServerSettings service() {
        return service;
    }

    void serve(DnsServerSettings next) throws IOException {
        try (DnsServer.Change change = server.prepare(next)) {
            change.commit();
        }
        service = next;
    }

    InetSocketAddress address() {
        return server.localAddresses().getFirst();
    }

    DnsListenerStats stats() {
        return server.stats().values().iterator().next();
    }

    /** Asks over UDP, again if nothing comes. */
    byte[] udp(byte[] query) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.connect(address());
            socket.setSoTimeout(RESEND_MILLIS);
            for (long until = System.nanoTime() + PATIENCE.toNanos(); System.nanoTime() - until < 0; ) {
                socket.send(new DatagramPacket(query, query.length));
                byte[] answer = receive(socket);
                if (answer != null) {
                    return answer;
                }
            }
            throw new AssertionError("no answer");
        }
    }

    /** The next datagram, or null if none comes in time. */
    static byte @Nullable [] receive(DatagramSocket socket) throws IOException {
        var packet = new DatagramPacket(new byte[4_096], 4_096);
        try {
            socket.receive(packet);
            return Arrays.copyOf(packet.getData(), packet.getLength());
        } catch (SocketTimeoutException _) {
            return null;
        }
    }

    TcpClient tcp() throws IOException {
        return tcp("127.0.0.1");
    }

    /** A connection from an address of the loopback network. */
    TcpClient tcp(String from) throws IOException {
        var socket = new Socket();
        socket.bind(at(from, 0));
        socket.setReceiveBufferSize(16 << 10);
        socket.connect(address(), (int) PATIENCE.toMillis());
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return new TcpClient(socket);
    }

    static byte[] query(int id, String name, int type) {
        Message message = ResponderFixture.question(name, type);
        message.getHeader().setID(id);
        return message.toWire();
    }

    static void awaitUntil(String what, BooleanSupplier condition) throws InterruptedException {
        for (long until = System.nanoTime() + PATIENCE.toNanos(); !condition.getAsBoolean(); ) {
            if (System.nanoTime() - until > 0) {
                throw new AssertionError("not " + what);
            }
            Thread.sleep(5);
        }
    }

    @Override
    public void close() {
        server.close();
    }

    /** Messages over one connection. */
    static final class TcpClient implements AutoCloseable {
        final Socket socket;
        final DataInputStream in;
        final DataOutputStream out;

        TcpClient(Socket socket) throws IOException {
            this.socket = socket;
            in = new DataInputStream(socket.getInputStream());
            out = new DataOutputStream(socket.getOutputStream());
        }

        static byte[] framed(byte[] message) {
            var framed = new byte[2 + message.length];
            framed[0] = (byte) (message.length >>> 8);
            framed[1] = (byte) message.length;
            System.arraycopy(message, 0, framed, 2, message.length);
            return framed;
        }

        void send(byte[] message) throws IOException {
            out.write(framed(message));
        }

        /** The next message, or null at the end of the connection, be it by a reset. */
        byte @Nullable [] receive() throws IOException {
            try {
                return in.readNBytes(in.readUnsignedShort());
            } catch (EOFException | SocketException _) {
                return null;
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
