package io.headgate.dns;

import io.headgate.dns.wire.TestZones;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.xbill.DNS.Message;
import org.xbill.DNS.Type;

/** A Knot authoritative DNS server that serves zones on loopback. */
final class KnotServer implements AutoCloseable {
    /** Long enough for a slow machine; nothing waits that long when all is well. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final int RESEND_MILLIS = 200;

    private final Process process;
    private final Path log;
    private final DatagramSocket socket =
            new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

    private KnotServer(Path folder, Set<String> apexes) throws IOException {
        int port = FreePorts.next();
        Path configuration = Files.writeString(
                folder.resolve("knot.conf"), """
                server:
                    rundir: "%1$s"
                    pidfile: "%1$s/pid"
                    listen: 127.0.0.1@%2$d
                    udp-workers: 1
                    tcp-workers: 1
                    background-workers: 1
                    udp-max-payload: 4096
                log:
                  - target: stderr
                    any: warning
                database:
                    storage: "%1$s"
                template:
                  - id: default
                    storage: "%1$s"
                    journal-content: none
                zone:
                  - domain: %3$s
                """.formatted(folder, port, String.join("\n  - domain: ", apexes)));
        log = folder.resolve("log");
        process = new ProcessBuilder("knotd", "-c", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        socket.connect(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(RESEND_MILLIS);
    }

    /**
     * Starts a server and waits until it serves the zones.
     *
     * @param files the text of each zone's file, by its apex with the trailing dot
     */
    static KnotServer serve(Path folder, Map<String, String> files) throws IOException, InterruptedException {
        for (var file : files.entrySet()) {
            Files.writeString(folder.resolve(file.getKey() + "zone"), file.getValue() + "\n");
        }
        var knot = new KnotServer(folder, files.keySet());
        for (String apex : files.keySet()) {
            if (!knot.awaitZone(apex)) {
                knot.close();
                throw new AssertionError("knotd does not serve " + apex + ": " + Files.readString(knot.log));
            }
        }
        return knot;
    }

    /** Whether it serves the zone; false if it has ended or takes too long. */
    private boolean awaitZone(String apex) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        byte[] query = ResponderFixture.question(apex, Type.SOA).toWire();
        while (System.nanoTime() - deadline < 0 && !process.waitFor(5, TimeUnit.MILLISECONDS)) {
            byte[] response = exchange(query);
            if (response.length > 0 && ResponderFixture.read(response).getRcode() == 0) {
                return true;
            }
        }
        return false;
    }

    /** The response to a query; none if the server is not there. */
    private byte[] exchange(byte[] query) throws IOException {
        var buffer = new byte[4_096];
        var packet = new DatagramPacket(buffer, buffer.length);
        try {
            socket.send(new DatagramPacket(query, query.length));
            do {
                packet.setLength(buffer.length);
                socket.receive(packet);
            } while (buffer[0] != query[0] || buffer[1] != query[1]); // of a query that was sent twice
            return Arrays.copyOf(buffer, packet.getLength());
        } catch (PortUnreachableException | SocketTimeoutException _) {
            return new byte[0];
        }
    }

    /** The response to a query. */
    Message ask(Message query) throws IOException {
        byte[] wire = query.toWire();
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (System.nanoTime() - deadline < 0) {
            byte[] response = exchange(wire);
            if (response.length > 0) {
                return ResponderFixture.read(response);
            }
        }
        throw new AssertionError("knotd does not answer: " + Files.readString(log));
    }

    /**
     * The response to any octets, none if they are dropped: then that to a query behind them comes first, as one thread
     * answers both.
     *
     * @param message its first two octets are not 0
     */
    byte[] answer(byte[] message) throws IOException {
        byte[] next = ResponderFixture.question(TestZones.APEX, Type.SOA).toWire();
        next[0] = 0;
        next[1] = 0;
        var buffer = new byte[4_096];
        var packet = new DatagramPacket(buffer, buffer.length);
        var response = new byte[0];
        socket.setSoTimeout((int) TimeUnit.NANOSECONDS.toMillis(PATIENCE_NANOS));
        socket.send(new DatagramPacket(message, message.length));
        socket.send(new DatagramPacket(next, next.length));
        while (true) {
            packet.setLength(buffer.length);
            socket.receive(packet);
            if (buffer[0] == 0 && buffer[1] == 0) {
                return response;
            }
            response = Arrays.copyOf(buffer, packet.getLength());
        }
    }

    @Override
    public void close() {
        socket.close();
        process.destroyForcibly();
        process.onExit().join();
    }
}
