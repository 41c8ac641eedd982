package io.headgate.probe;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The facts about a failover that a canary log lacks and the drill supplies: the two sites, their addresses and the end
 * time of each phase.
 *
 * @param from the old site
 * @param to the new one
 * @param sites the sites by their addresses, as clients see them; not needed where the answers say the site
 * @param ends when each phase was over, by the clock of whoever led the move; a phase that is not there counts to the
 *     one after it
 * @param steadyProbes so many successes in a row at the new site make it steady, {@code 1..}
 * @param slow an answer that takes longer is slow
 */
public record FailoverFacts(
        String from,
        String to,
        Map<String, String> sites,
        Map<FailoverPhase, Instant> ends,
        int steadyProbes,
        Duration slow) {

    /** Nothing has moved: for a log that is only to say what clients met. */
    public static final FailoverFacts NONE = of("", "");

    public FailoverFacts {
        Map<String, String> canonical = new LinkedHashMap<>();
        sites.forEach((address, site) -> canonical.put(ProbeResult.canonicalAddress(address), site));
        sites = Collections.unmodifiableMap(canonical);
        Map<FailoverPhase, Instant> ordered = new EnumMap<>(FailoverPhase.class);
        ordered.putAll(ends);
        ends = Collections.unmodifiableMap(ordered);
        if (steadyProbes < 1) {
            throw new IllegalArgumentException("steadyProbes: " + steadyProbes + " (expected: 1 or more)");
        }
    }

    /** A move that is over with three successes in a row; more than a second is slow. */
    public static FailoverFacts of(String from, String to) {
        return new FailoverFacts(from, to, Map.of(), Map.of(), 3, Duration.ofSeconds(1));
    }

    /** The same, knowing that a site has this address. */
    public FailoverFacts at(String site, String address) {
        Map<String, String> all = new LinkedHashMap<>(sites);
        all.put(address, site);
        return new FailoverFacts(from, to, all, ends, steadyProbes, slow);
    }

    /** The same, knowing when a phase was over. */
    public FailoverFacts ending(FailoverPhase phase, Instant at) {
        Map<FailoverPhase, Instant> all = new LinkedHashMap<>(ends);
        all.put(phase, at);
        return new FailoverFacts(from, to, sites, all, steadyProbes, slow);
    }
}
