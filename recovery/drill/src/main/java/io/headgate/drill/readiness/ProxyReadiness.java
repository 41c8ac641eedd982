package io.headgate.drill.readiness;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.RateLimitConfig;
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
                        "the front door knows no such site",
                        "one of its sites, " + known,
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
                    "DNS has no address to send clients to",
                    "sites." + to + ".addresses");
        }
        // Who goes back finds the site as the failover has left it.
        if (target != null && target.isDrained() && to.equals(plan.to())) {
            add(
                    "site-drained",
                    Severity.CRITICAL,
                    "sites." + to,
                    "it is drained: DNS sends nobody there while another site is up",
                    "headgate undrain site " + to);
        }
    }

    private void service(ProtectedService service) {
        if (service.journeys().isEmpty()) {
            add(
                    "service-without-journey",
                    Severity.WARNING,
                    "services." + service.name(),
                    "nothing says whether it works",
                    "a journey through it, with a write");
        }
        for (String name : service.hosts()) {
            HostConfig host = door.hosts().stream()
                    .filter(each -> each.pattern().toString().equals(name))
                    .findFirst()
                    .orElse(null);
            if (host == null) {
                add(
                        "host-unknown",
                        Severity.CRITICAL,
                        "hosts." + name,
                        "the front door does not serve it",
                        "one of its hosts");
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
                    "others answer for the name: clients go where they say",
                    "dns with both sites, or a step that changes the name where it is kept");
            return;
        }
        if (!dns.policy().sites().contains(to)) {
            add(
                    "host-not-at-site",
                    Severity.CRITICAL,
                    subject,
                    "it is not served at " + to,
                    "sites: [" + from + ", " + to + "]",
                    "sites",
                    dns.policy().sites());
        }
        long wanted = service.recoveryTime().toSeconds();
        if ((long) dns.ttlSeconds() * TTLS_IN_RECOVERY > wanted) {
            add(
                    "ttl-too-long",
                    dns.ttlSeconds() >= wanted ? Severity.CRITICAL : Severity.WARNING,
                    subject + ".ttl",
                    "resolvers keep the old address for " + dns.ttlSeconds() + "s, and clients shall be served after "
                            + wanted + "s",
                    "at most " + Math.max(1, wanted / TTLS_IN_RECOVERY) + "s",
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
        if (found.stream().anyMatch(finding -> finding.subject().equals(subject)) || here == 0) {
            return;
        }
        if (there == 0) {
            add(
                    "pool-not-at-site",
                    Severity.CRITICAL,
                    subject,
                    "all its endpoints are elsewhere: requests would go back to " + from,
                    "endpoints at " + to,
                    from,
                    here,
                    to,
                    0);
        } else if (there < here) {
            add(
                    "pool-smaller",
                    Severity.WARNING,
                    subject,
                    "it has " + there + " endpoints' weight at " + to + " and " + here + " at " + from,
                    "as much at both, or scaling that adds what is missing",
                    from,
                    here,
                    to,
                    there);
        }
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
                    "nobody has said what it bears; there are " + peak + " connections a second at the peak",
                    "a number that was measured",
                    "peak",
                    peak);
        } else if (capacity < peak * ROOM) {
            add(
                    "capacity-too-small",
                    capacity < peak ? Severity.CRITICAL : Severity.WARNING,
                    subject,
                    "it bears " + capacity + " connections a second, and there are " + peak + " at the peak",
                    "at least " + Math.round(peak * ROOM),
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
                .map(host -> host.pattern().toString())
                .filter(name -> !meant.contains(name))
                .toList();
        if (isMoved && !others.isEmpty()) {
            add(
                    "host-not-in-plan",
                    Severity.WARNING,
                    "hosts." + others.getFirst(),
                    others.size() == 1
                            ? "its clients leave " + from + " too, and no service of the plan has it"
                            : "its clients and those of " + (others.size() - 1) + " more hosts leave " + from
                                    + " too, and no service of the plan has them",
                    "services that name all hosts of the site",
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
                    "each node keeps it by itself, and there are " + there + " nodes at " + to + " and " + here + " at "
                            + from,
                    "scope: global, or as many nodes at both",
                    "limits",
                    lower);
        }
    }

    private void nodes(List<NodeReport> nodes, long newest) {
        List<NodeReport> there =
                nodes.stream().filter(node -> to.equals(node.site())).toList();
        if (there.isEmpty()) {
            add(
                    "no-node",
                    Severity.CRITICAL,
                    "sites." + to,
                    "no node of the front door is there",
                    "headgate nodes lists at least one at " + to,
                    "nodes",
                    nodes.stream().map(NodeReport::node).toList());
        }
        for (NodeReport node : there) {
            String subject = "nodes." + node.node();
            if (node.refused() > 0) {
                add(
                        "configuration-refused",
                        Severity.CRITICAL,
                        subject,
                        "it refuses revision " + node.refused() + " and serves " + node.revision(),
                        "that it takes what the others serve",
                        "problems",
                        node.problems());
            } else if (node.revision() < newest) {
                add(
                        "configuration-stale",
                        Severity.CRITICAL,
                        subject,
                        "it serves revision " + node.revision() + ", and the newest is " + newest,
                        "the newest: headgate wait says when",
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
                    "its nodes are of different releases",
                    "the same on all");
        }
    }
}
