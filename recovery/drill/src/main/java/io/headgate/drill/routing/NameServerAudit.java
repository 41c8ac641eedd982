package io.headgate.drill.routing;

import io.headgate.base.AddressText;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.configuration.ties.WriterTies;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.DnsName;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.drill.report.RoutingCheck;
import io.headgate.drill.report.RoutingCheck.Status;
import io.headgate.drill.routing.NameServerProbe.Origin;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.store.Store;
import io.headgate.writer.WriterRecord;
import io.headgate.writer.WriterRepository;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks, after a run, the name servers of the plan, the nodes and the secondaries. Confined to one thread; blocks. */
public final class NameServerAudit {
    /** Time for a change to reach a node, also by gossip. */
    private static final Duration PROPAGATION = Duration.ofSeconds(10);

    /** Bounds the wait for a resolver's cache, and for {@code dns.rise}. */
    private static final Duration MAX_HOLD = Duration.ofMinutes(5);

    private static final Duration POLL = Duration.ofMillis(500);

    /** A server applies a drain to all hosts at once, so more queries would add little. */
    private static final int MAX_HOSTS = 20;

    private final DrillPlan plan;
    private final ProxyConfigSnapshot snapshot;
    private final Store store;
    private final String drainedSite;
    private final List<HostConfig> hosts;

    /** @param drainedSite the site that the run has drained or undrained */
    public NameServerAudit(DrillPlan plan, ProxyConfigSnapshot snapshot, Store store, String drainedSite) {
        this.plan = plan;
        this.snapshot = snapshot;
        this.store = store;
        this.drainedSite = drainedSite;
        hosts = snapshot.hosts(plan).stream()
                .filter(host -> host.dns() != null)
                .limit(MAX_HOSTS)
                .toList();
    }

