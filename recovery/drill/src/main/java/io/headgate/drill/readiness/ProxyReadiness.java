package io.headgate.drill.readiness;

import io.headgate.configuration.filter.probe.ProbeConfig;
import io.headgate.configuration.model.CapacityUnit;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.model.ScalingConfig;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.ProtectedService;
import io.headgate.drill.plan.StepAction;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds what would go wrong at the proxy if a site took over, from the configuration and the status that nodes report.
 * Pure; each instance serves one check.
 */
public final class ProxyReadiness {
    /** Load comes in waves when clients return. */
    private static final double ROOM = 1.2;

    /** Resolvers that keep an answer for longer leave too little of the time that clients may be without service. */
    private static final int TTLS_IN_RECOVERY = 5;

    private final DrillPlan plan;
    private final String from;
    private final String to;
    private final Configuration door;
    private final List<ReadinessFinding> found = new ArrayList<>();

    private ProxyReadiness(DrillPlan plan, String from, String to, Configuration door) {
        this.plan = plan;
        this.from = from;
        this.to = to;
        this.door = door;
    }

    /**
     * Looks at everything.
     *
     * @param nodes that share the configuration; null: it is a file, and nobody knows who serves it
     * @param newest revision of the shared configuration
     */
    static List<ReadinessFinding> of(
            DrillPlan plan, String from, String to, Configuration door, @Nullable List<NodeReport> nodes, long newest) {
        var readiness = new ProxyReadiness(plan, from, to, door);
        readiness.sites();
        plan.services().forEach(readiness::service);
        readiness.capacity();
        readiness.bystanders();
        if (nodes != null) {
            readiness.nodes(nodes, newest);
        }
        return readiness.found;
    }

    /**
     * Creates a finding.
     *
     * @param evidence names and values in turn
     */
    public static ReadinessFinding finding(
            String id, Severity severity, String subject, String message, String expected, Object... evidence) {
        SequencedMap<String, String> named = new LinkedHashMap<>();
        for (int i = 0; i < evidence.length; i += 2) {
            named.put(evidence[i].toString(), evidence[i + 1].toString());
        }
        return new ReadinessFinding(id, severity, subject, message, expected, named);
    }

    private void add(
            String id, Severity severity, String subject, String message, String expected, Object... evidence) {
        found.add(finding(id, severity, subject, message, expected, evidence));
    }

