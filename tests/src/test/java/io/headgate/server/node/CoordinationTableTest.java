package io.headgate.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.autoscale.control.CapacityRequest;
import io.headgate.autoscale.control.FailoverCapacity;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.cache.fleet.PurgeFollower;
import io.headgate.cache.purge.JournalStorage;
import io.headgate.cache.purge.Purge;
import io.headgate.cache.purge.PurgeJournal;
import io.headgate.cli.coordination.CoordinationCommand;
import io.headgate.cli.coordination.CoordinationTable;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.dns.measured.MapEntry;
import io.headgate.dns.measured.MeasuredMap;
import io.headgate.dns.steering.SitePlacement;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.drill.DrillCoordinator;
import io.headgate.drill.plan.PlanReader;
import io.headgate.drill.plan.PlanResult;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.run.DrillRunner;
import io.headgate.etcd.RemoteEventStore;
import io.headgate.events.EventCommand;
import io.headgate.fleet.ConfigSync;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.WriterFollower;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.tickets.TicketKeyService;
import io.headgate.gossip.Gossip;
import io.headgate.limit.RateShare;
import io.headgate.limit.SecretHash;
import io.headgate.limit.TokenClaims;
import io.headgate.member.enrolment.EnrolledMachine;
import io.headgate.member.enrolment.EnrolmentCall;
import io.headgate.member.enrolment.EnrolmentService;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRole;
import io.headgate.pki.PemFile;
import io.headgate.ratelimit.RateLimits;
import io.headgate.ratelimit.control.LimitControl;
import io.headgate.ratelimit.quota.Quotas;
import io.headgate.ratelimit.share.GlobalLimit;
import io.headgate.ratelimit.share.GlobalLimits;
import io.headgate.ratelimit.share.ShareSync;
import io.headgate.ratelimit.usage.UsageCounter;
import io.headgate.ratelimit.usage.UsageKey;
import io.headgate.ratelimit.usage.UsagePeriod;
import io.headgate.ratelimit.usage.UsageSeries;
import io.headgate.ratelimit.usage.UsageSyncLoop;
import io.headgate.rollout.analysis.AnalysisScope;
import io.headgate.rollout.control.RolloutActions;
import io.headgate.rollout.split.CanaryAction;
import io.headgate.rollout.split.CanaryRepository;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutRequest;
import io.headgate.server.testing.EventCluster;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.RunningNode;
import io.headgate.server.transfer.TransferFleet;
import io.headgate.steering.store.MapDirectory;
import io.headgate.steering.store.MapDraft;
import io.headgate.steering.store.MapHead;
import io.headgate.steering.store.MapRepository;
import io.headgate.steering.store.MapVersion;
import io.headgate.steering.store.StoredMapHead;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.IsolationLevel;
import io.headgate.store.LockCall;
import io.headgate.store.LockItem;
import io.headgate.store.LockReply;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import io.headgate.telemetry.EventLog;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import io.headgate.writer.WriterRecord;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks each row of the coordination table while every other process is unreachable. */
@Tag("system-node")
class CoordinationTableTest {
    private static final Bytes KEY = Bytes.of("key");

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void whatNeedsNothingGoesOnAloneAndNothingElseDoes(CoordinationTable row) throws Exception {
        boolean goesOn;
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofMillis(200))) {
            store.put(KEY, Bytes.of("value"));
            long revision = member.keyspace().revision();
            member.cutOff();
            goesOn = goesOn(row, store);
            assertThat(member.keyspace().revision()).isEqualTo(revision);
        }
        assertThat(goesOn).isEqualTo(row.needs().goesOnAlone());
    }

    private boolean goesOn(CoordinationTable row, MemberStore store) throws Exception {
        try {
            return switch (row) {
                case ROUTE -> routes();
                case HEALTH -> judges();
                case FOLLOW_WRITER -> followsWriter();
                case START -> starts();
                case TAIL -> tails();
                case READ_STALE ->
                    store.begin(IsolationLevel.SERIALIZABLE).get(KEY).isPresent();
                case READ -> store.get(KEY).isPresent();
                case WRITE -> store.put(KEY, Bytes.of("other")) > 0;
                case LOCK -> {
                    var item = new LockItem(KEY, 1, 1, /* isFair= */ true);
                    var call = new LockCall.Acquire(1, 0, 1, List.of(item), LockCall.Policy.NO_WAIT, 0);
                    yield store.lock(call) instanceof LockReply.Granted;
                }
                case CONFIGURE -> configures(store);
                case ROLL_OUT -> rollsOut(store);
                case STEP_CANARY ->
                    CanaryAction.PROMOTE
                                    .apply(new CanaryRepository(store), "next", "", Instant.EPOCH)
                                    .percent()
                            > 0;
                case SERVE_MAP -> servesMap();
                case PUBLISH_MAP -> new MapRepository(store, "world").setFreeze(StoredMapHead.ABSENT, MapHead.NONE);
                case TRANSFER_ZONE -> {
                    try (var fleet = new TransferFleet(folder)) {
                        yield fleet.transfersWithoutTheStore();
                    }
                }
                // A serial is written under this lease.
                case ASSIGN_SERIAL -> LeaderLease.tryAcquire(store, "zone-serials", "a", 1, Instant.EPOCH) != null;
                case ADMIT -> admits();
                case DIVIDE -> divides(store);
                case COUNT -> counts(store);
                case BAN -> bans(store);
                case SERVE_CACHED -> servesCached();
                case PURGE -> purges(store);
                // A claim starts with its lease. OidcRefreshTest covers the refresh without one.
                case CLAIM_REFRESH -> store.lease(Duration.ofMinutes(2)).isHeld();
                case SCALE -> scales(store);
                case SERVE_CERTIFICATE -> new IsolatedCertificateManager(folder).serves(store);
                case ORDER_CERTIFICATE -> new IsolatedCertificateManager(folder).orders(store);
                case SIGN_ZONE -> new IsolatedZoneKeys(folder).areAvailable(store);
                case ROLL_ZONE_KEYS -> new IsolatedZoneKeys(folder).canChange(store);
                case RESUME_SESSION -> rotatesTicketKeys(store);
                case PUBLISH -> commitsAlone(_ -> EventCluster.append(new byte[1]));
                // A sender starts attempts only while this command renews its lease.
                case DELIVER ->
                    commitsAlone(sender -> new EventCommand.Sync(sender, 1, List.of(), List.of(), List.of()));
                case RENEW_MACHINE -> enrolsAlone(new EnrolmentCall.Renew());
                case ENROL -> enrolsAlone(new EnrolmentCall.RotateCa());
                case REQUEST_CAPACITY -> requestsCapacity(store);
                case DRILL -> drills(store);
            };
        } catch (Unavailable unavailable) {
            return false;
        }
    }

    /** A node that has a configuration needs nothing more. */
    private static boolean routes() throws Exception {
        try (var node = new RunningNode()) {
            node.apply("""
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ respond: { status: 200, body: here } }] } }
                """, null);
            return node.request("web", "/").body().equals("here");
        }
    }

    /** FleetTailSystemTest has the same with a stopped store and a stopped peer. */
    private static boolean tails() throws Exception {
        try (var node = new RunningNode()) {
            node.requireTokens();
            node.apply("listeners: { web: { bind: '127.0.0.1:80' } }", RunningNode.ANY_PORT);
            return node.ask("/v1/tail?id=a&last=true", "Authorization", "Bearer admin")
                            .statusCode()
                    == 200;
        }
    }

    /** One that has heard of another and never from it. */
    private static boolean judges() {
        var gossip = new Gossip("alone", 0);
        var random = new Random(1);
        gossip.step(new Gossip.Input.Nodes(Set.of("alone", "other")), 0, random);
        gossip.step(new Gossip.Input.Found("api/127.0.0.1:1", true), 1, random);
        return Boolean.TRUE.equals(gossip.opinion("api/127.0.0.1:1").isUp());
    }

    /** A node that has restarted since it read the record. */
    private boolean followsWriter() {
        try (var events = new EventLog(InstantSource.system())) {
            var before = new WriterFollower(folder, events);
            before.follow(List.of("orders"));
            before.read(() -> Map.of("orders", new WriterRecord(0, 2, "west")));
            var restarted = new WriterFollower(folder, events);
            restarted.follow(List.of("orders"));
            return restarted.sites().equals(Map.of("orders", "west"));
        }
    }

    private boolean starts() throws Exception {
        int port = FreePorts.next();
        LocalConfigCopy.of(
                        new ConfigRevision(
                                7,
                                "",
                                "",
                                "",
                                "",
                                new TreeMap<>(Map.of(
                                        "listeners/web", new ConfigRevision.ObjectRef(7, "7-a"),
                                        "hosts/*", new ConfigRevision.ObjectRef(7, "7-a")))),
                        new TreeMap<>(Map.of(
                                "listeners/web",
                                "{\"bind\":\"127.0.0.1:" + port + "\"}",
                                "hosts/*",
                                "{\"routes\":[{\"respond\":{\"status\":200}}]}")),
                        FleetSecrets.first("00".repeat(32)))
                .saveTo(folder);
        Path file = Files.writeString(folder.resolve("node.yaml"), """
            node: { name: alone }
            store: { endpoints: ["127.0.0.1:1"] }
            """);
        try (LiveCommand node =
                LiveCommand.start("run", file.toString(), "--workers", "1", "--data", folder.toString())) {
            node.await("ready:");
            return node.said().contains("revision 7 is active");
        }
    }

    /** A node that restarts with a disk copy. MeasuredMapFleetTest covers the responses of a real one. */
    private boolean servesMap() throws IOException {
        var entry = new MapEntry(SitePlacement.of(List.of("west")), 1, List.of(9), MapEntry.Reason.NEAREST);
        MapDraft draft = MapDraft.base(new MeasuredMap(Map.of(IpPrefix.parse("192.0.2.0/24"), entry), Map.of()));
        var version = new MapVersion(1, Instant.EPOCH, "", /* isShadow= */ false, 0, "", null, draft.content());
        new MapDirectory(folder, "world")
                .save(
                        MapHead.of(version, null),
                        List.of(),
                        Map.of(),
                        _ -> draft.chunks().getFirst());
        return new MapDirectory(folder, "world").load().map().equals(draft.map());
    }

    private static boolean configures(MemberStore store) {
        var document = (Mapping) Objects.requireNonNull(YamlReader.read("front.yaml", """
            listeners: { web: { bind: "127.0.0.1:80" } }
            hosts: { "*": { routes: [{ respond: { status: 200 } }] } }
            """, new ProblemCollector()));
        var wish = new EditRequest(
                ConfigObjects.split(document), Set.of(), /* isWhole= */ false, null, /* force= */ false);
        return new ConfigEditor(
                                new ConfigRepository(store),
                                ConfigFiles.elsewhere(Path.of("").toAbsolutePath()))
                        .apply(wish, new Attribution("", "", ""))
                        .after()
                        .number()
                > 0;
    }

    /** A node that has a part of the limit, a second after it has lost the store. */
    private static boolean admits() {
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofSeconds(5))) {
            var limit = new GlobalLimit(new RateShare(100, 100), GlobalLimit.Away.HOLD, 1, System.nanoTime());
            var limits = new GlobalLimits();
            limits.set(Map.of("api", limit), System.nanoTime());
            var visit = new ShareSync(
                    "alone", store, limits, new ShareSync.Memory(), System::nanoTime, InstantSource.system());
            visit.report();
            visit.divide();
            visit.readGrantAndBans();
            member.cutOff();
            var claims = new TokenClaims();
            claims.add(limit.buckets(1), 1, /* tokens= */ 1);
            return claims.take(System.nanoTime() + Duration.ofSeconds(1).toNanos()) < 0;
        }
    }

    /** A node that has never reached the store admits a key up to its quota. */
    private boolean counts(MemberStore store) {
        try (var usage =
                new UsageSyncLoop(new TaskSupervisor(), _ -> store, folder, InstantSource.system(), _ -> {}, _ -> {})) {
            UsageSeries series = usage.open(_ -> new UsagePeriod("api", 0, Integer.MAX_VALUE * 2L));
            assertThatThrownBy(usage::sync).isInstanceOf(IOException.class);
            UsageCounter counter = series.ledger(System.currentTimeMillis()).counter(new UsageKey(1, 1), 1);
            return counter != null && counter.tryReserve(1, /* limit= */ 1) && !counter.tryReserve(1, /* limit= */ 1);
        }
    }

    private boolean rotatesTicketKeys(MemberStore store) throws IOException {
        SealingKeys.append(folder.resolve("keys"));
        var now = new AtomicReference<>(Instant.EPOCH);
        List<byte[]> encrypting = new CopyOnWriteArrayList<>();
        try (var tickets = new TicketKeyService(
                now::get,
                secrets -> encrypting.add(secrets.getFirst()),
                new TicketKeyService.Fleet("alone", _ -> store, new TaskSupervisor()))) {
            tickets.shareBy(SealingKeys.read(folder.resolve("keys")));
            now.set(Instant.EPOCH.plus(Duration.ofDays(1)));
            tickets.rotate();
            return !Arrays.equals(encrypting.getFirst(), encrypting.getLast());
        }
    }

    private boolean bans(MemberStore store) throws Exception {
        var valid = (ConfigResult.Valid) ConfigReader.read(Files.writeString(folder.resolve("front.yaml"), """
            listeners: { web: { bind: "127.0.0.1:80" } }
            limits: { api: { key: client, rate: 1/s } }
            hosts: { "*": { routes: [{ limits: [api], respond: { status: 200 } }] } }
            """));
        var fleet = new LimitControl.Fleet("alone", new TaskSupervisor(), _ -> store, List::of, InstantSource.system());
        try (var limits = new RateLimits(
                        () -> new byte[SecretHash.SECRET_BYTES], System::nanoTime, new TaskSupervisor());
                var usage = new UsageSyncLoop(
                        new TaskSupervisor(), _ -> store, folder, InstantSource.system(), _ -> {}, _ -> {});
                var control = new LimitControl(
                        limits, new Quotas(usage, InstantSource.system()), folder, () -> "alone", fleet, _ -> {})) {
            var _ = limits.prepare(valid.configuration());
            limits.adopt(valid.configuration());
            control.adopt(valid.configuration());
            return control.ban("api", List.of("192.0.2.1"), Duration.ofHours(1)).banId() != null;
        } catch (IOException _) {
            return false;
        }
    }

    /** FleetPurgeSystemTest has the same with a partitioned node. */
    private static boolean servesCached() throws Exception {
        try (var node = new RunningNode();
                var backend = StubBackend.start(_ -> StubBackend.Reply.of(200, "here"))) {
            node.apply("""
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ pool: app, cache: { ttl: 1h } }] } }
                pools: { app: { endpoints: ["127.0.0.1:%d"] } }
                """.formatted(backend.port()), null);
            node.request("web", "/");
            return node.request("web", "/")
                    .headers()
                    .firstValue("Cache-Status")
                    .orElse("")
                    .contains("hit");
        }
    }

    private boolean purges(MemberStore store) throws InterruptedException {
        var journal = new PurgeJournal(JournalStorage.at(folder.resolve("purges")), false, 0, _ -> {});
        try (var follower = new PurgeFollower(
                "alone", _ -> store, new TaskSupervisor(), journal, () -> 1, InstantSource.system())) {
            return follower.submit(List.of(new Purge.All())).number() > 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean divides(MemberStore store) {
        var visit = new ShareSync(
                "alone", store, new GlobalLimits(), new ShareSync.Memory(), System::nanoTime, InstantSource.system());
        visit.report();
        return visit.divide();
    }

    /** Orders are written in a turn, which a node has under its lease. */
    private static boolean scales(MemberStore store) {
        try (var visit = new ConfigSync("alone", store, List.of(), new Random(1), new TaskSupervisor())) {
            return visit.report(NodeReport.starting("alone", null, "alone", null));
        }
    }

    /** Submits a command, made for a registered sender, to a member whose only peer has stopped. */
    private boolean commitsAlone(LongFunction<EventCommand<?>> command) throws Exception {
        try (var cluster = new EventCluster(folder, 2);
                RemoteEventStore events = cluster.access().connectEvents(Duration.ofSeconds(1))) {
            cluster.first().submit(EventCluster.configure(1 << 20)).join();
            long sender =
                    cluster.first().submit(new EventCommand.Join("alone", 1)).join();
            cluster.stopFirst();
            events.submit(command.apply(sender)).join();
            return true;
        } catch (CompletionException e) {
            assertThat(e).hasCauseInstanceOf(Unavailable.class);
            return false;
        }
    }

    /** The caller's certificate is due: its cluster has just begun a rotation of the CA. */
    private boolean enrolsAlone(EnrolmentCall<?> call) throws Exception {
        var own = new MachineCredentials(folder);
        var self = new EnrolledMachine("ephemeral", MachineRole.MEMBER, null, "127.0.0.1", 1, 2, own.ensureKey());
        own.installPlaceholder(self);
        try (var member = new EphemeralMember();
                var service = new EnrolmentService(member, self.name(), own)) {
            own.install(service.authority().found(self, Duration.ofDays(1)));
            X509Certificate certificate =
                    PemFile.read(own.certificate()).certificates().getFirst();
            Function<EnrolmentCall<?>, String> send = each -> new String(
                    service.respond(InetAddress.getLoopbackAddress(), certificate, each.encode())
                            .join(),
                    UTF_8);
            assertThat(send.apply(new EnrolmentCall.RotateCa())).startsWith("ok");
            member.cutOff();
            String response = send.apply(call);
            return response.startsWith("ok") && !response.contains("\"chain\":null");
        }
    }

    private static boolean requestsCapacity(MemberStore store) throws InterruptedException {
        var request = CapacityRequest.of("drill 1", "east", "west", 100, /* isReturn= */ false, Instant.EPOCH);
        return DrillRunner.inTurn(store, "alone", InstantSource.system(), lease -> {
            new FailoverCapacity(store, List.of()).request(lease, request, Instant.EPOCH);
            return true;
        });
    }

    private boolean drills(MemberStore store) throws Exception {
        var plan = (PlanResult.Valid) PlanReader.read("plan.yaml", """
            from: east
            to: west
            steps: { a: { wait: 1s } }
            """, folder);
        var around = new DrillCoordinator.Environment(store, folder, "alone", List.of(), (_, _, _) -> {}, _ -> {});
        return new DrillCoordinator(around, InstantSource.system())
                        .run(RunKind.DISASTER, plan, folder.resolve("plan.yaml"), /* isForced= */ true)
                        .run()
                        .id()
                > 0;
    }

    @Test
    void theDocumentHasTheTable() throws Exception {
        assertThat(Files.readString(Path.of("../docs/reference/partitions.md"))).contains(CoordinationCommand.table());
    }

    private static boolean rollsOut(Store store) {
        var request = new RolloutRequest(
                new ConfigEditor.Attribution("", "", ""),
                1,
                "",
                "",
                /* force= */ false,
                5,
                List.of(),
                AnalysisScope.general(List.of(), List.of()));
        new RolloutRepository(store).replace(null, Rollout.after(null, "a", request), _ -> {});
        return !new RolloutActions(store).abort("", Instant.EPOCH).running();
    }
}
