package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.model.AdminConfig.Token;
import io.headgate.etcd.EtcdLogin;
import io.headgate.failover.FailoverLedger;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import io.headgate.server.testing.Etcdctl;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.server.testing.ServedEtcd;
import io.headgate.server.testing.ServedStore;
import io.headgate.server.testing.ServedStore.Place;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.Store;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs nodes and commands with logins, following the recipe in docs/reference/store-login.md. */
@Tag("system-store")
@Tag("exhaustive")
class StoreLoginTest {
    @TempDir
    Path directory;

    /** Closed in reverse order. */
    private final List<AutoCloseable> running = new ArrayList<>();

    private String endpoints = "";

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : running.reversed()) {
            each.close();
        }
    }

    @Test
    void aFleetOnHeadgatesStoreLosesNoLeaseOrUpdate() throws Exception {
        List<Place> places = Place.free(3, "http");
        endpoints = places.stream().map(Place::endpoint).collect(Collectors.joining(","));
        List<ServedStore> members =
                places.stream().map(place -> member(place, places)).toList();
        for (ServedStore member : members) {
            member.ready();
        }
        Await.until(
                () -> "a leader",
                () -> RunningStore.headgate("store", "status", "--endpoints", endpoints)
                                .exitCode()
                        == 0);

        fleetLosesNoLeaseOrUpdate(() -> {
            members.getFirst().close();
            member(places.getFirst(), places).ready();
        });
    }

    @Test
    void aFleetOnEtcdLosesNoLeaseOrUpdate() throws Exception {
        ServedEtcd etcd = keep(ServedEtcd.in(directory));
        endpoints = etcd.endpoint();

        // This etcd has a single member, so a restart would be an outage.
        fleetLosesNoLeaseOrUpdate(() -> {});
    }

    @Test
    void eachProfileAllowsItsCommandsOnHeadgatesStore() throws Exception {
        endpoints = keep(RunningStore.in(directory.resolve("store"))).endpoint;
        eachProfileAllowsItsCommands();

        ok("read-only", "store status");
        ok("root", "store backup " + directory.resolve("backup"));
    }

    @Test
    void eachProfileAllowsItsCommandsOnEtcd() throws Exception {
        endpoints = keep(ServedEtcd.in(directory)).endpoint();
        eachProfileAllowsItsCommands();

        assertThat(run("read-only", "store status").err()).contains("in etcd, the root role");
    }

    @Test
    void aNodeKeepsServingAndReportsEachKindOfDenialOnce() throws Exception {
        endpoints = keep(RunningStore.in(directory.resolve("store"))).endpoint;
        createUsers("node", "apply");
        etcdctl("user", "add", "edge:edge");
        ok("root", "store grant reader read-only");
        etcdctl("role", "grant-permission", "reader", "readwrite", "/headgate/secret/", "--prefix");
        etcdctl("user", "grant-role", "edge", "reader");
        ok("apply", "apply " + configuration("first"));
        Files.writeString(passwordFile("edge"), "edge");
        int adminPort = FreePorts.next();
        LiveCommand node = node("east", "edge", adminPort);
        node.await("ready:");

        etcdctl("auth", "enable");
        node.await("is unavailable: permission denied: user edge needs ");
        assertThat(RunningStore.headgate("status", "--admin", "127.0.0.1:" + adminPort)
                        .out())
                .contains("permission denied: user edge needs ");
        // The node reconnects to get each of these, and is denied again.
        for (String body : List.of("second", "third")) {
            ok("apply", "apply --wait 0 " + configuration(body));
            node.await("revision " + (body.equals("second") ? 2 : 3));
        }
        assertThat(node.said()).containsOnlyOnce("is unavailable").containsOnlyOnce("is reachable");

        asRoot("user", "grant-role", "edge", "node");
        Await.until(
                () -> "a second connection in " + node.said(), () -> node.said().split("is reachable", -1).length == 3);
    }

    @Test
    void onlyAUserThatMayApplyMakesNodesProbeAnAddress() throws Exception {
        endpoints = keep(RunningStore.in(directory.resolve("store"))).endpoint;
        createUsers("node", "apply", "read-only");
        etcdctl("auth", "enable");
        ok("apply", "apply " + configuration("first"));
        node("east", "node", FreePorts.next()).await("ready:");
        ok("read-only", "wait");
        var backend = keep(ServerSocketChannel.open());
        backend.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).configureBlocking(false);
        Path change = Files.writeString(
                directory.resolve("pool.yaml"),
                "pools: { app: { endpoints: ['127.0.0.1:" + backend.socket().getLocalPort() + "'] } }");

        assertThat(run("read-only", "diff " + change).err()).contains("only a user that may apply changes");
        assertThat(backend.accept()).isNull();

        Await.until("a probe", () -> {
            run("apply", "diff " + change);
            try (var probe = backend.accept()) {
                return probe != null;
            }
        });
    }

    @Test
    void aMemberJoinsWithALogin() throws Exception {
        List<Place> places = Place.free(2, "http");
        Place added = places.getLast();
        endpoints =
                member(places.getFirst(), places.subList(0, 1)).ready().place().endpoint();
        createUsers("read-only");
        etcdctl("auth", "enable");
        ok("root", "store member add " + added.peerUrl());
        String join = "--data " + directory.resolve("added") + " --join http://" + endpoints;

        ServedStore anonymous = ServedStore.start(added, join.split(" "));
        assertThat(anonymous.ended()).isOne();
        assertThat(anonymous.said()).contains("the store requires a login");
        keep(ServedStore.start(added, (join + login("read-only")).split(" "))).ready();
    }

    @Test
    void sqlOnAMemberHasThePermissionsOfTheNodesUser() throws Exception {
        Place place = Place.free(1, "http").getFirst();
        endpoints = place.endpoint();
        String sql = "127.0.0.1:" + FreePorts.next();
        Files.writeString(passwordFile("node"), "node");
        Path file = Files.writeString(directory.resolve("node.yaml"), """
            node: { name: east, site: east }
            member: { client: "%s", peer: "%s" }
            store: { user: node, password-file: node.password }
            sql: { bind: "%s" }
            admin: { bind: "127.0.0.1:%d", tokens: { ada: { role: admin, sha256: %s } } }
            listeners: { web: { bind: "127.0.0.1:%d" } }
            """.formatted(
                place.clientUrl(), place.peerUrl(), sql, FreePorts.next(), Token.hash("ada-secret"), FreePorts.next()));
        LiveCommand node = keep(LiveCommand.start(
                "run",
                file.toString(),
                "--workers",
                "1",
                "--data",
                directory.resolve("east").toString()));
        node.await("no configuration yet");
        createUsers("node");
        ok("node", "apply " + configuration("first"));
        node.await("ready:");
        etcdctl("auth", "enable");
        String token =
                Files.writeString(directory.resolve("token"), "ada-secret").toString();
        Function<String, Run> query = statement -> RunningStore.headgate(
                "sql", "--timeout", "2m", "--endpoints", sql, "-u", "ada", "--token-file", token, "-c", statement);

        assertThat(query.apply("create table t (id int primary key)").err()).isEmpty();
        // More writes than fit into a transaction over the network.
        String rows = IntStream.range(0, 200).mapToObj(id -> "(" + id + ")").collect(Collectors.joining(","));
        assertThat(query.apply("insert into t values " + rows).err()).isEmpty();
        assertThat(query.apply("select name from keys").err()).contains("user node needs read access to ");

        asRoot("role", "grant-permission", "node", "read", "", "--from-key");
        assertThat(query.apply("select name from keys").out()).contains("/headgate/config/head");
        asRoot("role", "revoke-permission", "node", "/headgate/", "--prefix");
        assertThat(query.apply("insert into t values (200)").err()).contains("user node needs ", "write access to ");
    }

    private interface Step {
        void run() throws Exception;
    }

    private void fleetLosesNoLeaseOrUpdate(Step restartMember) throws Exception {
        createUsers("node", "apply", "read-only");
        ok("apply", "apply " + configuration("initial"));
        List<LiveCommand> nodes =
                List.of(node("east", "node", FreePorts.next()), node("west", "node", FreePorts.next()));
        Store observer = connect("read-only");
        Await.until(() -> "the reports of both nodes", () -> reports(observer).size() == 2);
        List<String> reports = reports(observer);
        LeaseHold shortLease = connect("node").lease(Duration.ofSeconds(6));
        LiveCommand watch = keep(LiveCommand.start(("store watch /headgate/config/head --rev 1 --endpoints "
                        + endpoints.substring(endpoints.lastIndexOf(',') + 1) + login("read-only"))
                .split(" ")));
        watch.await("PUT");
        List<Step> steps = List.of(
                () -> etcdctl("auth", "enable"),
                () -> {
                    Files.writeString(passwordFile("node"), "rotated\r\n");
                    etcdctlWithInput("rotated\n", "user", "passwd", "node", "--interactive=false", "--user=root:root");
                },
                restartMember,
                () -> asRoot("auth", "disable"));

        for (int step = 0; step < steps.size(); step++) {
            steps.get(step).run();
            assertThat(ok("apply", "apply " + configuration("step " + step)).err())
                    .contains("east serves this revision", "west serves this revision");
            awaitRenewal(shortLease);
            assertThat(reports(observer)).as("after step " + step).isEqualTo(reports);
        }

        Await.until(() -> "five events in " + watch.said(), () -> watch.said().split("PUT", -1).length == 6);
        nodes.forEach(node -> assertThat(node.said()).doesNotContain("is unavailable", "denied"));
    }

    private static void awaitRenewal(LeaseHold lease) throws Exception {
        long expiryNanos = System.nanoTime() + lease.leftNanos();
        Await.until(
                () -> "a renewal",
                () -> System.nanoTime() + lease.leftNanos() - expiryNanos > 1_000_000_000L || !lease.isHeld());
        assertThat(lease.isHeld()).isTrue();
    }

    /** Returns each node's key, lease and create revision, which all change if its lease is lost. */
    private static List<String> reports(Store store) {
        List<KeyValue> found = store.range(KeyRange.prefix(Bytes.of("/headgate/node/")), 0);
        return found.stream()
                .map(kv -> kv.key() + " " + kv.lease() + " " + kv.createRevision())
                .toList();
    }

    private void eachProfileAllowsItsCommands() throws Exception {
        createUsers("node", "apply", "read-only", "guard");
        etcdctl("auth", "enable");

        for (String command :
                List.of("apply " + configuration("a"), "drain site east", "undrain site east", "rollback 2")) {
            ok("apply", command);
        }
        for (String command : List.of(
                "get",
                "history",
                "diff " + configuration("a"),
                "why site east",
                "nodes",
                "drill status",
                "rollout status",
                "wait",
                "store member list")) {
            ok("read-only", command);
        }
        ok("node", "store get /headgate/secret/ --prefix");
        var ledger = new FailoverLedger(connect("guard"), "orders");
        ledger.registerAgent("east", Duration.ofSeconds(10)).close();
        assertThat(ledger.known()).isNotNull();

        assertThat(run("read-only", "apply " + configuration("b")).err())
                .contains("permission denied: user read-only needs write access", "nothing was changed");
        assertThat(run("apply", "store get /headgate/secret/ --prefix").err())
                .contains("user apply needs read access to the prefix \"/headgate/secret/\"");
        assertThat(run("guard", "get").err()).contains("user guard needs read access to \"/headgate/config/head\"");
        assertThat(run("node", "store defrag").err()).contains("user node needs the root role for Defragment");
        assertThat(RunningStore.headgate("get", "--endpoints", endpoints).err()).contains("the store requires a login");
        Files.writeString(passwordFile("node"), "wrong");
        assertThat(run("node", "store get a").err())
                .contains("cannot log in as node", passwordFile("node").toString());
    }

    /** Creates root, and a user and a role for each profile. A user's password is its name. */
    private void createUsers(String... profiles) throws Exception {
        etcdctl("user", "add", "root:root");
        etcdctl("role", "add", "root");
        etcdctl("user", "grant-role", "root", "root");
        Files.writeString(passwordFile("root"), "root\n");
        for (String name : profiles) {
            Files.writeString(passwordFile(name), name + "\n");
            etcdctl("user", "add", name + ":" + name);
            ok("root", "store grant " + name + " " + name);
            etcdctl("user", "grant-role", name, name);
        }
    }

    private ServedStore member(Place place, List<Place> all) {
        String cluster =
                all.stream().map(each -> each.name() + "=" + each.peerUrl()).collect(Collectors.joining(","));
        return keep(ServedStore.start(
                place,
                "--cluster",
                cluster,
                "--data",
                directory.resolve(place.name()).toString()));
    }

    private LiveCommand node(String name, String user, int adminPort) throws IOException {
        Path file = Files.writeString(directory.resolve(name + ".yaml"), """
            node: { name: %s, site: %s }
            store: { endpoints: ["%s"], user: %s, password-file: %s.password }
            admin: { bind: "127.0.0.1:%d" }
            listeners: { web: { bind: "127.0.0.1:%d" } }
            """.formatted(
                        name, name, endpoints.replace(",", "\", \""), user, user, adminPort, FreePorts.next()));
        return keep(LiveCommand.start(
                "run",
                file.toString(),
                "--workers",
                "1",
                "--data",
                directory.resolve(name).toString()));
    }

    private Store connect(String user) throws IOException {
        List<StoreEndpoint> members = Arrays.stream(endpoints.split(","))
                .map(each -> StoreEndpoint.parse(each).orElseThrow())
                .toList();
        return keep(new StoreConnectionSettings(members, null, new EtcdLogin(user, passwordFile(user)))
                .connect(Await.LIMIT));
    }

    private Path configuration(String body) throws IOException {
        return Files.writeString(directory.resolve("front.yaml"), """
            sites: { east: {}, west: {} }
            listeners: { web: { bind: "127.0.0.1:1" } }
            hosts: { "*": { routes: [{ respond: { status: 200, body: "%s" } }] } }
            """.formatted(body));
    }

    private Path passwordFile(String user) {
        return directory.resolve(user + ".password");
    }

    private String login(String user) {
        return " --store-user " + user + " --store-password-file " + passwordFile(user);
    }

    private Run run(String user, String command) {
        return RunningStore.headgate((command + " --endpoints " + endpoints + login(user)).split(" "));
    }

    private Run ok(String user, String command) {
        Run run = run(user, command);
        assertThat(run.exitCode()).as(user + ": " + command + ": " + run).isZero();
        return run;
    }

    private void asRoot(String... arguments) throws Exception {
        etcdctl(with(arguments, "--user=root:root"));
    }

    private void etcdctl(String... arguments) throws Exception {
        etcdctlWithInput("", arguments);
    }

    private void etcdctlWithInput(String input, String... arguments) throws Exception {
        Path output = directory.resolve("etcdctl.out");
        Path errors = directory.resolve("etcdctl.err");
        Process process = new Etcdctl(directory)
                .start(
                        output,
                        errors,
                        with(arguments, "--endpoints=" + endpoints, "--command-timeout=30s", "--dial-timeout=30s"));
        try (var in = process.outputWriter()) {
            in.write(input);
        }
        assertThat(process.waitFor()).as(Files.readString(errors)).isZero();
    }

    private static String[] with(String[] first, String... more) {
        List<String> all = new ArrayList<>(List.of(first));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        running.add(resource);
        return resource;
    }
}
