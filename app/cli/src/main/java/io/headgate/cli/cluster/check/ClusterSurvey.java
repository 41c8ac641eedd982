package io.headgate.cli.cluster.check;

import io.headgate.base.AddressText;
import io.headgate.certificates.order.StoredCertificates;
import io.headgate.cli.ProgressReporter;
import io.headgate.cli.cluster.check.ClusterSnapshot.MemberState;
import io.headgate.cli.cluster.check.ClusterSnapshot.Nodes;
import io.headgate.cli.cluster.check.ClusterSnapshot.Served;
import io.headgate.cli.cluster.check.ClusterSnapshot.StoreMemberView;
import io.headgate.cli.cluster.check.ParallelReads.Pending;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.tls.CertificatePlan;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.etcd.EtcdProto.Member;
import io.headgate.etcd.EtcdProto.MemberListResponse;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.RolloutStatus;
import io.headgate.fleet.sealed.EntryNamespace;
import io.headgate.fleet.sealed.UnsealedParts;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import io.headgate.member.StoreText;
import io.headgate.member.backup.BackupRecord;
import io.headgate.member.enrolment.ClusterInventory;
import io.headgate.member.enrolment.EnrolmentCall;
import io.headgate.member.enrolment.EnrolmentClient;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gathers a {@link ClusterSnapshot}, and writes nothing. It queries all members and the store's contents concurrently,
 * and waits for at most two timeouts, however many members are silent. Confined to one thread.
 */
final class ClusterSurvey implements AutoCloseable {
    private final ParallelReads reads = new ParallelReads();
    private final StoreConnectionSettings settings;
    private final StoreEndpoint responding;
    private final boolean hasLeader;
    private final Duration timeout;

    /** @param responding the endpoint from which the store's contents are read, if it {@code hasLeader} */
    ClusterSurvey(StoreConnectionSettings settings, StoreEndpoint responding, boolean hasLeader, Duration timeout) {
        this.settings = settings;
        this.responding = secured(settings, responding);
        this.hasLeader = hasLeader;
        this.timeout = timeout;
    }

    ClusterSnapshot take(MemberListResponse list, Map<String, String> memberSites, ProgressReporter progress)
            throws InterruptedException {
        Instant started = Instant.now();
        Map<Long, String> names =
                list.getMembersList().stream().collect(Collectors.toMap(Member::getID, ClusterSurvey::name));
        // A member's client URL may be unreachable from here, while one of the given endpoints leads to it.
        Map<StoreEndpoint, Pending<MemberProbe.Response>> probes = new LinkedHashMap<>();
        Stream.concat(
                        list.getMembersList().stream().flatMap(this::endpoints),
                        settings.endpoints().stream().map(each -> secured(settings, each)))
                .forEach(endpoint -> probes.computeIfAbsent(
                        endpoint,
                        _ -> reads.start(
                                timeout.multipliedBy(2),
                                () -> new MemberProbe(settings, endpoint, timeout, names).run(reads))));
        MachineCredentials credentials = settings.credentials();
        Pending<ClusterInventory> inventory = credentials == null
                ? null
                : withQuorum(() -> EnrolmentClient.of(credentials)
                        .call(List.of(AddressText.of(responding.address())), new EnrolmentCall.Inspect()));
        Pending<Nodes> nodes = fromStore(ClusterSurvey::nodes);
        Pending<Served> served = fromStore(ClusterSurvey::served);
        Pending<StoredCertificates> certificates = fromStore(ClusterSurvey::sealedEntries);
        Pending<List<BackupRecord>> backups = fromStore(BackupRecord::readAll);

        Map<StoreEndpoint, Gathered<MemberProbe.Response>> responses = new LinkedHashMap<>();
        for (var probe : probes.entrySet()) {
            progress.isAt(() -> "waiting for the member at " + probe.getKey());
            responses.put(probe.getKey(), probe.getValue().await());
        }
        progress.isAt(() -> "reading the store at " + responding);

        return new ClusterSnapshot(
                started,
                list.getMembersList().stream()
                        .map(member -> view(member, list.getHeader().getClusterId(), responses))
                        .sorted(Comparator.comparing(StoreMemberView::name))
                        .toList(),
                memberSites,
                inventory == null ? null : inventory.await(),
                nodes.await(),
                served.await(),
                certificates.await(),
                backups.await());
    }

