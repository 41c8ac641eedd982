package io.headgate.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.server.RunningDns.TcpClient;
import io.headgate.dns.wire.Zones;
import io.headgate.handover.BoundSockets;
import io.headgate.handover.HandoverLink;
import io.headgate.handover.HandoverLink.Word;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server goes on where another one has been. Sockets pass as from one process to another. */
class DnsSuccessionTest {
    private static final int A = 1;

    @TempDir
    Path folder;

    private BoundSockets passed() throws IOException {
        Path path = folder.resolve("door");
        try (HandoverLink.Door door = HandoverLink.open(path);
                HandoverLink one = HandoverLink.to(path);
                HandoverLink other = door.accept(RunningDns.PATIENCE)) {
            one.send(Word.SOCKETS, List.of(), BoundSockets.ofThisProcess());
            return BoundSockets.of(Objects.requireNonNull(other.receive(Duration.ofSeconds(20)))
                    .descriptors());
        }
    }

    @Test
    void whoHasAskedWhileNobodyAnsweredIsAnsweredByTheNextServer() throws Exception {
        try (RunningDns old = RunningDns.of(Zones.zone("www.example.test. 60 A 192.0.2.1"));
                BoundSockets sockets = passed();
                var next = new DnsServer(1, DnsTransport.AUTO);
                TcpClient before = old.tcp()) {
            InetSocketAddress address = old.address();
            old.server.leave();
            List<DatagramSocket> waiting = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                byte[] query = RunningDns.query(i, "www.example.test", A);
                var client = new DatagramSocket();
                client.setSoTimeout((int) RunningDns.PATIENCE.toMillis());
                client.send(new DatagramPacket(query, query.length, address));
                waiting.add(client);
            }
            try (TcpClient connected = old.tcp()) {
                connected.send(RunningDns.query(99, "www.example.test", A));
                next.succeed(sockets);
                var service = new DnsService(
                        List.of(address),
                        old.service().responder(),
                        old.service().tcp(),
                        old.service().snapshot());
                try (DnsServer.Change change = next.prepare(service)) {
                    change.commit();
                }
                assertThat(connected.receive()).startsWith(0, 99);
            }
            for (int i = 0; i < waiting.size(); i++) {
                assertThat(RunningDns.receive(waiting.get(i))).startsWith(0, i);
                waiting.get(i).close();
            }
            // Who was connected before stays where it was.
            before.send(RunningDns.query(7, "www.example.test", A));
            assertThat(before.receive()).startsWith(0, 7);
        }
    }
}
