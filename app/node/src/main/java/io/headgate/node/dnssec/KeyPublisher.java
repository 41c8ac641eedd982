package io.headgate.node.dnssec;

import static java.util.Map.entry;

import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.rollover.KeyRing;
import io.headgate.dns.rollover.NodeKeyReport;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.zone.Zone;
import io.headgate.fleet.sealed.UpdatableStorage;
import io.headgate.node.dnssec.DnssecEntries.ProcessReport;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides which keys the DNS server uses for each zone, and reports that to the leader. Guarded by this. */
final class KeyPublisher {
    private final UpdatableStorage storage;
    private final ZoneKeyRings rings;
    private final Supplier<Set<String>> knownEntries;
    private final Consumer<Map<DnsName, ZoneKeys>> server;
    private final Consumer<ProcessReport> reports;
    private final EventLog events;

    /** The zones that the server answers for, or is about to. */
    private Map<DnsName, ServedZone> zones;

    /** The zones that this process has answered for without keys. */
    private final Set<DnsName> answeredUnsigned = new HashSet<>();

    private final Map<DnsName, LongestTtl> longestTtls = new HashMap<>();
    private Map<DnsName, ZoneKeys> published = Map.of();
    private boolean isClosed;

    /** The longest TTL in all versions of a zone up to {@code last}. */
    private record LongestTtl(Zone last, int seconds) {}

    /**
     * @param active the zones that the server has been answering for, unsigned
     * @param knownEntries the keys of the stored entries, as far as they are known without the storage
     */
    KeyPublisher(
            UpdatableStorage storage,
            ZoneKeyRings rings,
            Map<DnsName, ServedZone> active,
            Supplier<Set<String>> knownEntries,
            Consumer<Map<DnsName, ZoneKeys>> server,
            Consumer<ProcessReport> reports,
            EventLog events) {
        this.storage = storage;
        this.rings = rings;
        this.knownEntries = knownEntries;
        this.server = server;
        this.reports = reports;
        this.events = events;
        zones = active;
        answeredUnsigned.addAll(active.keySet());
        noteTtls();
    }

    /** Publishes the keys for these zones, and keeps those of the previous ones, which the server may still have. */
    synchronized void prepare(Map<DnsName, ServedZone> next) {
        Map<DnsName, ServedZone> both = new HashMap<>(zones);
        both.putAll(next);
        configure(both);
    }

    synchronized void configure(Map<DnsName, ServedZone> next) {
        zones = next;
        noteTtls();
        publish();
    }

    private void noteTtls() {
        longestTtls.keySet().retainAll(zones.keySet());
        zones.forEach((apex, served) -> {
            Zone zone = served.config().zone();
            LongestTtl before = longestTtls.get(apex);
            if (before == null
                    || !zone.hasSameRecords(before.last())
                    || !zone.hosts().equals(before.last().hosts())) {
                int seconds = zone.maxTtlSeconds();
                longestTtls.put(apex, new LongestTtl(zone, Math.max(seconds, before == null ? 0 : before.seconds())));
            }
        });
    }

    /** Passes the current keys to the server, if they have changed. */
    synchronized void publish() {
        if (isClosed) {
            return;
        }
        Map<DnsName, ZoneKeys> next = new HashMap<>();
        Map<String, ProcessReport.Served> report = new TreeMap<>();
        Map<DnsName, KeyRing> inherited = rings.inherited();
        zones.forEach((apex, zone) -> {
            // Read before the ring, which the storage delivers before it counts as synchronized.
            boolean isSynchronized = storage.hasSynchronized();
            KeyRing ring = rings.held(apex).ring();
            if (ring == null && (isSynchronized || !hasStoredEntry(apex))) {
                ring = inherited.get(apex);
            }
            long generation;
            if (rings.isUnreadable(apex) || (ring == null && !isSynchronized && mayBeSigned(apex, zone))) {
                next.put(apex, ZoneKeys.unavailable(apex));
                generation = NodeKeyReport.UNKNOWN;
            } else if (ring == null) {
                answeredUnsigned.add(apex);
                generation = NodeKeyReport.UNSIGNED;
            } else {
                ring.zoneKeys().ifPresent(keys -> next.put(apex, keys));
                generation = ring.state().generation();
            }
            int ttlSeconds =
                    Optional.ofNullable(longestTtls.get(apex)).orElseThrow().seconds();
            report.put(DnssecEntries.key("", apex), new ProcessReport.Served(generation, ttlSeconds));
        });
        if (!next.equals(published)) {
            server.accept(next);
            next.forEach(this::logIfUnavailable);
            published = next;
        }
        reports.accept(new ProcessReport(report));
    }

    /** A zone that has just got its setting has no DS record yet, so it keeps answering while the store is down. */
    private boolean mayBeSigned(DnsName apex, ServedZone zone) {
        return hasStoredEntry(apex) || (zone.isConfigured() && !answeredUnsigned.contains(apex));
    }

    private boolean hasStoredEntry(DnsName apex) {
        return knownEntries.get().contains(DnssecEntries.key(DnssecEntries.KEYS, apex));
    }

    private void logIfUnavailable(DnsName apex, ZoneKeys keys) {
        if (!keys.isAvailable() && !keys.equals(published.get(apex))) {
            String zone = apex.withoutDot();
            events.publish(
                    NodeEvent.Kind.PROBLEM,
                    "zone " + zone + ": " + unavailability(storage.problem().orElse(null)),
                    EventLog.fields(entry("zone", zone), entry("state", SignedZoneRows.UNAVAILABLE)));
        }
    }

    static String unavailability(@Nullable String storageProblem) {
        return "This node cannot read the zone's DNSSEC keys, so validating resolvers get SERVFAIL from it. Cause: "
                + (storageProblem == null
                        ? "the keys are damaged, or a newer release has stored them."
                        : storageProblem);
    }

    synchronized boolean isUnavailable(DnsName apex) {
        ZoneKeys keys = published.get(apex);
        return keys != null && !keys.isAvailable();
    }

    /** Leaves the server's keys as they are from now on. */
    synchronized void close() {
        isClosed = true;
    }
}