    /** Repeats the check until no server is stale, or until caches must have expired. */
    public List<RoutingCheck> await(Consumer<String> progress) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + PROPAGATION.plus(hold()).toNanos();
        Set<String> announced = new HashSet<>();
        while (true) {
            List<RoutingCheck> checks = check();
            List<RoutingCheck> stale = checks.stream()
                    .filter(check -> check.status() == Status.STALE)
                    .toList();
            if (stale.isEmpty() || deadlineNanos - System.nanoTime() <= 0) {
                return checks;
            }
            for (RoutingCheck check : stale) {
                if (announced.add(check.server())) {
                    progress.accept("the steps have ended; waiting because " + check.describe());
                }
            }
            Thread.sleep(POLL);
        }
    }

    /** Returns how long a working server may keep the old answer. */
    private Duration hold() {
        DnsConfig dns = snapshot.configuration().dns();
        long ttlSeconds = hosts.stream()
                .mapToLong(host -> Objects.requireNonNull(host.dns()).ttlSeconds())
                .max()
                .orElse(0);
        return dns == null
                ? Duration.ZERO
                : Collections.min(List.of(MAX_HOLD, dns.rise().plusSeconds(ttlSeconds)));
    }

    /** Checks every server once, concurrently. */
    List<RoutingCheck> check() throws InterruptedException {
        var rollout = new RoutingRollout(store);
        Map<String, RoutingCheck> checks = new ConcurrentSkipListMap<>();
        List<ExpectedAnswer> expected = expected();
        Map<String, String> behind = new HashMap<>(expected.isEmpty() ? Map.of() : rollout.withoutDrain(drainedSite));
        plan.stores().keySet().forEach(name -> behind.putAll(rollout.withoutWriter(name, _ -> true)));
        behind.forEach((node, reason) -> checks.put(node, new RoutingCheck(node, Status.STALE, reason)));
        List<Thread> queries = new ArrayList<>();
        probes(expected).forEach((probe, answers) -> {
            if (!behind.containsKey(probe.server())) {
                queries.add(Thread.ofVirtual()
                        .name("drill-dns")
                        .start(() -> checks.put(probe.server(), probe.check(answers))));
            }
        });
        for (Thread query : queries) {
            query.join();
        }
        return List.copyOf(checks.values());
    }

    private List<ExpectedAnswer> expected() {
        var ties = new WriterTies(snapshot.configuration());
        Map<String, WriterRecord> records = new WriterRepository(store).all();
        String other = drainedSite.equals(plan.from()) ? plan.to() : plan.from();
        List<ExpectedAnswer> expected = new ArrayList<>();
        for (HostConfig host : hosts) {
            SteeredHost dns = Objects.requireNonNull(host.dns());
            ties.dnsDataStore(host)
                    .flatMap(name -> snapshot.writer(name, records))
                    .map(writer -> ExpectedAnswer.atWriter(dns, writer))
                    .or(() -> snapshot.site(drainedSite).map(site -> ExpectedAnswer.byPolicy(dns, site, other)))
                    .ifPresent(expected::add);
        }
        return expected;
    }

    /** Returns the answers to check at each server. A secondary has only the zones that notify it. */
    private Map<NameServerProbe, List<ExpectedAnswer>> probes(List<ExpectedAnswer> expected) {
        Map<NameServerProbe, List<ExpectedAnswer>> probes = new HashMap<>();
        if (!expected.isEmpty()) {
            probes().forEach(probe -> probes.put(probe, expected));
        }
        Set<InetSocketAddress> known = new HashSet<>();
        probes.keySet().forEach(probe -> known.addAll(probe.addresses()));
        for (ExpectedAnswer answer : expected) {
            secondaries(DnsName.parse(answer.name())).stream()
                    .filter(address -> !known.contains(address))
                    .map(address -> new NameServerProbe(AddressText.of(address), Origin.PLAN, List.of(address), ""))
                    .forEach(probe -> probes.computeIfAbsent(probe, _ -> new ArrayList<>())
                            .add(answer));
        }
        return probes;
    }

    /** A loopback address leads to a secondary only if the sites are on this machine. */
    private List<InetSocketAddress> secondaries(DnsName name) {
        DnsConfig dns = snapshot.configuration().dns();
        boolean isHere = snapshot.addresses(drainedSite).stream().anyMatch(InetAddress::isLoopbackAddress);
        List<ZoneConfig> zones = dns == null ? List.of() : dns.zones();
        return zones.stream()
                .filter(zone -> name.isWithin(zone.zone().apex()))
                .max(Comparator.comparingInt(zone -> zone.zone().apex().length()))
                .map(ZoneConfig::transfers)
                .stream()
                .flatMap(transfers -> transfers.groups().stream())
                .flatMap(group -> group.notified().stream())
                .filter(address -> isHere || !address.getAddress().isLoopbackAddress())
                .toList();
    }

    private List<NameServerProbe> probes() {
        List<NameServerProbe> probes = new ArrayList<>();
        for (NodeReport node : NodeReport.all(store)) {
            NodeTraffic traffic = node.traffic();
            if (RoutingRollout.mayServeDns(node)) {
                probes.add(
                        probe(node.node(), node.site(), Origin.REPORT, traffic == null ? null : traffic.nameServers()));
            }
        }
        for (NodeRegistry.Entry node : NodeRegistry.absent(store)) {
            if (node.state() == NodeRegistry.State.LOST) {
                probes.add(probe(node.node(), node.site(), Origin.REGISTRY, node.nameServers()));
            }
        }
        for (InetSocketAddress address : plan.nameServers()) {
            if (probes.stream().noneMatch(probe -> probe.addresses().contains(address))) {
                probes.add(new NameServerProbe(AddressText.of(address), Origin.PLAN, List.of(address), ""));
            }
        }
        return probes;
    }

    /** A loopback address leads to another node only if its whole site is on this machine. */
    private NameServerProbe probe(String node, @Nullable String site, Origin origin, @Nullable List<String> binds) {
        if (binds == null || binds.isEmpty()) {
            return new NameServerProbe(node, origin, List.of(), "it has reported no DNS address");
        }
        boolean isHere = site != null && snapshot.addresses(site).stream().anyMatch(InetAddress::isLoopbackAddress);
        List<InetSocketAddress> addresses = binds.stream()
                .flatMap(bind -> parse(bind).stream())
                .filter(bind -> !bind.getAddress().isAnyLocalAddress()
                        && !bind.getAddress().isLinkLocalAddress())
                .filter(bind -> isHere || !bind.getAddress().isLoopbackAddress())
                .toList();
        return new NameServerProbe(
                node, origin, addresses, "it listens on " + String.join(", ", binds) + " of its own machine");
    }

    /** An address stays unresolved if it has the name of another machine's interface. */
    private static Optional<InetSocketAddress> parse(String bind) {
        return Optional.of(AddressText.parse(bind)).filter(address -> !address.isUnresolved());
    }
}
