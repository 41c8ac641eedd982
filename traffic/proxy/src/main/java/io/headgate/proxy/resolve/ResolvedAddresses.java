package io.headgate.proxy.resolve;

import io.headgate.base.WildcardAddresses;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current addresses of a host name, derived from all lookups so far, and the time of the next lookup. Immutable;
 * {@link #after} is the only state transition.
 *
 * <ul>
 *   <li>Addresses found: they are used, and refreshed when their TTL expires.
 *   <li>Inconclusive: the previous addresses stay in use, and the lookup is retried with exponential backoff.
 *   <li>No address in either family: the lookup is repeated after a second. If that confirms the result, the endpoint
 *       is down.
 * </ul>
 *
 * <p>A family whose query is inconclusive keeps its previous addresses. The name counts as missing only if both
 * families have a definite negative result.
 *
 * @param ipv4 sorted, so that round-robin DNS does not appear as a change
 * @param ipv6 sorted likewise
 * @param problem the reason why there is no address or the addresses may be stale; null on success
 * @param failures the number of consecutive lookups that found no address
 * @param isMissing whether a lookup has reported no address since the last one that found some
 * @param pause the delay until the next lookup
 */
record ResolvedAddresses(
        List<InetAddress> ipv4,
        List<InetAddress> ipv6,
        @Nullable String problem,
        int failures,
        boolean isMissing,
        Duration pause) {

    /** The minimum TTL. A TTL of 0 forbids caching, but here all connections share one lookup per second. */
    static final Duration MIN_TTL = Duration.ofSeconds(1);

    /**
     * The maximum TTL. Container DNS servers return 10 minutes, although a recreated container changes its address
     * immediately. A lookup costs only two queries.
     */
    static final Duration MAX_TTL = Duration.ofSeconds(30);

    /**
     * The limit per address family. Each worker keeps a connection to each address, so larger sets should be listed as
     * endpoints or put behind their own load balancer.
     */
    static final int MAX_ADDRESSES = 64;

    /** Lookups run early by up to this percentage, so that names first resolved together do not stay synchronized. */
    private static final int JITTER_PERCENT = 10;

    /** The state before the first lookup. */
    static final ResolvedAddresses UNKNOWN =
            new ResolvedAddresses(List.of(), List.of(), "not resolved yet", 0, /* isMissing= */ true, Duration.ZERO);

    ResolvedAddresses {
        ipv4 = List.copyOf(ipv4);
        ipv6 = List.copyOf(ipv6);
    }

    /** Returns all addresses. IPv4 comes first, so that it is preferred for a dual-stack name. */
    List<InetAddress> addresses() {
        List<InetAddress> all = new ArrayList<>(ipv4);
        all.addAll(ipv6);
        return all;
    }

    /**
     * Returns the state after another lookup.
     *
     * @param random random bits for the jitter
     */
    ResolvedAddresses after(LookupResult result, long random) {
        boolean nextMissing = !result.hasAddresses() && (isMissing || result.isDefinite());
        // A name server that is restarting may deny a name that exists.
        boolean isUnconfirmed = nextMissing && !isMissing;
        boolean keepsAll = isUnconfirmed || (!result.hasAddresses() && !result.isDefinite());
        List<InetAddress> nextIpv4 = keepsAll || result.ipv4() == null ? ipv4 : inOrder(result.ipv4());
        List<InetAddress> nextIpv6 = keepsAll || result.ipv6() == null ? ipv6 : inOrder(result.ipv6());
        int nextFailures = result.hasAddresses() ? 0 : Math.min(failures + 1, Integer.SIZE);
        Duration full = result.hasAddresses() ? bounded(result.ttl()) : backOff(isUnconfirmed ? 1 : nextFailures);
        long jitterNanos = Math.floorMod(random, full.toNanos() * JITTER_PERCENT / 100);
        return new ResolvedAddresses(
                nextIpv4, nextIpv6, result.problem(), nextFailures, nextMissing, full.minusNanos(jitterNanos));
    }

    private static List<InetAddress> inOrder(List<InetAddress> found) {
        return found.stream()
                .map(WildcardAddresses::toLoopback)
                .distinct()
                .sorted(Comparator.comparing(InetAddress::getAddress, java.util.Arrays::compareUnsigned))
                .limit(MAX_ADDRESSES)
                .toList();
    }

    static Duration bounded(Duration ttl) {
        Duration atLeast = ttl.compareTo(MIN_TTL) < 0 ? MIN_TTL : ttl;
        return atLeast.compareTo(MAX_TTL) > 0 ? MAX_TTL : atLeast;
    }

    /** 1, 2, 4, ... seconds. */
    static Duration backOff(int failures) {
        return bounded(MIN_TTL.multipliedBy(1L << Math.min(failures - 1, 10)));
    }
}
