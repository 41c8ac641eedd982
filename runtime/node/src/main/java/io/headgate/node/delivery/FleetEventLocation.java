package io.headgate.node.delivery;

import io.headgate.etcd.RemoteEventStore;
import io.headgate.etcd.auth.MethodRule;
import io.headgate.events.EventStore;
import io.headgate.member.StoreMember;
import io.headgate.node.config.EmbeddedMember;
import io.headgate.node.config.NodeFile;
import io.headgate.store.auth.AuthPrincipal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The event store of a fleet. A node calls its own member in process. It uses the network if it has none, while the
 * member has stopped or runs in the node's other process, and if its user lacks the permission, which reports that.
 */
final class FleetEventLocation implements EventStoreLocation {
    private final @Nullable EmbeddedMember member;
    private final AuthPrincipal principal;
    private final RemoteEventStore remote;

    FleetEventLocation(NodeFile node, @Nullable EmbeddedMember member, Duration timeout) {
        this.member = node.usesOwnMember() ? member : null;
        principal = node.store().localPrincipal();
        remote = node.store().connectEvents(timeout);
    }

    @Override
    public EventStore current() {
        StoreMember running = member == null ? null : member.running();
        return running != null
                        && MethodRule.NODE.isMetBy(
                                running.member().keyspace().auth().rightsOf(principal))
                ? running.events()
                : remote;
    }

    @Override
    public void close() {
        remote.close();
    }
}
