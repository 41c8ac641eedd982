package io.headgate.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.dns.ResponderFixture;
import io.headgate.dns.migration.IncomingTransfer;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.OutgoingQuery;
import io.headgate.testkit.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests {@link DnsClient}, {@link DnsQueryPipeline} and {@link TransferClient} against scripted servers. */
class DnsClientTest {
    private static final DnsClient CLIENT = new DnsClient(Duration.ofSeconds(30), 1, null);
    private static final OutgoingQuery QUERY = OutgoingQuery.of(DnsName.parse("example.test"), Type.A);
    private static final List<OutgoingQuery> MANY = IntStream.range(0, 100)
            .mapToObj(i -> OutgoingQuery.of(DnsName.parse("n" + i + ".test"), Type.A))
            .toList();

    private final InetSocketAddress address = FreePorts.nextAddress();
    private final List<AutoCloseable> sockets = new ArrayList<>();

    private interface Script {
        /** Returns the messages to send for the query with a number, counted from 0 on each connection. */
        List<Message> respond(Message query, int number) throws IOException;
    }

    @AfterEach
    void closeSockets() throws Exception {
        for (AutoCloseable socket : sockets) {
            socket.close();
        }
    }

    private void serveUdp(Script script) throws IOException {
        var socket = new DatagramSocket(address);
        sockets.add(socket);
        Thread.startVirtualThread(() -> {
            try {
                for (int number = 0; !socket.isClosed(); number++) {
                    var packet = new DatagramPacket(new byte[512], 512);
                    socket.receive(packet);
                    Message query = ResponderFixture.read(Arrays.copyOf(packet.getData(), packet.getLength()));
                    for (Message response : script.respond(query, number)) {
                        packet.setData(response.toWire());
                        socket.send(packet);
                    }
                }
            } catch (IOException _) {
                // The test has ended.
            }
        });
    }

    private void serveTcp(int queriesPerConnection, Script script) throws IOException {
        var listener = new ServerSocket(address.getPort(), 50, address.getAddress());
        sockets.add(listener);
        Thread.startVirtualThread(() -> {
            while (!listener.isClosed()) {
                try (Socket socket = listener.accept()) {
                    socket.setTcpNoDelay(true);
                    var in = new DataInputStream(socket.getInputStream());
                    for (int number = 0; number < queriesPerConnection; number++) {
                        for (Message response : script.respond(new Message(in.readNBytes(in.readChar())), number)) {
                            byte[] wire = response.toWire();
                            var frame = ByteBuffer.allocate(2 + wire.length).putChar((char) wire.length);
                            socket.getOutputStream().write(frame.put(wire).array());
                        }
                    }
                } catch (IOException _) {
                    // The client has left, or the test has ended.
                }
            }
        });
    }

    private static Message response(Message query, int rcode) {
        var response = new Message(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        response.getHeader().setRcode(rcode);
        response.addRecord(query.getQuestion(), Section.QUESTION);
        return response;
    }

    @Test
    void aResponseWithAnotherIdOrQuestionIsSkipped() throws IOException {
        serveUdp((query, _) -> {
            Message otherId = response(query, Rcode.REFUSED);
            otherId.getHeader().setID(query.getHeader().getID() ^ 1);
            Message otherName = response(query, Rcode.REFUSED);
            otherName.removeAllRecords(Section.QUESTION);
            otherName.addRecord(Record.newRecord(Name.root, Type.A, DClass.IN), Section.QUESTION);
            boolean hasFlags =
                    query.getHeader().getFlag(Flags.RD) && query.getOPT().getFlags() == ExtendedFlags.DO;
            return List.of(query, otherId, otherName, response(query, hasFlags ? Rcode.NXDOMAIN : Rcode.FORMERR));
        });

        assertThat(CLIENT.query(address, QUERY.withRecursion().withDnssec()).rcode())
                .isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void aTruncatedResponseLeadsToTcpAndAFormatErrorToPlainDns() throws IOException {
        serveUdp((query, _) -> {
            Message truncated = response(query, Rcode.NOERROR);
            truncated.getHeader().setFlag(Flags.TC);
            return List.of(query.getOPT() == null ? truncated : response(query, Rcode.FORMERR));
        });
        serveTcp(1, (query, _) -> List.of(response(query, Rcode.NXDOMAIN)));

        assertThat(CLIENT.query(address, QUERY).rcode()).isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void aLostQueryIsRepeated() throws IOException {
        serveUdp((query, number) -> number < 3 ? List.of() : List.of(response(query, Rcode.NXDOMAIN)));

        assertThatIOException()
                .isThrownBy(() -> new DnsClient(Duration.ofMillis(10), 2, null).query(address, QUERY))
                .isInstanceOf(SocketTimeoutException.class);
        assertThat(new DnsClient(Duration.ofMillis(10), 3_000, null)
                        .query(address, QUERY)
                        .rcode())
                .isEqualTo(Rcode.NXDOMAIN);
    }

    private List<DnsMessage> askMany() throws IOException {
        try (var pipeline = new DnsQueryPipeline(CLIENT, address, 1_000_000, Duration.ofMillis(1))) {
            List<DnsMessage> responses = pipeline.ask(MANY);
            assertThat(responses)
                    .map(response -> Objects.requireNonNull(response.question()).name())
                    .isEqualTo(MANY.stream().map(OutgoingQuery::name).toList());
            return responses;
        }
    }

    @Test
    void aPipelineSurvivesAServerThatClosesAfterEachQuery() throws IOException {
        serveTcp(1, (query, _) -> List.of(response(query, Rcode.NXDOMAIN)));

        assertThat(askMany()).allMatch(response -> response.rcode() == Rcode.NXDOMAIN);
    }

    @Test
    void aPipelineRepeatsQueriesThatARateLimitRefused() throws IOException {
        serveTcp(Integer.MAX_VALUE, (query, number) -> {
            boolean isRefused = query.getQuestion().getName().toString().equals("n7.test.")
                    || (number > 20 && number < 150 && number % 3 != 0);
            return List.of(response(query, isRefused ? Rcode.REFUSED : Rcode.NOERROR));
        });

        List<DnsMessage> responses = askMany();
        assertThat(responses.stream().filter(response -> response.rcode() != 0)).containsExactly(responses.get(7));
    }

    @Test
    void aPipelineGivesUpOnAServerThatHasStoppedResponding() throws IOException {
        var queries = new AtomicInteger();
        serveTcp(1, (query, _) -> queries.incrementAndGet() > 5 ? List.of() : List.of(response(query, 0)));

        assertThatIOException().isThrownBy(this::askMany);
        assertThat(queries).hasValueBetween(7, 20);
    }

    @Test
    void aTransferThatIsCutOffIsAnError() throws IOException {
        serveTcp(1, (query, _) -> {
            Message first = response(query, Rcode.NOERROR);
            Name apex = query.getQuestion().getName();
            first.addRecord(new SOARecord(apex, DClass.IN, 60, apex, apex, 1, 2, 3, 4, 5), Section.ANSWER);
            return List.of(first);
        });

        var transfer = new IncomingTransfer(QUERY.name(), null, IncomingTransfer.Limits.DEFAULT);
        assertThatIOException()
                .isThrownBy(() -> TransferClient.fetch(CLIENT, address, transfer))
                .withMessage("the server closed the connection before the end of the zone, after record 1");
    }
}
