package io.headgate.dns;

import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.steering.LiveMap;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * All data from which DNS queries are answered: the zones, their hosts' answers under the current {@link SiteStates},
 * the records of ACME challenges, and DNSSEC keys. Immutable except for the signatures that it caches, and read by any
 * thread; a server keeps the newest in one volatile field.
 */
public final class DnsSnapshot {
    private static final RenderedHost[] NO_HOSTS = new RenderedHost[0];

    private final ZoneSet zones;
    private final SiteStates states;
    private final Map<String, LiveMap> maps;

    /**
     * Thousandths of the clients at which other answers begin, ascending; none unless a site is being emptied step by
     * step.
     */
    private final int[] limits;

    /**
     * By how many limits a client has reached, by the zone's slot in the set, then by the index of the host in the
     * zone.
     */
    private final RenderedHost[][][] hosts;

    private final ZoneOverlays overlays;

    private DnsSnapshot(DnsSnapshot rendered, ZoneOverlays overlays) {
        zones = rendered.zones;
        states = rendered.states;
        maps = rendered.maps;
        limits = rendered.limits;
        hosts = rendered.hosts;
        this.overlays = overlays;
    }

    private DnsSnapshot(ZoneSet zones, SiteStates states, Map<String, LiveMap> maps, ZoneOverlays overlays) {
        this.maps = Map.copyOf(maps);
        this.zones = zones;
        this.states = states;
        this.overlays = overlays.over(zones);
        limits = states.limits();
        hosts = new RenderedHost[limits.length + 1][][];
        for (int i = 0; i < hosts.length; i++) {
            hosts[i] = render(zones, states.seenBy(i == 0 ? 0 : limits[i - 1]), maps);
        }
    }

    private static RenderedHost[][] render(ZoneSet zones, SiteStates states, Map<String, LiveMap> maps) {
        var hosts = new RenderedHost[zones.slots()][];
        for (int slot = 0; slot < hosts.length; slot++) {
            Zone zone = zones.zone(slot);
            hosts[slot] = zone == null ? NO_HOSTS : render(zone.hosts(), states, maps);
        }
        return hosts;
    }

    private static RenderedHost[] render(List<SteeredHost> hosts, SiteStates states, Map<String, LiveMap> maps) {
        return hosts.stream().map(host -> RenderedHost.of(host, states, maps)).toArray(RenderedHost[]::new);
    }

    /** Renders the hosts' answers. */
    public static DnsSnapshot of(ZoneSet zones, SiteStates states) {
        return new DnsSnapshot(zones, states, Map.of(), ZoneOverlays.none(zones));
    }

    /** The same zones when sites have gone up or down. Costs the rendering of the hosts, not of the zones. */
    public DnsSnapshot with(SiteStates changed) {
        return changed.equals(states) ? this : new DnsSnapshot(zones, changed, maps, overlays);
    }

    /** The same states with other zones. */
    public DnsSnapshot with(ZoneSet changed) {
        return new DnsSnapshot(changed, states, maps, overlays);
    }

    /** Returns the same zones and states with other live maps, by name. Costs the rendering of the hosts. */
    public DnsSnapshot withMaps(Map<String, LiveMap> changed) {
        return changed.equals(maps) ? this : new DnsSnapshot(zones, states, changed, overlays);
    }

    /** Returns the argument of {@link #withMaps}. */
    public Map<String, LiveMap> maps() {
        return maps;
    }

    /**
     * Replaces the TXT records of ACME DNS-01 challenges, without rendering anything else again. A name that is an
     * alias gets its values at the alias's target, and a name outside the zones is ignored.
     *
     * @param values of at most 255 ASCII characters each, by the name that a CA queries
     */
    public DnsSnapshot withChallenges(Map<DnsName, List<String>> values) {
        return with(overlays.withChallenges(values));
    }

    /** Returns the argument of {@link #withChallenges}. */
    public Map<DnsName, List<String>> challengeValues() {
        return overlays.challengeValues();
    }

    /** Replaces the keys of the signed zones, by apex. Keeps the signatures that are still right, and makes none. */
    public DnsSnapshot withKeys(Map<DnsName, ZoneKeys> keys) {
        return with(overlays.withKeys(keys));
    }

    /** Returns the argument of {@link #withKeys}. */
    public Map<DnsName, ZoneKeys> keys() {
        return overlays.keys();
    }

    /** Replaces the serial numbers, {@code 0..2^32-1}, that zones have in place of their own, by apex. */
    public DnsSnapshot withSerials(Map<DnsName, Long> serials) {
        return with(overlays.withSerials(serials));
    }

    /** Returns the argument of {@link #withSerials}. */
    public Map<DnsName, Long> serials() {
        return overlays.serials();
    }

    /** Returns these zones and states with the live maps, challenges, keys and serials of an earlier snapshot. */
    public DnsSnapshot succeeding(DnsSnapshot earlier) {
        return withMaps(earlier.maps).with(earlier.overlays.over(zones));
    }

    private DnsSnapshot with(ZoneOverlays changed) {
        return changed.equals(overlays) ? this : new DnsSnapshot(this, changed);
    }

    ZoneOverlays overlays() {
        return overlays;
    }

    /** What is served. */
    public ZoneSet zones() {
        return zones;
    }

    /** What the answers go by. */
    public SiteStates states() {
        return states;
    }

    /** Whether it matters to which thousandth of the clients one belongs. */
    boolean isDivided() {
        return limits.length > 0;
    }

    /** Returns a host as each group of clients is answered. */
    List<RenderedHost> renderings(int slot, int index) {
        return Arrays.stream(hosts).map(group -> group[slot][index]).toList();
    }

    /** A host as a thousandth of the clients is answered. */
    RenderedHost host(int slot, int index, int thousandth) {
        int reached = 0;
        while (reached < limits.length && thousandth >= limits[reached]) {
            reached++;
        }
        return hosts[reached][slot][index];
    }
}