    private @Nullable SiteConfig site(String name) {
        return door.sites().stream()
                .filter(site -> site.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private void sites() {
        for (String name : List.of(from, to)) {
            if (site(name) == null) {
                List<String> known = door.sites().stream().map(SiteConfig::name).toList();
                add(
                        "site-unknown",
                        Severity.CRITICAL,
                        "sites." + name,
                        "the site is not in the proxy's configuration",
                        "use one of " + known,
                        "sites",
                        known);
            }
        }
        SiteConfig target = site(to);
        if (target != null && target.addresses().isEmpty()) {
            add(
                    "site-without-address",
                    Severity.CRITICAL,
                    "sites." + to,
                    "the site has no address for DNS to return",
                    "set sites." + to + ".addresses");
        }
        // Who goes back finds the site as the failover has left it.
        if (target != null && target.isDrained() && to.equals(plan.to())) {
            add(
                    "site-drained",
                    Severity.CRITICAL,
                    "sites." + to,
                    "the site is drained, so DNS sends no clients there while another site is up",
                    "run headgate undrain site " + to);
        }
    }

    private void service(ProtectedService service) {
        if (service.journeys().isEmpty()) {
            add(
                    "service-without-journey",
                    Severity.WARNING,
                    "services." + service.name(),
                    "the service has no synthetic check",
                    "add a journey that includes a write");
        }
        for (String name : service.hosts()) {
            HostConfig host = door.hosts().stream()
                    .filter(each -> each.names().stream().map(Object::toString).anyMatch(name::equals))
                    .findFirst()
                    .orElse(null);
            if (host == null) {
                add(
                        "host-unknown",
                        Severity.CRITICAL,
                        "hosts." + name,
                        "the host is not in the proxy's configuration",
                        "add the host to the configuration, or correct its name in the plan");
            } else {
                answers(service, name, host.dns());
                host.reachablePools().forEach(pool -> door.pool(pool).ifPresent(this::pool));
            }
        }
    }

    private void answers(ProtectedService service, String name, @Nullable SteeredHost dns) {
        String subject = "hosts." + name + ".dns";
        if (dns == null) {
            add(
                    "host-without-dns",
                    Severity.WARNING,
                    subject,
                    "Headgate does not serve DNS for this host, so it cannot move the host's clients",
                    "add a dns section with both sites, or a step that updates the external DNS");
            return;
        }
        if (!dns.policy().sites().contains(to)) {
            add(
                    "host-not-at-site",
                    Severity.CRITICAL,
                    subject,
                    "the host's DNS policy does not include " + to,
                    "set sites: [" + from + ", " + to + "]",
                    "sites",
                    dns.policy().sites());
        }
        long wanted = service.recoveryTime().toSeconds();
        if ((long) dns.ttlSeconds() * TTLS_IN_RECOVERY > wanted) {
            add(
                    "ttl-too-long",
                    dns.ttlSeconds() >= wanted ? Severity.CRITICAL : Severity.WARNING,
                    subject + ".ttl",
                    "resolvers cache the old address for " + dns.ttlSeconds() + "s, and the RTO is " + wanted + "s",
                    "lower the TTL to at most " + Math.max(1, wanted / TTLS_IN_RECOVERY) + "s",
                    "ttl",
                    dns.ttlSeconds(),
                    "rto",
                    wanted);
        }
    }

    private void pool(PoolConfig pool) {
        int here = weight(pool, from);
        int there = weight(pool, to);
        String subject = "pools." + pool.name();
        if (found.stream().anyMatch(finding -> finding.subject().equals(subject))
                || here == 0
                || isScaledAtTarget(pool)) {
            return;
        }
        if (there == 0) {
            add(
                    "pool-not-at-site",
                    Severity.CRITICAL,
                    subject,
                    "the pool has no endpoints at " + to + ", so requests would go back to " + from,
                    "add endpoints at " + to,
                    from,
                    here,
                    to,
                    0);
        } else if (there < here) {
            add(
                    "pool-smaller",
                    Severity.WARNING,
                    subject,
                    "the total endpoint weight is " + there + " at " + to + " and " + here + " at " + from,
                    "add endpoints at " + to + ", or configure autoscaling",
                    from,
                    here,
                    to,
                    there);
        }
    }

    /** The endpoints of such a pool are not those in the configuration. {@link ScalingReadiness} checks it. */
    private boolean isScaledAtTarget(PoolConfig pool) {
        return plan.configuration() == null
                && door.all(ObjectKind.SCALING).stream()
                        .anyMatch(target -> target.pool().equals(pool.name())
                                && to.equals(target.site())
                                && !(target.actuator() instanceof ScalingConfig.Actuator.Advise));
    }

    private static int weight(PoolConfig pool, String site) {
        return pool.endpoints().stream()
                .filter(endpoint -> Objects.equals(endpoint.site(), site) && !endpoint.drain())
                .mapToInt(EndpointConfig::weight)
                .sum();
    }

    private void capacity() {
        long peak = plan.services().stream()
                .mapToLong(ProtectedService::peakPerSecond)
                .sum();
        SiteConfig target = site(to);
        if (peak == 0 || target == null) {
            return;
        }
        Integer capacity = target.capacity();
        String subject = "sites." + to + ".capacity";
        if (capacity == null) {
            add(
                    "capacity-unknown",
                    Severity.NOTE,
                    subject,
                    "the site's capacity is not set; the peak load is " + peak + " connections a second",
                    "measure the site's capacity and set it",
                    "peak",
                    peak);
        } else if (target.capacityUnit() != CapacityUnit.CONNECTIONS) {
            add(
                    "capacity-unknown",
                    Severity.NOTE,
                    subject,
                    "the site's capacity is in requests a second, but the peak load is " + peak
                            + " connections a second",
                    "check that the site can carry the requests of these connections",
                    "peak",
                    peak);
        } else if (capacity < peak * ROOM) {
            add(
                    "capacity-too-small",
                    capacity < peak ? Severity.CRITICAL : Severity.WARNING,
                    subject,
                    "the capacity is " + capacity + " connections a second, and the peak load is " + peak,
                    "raise the capacity to at least " + Math.round(peak * ROOM),
                    "capacity",
                    capacity,
                    "peak",
                    peak);
        }
    }

    /** Sites are drained as a whole. */
    private void bystanders() {
        boolean isMoved = plan.steps().stream()
                .anyMatch(
                        step -> step.action() instanceof StepAction.Drain || step.action() instanceof StepAction.Shift);
        Set<String> meant = new LinkedHashSet<>();
        plan.services().forEach(service -> meant.addAll(service.hosts()));
        List<String> others = door.hosts().stream()
                .filter(host ->
                        host.dns() != null && host.dns().policy().sites().contains(from))
                .filter(host -> !ProbeConfig.isOn(host))
                .filter(host -> host.names().stream().map(Object::toString).noneMatch(meant::contains))
                .map(host -> host.pattern().toString())
                .toList();
        if (isMoved && !others.isEmpty()) {
            add(
                    "host-not-in-plan",
                    Severity.WARNING,
                    "hosts." + others.getFirst(),
                    others.size() == 1
                            ? "the failover also moves this host's clients from " + from
                                    + ", but no service of the plan lists it"
                            : "the failover also moves the clients of this host and " + (others.size() - 1)
                                    + " more from " + from + ", but no service of the plan lists them",
                    "list every host of the site in a service",
                    "hosts",
                    others);
        }
    }

    /** Each node keeps these by itself: fewer nodes let fewer requests through. */
    private void limits(long here, long there) {
        List<String> lower = door.all(ObjectKind.LIMITS).stream()
                .filter(limit -> limit instanceof RateLimitConfig its && its.scope() == RateLimitConfig.Scope.NODE)
                .map(NamedLimit::name)
                .toList();
        if (there > 0 && there < here && !lower.isEmpty()) {
            add(
                    "limit-lower",
                    Severity.WARNING,
                    "limits." + lower.getFirst(),
                    "the limit applies per node, and there are " + there + " nodes at " + to + " and " + here + " at "
                            + from,
                    "set scope: global, or run the same number of nodes at both sites",
                    "limits",
                    lower);
        }
    }

    private void nodes(List<NodeReport> nodes, long newest) {
        List<NodeReport> there =
                nodes.stream().filter(node -> to.equals(node.site())).toList();
        for (NodeReport node : there) {
            String subject = "nodes." + node.node();
            if (node.refused() > 0) {
                add(
                        "configuration-refused",
                        Severity.CRITICAL,
                        subject,
                        "the node rejected revision " + node.refused() + " and serves " + node.revision(),
                        "correct the problems that the node reports, or roll the revision back",
                        "problems",
                        node.problems());
            } else if (node.revision() < newest) {
                add(
                        "configuration-stale",
                        Severity.CRITICAL,
                        subject,
                        "the node serves revision " + node.revision() + ", and the newest is " + newest,
                        "wait for the node to apply it, with headgate wait",
                        "revision",
                        node.revision(),
                        "newest",
                        newest);
            }
        }
        limits(nodes.stream().filter(node -> from.equals(node.site())).count(), there.size());
        if (there.stream().map(NodeReport::layout).distinct().count() > 1) {
            add(
                    "versions-differ",
                    Severity.WARNING,
                    "sites." + to,
                    "the site's nodes run different releases",
                    "run the same release on all nodes");
        }
    }
}
