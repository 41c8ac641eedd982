package io.headgate.drill.routing;

import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.writer.WriterRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node whose writer record of a data store is not the store's.
 *
 * @param record the node's; null if it has none
 * @param conflicts whether the node will keep it, because the store's is not newer
 */
public record WriterDifference(String node, @Nullable WriterRecord record, boolean conflicts) {
    /**
     * Compares the nodes' records with the store's.
     *
     * @param stored null if the store has none. Read it after the nodes, or a promotion in between looks like a
     *     conflict.
     */
    public static List<WriterDifference> of(String dataStore, @Nullable WriterRecord stored, List<NodeReport> nodes) {
        List<WriterDifference> differences = new ArrayList<>();
        for (NodeReport node : nodes) {
            NodeTraffic traffic = node.traffic();
            WriterRecord own = traffic == null ? null : traffic.writers().get(dataStore);
            if (!Objects.equals(own, stored)) {
                differences.add(new WriterDifference(node.node(), own, stored == null || !stored.isNewerThan(own)));
            }
        }
        return differences;
    }

    /** Describes a record that may be missing. */
    public static String describe(@Nullable WriterRecord record) {
        return record == null ? "no record" : record.describe();
    }
}