    static String name(Member member) {
        return member.getName().isEmpty() ? StoreText.id(member.getID()) : member.getName();
    }

    private Stream<StoreEndpoint> endpoints(Member member) {
        return member.getClientURLsList().stream()
                .flatMap(url -> StoreEndpoint.parse(url).stream())
                .map(endpoint -> secured(settings, endpoint));
    }

    /** A member's URL must not turn TLS off, because the connection may carry a password. */
    private static StoreEndpoint secured(StoreConnectionSettings settings, StoreEndpoint endpoint) {
        return new StoreEndpoint(endpoint.host(), endpoint.port(), endpoint.isTls() || settings.isTls());
    }

    private StoreMemberView view(
            Member member, long clusterId, Map<StoreEndpoint, Gathered<MemberProbe.Response>> responses) {
        String host = member.getPeerURLsList().stream()
                .flatMap(url -> StoreEndpoint.parse(url).stream())
                .map(peer -> peer.isOnLoopback() && !peer.host().startsWith("127.") ? "127.0.0.1" : peer.host())
                .findFirst()
                .orElse("");
        Gathered<MemberState> state = responses.values().stream()
                .flatMap(response -> Stream.ofNullable(response.value()))
                .filter(response -> response.clusterId() == clusterId && response.memberId() == member.getID())
                .map(response -> Gathered.of(response.state()))
                .findFirst()
                .orElseGet(() -> Gathered.failed(endpoints(member)
                        .map(endpoint -> endpoint + ": " + failure(Objects.requireNonNull(responses.get(endpoint))))
                        .findFirst()
                        .orElse("it has never started at " + host)));
        return new StoreMemberView(name(member), host, member.getIsLearner(), state);
    }

    private static String failure(Gathered<MemberProbe.Response> response) {
        return response.value() == null ? response.failure() : "another member responds there";
    }

    private <T> Pending<T> withQuorum(Callable<T> read) {
        return hasLeader
                ? reads.start(timeout.multipliedBy(2), read)
                : () -> Gathered.failed("the store has no leader");
    }

    private <T> Pending<T> fromStore(Function<Store, T> read) {
        var direct = new StoreConnectionSettings(List.of(responding), settings.tls(), settings.login());
        return withQuorum(() -> {
            try (Store store = direct.connect(timeout)) {
                return read.apply(store);
            }
        });
    }

    private static Nodes nodes(Store store) {
        ConfigRevision newest = new ConfigRepository(store).newest();
        List<RolloutStatus.NodeAnswer> running = new RolloutStatus(store, newest.number()).now();
        List<NodeReport> reports =
                running.stream().map(RolloutStatus.NodeAnswer::node).toList();
        return new Nodes(newest, running, NodeRegistry.absentBeside(reports, store, _ -> {}));
    }

    /** Returns the certificates, with the sealing keys that either they or the DNSSEC keys need. */
    private static StoredCertificates sealedEntries(Store store) {
        StoredCertificates certificates = StoredCertificates.read(store);
        Set<String> needed = new HashSet<>(certificates.sealingKeys());
        needed.addAll(UnsealedParts.read(EntryNamespace.DNSSEC, store).sealingKeys());
        return new StoredCertificates(certificates.byName(), needed);
    }

    private static Served served(Store store) {
        if (new ConfigRepository(store).number() == 0) {
            return Served.NOTHING;
        }
        Configuration configuration = ProxyConfigSnapshot.read(
                        (Path) null, store, Path.of("").toAbsolutePath())
                .configuration();
        return new Served(
                configuration.dns() == null
                        ? List.of()
                        : configuration.dns().zones().stream()
                                .map(zone -> zone.zone().apex().withoutDot())
                                .toList(),
                CertificatePlan.of(configuration).names().stream()
                        .map(CertificatePlan.Name::name)
                        .toList());
    }

    @Override
    public void close() {
        reads.close();
    }
}
