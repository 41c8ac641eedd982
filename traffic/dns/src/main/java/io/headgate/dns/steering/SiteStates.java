package io.headgate.dns.steering;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The sites to which DNS sends no new clients, because they are down or drained. The states apply at once; hysteresis
 * is the caller's duty.
 *
 * <p>A site that is being emptied step by step is gone for a share of the clients: for those of the lowest numbers of
 * {@link #thousandthOf}, so that each of them leaves once.
 *
 * @param down sites that are down, for every host
 * @param drained sites that are being emptied, for every host, and for how many thousandths of the clients, {@code
 *     1..1000}; used only when there is nothing else
 * @param downForHost sites at which one host is down
 */
public record SiteStates(Set<String> down, Map<String, Integer> drained, Map<DnsName, Set<String>> downForHost) {
    /** All clients, in thousandths. */
    public static final int ALL_CLIENTS = 1_000;

    /** Every site is up. */
    public static final SiteStates ALL_UP = new SiteStates(Set.of(), Map.of(), Map.of());

    /** Copies, and checks the shares. */
    public SiteStates {
        down = Set.copyOf(down);
        drained = Map.copyOf(drained);
        drained.forEach((site, share) -> {
            if (share < 1 || share > ALL_CLIENTS) {
                throw new IllegalArgumentException(
                        "drained " + site + ": " + share + " (expected: 1.." + ALL_CLIENTS + " thousandths)");
            }
        });
        downForHost = downForHost.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> Set.copyOf(entry.getValue())));
    }

    /**
     * Which thousandth of the clients one belongs to, {@code 0..999}: that of its network, as resolvers have several
     * addresses.
     */
    public static int thousandthOf(ClientAddress client) {
        long hash = NetworkKey.hash(NetworkKey.of(client, /* width= */ 0));
        return (int) (((hash >>> 32) * ALL_CLIENTS) >>> 32);
    }

    /** As {@link #thousandthOf(ClientAddress)}. */
    static int thousandthOf(IpAddress client) {
        var address = new ClientAddress();
        switch (client) {
            case IpAddress.V4(int bits) -> address.setV4(bits);
            case IpAddress.V6(long high, long low) -> address.setV6(high, low);
        }
        return thousandthOf(address);
    }

    /**
     * The first thousandth of the clients after each of those for whom more is drained than for the next ones,
     * ascending.
     */
    public int[] limits() {
        return drained.values().stream()
                .mapToInt(Integer::intValue)
                .filter(share -> share < ALL_CLIENTS)
                .distinct()
                .sorted()
                .toArray();
    }

    /** As a client of some thousandth sees it: sites are drained wholly, or not at all. */
    public SiteStates seenBy(int thousandth) {
        return new SiteStates(
                down,
                drained.entrySet().stream()
                        .filter(site -> site.getValue() > thousandth)
                        .collect(Collectors.toMap(Map.Entry::getKey, _ -> ALL_CLIENTS)),
                downForHost);
    }

    /**
     * The sites to choose from for a type of address, in the policy's order: those that have one of it and are up. If
     * none of them is, whatever {@link SteeredHost#whenAllDown} says; none if that is an error.
     */
    public List<String> usable(SteeredHost host, DnsRecordType type) {
        List<String> sites = host.policy().sites().stream()
                .filter(site -> !host.addresses(site, type).isEmpty())
                .toList();
        List<String> up = sites.stream().filter(site -> isUp(host.name(), site)).toList();
        if (!up.isEmpty() || host.whenAllDown() == AllSitesDownPolicy.FAIL) {
            return up;
        }
        List<String> kept =
                sites.stream().filter(site -> !drained.containsKey(site)).toList();
        return kept.isEmpty() ? sites : kept;
    }

    /** Whether the site takes a host's new clients, all of them. */
    public boolean isUp(DnsName host, String site) {
        return !down.contains(site)
                && !drained.containsKey(site)
                && !downForHost.getOrDefault(host, Set.of()).contains(site);
    }
}
