package io.headgate.server.dnssec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.AddressText;
import io.headgate.base.Json;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.dns.server.DnsClient;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.OutgoingQuery;
import io.headgate.node.dnssec.SignedZoneRow;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.telemetry.RowCells;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node in its own process that serves {@link #ZONE}. Its ports and data survive restarts. Confined to one thread. */
final class DnssecNode implements AutoCloseable {
    static final String ZONE = "example.test";
    static final String WWW = "www.example.test";

    private static final String TOKEN = "the-token-of-the-dnssec-tests";

    /** Leaves room for the expiry of leases, and for JVMs that start on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    final InetSocketAddress dns = FreePorts.nextAddress();
    private final int adminPort = FreePorts.next();
    private final Path directory;
    private @Nullable NodeProcess process;

    DnssecNode(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        Files.writeString(directory.resolve("token"), TOKEN);
    }

    /**
     * Returns the key {@code dns} of a configuration. All TTLs are two seconds.
     *
     * @param dnssec the value of that key; empty to omit it
     */
    static String dnsKey(InetSocketAddress bind, String dnssec) {
        return """
                dns:
                  bind: ["%s"]
                  rate-limit: off
                  zones:
                    example.test:
                      name-servers: [ns]
                      ttl: 2s
                      soa: { negative-ttl: 2s }
                      records: { ns: { A: 192.0.2.53 }, www: { A: 192.0.2.80 } }
                      %s
                """.formatted(AddressText.of(bind), dnssec.isEmpty() ? "" : "dnssec: " + dnssec);
    }

    /** Returns a value of {@code dnssec} that names all servers, so that the system's resolver is not queried. */
    static String settings(@Nullable InetSocketAddress parent, InetSocketAddress... nameServers) {
        return "{ parent: %s, name-servers: %s }".formatted(parent == null ? "none" : list(parent), list(nameServers));
    }

    private static String list(InetSocketAddress... addresses) {
        return Stream.of(addresses).map(AddressText::of).collect(Collectors.joining("\", \"", "[\"", "\"]"));
    }

    Path data() {
        return directory.resolve("data");
    }

    /** Writes the configuration or node file, and adds {@code admin} to it. A running node reloads it. */
    void configure(String yaml) throws IOException {
        String admin = "admin: { bind: \"127.0.0.1:%d\", tokens: { test: { role: admin, sha256: \"%s\" } } }\n"
                .formatted(adminPort, AdminConfig.Token.hash(TOKEN));
        Path next = Files.writeString(directory.resolve("next.yaml"), admin + yaml);
        Files.move(next, directory.resolve("headgate.yaml"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Starts the process, without waiting for it. */
    void launch() throws IOException {
        Files.deleteIfExists(directory.resolve("log"));
        String file = directory.resolve("headgate.yaml").toString();
        process = new NodeProcess(
                directory, Map.of(), List.of("run", file, "--workers", "1", "--warm-up", "off", "--data", "" + data()));
    }

    void start() throws Exception {
        launch();
        process().await("ready: ");
    }

    /** Starts the process, and returns its very first response to a query with DO. */
    DnsMessage startAndCatchFirstResponse() throws Exception {
        launch();
        var eager = new DnsClient(Duration.ofMillis(100), 1, null);
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                DnsMessage first = eager.query(dns, query(WWW));
                process().await("ready: ");
                return first;
            } catch (IOException e) {
                assertThat(deadlineNanos - System.nanoTime()).as("%s", e).isPositive();
                Thread.sleep(2);
            }
        }
    }

    NodeProcess process() {
        return Objects.requireNonNull(process, "not started");
    }

    static OutgoingQuery query(String name) {
        return OutgoingQuery.of(DnsName.parse(name), DnsRecordType.A.code()).withDnssec();
    }

    DnsMessage queryWww() throws IOException {
        return DnsClient.DEFAULT.query(dns, query(WWW));
    }

    static boolean isSigned(DnsMessage response) {
        return response.answers().stream().anyMatch(record -> record.type() == DnssecTypes.RRSIG);
    }

    /** Runs a {@code headgate} command against the admin API. */
    Run headgate(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--admin", "127.0.0.1:" + adminPort, "--token-file", "" + directory.resolve("token")));
        return RunningStore.headgate(all.toArray(String[]::new));
    }

    /** Runs a command that must succeed, and returns its output. */
    String ok(String... arguments) {
        Run run = headgate(arguments);
        assertThat(run.exitCode()).as("%s", run).isZero();
        return run.out();
    }

    String admin(String path) throws IOException {
        URLConnection connection =
                URI.create("http://127.0.0.1:" + adminPort + path).toURL().openConnection();
        connection.setRequestProperty("Authorization", "Bearer " + TOKEN);
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    /** Waits until the zone's row meets a condition, and returns it. */
    RowCells awaitZone(String description, Predicate<RowCells> condition) throws Exception {
        List<RowCells> matches = new ArrayList<>();
        await(description, () -> {
            Run run = headgate("dnssec", "status", ZONE, "-o", "json");
            if (run.exitCode() != 0) {
                return false;
            }
            var row = RowCells.of(SignedZoneRow.RELATION, Json.read(run.out().getBytes(UTF_8), Map[].class)[0]);
            return condition.test(row) && matches.add(row);
        });
        return matches.getFirst();
    }

    RowCells awaitState(String state) throws Exception {
        return awaitZone(state, row -> row.text("state").equals(state) && row.has("checked"));
    }

    /** Waits until a DS record other than these is offered, and returns its data. */
    String awaitDs(String... earlier) throws Exception {
        return awaitZone("a new DS record", row -> !List.of(earlier).containsAll(row.texts("ds")))
                .texts("ds")
                .getFirst();
    }

    void awaitWarning(String text) throws Exception {
        awaitZone(text, row -> row.texts("warnings").toString().contains(text));
    }

    /** Waits for a condition. The error shows the zone's status and the node's log. */
    void await(String description, Callable<Boolean> condition) throws Exception {
        Await.until(
                TIMEOUT,
                () -> description + " on " + this + "\n" + headgate("dnssec", "status", ZONE)
                        + process().said(),
                condition);
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }

    /** Kills the process. The node can be started again. */
    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
