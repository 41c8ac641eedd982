package io.headgate.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.DnsTcpLimits;
import io.headgate.dns.QueryOutcome;
import io.headgate.dns.ResponderFixture;
import io.headgate.dns.ResponderSettings;
import io.headgate.dns.ResponseRateLimit;
import io.headgate.dns.steering.AllSitesDownPolicy;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class DnsServerTest {
    private static final Zone ZONE = TestZones.zone("www.example.test. 60 A 192.0.2.1");

    private static String firstAddress(byte[] response) {
        Message message = ResponderFixture.read(response);
        return ((ARecord) message.getSection(Section.ANSWER).getFirst())
                .getAddress()
                .getHostAddress();
    }

    @ParameterizedTest
    @EnumSource(
            value = DnsTransport.class,
            names = {"AUTO", "NIO"})
    void answersOverBothProtocolsAndCounts(DnsTransport transport) throws IOException, InterruptedException {
        try (var dns = new RunningDnsServer(2, transport, ResponderSettings.PLAIN, DnsTcpLimits.DEFAULT, ZONE);
                var client = dns.tcp()) {
            byte[] query = RunningDnsServer.query(7, "www.example.test", Type.A);
            assertThat(firstAddress(dns.udp(query))).isEqualTo("192.0.2.1");
            client.send(query);
            assertThat(firstAddress(Objects.requireNonNull(client.receive()))).isEqualTo("192.0.2.1");

            dns.udp(RunningDnsServer.query(8, "none.example.test", Type.A));
            DnsListenerStats stats = dns.stats();
            assertThat(stats.udp(QueryOutcome.ANSWER)).isPositive();
            assertThat(stats.udp(QueryOutcome.NAME_ERROR)).isPositive();
            assertThat(stats.tcp(QueryOutcome.ANSWER)).isEqualTo(1);
            assertThat(stats.open()).isEqualTo(1);
            client.socket.close();
            RunningDnsServer.awaitUntil("closed", () -> dns.stats().open() == 0);
        }
    }

    @Test
    void aBurstFromManyClientsIsAnsweredByEveryWorker() throws IOException {
        try (var dns = RunningDnsServer.of(ZONE)) {
            for (int i = 0; i < 200; i++) {
                Message answer = ResponderFixture.read(dns.udp(RunningDnsServer.query(i, "www.example.test", Type.A)));
                assertThat(answer.getHeader().getID()).isEqualTo(i);
            }
            // Two workers, one of them with none of 200 ports: once in 2^200 runs.
            assertThat(dns.stats().udp(QueryOutcome.ANSWER)).isGreaterThanOrEqualTo(200);
        }
    }

    /** So many ports are taken for TCP that of 60 ports which are free for UDP one surely is. */
    @Test
    void whereAnyPortWillDoOneIsFoundThatIsFreeForBoth() throws IOException {
        List<ServerSocket> taken = new ArrayList<>();
        try {
            for (int i = 0; i < 5_000; i++) {
                taken.add(new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1")));
            }
            for (int i = 0; i < 60; i++) {
                try (var dns = new RunningDnsServer(
                        1, DnsTransport.AUTO, ResponderSettings.PLAIN, DnsTcpLimits.DEFAULT, ZONE)) {
                    assertThat(dns.address().getPort()).isPositive();
                }
            }
        } finally {
            for (ServerSocket each : taken) {
                each.close();
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aResponseLeavesFromTheAddressThatWasAsked() throws IOException {
        try (var dns = RunningDnsServer.of(ZONE)) {
            int port = dns.address().getPort();
            var both = List.of(dns.service().addresses().getFirst(), RunningDnsServer.at("127.0.0.2", port));
            dns.serve(new DnsServerSettings(
                    both,
                    ResponderSettings.PLAIN,
                    DnsTcpLimits.DEFAULT,
                    dns.service().snapshot()));
            for (InetSocketAddress address : dns.server.localAddresses()) {
                try (var socket = new DatagramSocket()) {
                    // Not connected: it would take what comes from anywhere.
                    socket.setSoTimeout((int) RunningDnsServer.PATIENCE.toMillis());
                    byte[] query = RunningDnsServer.query(1, "www.example.test", Type.A);
                    socket.send(new DatagramPacket(query, query.length, address));
                    var packet = new DatagramPacket(new byte[512], 512);
                    socket.receive(packet);
                    assertThat(packet.getSocketAddress()).isEqualTo(address);
                }
            }
            assertThat(dns.server.stats()).hasSize(2);
        }
    }

    @Test
    void aWildcardAddressIsRefusedWithTheReason() {
        assertThatThrownBy(() -> new DnsServerSettings(
                        List.of(RunningDnsServer.at("0.0.0.0", 53)),
                        ResponderSettings.PLAIN,
                        DnsTcpLimits.DEFAULT,
                        DnsSnapshot.of(ZoneSet.of(List.of(ZONE)), SiteStates.ALL_UP)))
                .hasMessageContaining("0.0.0.0")
                .hasMessageContaining("responses must come from the queried address");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void addressesAreBoundAllOrNone() throws IOException {
        try (var dns = RunningDnsServer.of(ZONE);
                var taken = new ServerSocket()) {
            taken.bind(RunningDnsServer.at("127.0.0.2", 0));
            InetSocketAddress free = free();
            var wanted = RunningDnsServer.at("127.0.0.2", taken.getLocalPort());
            DnsServerSettings before = dns.service();
            assertThatThrownBy(() -> dns.server.prepare(new DnsServerSettings(
                            List.of(free, wanted), before.responder(), before.tcp(), before.snapshot())))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("127.0.0.2:" + taken.getLocalPort())
                    .hasMessageContaining("free for both UDP and TCP");

            assertThat(dns.server.localAddresses()).hasSize(1);
            assertThat(firstAddress(dns.udp(RunningDnsServer.query(1, "www.example.test", Type.A))))
                    .isEqualTo("192.0.2.1");
            new DatagramSocket(free).close();
        }
    }

    private static InetSocketAddress free() throws IOException {
        try (var spare = new DatagramSocket(RunningDnsServer.at("127.0.0.3", 0))) {
            return RunningDnsServer.at("127.0.0.3", spare.getLocalPort());
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aChangeThatIsNotCommittedLeavesNothingBehind() throws IOException {
        try (var dns = RunningDnsServer.of(ZONE)) {
            InetSocketAddress free = free();
            DnsServerSettings before = dns.service();
            var next = new DnsServerSettings(List.of(free), before.responder(), before.tcp(), before.snapshot());
            dns.server.prepare(next).close();
            new DatagramSocket(free).close();
            assertThat(dns.server.localAddresses()).hasSize(1);
        }
    }

    @Test
    @Tag("slow")
    void aReloadUnderLoadLosesNoQuery() throws IOException, InterruptedException {
        Zone other = TestZones.zone("www.example.test. 60 A 192.0.2.2");
        try (var dns = RunningDnsServer.of(ZONE);
                var socket = new DatagramSocket()) {
            socket.connect(dns.address());
            socket.setSoTimeout((int) RunningDnsServer.PATIENCE.toMillis());
            var stop = new AtomicBoolean();
            var swaps = new AtomicInteger();
            var swapping = Thread.ofVirtual().start(() -> {
                while (!stop.get()) {
                    swap(dns, swaps.incrementAndGet() % 2 == 0 ? ZONE : other, swaps.get());
                }
            });
            var lost = new AtomicInteger();
            for (int id = 0; id < 3_000 || swaps.get() < 50; id++) {
                byte[] query = RunningDnsServer.query(id & 0xFFFF, "www.example.test", Type.A);
                socket.send(new DatagramPacket(query, query.length));
                byte[] answer = RunningDnsServer.receive(socket);
                if (answer == null) {
                    lost.incrementAndGet();
                } else {
                    assertThat(firstAddress(answer)).isIn("192.0.2.1", "192.0.2.2");
                }
            }
            stop.set(true);
            swapping.join();
            assertThat(lost).hasValue(0);
        }
    }

    /** Zones and settings change both, which makes each worker a new responder. */
    private static void swap(RunningDnsServer dns, Zone zone, int nth) {
        try {
            dns.serve(new DnsServerSettings(
                    dns.service().addresses(),
                    new ResponderSettings(1_000 + nth % 2, null, null),
                    DnsTcpLimits.DEFAULT,
                    DnsSnapshot.of(ZoneSet.of(List.of(zone)), SiteStates.ALL_UP)));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Test
    void oneWorkerMayUseTheWholeBurstWhichTheOthersThenLack() throws IOException, InterruptedException {
        int burst = 40;
        var settings = new ResponderSettings(1_232, null, new ResponseRateLimit(1, burst, /* slip= */ 0, 24, 56, 64));
        byte[] query = RunningDnsServer.query(1, "www.example.test", Type.A);
        try (var dns = new RunningDnsServer(8, DnsTransport.AUTO, settings, DnsTcpLimits.DEFAULT, ZONE);
                var onePort = new DatagramSocket()) {
            var packet = new DatagramPacket(query, query.length, dns.address());
            for (int i = 0; i < burst; i++) {
                onePort.send(packet);
            }
            RunningDnsServer.awaitUntil("all received", () -> received(dns.stats()) == burst);
            assertThat(dns.stats().udp(QueryOutcome.ANSWER)).isEqualTo(burst);
            for (int i = 0; i < burst; i++) {
                try (var otherPort = new DatagramSocket()) {
                    otherPort.send(packet);
                }
            }
            RunningDnsServer.awaitUntil("all received", () -> received(dns.stats()) == 2L * burst);
            assertThat(dns.stats().udp(QueryOutcome.LIMITED)).isGreaterThan(burst / 2);
        }
    }

    @Test
    void theRateLimitHoldsForAllWorkersTogetherAndTcpIsTheWayOut() throws IOException, InterruptedException {
        int burst = 20;
        var limit = new ResponseRateLimit(1, burst, /* slip= */ 2, 24, 56, 1_024);
        var settings = new ResponderSettings(1_232, null, limit);
        int sent = 1_000;
        try (var dns = new RunningDnsServer(2, DnsTransport.AUTO, settings, DnsTcpLimits.DEFAULT, ZONE);
                var client = dns.tcp()) {
            byte[] query = RunningDnsServer.query(1, "www.example.test", Type.A);
            for (int i = 1; i <= sent; i++) {
                // Another port each time, as whoever floods another one's address does.
                try (var socket = new DatagramSocket()) {
                    socket.send(new DatagramPacket(query, query.length, dns.address()));
                }
                if (i % 100 == 0) {
                    // More at once might not find room with the kernel.
                    int sofar = i;
                    RunningDnsServer.awaitUntil("all received", () -> received(dns.stats()) == sofar);
                }
            }
            DnsListenerStats stats = dns.stats();
            // What is added in the meantime, one a second, is allowed for generously.
            assertThat(stats.udp(QueryOutcome.ANSWER))
                    .isBetween((long) burst, burst + RunningDnsServer.PATIENCE.toSeconds());
            assertThat(stats.udp(QueryOutcome.SLIPPED)).isPositive();
            assertThat(stats.udp(QueryOutcome.LIMITED)).isPositive();
            assertThat(stats.receivedBytes()).isEqualTo((long) sent * query.length);
            assertThat(stats.sentBytes()).isPositive().isLessThan(stats.receivedBytes());

            client.send(query);
            assertThat(firstAddress(Objects.requireNonNull(client.receive()))).isEqualTo("192.0.2.1");
        }
    }

    private static long received(DnsListenerStats stats) {
        return stats.udp(QueryOutcome.ANSWER) + stats.udp(QueryOutcome.SLIPPED) + stats.udp(QueryOutcome.LIMITED);
    }

    @Test
    void whatIsNoQueryIsDroppedAndCounted() throws IOException, InterruptedException {
        try (var dns = RunningDnsServer.of(ZONE);
                var socket = new DatagramSocket()) {
            for (int length : new int[] {0, 1, 11, 5_000}) {
                socket.send(new DatagramPacket(new byte[length], length, dns.address()));
            }
            byte[] response = RunningDnsServer.query(1, "www.example.test", Type.A);
            response[2] |= (byte) 0x80;
            socket.send(new DatagramPacket(response, response.length, dns.address()));
            RunningDnsServer.awaitUntil(
                    "all seen",
                    () -> dns.stats().udp(QueryOutcome.DROPPED) + dns.stats().udp(QueryOutcome.FORMAT_ERROR) == 5);
            assertThat(dns.stats().udp(QueryOutcome.DROPPED)).isGreaterThanOrEqualTo(4);
            assertThat(dns.stats().failures()).isZero();
        }
    }

    @Test
    void aLargeAnswerIsTruncatedOverUdpAndWholeOverTcp() throws IOException {
        var records = new String[100];
        for (int i = 0; i < records.length; i++) {
            records[i] = "big.example.test. 60 A 10.0.0." + i;
        }
        try (var dns = RunningDnsServer.of(TestZones.zone(records));
                var client = dns.tcp()) {
            byte[] query = RunningDnsServer.query(1, "big.example.test", Type.A);
            assertThat(ResponderFixture.read(dns.udp(query)).getHeader().getFlag(Flags.TC))
                    .isTrue();
            client.send(query);
            Message whole = ResponderFixture.read(Objects.requireNonNull(client.receive()));
            assertThat(whole.getSection(Section.ANSWER)).hasSize(100);
        }
    }

    @Test
    void sitesThatGoDownAreAnsweredNoMore() throws IOException {
        var host = new SteeredHost(
                DnsName.parse("shop.example.test"),
                20,
                new SteeringPolicy.Failover(List.of("east", "west")),
                AllSitesDownPolicy.USE_ALL,
                java.util.Map.of(
                        "east", List.of(IpAddress.parse("192.0.2.10")),
                        "west", List.of(IpAddress.parse("192.0.2.20"))));
        try (var dns = RunningDnsServer.of(TestZones.zone(host))) {
            byte[] query = RunningDnsServer.query(1, "shop.example.test", Type.A);
            assertThat(firstAddress(dns.udp(query))).isEqualTo("192.0.2.10");
            dns.server.publish(new SiteStates(java.util.Set.of("east"), java.util.Map.of(), java.util.Map.of()));
            assertThat(firstAddress(dns.udp(query))).isEqualTo("192.0.2.20");
        }
    }
}
