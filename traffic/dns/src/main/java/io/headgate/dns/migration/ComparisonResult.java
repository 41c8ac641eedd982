package io.headgate.dns.migration;

import java.util.List;

/**
 * The outcome of a {@link ZoneComparison}. Names have no trailing dot.
 *
 * @param queries the number of pairs of a name and a type that were compared
 * @param complete false if the comparison stopped early, because too many answers differ
 * @param serial the old server's serial at the end
 * @param signed whether the old server has DNSKEY records for the zone
 * @param childZones the delegated zones that the old server serves too, and Headgate does not
 * @param scopedNames names that the old server answers by client subnet, although no sampled answer differed
 */
public record ComparisonResult(
        int names,
        long queries,
        boolean complete,
        long serial,
        boolean signed,
        List<Finding> findings,
        List<String> childZones,
        List<String> scopedNames) {
    /** The same query gets different answers from the old server. */
    public static final String VARIES = "varies";

    /** The old server's answer is stable, and is not Headgate's. */
    public static final String DIFFERS = "differs";

    /** The configuration steers the name, so its answer is meant to differ. */
    public static final String STEERED = "steered";

    /**
     * A query that the servers do not answer alike.
     *
     * @param result {@link #VARIES}, {@link #DIFFERS} or {@link #STEERED}
     * @param old each distinct answer of the old server
     */
    public record Finding(String name, String type, String result, List<String> old, String headgate) {}

    public ComparisonResult {
        findings = List.copyOf(findings);
        childZones = List.copyOf(childZones);
        scopedNames = List.copyOf(scopedNames);
    }

    /** Returns the number of findings with a result. */
    public long count(String result) {
        return findings.stream()
                .filter(finding -> finding.result.equals(result))
                .count();
    }

    /** Returns whether only steered names are answered differently. */
    public boolean agrees() {
        return complete && count(STEERED) == findings.size();
    }
}
