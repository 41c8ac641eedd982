package io.headgate.dns.transfer;

import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The contents of one node's transferred zones. Stored as JSON.
 *
 * @param revision of the node's active configuration
 * @param isCandidate whether the node serves the candidate of a staged rollout on top of that revision
 * @param zones by name, in lower case
 */
public record NodeOffers(String node, long revision, boolean isCandidate, SortedMap<String, ContentOffer> zones) {
    public NodeOffers {
        Objects.requireNonNull(node);
        zones = Collections.unmodifiableSortedMap(new TreeMap<>(zones));
    }
}
