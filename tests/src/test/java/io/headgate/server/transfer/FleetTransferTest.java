package io.headgate.server.transfer;

import static io.headgate.server.transfer.TransferFleet.EAST;
import static io.headgate.server.transfer.TransferFleet.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.transfer.Serials;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.transfer.SecondaryServer.Software;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that share a store, with real secondaries. The SOA's refresh is two hours, so only NOTIFY moves them. */
@Tag("system-dns")
@EnabledOnOs(OS.LINUX)
class FleetTransferTest {
    private static final String RECORDS = "name-servers: [ns.example.net]\nrecords: { mail: { A: %s } }";
    private static final String SERIAL_KEY = "/headgate/transfers/v1/serials/example.com";

    private final Path directory;
    private final TransferFleet fleet;
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    private final List<SecondaryServer> secondaries = new ArrayList<>();
    private long serial = ZoneQueries.NO_SERIAL;

    FleetTransferTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        fleet = new TransferFleet(directory);
    }

    @AfterEach
    void stop() {
        secondaries.forEach(SecondaryServer::close);
        fleet.close();
    }

    /** They start before the nodes, so their first transfer fails. */
    private void startSecondaries(Software... kinds) throws IOException {
        for (Software software : kinds) {
            InetSocketAddress address = FreePorts.nextAddress();
            addresses.add(address);
            secondaries.add(new SecondaryServer(
                    software, address.getPort(), List.of(fleet.address(1), fleet.address(2)), directory));
        }
    }

    private void apply(String zone) throws IOException {
        fleet.apply(
                zone,
                addresses.stream()
                        .map(address -> "'127.0.0.1:" + address.getPort() + "'")
                        .toList()
                        .toString());
    }

    /** Waits until the secondaries have an address, and they and the nodes have one serial that has risen. */
    private void awaitEverywhere(String label, String address, int... nodes) throws Exception {
        List<InetSocketAddress> servers = new ArrayList<>(addresses);
        for (int node : nodes) {
            servers.add(fleet.address(node));
        }
        long before = serial;
        Await.until(
                () -> label + " is " + address + "\n" + fleet.log()
                        + secondaries.stream().map(SecondaryServer::log).collect(Collectors.joining("\n")),
                () -> {
                    serial = ZoneQueries.serial(servers.getFirst());
                    return serial != before
                            && servers.stream()
                                    .allMatch(server -> ZoneQueries.serial(server) == serial
                                            && ZoneQueries.addresses(server, label)
                                                    .equals(List.of(address)));
                });
        assertThat(before == ZoneQueries.NO_SERIAL || Serials.isAfter(serial, before))
                .isTrue();
    }

    @Test
    void knotAndNsdFollowChangesAndTheLossOfANode() throws Exception {
        startSecondaries(Software.KNOT, Software.NSD);
        apply(RECORDS.formatted("192.0.2.25"));
        fleet.start(1);
        fleet.start(2);
        awaitEverywhere("mail", "192.0.2.25", 1, 2);

        apply(RECORDS.formatted("192.0.2.26"));
        awaitEverywhere("mail", "192.0.2.26", 1, 2);

        fleet.stop(1);
        fleet.run("drain", "site", "east");
        awaitEverywhere("www", WEST, 2);
        Await.until(
                () -> fleet.status(2),
                () -> fleet.status(2)
                                .lines()
                                .filter(line -> line.matches(".*others .* current +" + serial + " .*"))
                                .count()
                        == 2);
        assertThat(fleet.status(2) + fleet.log()).doesNotContain(SecondaryServer.SECRET);
    }

    @Test
    @Tag("exhaustive")
    void allSecondariesFollowAWriterARollbackAndARestoredStore() throws Exception {
        startSecondaries(Software.values());
        apply(RECORDS.formatted("192.0.2.25"));
        fleet.start(1);
        fleet.start(2);
        awaitEverywhere("shop", EAST, 1, 2);
        String backup = fleet.store.ok("get", SERIAL_KEY).lines().toList().getLast();

        fleet.store.ok("put", "/headgate/datastore/orders/writer", "2 west -");
        awaitEverywhere("shop", WEST, 1, 2);

        apply(RECORDS.formatted("192.0.2.26"));
        awaitEverywhere("mail", "192.0.2.26", 1, 2);
        fleet.run("rollback", "1");
        awaitEverywhere("mail", "192.0.2.25", 1, 2);

        fleet.store.ok("put", SERIAL_KEY, backup);
        awaitEverywhere("shop", WEST, 1, 2);

        fleet.stop(2);
        apply(RECORDS.formatted("192.0.2.27"));
        awaitEverywhere("mail", "192.0.2.27", 1);
        fleet.start(2);
        fleet.stop(1);
        apply(RECORDS.formatted("192.0.2.28"));
        awaitEverywhere("mail", "192.0.2.28", 2);
    }

    /** The writer's move has no revision, so the dead node's content counts until its lease ends. */
    @Test
    @Tag("exhaustive")
    void secondariesFollowTheWriterAfterTheNodeThatSuppliedTheSerialIsKilled() throws Exception {
        startSecondaries(Software.KNOT, Software.NSD);
        apply(RECORDS.formatted("192.0.2.25"));
        try (NodeProcess first = fleet.startProcess(1)) {
            first.await("ready: ");
            awaitEverywhere("shop", EAST, 1);
            fleet.start(2);
            fleet.awaitTransfer(2, EAST);
            first.now().destroyForcibly();
            fleet.store.ok("put", "/headgate/datastore/orders/writer", "2 west -");
            awaitEverywhere("shop", WEST, 2);
        }
    }

    @Test
    @Tag("exhaustive")
    void withoutTheStoreANodeKeepsTransferringTheVersionThatItsSerialNames() throws Exception {
        writeZoneFile(1, "192.0.2.25");
        apply("file: example.zone");
        fleet.start(1);
        fleet.awaitTransfer(1, "192.0.2.25");
        fleet.stop(1);
        fleet.start(1, "127.0.0.1:1", /* setsBind= */ true);
        fleet.awaitTransfer(1, "192.0.2.25");
        long before = ZoneQueries.serial(fleet.address(1));

        writeZoneFile(1, "192.0.2.99");
        Await.until(() -> fleet.status(1), () -> fleet.status(1).contains("when the store is reachable again"));
        assertThat(ZoneQueries.addresses(fleet.address(1), "mail")).containsExactly("192.0.2.99");
        assertThat(ZoneQueries.transfer(fleet.address(1))).contains("192.0.2.25");
        assertThat(ZoneQueries.serial(fleet.address(1))).isEqualTo(before);
    }

    private void writeZoneFile(int node, String address) throws IOException {
        Files.writeString(
                fleet.home(node).resolve("example.zone"),
                "@ 60 SOA ns.example.net. admin 2027010501 7200 900 1209600 60\n@ 60 NS ns.example.net.\nmail 60 A "
                        + address + "\n");
    }

    @Test
    @Tag("exhaustive")
    void aNodeWithAnotherZoneFileDoesNotTransferItUnderTheFleetsSerial() throws Exception {
        writeZoneFile(1, "192.0.2.25");
        writeZoneFile(2, "192.0.2.99");
        apply("file: example.zone");
        fleet.start(1);
        fleet.awaitTransfer(1, "192.0.2.25");
        long first = ZoneQueries.serial(fleet.address(1));
        assertThat(Serials.isAfter(first, 2027010501)).isTrue();

        fleet.start(2);
        Await.until(() -> fleet.status(2), () -> fleet.status(2).contains("differ from those of serial " + first));
        assertThat(ZoneQueries.transfer(fleet.address(2))).isEmpty();

        writeZoneFile(2, "192.0.2.25");
        fleet.awaitTransfer(2, "192.0.2.25");
        assertThat(ZoneQueries.serial(fleet.address(2))).isEqualTo(first);
    }

    @Test
    void aSharedConfigurationCannotNotifyALoopbackPortByItself() throws Exception {
        try (var local = new LocalUdpPort()) {
            fleet.apply(RECORDS.formatted("192.0.2.25"), "['" + local.address() + "']");
            fleet.start(1, fleet.store.endpoint, /* setsBind= */ false);
            fleet.awaitTransfer(1, EAST);
            fleet.apply(RECORDS.formatted("192.0.2.26"), "['" + local.address() + "']");
            fleet.awaitTransfer(1, "192.0.2.26");
            assertThat(fleet.status(1)).contains("It is not notified");
            assertThat(local.hasReceived()).isFalse();
        }
    }
}
