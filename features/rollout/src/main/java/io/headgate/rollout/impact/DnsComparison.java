package io.headgate.rollout.impact;

import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneFile;
import io.headgate.rollout.analysis.BoundAddress;
import io.headgate.rollout.impact.Removal.Measure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the DNS ports, zones and names that a change removes. */
final class DnsComparison {
    private static final String ALL = "dns";

    private final List<Removal> removals = new ArrayList<>();
    private final List<String> unchecked = new ArrayList<>();
    private final ComparedConfig stable;
    private final ComparedConfig next;
    private final Map<DnsName, ZoneConfig> nextZones = new HashMap<>();
    private final Map<DnsName, Content> nextContents = new HashMap<>();

    /** The ids of the removed hosts, by their DNS names. */
    private final Map<DnsName, String> removedHosts = new HashMap<>();

    /**
     * The records of a zone.
     *
     * @param parts the zone as the configuration has compiled it, and its file if that was read separately
     * @param isComplete false if it has a file that only the nodes can read
     */
    private record Content(List<Zone> parts, boolean isComplete) {
        Zone.Presence presence(DnsName name) {
            return parts.stream()
                    .map(zone -> zone.presence(name))
                    .max(Enum::compareTo)
                    .orElseThrow();
        }
    }

    DnsComparison(ComparedConfig stable, ComparedConfig next) {
        this.stable = stable;
        this.next = next;
        DnsConfig before = stable.configuration().dns();
        DnsConfig after = next.configuration().dns();
        if (before == null) {
            return;
        }
        if (after != null) {
            after.zones().forEach(zone -> nextZones.put(zone.zone().apex(), zone));
            comparePorts(before, after);
        }
        Set<String> kept =
                next.configuration().hosts().stream().map(HostConfig::id).collect(Collectors.toSet());
        stable.configuration().hosts().stream()
                .filter(host -> !kept.contains(host.id()))
                .forEach(host -> host.steeredNames().forEach(name -> removedHosts.put(name.name(), host.id())));
        if (after == null) {
            removals.add(ofAllZones("the DNS server", before));
        } else {
            Set<DnsName> known =
                    before.zones().stream().map(zone -> zone.zone().apex()).collect(Collectors.toSet());
            boolean hasNewZone = !known.containsAll(nextZones.keySet());
            before.zones().forEach(zone -> compare(zone, hasNewZone));
        }
    }

    List<Removal> removals() {
        return removals;
    }

    List<String> unchecked() {
        return unchecked;
    }

    private void comparePorts(DnsConfig before, DnsConfig after) {
        List<BoundAddress> kept = after.bind().stream().map(BoundAddress::ofDns).toList();
        before.bind().stream()
                .flatMap(bind -> Stream.ofNullable(BoundAddress.ofDns(bind).lostIn(kept)))
                .distinct()
                .forEach(lost -> removals.add(ofAllZones(lost, before)));
    }

    private static Removal ofAllZones(String subject, DnsConfig dns) {
        return new Removal(
                subject,
                List.of(ALL),
                Measure.SECONDS_SINCE_QUERY,
                dns.zones().stream()
                        .map(zone -> RecentTraffic.zoneKey(zone.zone().apex()))
                        .toList());
    }

    /** @param hasNewZone whether names may have moved into another zone */
    private void compare(ZoneConfig zone, boolean hasNewZone) {
        DnsName apex = zone.zone().apex();
        ZoneConfig successor = zoneOf(apex);
        if (successor == null) {
            removals.add(new Removal(
                    "DNS zone " + apex.withoutDot(),
                    List.of(ALL + "/" + apex.withoutDot(), ALL),
                    Measure.SECONDS_SINCE_QUERY,
                    List.of(RecentTraffic.zoneKey(apex))));
            return;
        }
        if (!hasNewZone && isUnchanged(zone, successor)) {
            return;
        }
        Content before = content(zone, stable);
        boolean isSameFile = Objects.equals(zone.file(), successor.file());
        if (!before.isComplete && !isSameFile) {
            noteUnchecked(zone);
        }
        SortedMap<DnsName, Removal> found = new TreeMap<>();
        Set<DnsName> unread = new HashSet<>();
        for (Zone part : before.parts) {
            part.forEachName((name, had) -> {
                ZoneConfig now = Objects.requireNonNull(zoneOf(name));
                Content after = nextContents.computeIfAbsent(now.zone().apex(), _ -> content(now, next));
                Zone.Presence has = after.presence(name);
                if (has.compareTo(had) >= 0) {
                    return;
                }
                if (after.isComplete || (!before.isComplete && Objects.equals(zone.file(), now.file()))) {
                    found.put(name, removal(name, has));
                } else if (unread.add(now.zone().apex())) {
                    noteUnchecked(now);
                }
            });
        }
        removals.addAll(found.values());
    }

    /** Saves visiting the names of a large zone for a change of something else. */
    private boolean isUnchanged(ZoneConfig before, ZoneConfig after) {
        Path file = before.file();
        return before.zone().hasSameRecords(after.zone())
                && Objects.equals(file, after.file())
                && (file == null
                        || !before.isFileElsewhere()
                        || stable.zoneFiles()
                                .apply(file)
                                .equals(next.zoneFiles().apply(file)));
    }

    private void noteUnchecked(ZoneConfig zone) {
        String note =
                "the names in the zone file of " + zone.zone().apex().withoutDot() + ", which is only on the nodes";
        if (!unchecked.contains(note)) {
            unchecked.add(note);
        }
    }

    private Removal removal(DnsName name, Zone.Presence left) {
        List<String> names = new ArrayList<>(List.of(ALL + "/" + name.withoutDot(), ALL));
        String host = removedHosts.get(name);
        if (host != null) {
            names.addFirst(host);
        }
        return new Removal(
                (left == Zone.Presence.ABSENT ? "DNS name " : "the addresses of DNS name ") + name.withoutDot(),
                names,
                Measure.SECONDS_SINCE_QUERY,
                List.of(RecentTraffic.nameKey(name)));
    }

    /** Returns the zone that contains a name after the change, or null. */
    private @Nullable ZoneConfig zoneOf(DnsName name) {
        ZoneConfig zone = nextZones.get(name);
        return zone != null || name.isRoot() ? zone : zoneOf(name.parent());
    }

    private static Content content(ZoneConfig zone, ComparedConfig side) {
        if (!zone.isFileElsewhere()) {
            return new Content(List.of(zone.zone()), /* isComplete= */ true);
        }
        ZoneFile.Text text =
                side.zoneFiles().apply(Objects.requireNonNull(zone.file())).orElse(null);
        try {
            if (text != null
                    && ZoneFile.read(zone.zone().apex(), text, List.of(), List.of())
                            instanceof ZoneFile.Outcome.Read read) {
                return new Content(List.of(zone.zone(), read.zone()), /* isComplete= */ true);
            }
        } catch (IOException _) {
            // Nodes report a damaged file when they load it.
        }
        return new Content(List.of(zone.zone()), /* isComplete= */ false);
    }
}
