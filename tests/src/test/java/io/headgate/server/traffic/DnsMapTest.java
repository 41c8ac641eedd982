package io.headgate.server.traffic;

import static io.headgate.property.Generators.composite;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.maps;
import static io.headgate.property.Generators.sampledFrom;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.base.Json;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.cli.dns.DnsMapChange;
import io.headgate.cli.dns.DnsMapSolution;
import io.headgate.configuration.read.DnsMapFile;
import io.headgate.dns.steering.AllSitesDownPolicy;
import io.headgate.dns.steering.SiteChoice;
import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.node.dns.RoundTripRecorder;
import io.headgate.property.Generator;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.stats.RoundTripObserver;
import io.headgate.server.Main;
import io.headgate.server.testing.QuickJava;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.PackedClassPath;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system-dns")
class DnsMapTest {
    private static final List<String> SITES = List.of("east", "north", "west");

    /** Few bits are set, so that networks nest. */
    private static final Generator<IpPrefix> NETWORKS = composite(tc -> {
        int address = tc.draw(integers(0, 7)) << 29 | tc.draw(integers(0, 1)) << 15;
        return IpPrefix.around(new IpAddress.V4(address), tc.draw(sampledFrom(0, 1, 2, 3, 16, 17, 32)));
    });

    private static final Generator<Map<IpPrefix, List<String>>> MAPS =
            maps(NETWORKS, lists(sampledFrom(SITES)).minSize(1).maxSize(2)).maxSize(5);

    private static SteeredHost host(Map<IpPrefix, List<String>> networks) {
        return new SteeredHost(
                DnsName.parse("shop.example.com."),
                20,
                new SteeringPolicy.Nearest(SiteMap.of(networks, List.of()), SITES),
                AllSitesDownPolicy.USE_ALL,
                Map.of(
                        "east", List.of(new IpAddress.V4(1)),
                        "north", List.of(new IpAddress.V4(2)),
                        "west", List.of(new IpAddress.V4(3))));
    }

    @HegelTest(testCases = 500)
    void aClientMovesExactlyIfItIsAnsweredAnotherSite(TestCase tc) {
        SteeredHost now = host(tc.draw(MAPS, "now"));
        SteeredHost then = host(tc.draw(MAPS, "then"));
        var drained = new SiteStates(
                Set.of(), Map.of(tc.draw(sampledFrom(SITES), "drained"), SiteStates.ALL_CLIENTS), Map.of());
        DnsMapChange change = DnsMapChange.of(now, SiteStates.ALL_UP, then, drained, SITES, List.of());

        IpAddress client = tc.draw(NETWORKS, "client").address();
        Set<String> before =
                SiteChoice.of(now, SiteStates.ALL_UP, client).shares().keySet();
        Set<String> after = SiteChoice.of(then, drained, client).shares().keySet();
        List<DnsMapChange.Move> its = change.moves().stream()
                .filter(move -> {
                    IpPrefix network = IpPrefix.parse(move.network());
                    return network.address() instanceof IpAddress.V4
                            && IpPrefix.around(client, network.length()).equals(network);
                })
                .toList();
        assertThat(its).hasSize(before.equals(after) ? 0 : 1);
        for (DnsMapChange.Move move : its) {
            assertThat(before).containsExactly(move.from());
            assertThat(after).containsExactly(move.to());
        }
    }

    @HegelTest(testCases = 300)
    void aMapIsReadAsItWasWritten(TestCase tc) {
        Map<IpPrefix, List<String>> map = tc.draw(MAPS, "map");
        Map<IpPrefix, String> reasons = Map.of(tc.draw(NETWORKS, "explained"), "north is nearer by 3 ms but at 81%");
        assertThat(DnsMapFile.parse(DnsMapFile.format(map, reasons), SITES)).isEqualTo(map);
    }

    private static String run(int expected, String... arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        int exitCode = Main.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        assertThat(exitCode).as(err.toString()).isEqualTo(expected);
        return out + err.toString();
    }

