package io.headgate.server.reference;

import static io.headgate.server.reference.ReferenceDeployment.progress;

import io.headgate.dns.server.DnsClient;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.OutgoingQuery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** {@code tests/reference --dnssec}: signs the zone, and makes the clients' resolver reject what does not validate. */
final class ReferenceSigning {
    private static final int AUTHENTIC_DATA = 0x20;
    private static final String ZONE = "example.com";

    private ReferenceSigning() {}

    /** Short TTLs end the wait before the DS record is offered. */
    static String configuration(String shop) {
        String servers = "      name-servers: [ns1, ns2]\n";
        return shop.replace(
                servers, servers + "      ttl: 5s\n      soa: { negative-ttl: 5s }\n      dnssec: { parent: none }\n");
    }

    /** Waits for the zone's CDS record, and restarts Unbound with that as its trust anchor. */
    static void startValidating(ReferenceDeployment deployment) throws Exception {
        progress("waiting for the DS record, and restarting Unbound with it");
        var server = new InetSocketAddress(ReferenceDeployment.nodeAddress("east"), 53);
        var query = OutgoingQuery.of(DnsName.parse(ZONE), DnssecTypes.CDS);
        List<MessageRecord> offered = new ArrayList<>();
        deployment.await(
                "the CDS record",
                () -> offered.addAll(DnsClient.DEFAULT.query(server, query).answers()));
        byte[] ds = offered.getFirst().data().toByteArray();
        String anchor = "%s. IN DS %d %d %d %s"
                .formatted(
                        ZONE,
                        ((ds[0] & 0xFF) << 8) | (ds[1] & 0xFF),
                        ds[2],
                        ds[3],
                        HexFormat.of().formatHex(ds, 4, ds.length));
        Path file = Path.of("unbound.conf");
        Files.writeString(
                file,
                Files.readString(file)
                        .replace(
                                "module-config: iterator",
                                "module-config: \"validator iterator\"\n  val-log-level: 2\n  trust-anchor: \"" + anchor
                                        + "\""));
        deployment.kill("unbound");
        deployment.serve("unbound", "office", "unbound -d -c unbound.conf");
        awaitSecureAnswer(deployment);
    }

    /** Returns whether Unbound has validated every answer. */
    static boolean check(ReferenceDeployment deployment, Path logs) throws Exception {
        awaitSecureAnswer(deployment);
        List<String> failures = Files.readAllLines(logs.resolve("unbound.log")).stream()
                .filter(line -> line.contains("validation failure"))
                .toList();
        progress("DNSSEC: " + failures.size() + " validation failures");
        failures.forEach(System.out::println);
        return failures.isEmpty();
    }

    private static void awaitSecureAnswer(ReferenceDeployment deployment) throws Exception {
        deployment.await("a validated answer", ReferenceSigning::isSecure);
    }

    private static boolean isSecure() throws IOException {
        DnsMessage response = DnsClient.DEFAULT.query(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 53),
                OutgoingQuery.of(DnsName.parse("shop." + ZONE), DnsRecordType.A.code())
                        .withRecursion()
                        .withDnssec());
        return (response.flags() & AUTHENTIC_DATA) != 0 && !response.answers().isEmpty();
    }
}
