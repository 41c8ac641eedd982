package io.headgate.server.transfer;

import io.headgate.dns.server.DnsClient;
import io.headgate.dns.server.DnsStream;
import io.headgate.dns.transfer.SecondaryRequests;
import io.headgate.dns.transfer.TsigAlgorithm;
import io.headgate.dns.transfer.TsigClient;
import io.headgate.dns.transfer.TsigKey;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.OutgoingQuery;
import io.headgate.dns.wire.QueryParser;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Queries a server of example.com. */
final class ZoneQueries {
    static final DnsName APEX = DnsName.parse("example.com");
    static final long NO_SERIAL = -1;

    private static final DnsClient QUICK = new DnsClient(Duration.ofSeconds(1), 3, null);
    private static final TsigKey KEY =
            TsigKey.ofBase64(DnsName.parse("transfer"), TsigAlgorithm.DEFAULT, SecondaryServer.SECRET);

    private ZoneQueries() {}

    static long serial(InetSocketAddress server) {
        try {
            return SecondaryRequests.serial(QUICK.query(server, OutgoingQuery.of(APEX, DnsRecordType.SOA.code())), APEX)
                    .orElse(NO_SERIAL);
        } catch (IOException _) {
            return NO_SERIAL;
        }
    }

    /** Returns nothing if the server does not respond. */
    static List<String> addresses(InetSocketAddress server, String label) {
        try {
            return addresses(QUICK.query(server, OutgoingQuery.of(DnsName.parse(label, APEX), DnsRecordType.A.code())));
        } catch (IOException _) {
            return List.of();
        }
    }

    private static List<String> addresses(DnsMessage message) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (var record : message.answers()) {
            if (record.type() == DnsRecordType.A.code()) {
                addresses.add(
                        InetAddress.getByAddress(record.data().toByteArray()).getHostAddress());
            }
        }
        return addresses;
    }

    /** Returns the addresses in a transfer of one message; nothing if the server rejects it. */
    static List<String> transfer(InetSocketAddress server) throws IOException {
        var tsig = new TsigClient(KEY);
        try (DnsStream stream = new DnsClient(Await.LIMIT, 1, null).connect(server)) {
            long nowSeconds = Instant.now().getEpochSecond();
            stream.send(tsig.sign(OutgoingQuery.of(APEX, QueryParser.TYPE_AXFR).toWire(1), nowSeconds));
            byte[] message = stream.receive();
            return addresses(tsig.verify(message, message.length, nowSeconds));
        }
    }
}
