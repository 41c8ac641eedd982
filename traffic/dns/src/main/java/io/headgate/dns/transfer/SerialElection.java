package io.headgate.dns.transfer;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides at one node whether to assign a new serial. The caller stores the result only if the stored assignment is
 * still the one that it passed in.
 *
 * <p>Nodes can differ, because one lags or has another zone file. Only a node with the newest revision may give its
 * content a serial, and only if no other content has more nodes. In a tie, the assigned content stays, or else the node
 * that supplied it wins.
 *
 * @param own this node's contents
 * @param fleet supplies those of all live nodes, including this one; not called while there is nothing to decide
 * @param isSettled whether the other nodes have had the time to activate this node's revision. Until then their
 *     contents still count, so that a node with another zone file does not win by being the first.
 */
public record SerialElection(NodeOffers own, Supplier<List<NodeOffers>> fleet, boolean isSettled) {
    private static final Comparator<NodeOffers> RECENCY =
            Comparator.comparingLong(NodeOffers::revision).thenComparing(offers -> !offers.isCandidate());

    /**
     * Returns the assignment to store for one of this node's zones, or null.
     *
     * @param known the latest that this node has seen, which is later than {@code stored} after a restore of the store
     */
    public @Nullable SerialAssignment decide(
            String zone, @Nullable SerialAssignment stored, @Nullable SerialAssignment known, long nowSeconds) {
        ContentOffer content = offer(own, zone);
        boolean isStoreBehind = known != null && !known.equals(stored) && (stored == null || !stored.supersedes(known));
        SerialAssignment latest =
                stored == null || (known != null && Serials.isAfter(known.serial(), stored.serial())) ? known : stored;
        if (latest == null) {
            return wins(zone, null) ? SerialAssignment.first(content, own.node(), nowSeconds) : null;
        }
        boolean isNamed = latest.names(content.digest());
        if (isNamed ? isStoreBehind || latest.needsRenewal(nowSeconds) : wins(zone, latest)) {
            return latest.next(content, own.node(), nowSeconds);
        }
        // The other nodes have to pass the serial that this one may have transferred, whatever their content.
        SerialAssignment kept = stored == null ? latest : stored;
        return isStoreBehind ? latest.next(kept.content(), kept.node(), nowSeconds) : null;
    }

    private boolean wins(String zone, @Nullable SerialAssignment current) {
        List<NodeOffers> all = fleet.get().stream()
                .filter(node -> node.zones().containsKey(zone))
                .toList();
        if (all.stream().anyMatch(node -> RECENCY.compare(node, own) > 0)) {
            return false;
        }
        List<NodeOffers> voters = all.stream()
                .filter(node -> RECENCY.compare(node, own) == 0 || (!isSettled && node.revision() < own.revision()))
                .toList();
        Map<String, Long> votes = voters.stream()
                .collect(Collectors.groupingBy(node -> offer(node, zone).digest(), Collectors.counting()));
        Comparator<NodeOffers> preference = Comparator.<NodeOffers>comparingLong(
                        node -> votes.getOrDefault(offer(node, zone).digest(), 0L))
                .thenComparing(node ->
                        current != null && current.names(offer(node, zone).digest()))
                .thenComparing(node -> current != null && current.node().equals(node.node()))
                .thenComparing(NodeOffers::node, Comparator.reverseOrder());
        return voters.stream()
                .max(preference)
                .filter(winner ->
                        offer(winner, zone).digest().equals(offer(own, zone).digest()))
                .isPresent();
    }

    private static ContentOffer offer(NodeOffers node, String zone) {
        return Objects.requireNonNull(node.zones().get(zone));
    }
}
