package io.headgate.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.DnsTcpLimits;
import io.headgate.dns.QueryOutcome;
import io.headgate.dns.ResponderFixture;
import io.headgate.dns.ResponderSettings;
import io.headgate.dns.server.RunningDnsServer.TcpClient;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import io.headgate.property.Generators;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests DNS over TCP (RFC 7766) with well-behaved and misbehaving clients. */
@Tag("slow")
class DnsTcpTest {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofMinutes(10);

    private static RunningDnsServer shared;

    @BeforeAll
    static void start() throws IOException {
        shared = RunningDnsServer.of(zone());
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    /** A name with 5,000 octets of text, so that answers fill buffers. */
    private static Zone zone() {
        var records = new ArrayList<String>();
        records.add("www.example.test. 60 A 192.0.2.1");
        for (int i = 0; i < 25; i++) {
            records.add("big.example.test. 60 TXT \"" + i + "x".repeat(200) + "\"");
        }
        return TestZones.zone(records.toArray(String[]::new));
    }

    private static RunningDnsServer limited(DnsTcpLimits limits) throws IOException {
        return new RunningDnsServer(1, DnsTransport.AUTO, ResponderSettings.PLAIN, limits, zone());
    }

    private static int id(byte[] message) {
        return (message[0] & 0xFF) << 8 | (message[1] & 0xFF);
    }

    @HegelTest(testCases = 30)
    void queriesAreAnsweredInOrderHoweverTheyAreCut(TestCase tc) throws IOException {
        int count = tc.draw(Generators.integers(1, 40), "queries");
        var all = new ByteArrayOutputStream();
        for (int id = 0; id < count; id++) {
            all.write(TcpClient.framed(RunningDnsServer.query(id, "www.example.test", Type.A)));
        }
        byte[] bytes = all.toByteArray();
        try (var client = shared.tcp()) {
            client.socket.setTcpNoDelay(true);
            for (int at = 0; at < bytes.length; ) {
                int piece = Math.min(bytes.length - at, tc.draw(Generators.integers(1, 120), "piece"));
                client.out.write(bytes, at, piece);
                at += piece;
            }
            for (int id = 0; id < count; id++) {
                assertThat(id(Objects.requireNonNull(client.receive()))).isEqualTo(id);
            }
        }
    }

    @Test
    void whoEndsItsSideGetsAllAnswersAndThenTheEnd() throws IOException, InterruptedException {
        int count = 4_000;
        try (var dns = limited(new DnsTcpLimits(10, 10, LONG, LONG, LONG));
                var client = dns.tcp()) {
            var all = new ByteArrayOutputStream();
            for (int id = 0; id < count; id++) {
                all.write(TcpClient.framed(RunningDnsServer.query(id, "big.example.test", Type.TXT)));
            }
            // 128 KiB of queries for 20 MB of answers, none of which is read before the client has ended its side.
            client.out.write(all.toByteArray());
            client.socket.shutdownOutput();
            RunningDnsServer.awaitUntil("stalled", () -> dns.stats().tcp(QueryOutcome.ANSWER) > 0);
            for (int id = 0; id < count; id++) {
                byte[] response = Objects.requireNonNull(client.receive(), "answer " + id);
                assertThat(id(response)).isEqualTo(id);
                assertThat(response).hasSizeGreaterThan(5_000);
            }
            assertThat(client.receive()).isNull();
        }
    }

    @Test
    void whoDoesNotReadIsNotReadFromAndIsClosedInTheEnd() throws IOException, InterruptedException {
        try (var dns = limited(new DnsTcpLimits(10, 10, LONG, LONG, SHORT));
                var client = dns.tcp()) {
            byte[] query = TcpClient.framed(RunningDnsServer.query(1, "big.example.test", Type.TXT));
            var writing = Thread.ofVirtual().start(() -> {
                try {
                    while (true) {
                        client.out.write(query);
                    }
                } catch (IOException _) {
                    // The server has closed the connection.
                }
            });
            RunningDnsServer.awaitUntil("timed out", () -> dns.stats().timedOut() == 1);
            RunningDnsServer.awaitUntil("closed", () -> dns.stats().open() == 0);
            client.socket.close();
            writing.join();
            // Buffers of both kernels and ours; the client would have asked for far more.
            assertThat(dns.stats().tcp(QueryOutcome.ANSWER)).isLessThan(5_000);
        }
    }

    @Test
    void aQueryThatComesTooSlowlyEndsTheConnection() throws IOException {
        try (var dns = limited(new DnsTcpLimits(10, 10, LONG, SHORT, LONG));
                var client = dns.tcp()) {
            byte[] query = TcpClient.framed(RunningDnsServer.query(1, "www.example.test", Type.A));
            client.out.write(query, 0, query.length - 1);
            assertThat(client.receive()).isNull();
            assertThat(dns.stats().timedOut()).isEqualTo(1);
        }
    }

    @Test
    void anIdleConnectionIsClosed() throws IOException {
        try (var dns = limited(new DnsTcpLimits(10, 10, SHORT, LONG, LONG));
                var client = dns.tcp()) {
            assertThat(client.receive()).isNull();
            assertThat(dns.stats().timedOut()).isEqualTo(1);
        }
    }

    @Test
    void aMessageThatIsNotAnsweredEndsTheConnectionAfterTheAnswersBeforeIt() throws IOException {
        for (byte[] wrong : List.of(new byte[0], new byte[11], new byte[65_535])) {
            // A response is not answered, whatever else it says.
            if (wrong.length > 2) {
                wrong[2] = (byte) 0x80;
            }
            try (var client = shared.tcp()) {
                client.send(RunningDnsServer.query(5, "www.example.test", Type.A));
                client.send(wrong);
                byte[] response = Objects.requireNonNull(client.receive());
                assertThat(ResponderFixture.read(response).getSection(Section.ANSWER))
                        .hasSize(1);
                assertThat(client.receive()).isNull();
            }
        }
    }

    @Test
    void thousandsOfConnectionsTakeNoMoreThanTheirShare() throws IOException, InterruptedException {
        int most = 100;
        int perClient = 30;
        try (var dns = limited(new DnsTcpLimits(most, perClient, LONG, LONG, LONG))) {
            var clients = new ArrayList<TcpClient>();
            try {
                for (int i = 0; i < 2_000; i++) {
                    clients.add(dns.tcp("127.0.0." + (2 + i % 5)));
                }
                RunningDnsServer.awaitUntil("all seen", () -> dns.stats().accepted() == 2_000);
                assertThat(dns.stats().open()).isEqualTo(most);
                assertThat(dns.stats().evicted()).isEqualTo(1_900);
                assertThat(dns.udp(RunningDnsServer.query(1, "www.example.test", Type.A)))
                        .isNotEmpty();
            } finally {
                for (TcpClient client : clients) {
                    client.close();
                }
            }
            RunningDnsServer.awaitUntil("closed", () -> dns.stats().open() == 0);
            for (int i = 0; i < perClient; i++) {
                clients.set(i, dns.tcp());
            }
            try (var oneMore = dns.tcp()) {
                assertThat(clients.getFirst().receive()).isNull();
                oneMore.send(RunningDnsServer.query(1, "www.example.test", Type.A));
                assertThat(oneMore.receive()).isNotNull();
            }
            for (TcpClient client : clients.subList(1, perClient)) {
                client.send(RunningDnsServer.query(1, "www.example.test", Type.A));
                assertThat(client.receive()).isNotNull();
                client.close();
            }
        }
    }

    private static void ask(TcpClient client) throws IOException {
        client.send(RunningDnsServer.query(1, "www.example.test", Type.A));
        assertThat(client.receive()).isNotNull();
    }

    @Test
    void aLargeResolverHasAllItsConnectionsAnswered() throws IOException {
        var clients = new ArrayList<TcpClient>();
        try {
            for (int i = 0; i < 500; i++) {
                clients.add(shared.tcp());
            }
            for (TcpClient client : clients) {
                ask(client);
            }
        } finally {
            for (TcpClient client : clients) {
                client.close();
            }
        }
    }

    /** Twice each: once all places are taken by one client, once by all together. */
    @Test
    void theConnectionThatIsIdleForLongestGivesWay() throws IOException {
        for (DnsTcpLimits limits :
                List.of(new DnsTcpLimits(9, 3, LONG, LONG, LONG), new DnsTcpLimits(3, 9, LONG, LONG, LONG))) {
            try (var dns = limited(limits);
                    var stalled = dns.tcp();
                    var first = dns.tcp();
                    var second = dns.tcp()) {
                byte[] query = TcpClient.framed(RunningDnsServer.query(7, "www.example.test", Type.A));
                stalled.out.write(query, 0, 5);
                ask(first);
                ask(second);
                ask(first);
                try (var third = dns.tcp()) {
                    ask(third);
                    assertThat(second.receive()).isNull();
                    ask(first);
                    stalled.out.write(query, 5, query.length - 5);
                    assertThat(id(Objects.requireNonNull(stalled.receive()))).isEqualTo(7);
                }
                assertThat(dns.stats().evicted()).isEqualTo(1);
            }
        }
    }

    @Test
    void whoeverStallsKeepsNobodyOut() throws IOException {
        try (var dns = limited(new DnsTcpLimits(4, 4, LONG, LONG, LONG))) {
            var stalled = new ArrayList<TcpClient>();
            for (int i = 0; i < 4; i++) {
                stalled.add(dns.tcp());
                stalled.getLast().out.write(new byte[] {0, 100, 1});
            }
            for (int i = 0; i < 8; i++) {
                try (var client = dns.tcp()) {
                    ask(client);
                }
            }
            assertThat(dns.stats().evicted()).isPositive();
            for (TcpClient client : stalled) {
                client.close();
            }
        }
    }

    /** Queries of 60,000 octets that never end: there is room for hundreds, and no lack of it for others. */
    @Test
    void halfQueriesTakeNoMoreThanTheirShare() throws IOException, InterruptedException {
        try (var dns = limited(new DnsTcpLimits(2_000, 2_000, LONG, LONG, LONG))) {
            var clients = new ArrayList<TcpClient>();
            var half = new byte[60_000];
            half[0] = (byte) 0xFF;
            for (int i = 0; i < 700; i++) {
                clients.add(dns.tcp());
                try {
                    clients.getLast().out.write(half);
                } catch (IOException _) {
                    // Closed before it was read to its end.
                }
            }
            int most = DnsTcpWorker.SHARED_OCTETS / (half.length - DnsTcpConnection.OWN_OCTETS);
            RunningDnsServer.awaitUntil("all seen", () -> dns.stats().accepted() == clients.size());
            RunningDnsServer.awaitUntil("closed", () -> dns.stats().open() <= most);
            try (var client = dns.tcp()) {
                ask(client);
            }
            for (TcpClient client : clients) {
                client.close();
            }
        }
    }

    @Test
    void drainingAnswersWhatHasBegunAndAcceptsNoMore() throws IOException, InterruptedException {
        try (var dns = limited(new DnsTcpLimits(10, 10, LONG, LONG, LONG));
                var idle = dns.tcp();
                var busy = dns.tcp()) {
            byte[] query = TcpClient.framed(RunningDnsServer.query(3, "www.example.test", Type.A));
            // The server reads one write at once, so the response to its first query shows that the second has begun.
            byte[] oneAndABit = Arrays.copyOf(query, query.length + 5);
            System.arraycopy(query, 0, oneAndABit, query.length, 5);
            busy.out.write(oneAndABit);
            assertThat(busy.receive()).isNotNull();
            idle.send(RunningDnsServer.query(4, "www.example.test", Type.A));
            assertThat(idle.receive()).isNotNull();

            var drained = new java.util.concurrent.FutureTask<>(() -> dns.server.drain(RunningDnsServer.PATIENCE));
            Thread.ofVirtual().start(drained);
            assertThat(idle.receive()).isNull();
            busy.out.write(query, 5, query.length - 5);
            assertThat(id(Objects.requireNonNull(busy.receive()))).isEqualTo(3);
            assertThat(busy.receive()).isNull();
            assertThat(drained).succeedsWithin(RunningDnsServer.PATIENCE).isEqualTo(true);
            // Datagrams are answered to the last.
            assertThat(dns.udp(RunningDnsServer.query(1, "www.example.test", Type.A)))
                    .isNotEmpty();
        }
    }
}