    /** Two sites with a report each: 20 clients are at the wrong one. */
    private static Path front(Path folder) throws IOException {
        Path front = folder.resolve("front.yaml");
        Files.writeString(front, """
                sites:
                  east: { addresses: ["192.0.2.1"], capacity: 100 }
                  west: { addresses: ["192.0.2.2"], capacity: 100 }
                dns:
                  bind: ["127.0.0.1:5300"]
                  maps: { world: { file: world.map } }
                  zones: { example.com: { name-servers: [ns.example.net] } }
                listeners: { web: { bind: "127.0.0.1:8080" } }
                hosts: { shop.example.com: { dns: { policy: nearest }, routes: [{ pool: shop }] } }
                pools: { shop: { endpoints: ["127.0.0.1:9000"] } }
                """);
        Files.writeString(folder.resolve("world.map"), "10.0.0.0/24 west\n10.0.1.0/24 east\n");
        long now = System.currentTimeMillis() / 1_000;
        Files.writeString(
                folder.resolve("e1.txt"),
                "headgate-round-trips 1 e1 east " + now + "\n10.0.0.0/24 50 12000 8000\n10.0.1.0/24 50 5000 8000\n");
        Files.writeString(
                folder.resolve("w1.txt"),
                "headgate-round-trips 1 w1 west " + now + "\n10.0.0.0/24 50 80000 8000\n10.0.1.0/24 50 90000 8000\n");
        return front;
    }

    @Test
    void aMapIsMadeShownAndWritten(@TempDir Path folder) throws IOException {
        String front = front(folder).toString();
        String before = Files.readString(folder.resolve("world.map"));
        String east = folder.resolve("e1.txt").toString();
        String west = folder.resolve("w1.txt").toString();

        assertThat(run(0, "dns", "solve", front, "world", "--measured", east, west))
                .containsPattern("^2 networks, 3[67][.][0-9] connections/s, mean round trip 8.5 ms; ")
                .contains("; 50.0% of the demand moves now, 0.0% later")
                .containsPattern("10.0.0.0/24 +west +east +50.0 +12.0 +nearest, 12 ms")
                .contains("dry run. Use --write to save the map to " + folder.resolve("world.map"));
        assertThat(folder.resolve("world.map")).hasContent(before);
        assertThat(Json.read(
                                run(0, "dns", "solve", front, "world", "-o", "json", "--measured", east, west)
                                        .getBytes(UTF_8),
                                DnsMapSolution.class)
                        .changes())
                .containsExactly(
                        new DnsMapSolution.Change("10.0.0.0/24", "west", "east", 50.0, 12.0, "nearest, 12 ms"));

        run(0, "dns", "solve", front, "world", "--down", "west", "--write", "--measured", east, west);
        assertThat(folder.resolve("world.map"))
                .hasContent("10.0.0.0/24 east # nearest, 12 ms\n10.0.1.0/24 east # nearest, 5.0 ms\n");
        assertThat(run(0, "dns", "map", "-f", front)).contains("10.0.0.0/23");
    }

    @Test
    void measuredMapsAndCapacitiesInRequestsAreNotSolvedFromReports(@TempDir Path folder) throws IOException {
        Path front = front(folder);
        String text = Files.readString(front);
        Files.writeString(front, text.replace("capacity: 100", "capacity: { requests: 100 }"));
        assertThat(run(2, "dns", "solve", front.toString(), "world")).contains("sites.east.capacity is in requests");
        Files.writeString(front, text.replace("file: world.map", "measured: {}"));
        assertThat(run(2, "dns", "solve", front.toString(), "world")).contains("world is a measured map");
        assertThat(run(0, "dns", "diff", front.toString(), front.toString()))
                .contains("only its fallback and its pins");
    }

    @Test
    void aDifferenceHasDemandAndRoundTripsWhereTheyAreKnown(@TempDir Path folder) throws IOException {
        Path now = front(folder);
        Path then = folder.resolve("then.yaml");
        Files.writeString(folder.resolve("next.map"), "10.0.0.0/23 east\n");
        Files.writeString(then, Files.readString(now).replace("world.map", "next.map"));

        assertThat(run(0, "dns", "diff", now.toString(), then.toString()))
                .startsWith("shop.example.com: 1 network moves\n")
                .containsPattern("10.0.0.0/24 +west +east +- +- +-");
        assertThat(run(
                        0,
                        "dns",
                        "diff",
                        now.toString(),
                        then.toString(),
                        "--measured",
                        folder.resolve("e1.txt").toString(),
                        folder.resolve("w1.txt").toString()))
                .contains("1 network moves, 50.0% of the demand; mean round trip 42.5 ms before, 8.5 ms after")
                .containsPattern("10.0.0.0/24 +west +east +50.0 +80.0 +12.0");
        assertThat(run(0, "dns", "diff", now.toString(), now.toString()))
                .isEqualTo("shop.example.com: no networks move\n");
    }

