package io.headgate.node.dnssec;

import io.headgate.base.Json;
import io.headgate.dns.rollover.KeyRequests;
import io.headgate.dns.rollover.KeyRing;
import io.headgate.dns.rollover.NodeKeyReport;
import io.headgate.dns.wire.DnsName;
import io.headgate.fleet.sealed.FleetStorage;
import io.headgate.node.dnssec.DnssecEntries.ProcessReport;
import io.headgate.node.dnssec.DnssecEntries.ProcessReport.Served;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Publishes which keys this process serves, and collects the same from all nodes. Thread-safe. */
final class NodeKeyReports implements RolloverRunner.Nodes {
    private static final String STANDALONE = "this node";
    private static final Served UNKNOWN = new Served(NodeKeyReport.UNKNOWN, 0);

    /** Null on a standalone node. */
    private final @Nullable FleetStorage fleet;

    /** The fleet's reports as last read, and their parsed form, by node. Guarded by this. */
    private Map<String, List<String>> texts = Map.of();

    private Map<String, List<Optional<ProcessReport>>> byNode = Map.of();

    NodeKeyReports(@Nullable FleetStorage fleet) {
        this.fleet = fleet;
    }

    synchronized void publish(ProcessReport own) {
        if (fleet == null) {
            byNode = Map.of(STANDALONE, List.of(Optional.of(own)));
        } else {
            fleet.report(Json.line(own));
        }
    }

    /** During a handover, a node serves the older keys of its two processes. */
    @Override
    public synchronized List<NodeKeyReport> reports(DnsName apex) {
        refresh();
        String zone = DnssecEntries.key("", apex);
        List<NodeKeyReport> found = new ArrayList<>();
        byNode.forEach((node, processes) -> processes.stream()
                .flatMap(process -> process.isEmpty()
                        ? Optional.of(UNKNOWN).stream()
                        : Optional.ofNullable(process.get().zones().get(zone)).stream())
                .reduce((one, other) -> new Served(
                        Math.min(one.generation(), other.generation()),
                        Math.max(one.longestTtlSeconds(), other.longestTtlSeconds())))
                .ifPresent(
                        served -> found.add(new NodeKeyReport(node, served.generation(), served.longestTtlSeconds()))));
        return found;
    }

    private void refresh() {
        Map<String, List<String>> now = fleet == null ? texts : fleet.reports();
        if (!now.equals(texts)) {
            Map<String, List<Optional<ProcessReport>>> parsed = new TreeMap<>();
            now.forEach((node, processes) -> parsed.put(
                    node,
                    processes.stream()
                            .map(text -> Optional.ofNullable(DnssecEntries.parse(text, ProcessReport.class)))
                            .toList()));
            byNode = parsed;
        }
        texts = now;
    }

    /** Returns whether the nodes' reports have been read at all. */
    synchronized boolean isKnown() {
        refresh();
        return !byNode.isEmpty();
    }

    @Override
    public Optional<KeyRing> adopt(KeyRing ring) {
        return fleet == null ? Optional.empty() : KeyRequests.forgetFormerName(ring, STANDALONE);
    }

    @Override
    public List<String> lost() throws IOException {
        return fleet == null ? List.of() : fleet.lostNodes();
    }
}
