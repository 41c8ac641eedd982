package io.headgate.server.dnssec;

import static io.headgate.server.dnssec.DnssecNode.ZONE;
import static io.headgate.server.dnssec.DnssecNode.isSigned;
import static io.headgate.server.dnssec.DnssecNode.settings;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.AddressText;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.server.testing.ServedStore;
import io.headgate.telemetry.RowCells;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.dns.Delv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes in processes of their own, with their store in this process and Knot as the signed parent. */
@Tag("system-dns")
@Tag("exhaustive")
@Timeout(600)
class DnssecFleetTest {
    private static final int SERVFAIL = 2;

    /** The OID of the curve in a private key, at each of its three alignments in Base64. */
    private static final String PKCS_8 = "KoZIzj0DAQ|qGSM49AwEH|hkjOPQMB";

    @TempDir
    private Path directory;

    private final ServedStore.Place place = ServedStore.Place.free(1, "http").getFirst();
    private final List<DnssecNode> nodes = new ArrayList<>();
    private ServedStore store;
    private SigningKnot parent;
    private DnssecNode one;
    private DnssecNode two;

    @BeforeEach
    void startFleet() throws Exception {
        parent = SigningKnot.parent(directory);
        store = serveStore();
        addSealingKey("sealing.keys");
        one = node("edge-1", "sealing.keys");
        two = node("edge-2", "sealing.keys");
        apply("");
        one.launch();
        two.start();
        one.process().await("ready: ");
    }

    @AfterEach
    void stopFleet() {
        nodes.forEach(DnssecNode::close);
        store.close();
        parent.close();
    }

    private ServedStore serveStore() throws Exception {
        return ServedStore.start(place, "--data", directory.resolve("store").toString())
                .ready();
    }

    private void addSealingKey(String file) {
        assertThat(RunningStore.headgate("certs", "sealing-key", "" + directory.resolve(file))
                        .exitCode())
                .isZero();
    }

    private DnssecNode node(String name, String sealingKeys) throws IOException {
        var node = new DnssecNode(directory.resolve(name));
        nodes.add(node);
        configure(node, sealingKeys);
        return node;
    }

    /** @param sealingKeys the name of their file; empty for none */
    private void configure(DnssecNode node, String sealingKeys) throws IOException {
        String keys = sealingKeys.isEmpty() ? "" : ", sealing-keys: \"" + directory.resolve(sealingKeys) + "\"";
        node.configure("""
                node: { name: %s%s }
                store: { endpoints: ["%s"] }
                dns: { bind: ["%s"] }
                """.formatted(node, keys, place.endpoint(), AddressText.of(node.dns)));
    }

    private Run tryApply(String dnssec) throws IOException {
        // The nodes replace the address.
        Path file =
                Files.writeString(directory.resolve("front.yaml"), DnssecNode.dnsKey(FreePorts.nextAddress(), dnssec));
        return inStore("apply", file.toString(), "--prune", "--wait", "0s");
    }

    private void apply(String dnssec) throws IOException {
        Run run = tryApply(dnssec);
        assertThat(run.exitCode()).as("%s", run).isZero();
    }

    private Run inStore(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--endpoints", place.endpoint(), "--timeout", "60s"));
        return RunningStore.headgate(all.toArray(String[]::new));
    }

