package io.headgate.server.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.headgate.base.PrivateFiles;
import io.headgate.server.testing.BackupDirectory;
import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Loses every machine, and rebuilds from a scheduled backup. A subscriber and a real secondary outlive the loss. */
@Tag("system-store")
@EnabledOnOs(OS.LINUX)
final class RebuildTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<String> ORDERS = List.of("order-1", "order-2", "order-3", "order-4", "order-5");
    private static final String BACKED_UP = "192.0.2.25";
    private static final String LATER = "192.0.2.26";

    private final Path directory;
    private final Path machine;
    private final Path backups;
    private final int[] ports = {FreePorts.next(), FreePorts.next(), FreePorts.next()};
    private final int web = FreePorts.next();
    private final InetSocketAddress primaryAddress = FreePorts.nextAddress();
    private final InetSocketAddress secondaryAddress = FreePorts.nextAddress();
    private final HttpServer subscriber;
    private final SecondaryServer secondary;
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private volatile boolean isSubscriberUp;

    RebuildTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        machine = Files.createDirectory(directory.resolve("machine"));
        backups = Files.createDirectory(directory.resolve("backups"));
        secondary = new SecondaryServer(
                SecondaryServer.Software.KNOT, secondaryAddress.getPort(), List.of(primaryAddress), directory);
        subscriber = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        subscriber.createContext("/", request -> {
            try (request) {
                String body = new String(request.getRequestBody().readAllBytes(), UTF_8);
                boolean accepts = isSubscriberUp;
                if (accepts) {
                    delivered.add(body);
                }
                request.sendResponseHeaders(accepts ? 204 : 503, -1);
            }
        });
        subscriber.start();
    }

    @AfterEach
    void stop() {
        nodes.forEach(NodeProcess::close);
        secondary.close();
        subscriber.stop(0);
    }

    @Test
    void withClusterInit() throws Exception {
        String init = "cluster init --address 127.0.0.1 --name m1 --ports %d,%d,%d --file %s --data %s"
                .formatted(ports[0], ports[1], ports[2], nodeFile(), data());
        succeed(init);
        completeNodeFile();
        Path backup = loseEverything("");

        succeed(init + " --restore " + backup + " --sealing-keys "
                + directory.resolve("lost/data/cluster/sealing.keys"));
        completeNodeFile();

        awaitRecovery();
    }

    @Test
    @Tag("exhaustive")
    void withStoreRestore() throws Exception {
        String file = """
            node: { name: m1 }
            member:
              client: "http://127.0.0.1:%d"
              peer: "http://127.0.0.1:%d"
            store: {}
            """.formatted(ports[0], ports[1]);
        Files.writeString(nodeFile(), file);
        completeNodeFile();
        Path backup = loseEverything(" --endpoints 127.0.0.1:" + ports[0]);

        Files.writeString(nodeFile(), file);
        completeNodeFile();
        succeed("store restore " + backup + " --node " + nodeFile() + " --data " + data());

        awaitRecovery();
    }

    private Path nodeFile() {
        return machine.resolve("headgate.yaml");
    }

    private Path data() {
        return machine.resolve("data");
    }

    private void completeNodeFile() throws IOException {
        Path shared = Files.createDirectories(machine.resolve("shared"));
        PrivateFiles.replace(shared.resolve("tsig.secret"), SecondaryServer.SECRET.getBytes(UTF_8));
        Files.writeString(
                nodeFile(),
                Files.readString(nodeFile())
                                .replace(
                                        "member:\n",
                                        "member:\n  backups: { interval: 10s, directory: " + backups + " }\n")
                        + "dns: { bind: ['127.0.0.1:" + primaryAddress.getPort() + "'] }\n");
    }

    /** Returns a backup with the undelivered orders. The secondary has received a change that it lacks. */
    private Path loseEverything(String store) throws Exception {
        NodeProcess lost = start();
        apply(BACKED_UP, store);
        for (String order : ORDERS) {
            Await.until(LIMIT, lost::said, () -> publish(order).startsWith("HTTP/1.1 202"));
        }
        Path backup = Files.copy(
                new BackupDirectory(backups).awaitBackupWith(ORDERS.getLast()), directory.resolve("kept.backup"));
        apply(LATER, store);
        lost.close();
        Files.move(machine, directory.resolve("lost"));
        Files.createDirectory(machine);
        return backup;
    }

    private void awaitRecovery() throws Exception {
        isSubscriberUp = true;
        NodeProcess rebuilt = start();
        Await.until(LIMIT, () -> delivered + " after " + rebuilt.said(), () -> delivered.containsAll(ORDERS));
        awaitAtSecondary(BACKED_UP);
    }

    private void apply(String address, String store) throws Exception {
        Path file = Files.writeString(machine.resolve("shop.yaml"), """
            listeners: { web: { bind: "127.0.0.1:%d" } }
            hosts: { "*": { routes: [{ publish: orders }] } }
            pools: { billing: { endpoints: ["127.0.0.1:%d"] } }
            topics: { orders: {} }
            subscriptions:
              billing: { topic: orders, pool: billing, pace: { period: 1s, probe-interval: 1s } }
            dns:
              bind: ["127.0.0.1:%d"]
              zones:
                example.com:
                  name-servers: [ns.example.net]
                  records: { mail: { A: %s } }
                  transfers:
                    others: { tsig: { name: transfer, secret-file: shared/tsig.secret }, notify: ["127.0.0.1:%d"] }
            """.formatted(
                web, subscriber.getAddress().getPort(), primaryAddress.getPort(), address, secondaryAddress.getPort()));
        succeed("apply " + file + " --emergency --wait 0s" + store);
        awaitAtSecondary(address);
    }

    private void awaitAtSecondary(String address) throws Exception {
        Await.until(
                LIMIT,
                () -> address + " at the secondary\n" + nodes.getLast().said() + secondary.log(),
                () -> ZoneQueries.addresses(secondaryAddress, "mail").equals(List.of(address)));
    }

    private NodeProcess launch(String line) throws IOException {
        return new NodeProcess(
                Files.createTempDirectory(directory, "process"),
                Map.of("HEADGATE_CONTEXTS", machine.resolve("contexts.yaml").toString()),
                List.of(line.split(" ", -1)));
    }

    private void succeed(String line) throws Exception {
        try (NodeProcess command = launch(line)) {
            assertThat(command.awaitExit()).as(command.said()).isZero();
        }
    }

    private NodeProcess start() throws Exception {
        NodeProcess node = launch("run " + nodeFile() + " --workers 1 --data " + data());
        nodes.add(node);
        Await.until(LIMIT, node::said, () -> {
            try (var _ = new Socket(InetAddress.getLoopbackAddress(), ports[0])) {
                return true;
            } catch (ConnectException _) {
                return false;
            }
        });
        return node;
    }

    private String publish(String body) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), web)) {
            socket.setSoTimeout(30_000);
            String head = "POST / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: " + body.length();
            socket.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
