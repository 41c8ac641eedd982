package io.headgate.drill.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.drill.plan.PlanReader;
import io.headgate.drill.plan.PlanResult;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.ServingState;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.MemberStore;
import io.headgate.writer.WriterRecord;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A store with a two-site configuration, node reports, and name servers that return a fixed address. */
final class ReportingFleet implements AutoCloseable {
    static final String EAST = "127.0.0.11";
    static final String WEST = "127.0.0.12";
    static final String UNTIED = """
            sites: { east: { addresses: [127.0.0.11] }, west: { addresses: [127.0.0.12] } }
            listeners: { web: { bind: "127.0.0.1:8080" } }
            dns:
              bind: ["127.0.0.1:5353"]
              rise: 0s
              zones: { example.com: { name-servers: [ns], records: { ns: { A: 127.0.0.1 } } } }
            hosts:
              shop.example.com: { dns: { policy: failover, sites: [east, west], ttl: 1s }, routes: [{ pool: shop }] }
            pools: { shop: { endpoints: { east: ["127.0.0.11:9000"], west: ["127.0.0.12:9000"] } } }
            """;
    static final String TIED =
            UNTIED.replace("routes:", "follows: orders, routes:") + "data-stores: { orders: { initial-writer: east } }";

    private static final ConfigEditor.Attribution AUTHOR = new ConfigEditor.Attribution("", "tester", "");

    private final EphemeralMember member = new EphemeralMember();
    final MemberStore store = new MemberStore(member, Duration.ofSeconds(30));
    private final ConfigEditor editor =
            new ConfigEditor(new ConfigRepository(store), ConfigFiles.elsewhere(Path.of("/")));
    private final List<DatagramSocket> sockets = new ArrayList<>();

    static PlanResult.Valid plan(String text) {
        PlanResult result = PlanReader.read("plan.yaml", "from: east\nto: west\n" + text, Path.of("/"));
        assertThat(result).isInstanceOf(PlanResult.Valid.class);
        return (PlanResult.Valid) result;
    }

    void apply(String text) {
        editor.apply(
                new ConfigEditor.EditRequest(
                        ConfigFiles.objects("front.yaml", text),
                        Set.of(),
                        /* isWhole= */ true,
                        /* base= */ null,
                        /* force= */ true),
                AUTHOR);
    }

    void drainEast(int percent) {
        editor.apply(List.of(new ConfigChange.Drain("east", SiteDrain.part(percent))), /* force= */ true, AUTHOR);
    }

    /** Publishes the report of a site's node, which serves the newest revision; without traffic, as release 0.3.0. */
    NodeReport report(String site, @Nullable NodeTraffic traffic) {
        NodeReport old = NodeReport.starting(site + "-1", site, site, null).serving(editor.newest(), Instant.EPOCH);
        NodeReport report = traffic == null ? old : old.withTraffic(traffic);
        store.put(report.key(), report.value());
        return report;
    }

    static NodeTraffic traffic(Map<String, WriterRecord> writers, String... nameServers) {
        return new NodeTraffic(
                ServingState.SERVING, List.of(), List.of(nameServers), List.of(), 0, new TreeMap<>(writers));
    }

    void lose(NodeReport node) {
        var registry = new NodeRegistry(store, "observer", _ -> {});
        registry.update(NodeReport.all(store), Instant.EPOCH);
        store.delete(KeyRange.of(node.key()));
        registry.update(NodeReport.all(store), Instant.EPOCH);
    }

    /** Starts a name server, and returns its address. Without an answer, it responds with REFUSED. */
    String nameServer(@Nullable String answer) throws IOException {
        var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        sockets.add(socket);
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    respond(socket, answer);
                }
            } catch (IOException _) {
                // Closed.
            }
        });
        return "127.0.0.1:" + socket.getLocalPort();
    }

    private static void respond(DatagramSocket socket, @Nullable String answer) throws IOException {
        var packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        ByteBuffer message = ByteBuffer.wrap(packet.getData()).position(packet.getLength());
        message.putShort(2, (short) (answer == null ? 0x8005 : 0x8400));
        if (answer != null && message.getShort(packet.getLength() - 4) == 1) {
            message.putShort(6, (short) 1)
                    .putShort((short) 0xc00c)
                    .putInt(0x0001_0001)
                    .putInt(1);
            message.putShort((short) 4).put(InetAddress.ofLiteral(answer).getAddress());
        }
        packet.setLength(message.position());
        socket.send(packet);
    }

    @Override
    public void close() {
        sockets.forEach(DatagramSocket::close);
        store.close();
        member.close();
    }
}