    /** Signs the zone, checks that no query fails meanwhile, and returns the DS record once the parent has it. */
    private String sign() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> queries = threads.submit(() -> queryUntilSigned(two));
            apply(settings(parent.address, one.dns, two.dns));
            queries.get();
        }
        String ds = one.awaitDs();
        assertThat(two.awaitDs()).isEqualTo(ds);
        parent.setDs(ds);
        one.awaitZone("the DS record", row -> row.flag("isSecure"));
        return ds;
    }

    private static boolean queryUntilSigned(DnssecNode node) throws Exception {
        while (true) {
            DnsMessage response = node.queryWww();
            assertThat(response.answers()).as("%s", response).isNotEmpty();
            if (isSigned(response)) {
                return true;
            }
            Thread.sleep(2);
        }
    }

    private void assertValidates(DnssecNode node, String ds) throws Exception {
        Delv.Result result =
                Delv.trusting(ZONE + ". IN DS " + ds, node.dns, directory).query("new." + ZONE, "A");
        assertThat(result.isSecure()).as(result.output()).isTrue();
    }

    @Test
    void nodesShareKeysSignWithoutTheStoreAndWaitForEachOtherInARollover() throws Exception {
        String first = sign();
        try (var client = new ValidatingClient(directory, parent, one.dns, two.dns)) {
            client.assertAlwaysSecure();
        }

        store.close();
        two.close();
        assertThat(isSigned(two.startAndCatchFirstResponse())).isTrue();
        assertValidates(one, first);
        assertValidates(two, first);
        assertThat(two.headgate("dnssec", "roll", ZONE).err()).contains("cannot store the keys");
        store = serveStore();

        two.close();
        one.await("the request", () -> one.headgate("dnssec", "roll", ZONE).exitCode() == 0);
        String blocker = AddressText.of(two.dns) + ": no server listens there";
        RowCells waiting =
                one.awaitZone("the missing server", row -> row.texts("blockers").contains(blocker));
        assertThat(waiting.texts("ds")).containsExactly(first);
        try (var client = new ValidatingClient(directory, parent, one.dns, two.dns)) {
            two.start();
            String second = two.awaitDs(first);
            client.assertAlwaysSecure();
            // The other node takes over, if this one leads.
            assertThat(one.process().handOver().exitCode()).isZero();
            parent.setDs(second);
            for (DnssecNode node : nodes) {
                assertThat(node.awaitState("active").texts("keys")).hasSize(1);
                assertValidates(node, second);
            }
            client.assertAlwaysSecure();
        }
    }

    @Test
    void afterARollbackANewNodeSignsFromItsFirstAnswerAndOneWithoutTheKeysFails() throws Exception {
        String ds = sign();
        assertThat(inStore("rollback", "1", "--wait", "0s").toString()).contains("exitCode=0", "the zone stays signed");
        one.awaitWarning("The zone stays signed");

        DnssecNode late = node("edge-3", "sealing.keys");
        assertThat(isSigned(late.startAndCatchFirstResponse())).isTrue();
        assertValidates(late, ds);
        late.process().stop();
        late.process().now().onExit().join();

        addSealingKey("wrong.keys");
        DnssecNode wrong = node("edge-4", "wrong.keys");
        assertThat(wrong.startAndCatchFirstResponse().rcode()).isEqualTo(SERVFAIL);
        wrong.awaitWarning("lacks the sealing key");
        configure(wrong, "sealing.keys");
        wrong.await("signatures", () -> isSigned(wrong.queryWww()));
        wrong.close();

        store.close();
        Files.move(late.data().resolve("dnssec-copy"), directory.resolve("lost"));
        assertThat(late.startAndCatchFirstResponse().rcode()).isEqualTo(SERVFAIL);
        store = serveStore();
        late.await("signatures", () -> isSigned(late.queryWww()));
        assertValidates(late, ds);
    }

    @Test
    void signingNeedsSealingKeysWhichCanBeRotatedAndNodesRepairAnEmptiedStore() throws Exception {
        configure(two, "");
        one.await(
                "the report",
                () -> !inStore("store", "get", "/headgate/node/edge-2").out().contains("\"keyId\""));
        assertThat(tryApply("true").err()).contains("dnssec cannot be set while nodes have no sealing keys: edge-2");
        configure(two, "sealing.keys");
        one.await(
                "the report",
                () -> inStore("store", "get", "/headgate/node/edge-2").out().contains("\"keyId\""));
        String ds = sign();

        addSealingKey("sealing.keys");
        one.await("resealing", () -> one.ok("status").contains(" removable "));

        String key = "/headgate/dnssec/data/entry/keys/example.test.";
        assertThat(inStore("store", "get", key).out())
                .contains("ACTIVE", "keyId")
                .doesNotContainPattern(PKCS_8);
        assertThat(inStore("store", "del", "/headgate/dnssec/", "--prefix").exitCode())
                .isZero();
        one.await("the repair", () -> inStore("store", "get", key).out().contains("ACTIVE"));
        for (DnssecNode node : nodes) {
            assertThat(node.awaitDs()).isEqualTo(ds);
            assertValidates(node, ds);
        }
    }

    @Test
    void aStandaloneNodeThatIsGivenAStoreKeepsItsKeys() throws Exception {
        nodes.forEach(DnssecNode::close);
        var single = new DnssecNode(directory.resolve("single"));
        nodes.add(single);
        String dnssec = settings(/* parent= */ null, single.dns);
        single.configure(DnssecNode.dnsKey(single.dns, dnssec));
        single.start();
        String ds = single.awaitDs();
        single.close();

        configure(single, "sealing.keys");
        apply(dnssec);
        assertThat(isSigned(single.startAndCatchFirstResponse())).isTrue();
        assertThat(single.awaitDs()).isEqualTo(ds);
        assertValidates(single, ds);
    }
}
