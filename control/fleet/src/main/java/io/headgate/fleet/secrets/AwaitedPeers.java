package io.headgate.fleet.secrets;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Selects the gossip peers that a node lists in its report during a rotation, so that the rotation waits for them. If
 * it listed all, every report would grow with the fleet.
 *
 * <p>A node lists the peers without a report, and the next few in a ring ordered by name. The latter cover the time
 * between the expiry of a report and the next poll: of any nodes that lose the store together, one follows a node that
 * still reports.
 */
public final class AwaitedPeers {
    private static final int SUCCESSORS = 16;

    private AwaitedPeers() {}

    /** Selects from {@code heard}, the nodes that respond to this node's gossip. */
    public static List<String> of(
            String self, Collection<String> heard, Collection<? extends FleetSecrets.Holder> reporting) {
        var ring = new TreeSet<String>(heard);
        Set<String> awaited = new TreeSet<>(ring);
        reporting.forEach(node -> awaited.remove(node.node()));
        Stream.concat(ring.tailSet(self).stream(), ring.headSet(self).stream())
                .limit(SUCCESSORS)
                .forEach(awaited::add);
        return List.copyOf(awaited);
    }
}
