package io.headgate.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.DnsResponder;
import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.DnsTcpLimits;
import io.headgate.dns.ResponderFixture;
import io.headgate.dns.ResponderSettings;
import io.headgate.dns.SignedZones;
import io.headgate.dns.dnssec.PendingResponse;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.ZoneSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xbill.DNS.Message;
import org.xbill.DNS.RRSIGRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Checks the way of a response through the signing threads. */
@Tag("slow")
class SignedServerTest {
    private static final ZoneKeys KEYS = SignedZones.keys(TestZones.APEX);

    private static RunningDnsServer start(DnsTransport transport) throws IOException {
        var running =
                new RunningDnsServer(1, transport, ResponderSettings.PLAIN, DnsTcpLimits.DEFAULT, SignedZones.zone());
        running.server.publishKeys(Map.of(KEYS.apex(), KEYS));
        return running;
    }

    private static byte[] query(int id, String name) {
        Message query = SignedZones.query(name + "." + TestZones.APEX, Type.A);
        query.getHeader().setID(id);
        return query.toWire();
    }

    private static void assertSigned(Message response, int section) {
        assertThat(response.getSection(section).getLast())
                .isInstanceOfSatisfying(
                        RRSIGRecord.class,
                        signature -> assertThat(signature.getSignature()).isNotEqualTo(new byte[64]));
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTO", "NIO"})
    void aDenialIsSignedOnDemandOnceAndRecordsAheadAlsoAfterAReload(DnsTransport transport) throws Exception {
        try (RunningDnsServer running = start(transport)) {
            running.serve(running.service());
            RunningDnsServer.awaitUntil("signed ahead", () -> {
                SigningStats stats = running.server.signingStats();
                return stats.signedAhead() > 0 && stats.namesLeft() == 0;
            });

            assertSigned(ResponderFixture.read(running.udp(query(1, "www"))), Section.ANSWER);
            assertSigned(ResponderFixture.read(running.udp(query(2, "nothing"))), Section.AUTHORITY);
            assertSigned(ResponderFixture.read(running.udp(query(3, "nothing"))), Section.AUTHORITY);
            assertThat(running.server.signingStats().signedOnDemand())
                    .as("the SOA and the NSEC record")
                    .isEqualTo(2);
        }
    }

    @Test
    void pipelinedQueriesAreAnsweredInOrderAlsoAfterTheClientHasEndedItsSide() throws Exception {
        try (RunningDnsServer running = start(DnsTransport.AUTO);
                RunningDnsServer.TcpClient client = running.tcp()) {
            var queries = new ByteArrayOutputStream();
            for (int id = 0; id < 200; id++) {
                queries.write(RunningDnsServer.TcpClient.framed(query(id, id % 3 == 0 ? "www" : "n" + id)));
            }
            client.out.write(queries.toByteArray());
            client.socket.shutdownOutput();

            for (int id = 0; id < 200; id++) {
                Message response = ResponderFixture.read(Objects.requireNonNull(client.receive()));
                assertThat(response.getHeader().getID()).isEqualTo(id);
                assertSigned(response, id % 3 == 0 ? Section.ANSWER : Section.AUTHORITY);
            }
            assertThat(client.receive()).isNull();
        }
    }

    @Test
    void aFloodOfRandomNamesIsRejectedInPartWhileExistingNamesAreAnswered() throws Exception {
        try (RunningDnsServer running = start(DnsTransport.AUTO);
                var flood = new DatagramSocket()) {
            flood.connect(running.address());
            int[] sent = {0};
            RunningDnsServer.awaitUntil("overloaded", () -> {
                for (int i = 0; i < 1_000; i++) {
                    send(flood, query(1, "n" + sent[0]++));
                }
                return running.server.signingStats().overloaded() > 0;
            });

            assertSigned(ResponderFixture.read(running.udp(query(2, "shop"))), Section.ANSWER);
            assertSigned(ResponderFixture.read(running.udp(query(3, "_udp"))), Section.AUTHORITY);
        }
    }

    private static void send(DatagramSocket socket, byte[] query) {
        try {
            socket.send(new DatagramPacket(query, query.length));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void namesOfTheZoneOvertakeAFullQueueOfRandomOnesAndClosingCompletesAll() {
        DnsSnapshot snapshot = DnsSnapshot.of(ZoneSet.of(List.of(SignedZones.zone())), SiteStates.ALL_UP)
                .withKeys(Map.of(KEYS.apex(), KEYS));
        var responder = new DnsResponder(ResponderSettings.PLAIN, OctetString.of(new byte[16]));
        responder.begin(snapshot, 0, System.currentTimeMillis() / 1_000);
        var response = new byte[ResponderSettings.DEFAULT_UDP_OCTETS];
        List<String> completed = new CopyOnWriteArrayList<>();
        try (var pool = new SigningPool(/* threadCount= */ 1, () -> snapshot)) {
            for (int i = 0; i < SigningPool.MADE_UP_PER_THREAD; i++) {
                assertThat(pool.trySubmit(pending(responder, "n" + i % 10, response), _ -> completed.add("random")))
                        .isTrue();
            }
            assertThat(pool.trySubmit(pending(responder, "more", response), _ -> completed.add("rejected")))
                    .isFalse();
            Message rejection =
                    ResponderFixture.read(Arrays.copyOf(response, responder.rejectPending(new ClientAddress())));
            assertThat(rejection.getRcode()).isEqualTo(Rcode.SERVFAIL);
            assertThat(rejection.getSection(Section.AUTHORITY)).isEmpty();
            assertThat(pool.trySubmit(pending(responder, "www", response), _ -> completed.add("www")))
                    .isTrue();
            pool.start();
        }

        assertThat(completed).hasSize(SigningPool.MADE_UP_PER_THREAD + 1).startsWith("www");
    }

    private static PendingResponse pending(DnsResponder responder, String name, byte[] response) {
        byte[] query = query(1, name);
        responder.respondUdp(query, 0, query.length, new ClientAddress(), /* random= */ 0, response, 0);
        return Objects.requireNonNull(responder.pending());
    }
}