    @Test
    void whatIsMissingForAMapIsNamed(@TempDir Path folder) throws IOException {
        Path front = front(folder);
        assertThat(run(2, "run", front.toString(), "--round-trips", "e1.txt"))
                .contains("--round-trips requires --site");
        assertThat(run(1, "dns", "solve", front.toString(), "world"))
                .isEqualTo("no client measurements found. Pass --measured with reports from the last 15"
                        + " minutes for east, west.\n");
        Path few = Files.writeString(
                folder.resolve("few.txt"),
                "headgate-round-trips 1 east-1 east " + Instant.now().getEpochSecond()
                        + "\n10.1.0.0/16 4.00 9000 63.9\n10.1.0.0/24 4.00 9000 63.9\n");
        assertThat(run(1, "dns", "solve", front.toString(), "world", "--measured", few.toString()))
                .isEqualTo("too few connections were measured. A network needs at least 8 samples, and nodes"
                        + " sample only some connections.\n");
        assertThat(run(2, "dns", "solve", front.toString(), "word"))
                .contains("dns.maps.word.file is not set. Set it to the file");
        assertThat(run(2, "dns", "solve", front.toString(), "world", "--down", "north"))
                .contains("--down: north (expected: one of east, west)");
        Files.writeString(front, Files.readString(front).replace(", capacity: 100", ""));
        assertThat(run(2, "dns", "solve", front.toString(), "world"))
                .contains("sites.east.capacity is not set. Set it to the site's capacity");
        Files.writeString(folder.resolve("e1.txt"), "hello");
        assertThat(run(
                        1,
                        "dns",
                        "diff",
                        front.toString(),
                        front.toString(),
                        "--measured",
                        folder.resolve("e1.txt").toString()))
                .contains(folder.resolve("e1.txt") + ", line 1: ");
    }

    @Test
    void whatANodeHasMeasuredOutlivesIt(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("east-1.txt");
        for (int life = 1; life <= 2; life++) {
            try (var roundTrips = new RoundTripRecorder(file, "east", new TaskSupervisor())) {
                for (int i = 0; i < 10; i++) {
                    roundTrips.onSample(InetAddress.getByName("192.0.2." + i), 20_000);
                }
            }
            assertThat(Files.readString(file))
                    .startsWith("headgate-round-trips 1 east-1 east ")
                    .contains(String.format(Locale.ROOT, "192.0.2.0/24 %.1f 20000 ", 10.0 * life));
        }
    }

    @Test
    void aNodeSaysWhereItsClientsAreWhenItEnds(@TempDir Path folder) throws Exception {
        assumeTrue(IoTransport.EPOLL.unavailability().isEmpty(), "only epoll tells");
        int port = FreePorts.next();
        Path front = Files.writeString(folder.resolve("front.yaml"), """
                sites: { east: {}, west: {} }
                listeners: { web: { bind: "127.0.0.1:%d" } }
                hosts: { "*": { routes: [{ respond: { status: 200, body: here } }] } }
                """.formatted(port));
        Path log = folder.resolve("log");
        Path report = folder.resolve("west-1.txt");
        var command = new ProcessBuilder(QuickJava.headgate(
                        "run", front.toString(), "--site", "west", "--round-trips", report.toString()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        command.environment().put("CLASSPATH", PackedClassPath.get());
        Process node = command.start();
        try {
            Await.until(() -> "ready: in " + said(log), () -> said(log).contains("ready:"));
            // Handshakes are sampled at random. The probability of no sample is below 1e-13.
            for (int i = 0; i < 30 * RoundTripObserver.SAMPLED; i++) {
                try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
                    assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                            .endsWith("here");
                }
            }
            node.destroy();
            assertThat(node.waitFor(60, TimeUnit.SECONDS)).as(said(log)).isTrue();
        } finally {
            node.destroyForcibly();
        }
        assertThat(Files.readString(report))
                .startsWith("headgate-round-trips 1 west-1 west ")
                .containsPattern("\n127.0.0.0/24 [1-9][0-9.]* ");
    }

    private static String said(Path log) {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
