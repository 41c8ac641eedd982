package io.headgate.dns.rollover;

import static io.headgate.dns.rollover.FakeKeys.APEX;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.rollover.DelegationView.Failure;
import io.headgate.dns.rollover.DelegationView.Parent;
import io.headgate.dns.rollover.FakeKeys.Served;
import io.headgate.dns.rollover.RolloverStatus.WaitingFor;
import io.headgate.dns.rollover.RolloverStatus.Warning;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A zone whose nodes and name server follow each step at once, unless a test says otherwise. The TTLs are 100 s for
 * DNSKEY, 1,000 s for the zone, 500 s for DS and 10 s for NS. Confined to one test.
 */
final class RolloverScript {
    static final long DAY = 86_400;
    static final long EPOCH_SECOND = 1_800_000_000;

    final FakeKeys generator = new FakeKeys();

    /** The generations of nodes that do not follow; a null value for one that has left. */
    final Map<String, @Nullable Long> laggingNodes = new TreeMap<>();

    /** Further name servers; a null value for a silent one. */
    final Map<String, @Nullable Served> otherServers = new TreeMap<>();

    @Nullable
    RolloverSettings settings = settings(365 * DAY, /* hasParent= */ true);

    KeyRing ring = KeyRollover.start(APEX, settings(365 * DAY, /* hasParent= */ true), EPOCH_SECOND, generator);
    Set<DnsKey> ds = Set.of();
    int zoneTtl = 1_000;
    int dsTtl = 500;
    int nsTtl = 10;
    String leader = "first";
    long skew;
    long now;
    int writes;

    private final List<String> transcript = new ArrayList<>();
    private String lastLine = "";
    private long transcriptStart;

    static RolloverSettings settings(long lifetime, boolean hasParent) {
        return new RolloverSettings(lifetime, 100, 7 * DAY, hasParent, List.of(), List.of(), 53);
    }

    /** Returns a zone whose parent has the DS record of key 2001. */
    static RolloverScript secure() {
        var zone = new RolloverScript();
        zone.proceed();
        zone.ds = Set.of(zone.newest());
        zone.proceed();
        zone.transcript();
        return zone;
    }

    DnsKey newest() {
        return ring.state().newest().key();
    }

    KeyPhase phase() {
        return ring.state().phase();
    }

    RolloverStep stepOnly() {
        List<NodeKeyReport> nodes = new ArrayList<>();
        for (String node : List.of("a", "b")) {
            Long generation = laggingNodes.getOrDefault(node, ring.state().generation());
            if (generation != null) {
                nodes.add(new NodeKeyReport(node, generation, zoneTtl));
            }
        }
        List<DelegationView.Server> servers =
                new ArrayList<>(List.of(Served.of(ring).at("ours")));
        List<Failure> failures = new ArrayList<>();
        otherServers.forEach((name, served) -> {
            if (served == null) {
                failures.add(new Failure(name, name + " is silent"));
            } else {
                servers.add(served.at(name));
            }
        });
        List<Parent> parents = settings == null || settings.hasParent()
                ? List.of(new Parent("parent", FakeKeys.ds(ds), ds.isEmpty() ? 0 : dsTtl))
                : List.of();
        var view = new DelegationView(parents, List.of(), servers, failures, List.of(), nsTtl);
        var time = new RolloverTime(EPOCH_SECOND + now + skew, leader, now * 1_000);
        RolloverStep step = KeyRollover.step(ring, nodes, view, settings, time, generator);
        ring = step.ring();
        writes += step.changed() ? 1 : 0;
        return step;
    }

    /** Steps until nothing changes without time passing. */
    RolloverStatus step() {
        RolloverStep step;
        do {
            step = stepOnly();
        } while (step.changed());
        record(step.status());
        return step.status();
    }

    RolloverStatus after(long seconds) {
        now += seconds;
        return step();
    }

    /** Lets time pass until something other than caches holds up the zone. */
    RolloverStatus proceed() {
        RolloverStatus status = step();
        while (status.waitingFor() == WaitingFor.CACHES) {
            status = after(remaining(status));
        }
        return status;
    }

    long remaining(RolloverStatus status) {
        return status.untilEpochSecond() - (EPOCH_SECOND + now + skew);
    }

    static List<Warning.Kind> warnings(RolloverStatus status) {
        return status.warnings().stream().map(Warning::kind).toList();
    }

    private void record(RolloverStatus status) {
        Served served = Served.of(ring);
        String line = "%s DNSKEY %s by %s, zone by %s, CDS %s: %s"
                .formatted(
                        phase(),
                        tags(served.published()),
                        tags(served.keySigners()),
                        tags(served.zoneSigners()),
                        served.removal() ? "0" : tags(served.offered()),
                        status.waitingFor());
        RolloverStatus.Action action = status.action();
        if (action.kind() != RolloverStatus.Action.Kind.NONE) {
            line += " " + action.kind() + firstFields(" +", action.add()) + firstFields(" -", action.remove());
        }
        if (!line.equals(lastLine)) {
            transcript.add((now - transcriptStart) + " " + line + "\n");
            lastLine = line;
        }
    }

    private static String firstFields(String sign, List<String> records) {
        return records.stream()
                .map(record -> sign + record.substring(0, record.indexOf(' ')))
                .collect(Collectors.joining());
    }

    private static String tags(Collection<DnsKey> keys) {
        return keys.isEmpty()
                ? "-"
                : new TreeSet<>(FakeKeys.tags(keys))
                        .stream().map(String::valueOf).collect(Collectors.joining("+"));
    }

    /** Returns each change since the last call: its second, the records served, the wait and the operator's task. */
    String transcript() {
        String text = String.join("", transcript);
        transcript.clear();
        transcriptStart = now;
        return text;
    }
}
