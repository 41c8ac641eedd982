package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import com.sun.net.httpserver.HttpServer;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRenewal;
import io.headgate.pki.PemFile;
import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a cluster whose certificates last one minute through renewals, a rotation, a replacement and outages. At most
 * five processes run: three voters, a plain node and a fencing agent without a database.
 */
@Tag("system-store")
@Tag("exhaustive")
final class ClusterLifecycleTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long REQUEST_INTERVAL_MILLIS = 100;

    @TempDir
    private Path directory = Path.of("");

    private final Map<String, NodeProcess> processes = new LinkedHashMap<>();
    private final Map<String, String> places = new HashMap<>();
    private final Map<String, Integer> httpPorts = new ConcurrentHashMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpServer echo;
    private final ScheduledExecutorService load = Executors.newScheduledThreadPool(5);
    private final Map<String, Integer> successes = new ConcurrentHashMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    /** Written by the test's thread, and read by the load's. */
    private volatile String phase = "renewals";

    /** Written by the test's thread, and read by the load's. */
    private volatile Founder founder = Founder.SERVING;

    /**
     * The clients that call the founder, and have not lost a request to its removal yet. A write that is in flight on a
     * member when that is removed or killed has an unknown outcome, and its client must repeat it.
     */
    private final Set<String> mayLoseARequest = new CopyOnWriteArraySet<>(Set.of("n1 publishes", "store put"));

    private enum Founder {
        SERVING,
        LEAVING,
        GONE
    }

    ClusterLifecycleTest() throws IOException {
        echo = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            try (exchange) {
                byte[] body = exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        echo.start();
    }

    @AfterEach
    void stop() {
        load.shutdownNow();
        http.shutdownNow();
        processes.values().forEach(NodeProcess::close);
        echo.stop(0);
    }

    @Test
    @Timeout(900)
    void noRequestFailsWhileCredentialsChangeAndMachinesRecoverFromExpiry() throws Exception {
        createCluster();
        startLoad();
        awaitRenewals(3, "m1", "m2", "w1", "n1", "guard");
        phase = "rotation";
        rotateCa();
        phase = "replacement";
        replaceFounder();
        awaitRenewals(1, "m2", "m3", "w1", "n1", "guard");
        load.shutdown();
        assertThat(load.awaitTermination(1, TimeUnit.MINUTES)).isTrue();

        assertSoftly(softly -> {
            softly.assertThat(failures).as("besides %s", successes).isEmpty();
            softly.assertThat(successes).as("five clients in three phases").hasSize(15);
            softly.assertThatCode(this::recoverFromExpiry).doesNotThrowAnyException();
        });
    }

    private void createCluster() throws Exception {
        runToEnd("operator", "cluster init --address 127.0.0.1 --certificate-lifetime 1m" + place("m1"));
        start("m1");
        await("m1", () -> operate("cluster list").exitCode() == 0);
        // The node and the agent start with the founder as their only member, which is later replaced.
        add("node", "n1");
        runToEnd("guard", joinCommand("guard") + " --name guard");
        Path plan = Files.writeString(
                directory.resolve("plan.yaml"), """
            from: east
            to: west
            stores:
              orders:
                postgres:
                  guard: 10s
                  login: { user: postgres }
                  servers:
                    east: { host: 127.0.0.1, port: %2$d, data: %1$s/east }
                    west: { host: 127.0.0.1, port: %3$d, data: %1$s/west }
            steps: { fence: { fence: orders }, promote: { promote: orders } }
            """.formatted(directory, FreePorts.next(), FreePorts.next()));
        launch("guard", "drill guard " + plan + " orders west");
        apply("first");
        await("n1 to serve", () -> request("n1", "/").body().equals("first"));
        awaitGuard();
        add("member", "m2");
        add("witness", "w1");
        awaitVoters("m1", "m2", "w1");
        for (String node : List.of("m2", "n1")) {
            await(node + " to publish", () -> request(node, "/events").statusCode() == 202);
        }
    }

    private void startLoad() {
        for (String node : List.of("m2", "n1")) {
            repeat(
                    node + " proxies",
                    () -> assertThat(request(node, "/proxied").body()).isEqualTo("paid"));
            // This request needs the node's own connection to the store.
            repeat(node + " publishes", () -> {
                HttpResponse<String> response = request(node, "/events");
                assertThat(response.statusCode()).as(response.body()).isEqualTo(202);
            });
        }
        // Each command makes a new connection, with the operator's current certificate.
        repeat("store put", () -> succeed(operate("store put /load 1")));
    }

    private void repeat(String client, ThrowingCallable request) {
        Runnable counted = () -> {
            Founder before = founder;
            Throwable failure = catchThrowable(request);
            boolean overlapsRemoval = before != Founder.GONE && founder != Founder.SERVING;
            if (failure != null && overlapsRemoval && mayLoseARequest.remove(client)) {
                failure = catchThrowable(request);
            }
            if (failure == null) {
                successes.merge(phase + ": " + client, 1, Integer::sum);
            } else {
                failures.add(Instant.now() + " " + phase + ": " + client + ": " + failure);
            }
        };
        load.scheduleWithFixedDelay(counted, 0, REQUEST_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void rotateCa() throws Exception {
        X509Certificate old = trusted("n1").getFirst();
        assertThat(succeed(operate("cluster rotate-ca"))).contains("only CA").doesNotContain("must rejoin");
        for (String machine : List.of("m1", "m2", "w1", "n1", "guard")) {
            await(machine + " to drop the old CA", () -> !trusted(machine).contains(old));
        }
    }

    /** The founder is normally also the leader, and the first member that each client tries. */
    private void replaceFounder() throws Exception {
        founder = Founder.LEAVING;
        succeed(operate("cluster remove m1"));
        process("m1").close();
        founder = Founder.GONE;
        add("member", "m3");
        awaitVoters("m2", "m3", "w1");
        await("m3 to serve", () -> request("m3", "/").body().equals("first"));
        awaitGuard();
    }

    private void recoverFromExpiry() throws Exception {
        List<String> stopped = List.of("m3", "w1", "n1");
        stopped.forEach(machine -> process(machine).close());
        // Only m2 runs, so there is no quorum.
        awaitRenewals(2, "m2", "guard", "operator");
        for (String machine : stopped) {
            await(machine + " to expire", () -> hasExpired(machine));
        }

        start("m3");
        start("n1");
        await("m3 to renew itself", () -> !hasExpired("m3"));
        // Without the witness, a quorum needs m3.
        await("a quorum", () -> operate("store put /load 2").exitCode() == 0);
        awaitGuard();
        String advice = "To rejoin, run headgate cluster token create --role node";
        await(advice, () -> process("n1").said().contains(advice));
        await("n1 to serve its local copy", () -> request("n1", "/").body().equals("first"));

        succeed(run(joinCommand("node") + place("n1")));
        apply("second");
        await("n1 to follow the store again", () -> request("n1", "/").body().equals("second"));
        awaitRenewals(1, "n1");
    }

    private void awaitRenewals(int count, String... machines) throws Exception {
        Map<String, Set<X509Certificate>> seen = new HashMap<>();
        await(count + " renewals of " + List.of(machines), () -> {
            for (String machine : machines) {
                seen.computeIfAbsent(machine, _ -> new HashSet<>()).add(certificate(machine));
            }
            return seen.values().stream().allMatch(certificates -> certificates.size() > count);
        });
    }

    private void awaitVoters(String... names) throws Exception {
        await("the voters " + List.of(names), () -> {
            List<String> voters = operate("store member list")
                    .out()
                    .lines()
                    .filter(line -> line.contains("voter"))
                    .toList();
            return voters.size() == names.length && Stream.of(names).allMatch(voters.toString()::contains);
        });
    }

    /** The agent writes this key again if it is missing, for which the store must accept its certificate. */
    private void awaitGuard() throws Exception {
        String key = "/headgate/datastore/orders/agent/west";
        succeed(operate("store del " + key));
        await("the agent", () -> operate("store get " + key).out().contains("running"));
    }

    /** Polls a condition that may fail meanwhile, and runs the operator's renewal as any command would. */
    private void await(String description, Callable<Boolean> condition) throws Exception {
        Await.until(TIMEOUT, () -> description + logs(), () -> {
            MachineRenewal.renewIfDue(credentials("operator"));
            try {
                return condition.call();
            } catch (IOException _) {
                return false;
            }
        });
    }

    private String logs() {
        return processes.entrySet().stream()
                .map(entry -> "\n== " + entry.getKey() + "\n" + entry.getValue().said())
                .collect(Collectors.joining());
    }

    private void apply(String body) throws IOException {
        Path file = Files.writeString(directory.resolve("shared.yaml"), """
            sites: { east: { addresses: [127.0.0.1] } }
            listeners: { web: { bind: "127.0.0.1:%d" } }
            pools: { echo: { endpoints: { east: ["127.0.0.1:%d"] } } }
            topics: { orders: {} }
            hosts:
              "*":
                routes:
                  - { match: { path: /events }, publish: orders, access: { allow: [127.0.0.1/32] } }
                  - { match: { path: /proxied }, pool: echo }
                  - { respond: { body: %s } }
            """.formatted(
                        FreePorts.next(), echo.getAddress().getPort(), body));
        succeed(operate("apply " + file + " --emergency --wait 0"));
    }

    private HttpResponse<String> request(String node, String path) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPorts.get(node) + path))
                        .POST(HttpRequest.BodyPublishers.ofString("paid"))
                        .timeout(Await.LIMIT)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private String place(String name) throws IOException {
        Path own = Files.createDirectories(directory.resolve(name));
        return places.computeIfAbsent(
                name,
                _ -> " --name %s --site east --file %s/node.yaml --data %s/data --ports %d,%d,%d"
                        .formatted(name, own, own, FreePorts.next(), FreePorts.next(), FreePorts.next()));
    }

    private String joinCommand(String role) throws IOException {
        return succeed(operate("cluster token create --role " + role))
                .strip()
                .replaceAll("^headgate | --site SITE", "");
    }

    private void add(String role, String name) throws IOException {
        succeed(run(joinCommand(role) + place(name)));
        start(name);
    }

    private void start(String name) throws IOException {
        Path file = directory.resolve(name + "/node.yaml");
        if (!httpPorts.containsKey(name)) {
            // The nodes share a machine, so each needs its own port.
            httpPorts.put(name, FreePorts.next());
            String listener = "listeners: { web: { bind: \"127.0.0.1:" + httpPorts.get(name) + "\" } }\n";
            Files.writeString(file, listener, StandardOpenOption.APPEND);
        }
        launch(name, "run " + file + " --workers 1 --warm-up off --data " + file.resolveSibling("data"));
    }

    /** Starts a command in its own process, with the contexts of the named machine. */
    private void launch(String name, String line) throws IOException {
        Path own = Files.createDirectories(directory.resolve(name));
        Map<String, String> environment =
                Map.of("HEADGATE_CONTEXTS", own.resolve("contexts.yaml").toString());
        processes.put(name, new NodeProcess(own, environment, List.of(line.split(" ", -1))));
    }

    private void runToEnd(String name, String line) throws IOException {
        launch(name, line);
        process(name).now().onExit().join();
        assertThat(credentials(name).isInstalled()).as(process(name).said()).isTrue();
    }

    private NodeProcess process(String name) {
        return Objects.requireNonNull(processes.get(name));
    }

    private MachineCredentials credentials(String name) {
        boolean isClient = name.equals("operator") || name.equals("guard");
        return new MachineCredentials(directory.resolve(name + (isClient ? "/credentials/cluster" : "/data/cluster")));
    }

    private X509Certificate certificate(String name) throws IOException {
        return PemFile.read(credentials(name).certificate()).certificates().getFirst();
    }

    private boolean hasExpired(String name) throws IOException {
        return certificate(name).getNotAfter().toInstant().isBefore(Instant.now());
    }

    private List<X509Certificate> trusted(String name) throws IOException {
        return PemFile.read(credentials(name).authorities()).certificates();
    }

    /** Runs a command as the operator's context would: with the members that the last renewal reported. */
    private Run operate(String line) throws IOException {
        MachineCredentials own = credentials("operator");
        return run("%s --endpoints %s --cacert %s --cert %s --key %s"
                .formatted(line, String.join(",", own.members()), own.authorities(), own.certificate(), own.key()));
    }

    private static Run run(String line) {
        return RunningStore.headgate(line.split(" ", -1));
    }

    private static String succeed(Run run) {
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }
}
